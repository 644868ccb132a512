/** Finds the admission webhooks and policies that may have changed a mirror pod. */

import { findYamlValue, type YamlValue } from '../../../host/yaml/yaml-value.js';
import { matchesRequest } from '../../evidence/kubernetes/admission.js';
import type { WebhookEvidence } from '../../evidence/kubernetes/evidence.js';
import { readWebhooks } from '../kubernetes/parse-objects.js';
import { mutatingPoliciesKey, mutatingWebhooksKey, systemNamespaceKey } from './context.js';
import type { ObjectHistory } from './object-history.js';

const namespace = 'kube-system';
const creation = { operation: 'CREATE', group: '', resource: 'pods', namespace } as const;

function readLabels(object: YamlValue | undefined): Map<string, string> {
  const labels = findYamlValue(object, 'metadata', 'labels');
  return new Map(labels instanceof Map ? [...labels].map(([key, value]) => [key, String(value)]) : []);
}

/** A policy's `matchConstraints` select requests as a webhook does. Null if they cannot be read. */
function toConfiguration(policy: YamlValue): YamlValue {
  const constraints = findYamlValue(policy, 'spec', 'matchConstraints');
  if (!(constraints instanceof Map)) {
    return null;
  }
  const webhook = new Map<string, YamlValue>(constraints)
    .set('name', findYamlValue(policy, 'metadata', 'name') ?? null)
    .set('rules', constraints.get('resourceRules') ?? null);
  return new Map([['webhooks', [webhook]]]);
}

/**
 * Names a webhook or a policy that matches the pod's creation. Undefined only if the stored objects show that none
 * matches. `matchConditions` are not evaluated, and count as met.
 * @param versions the pod before and after admission, because a webhook can change the labels that select it
 */
export async function findMutator(
  history: ObjectHistory,
  versions: readonly YamlValue[],
): Promise<string | undefined> {
  const sources = {
    webhook: await history.listRecent(mutatingWebhooksKey),
    policy: (await history.listRecent(mutatingPoliciesKey))?.map(toConfiguration),
  };
  if (Object.values(sources).every((each) => each?.length === 0)) {
    return undefined;
  }
  const stored = await history.readLast(systemNamespaceKey).catch(() => undefined);
  const items = [
    { name: namespace, labels: readLabels(stored).set('kubernetes.io/metadata.name', namespace) },
  ];
  const matches = (webhook: WebhookEvidence): boolean =>
    versions.some((pod) =>
      matchesRequest(
        // Any selector may match a namespace that cannot be read.
        stored === undefined ? { ...webhook, namespaceSelector: [] } : webhook,
        { ...creation, labels: readLabels(pod) },
        { namespaces: { items } },
      ),
    );
  return Object.entries(sources).flatMap(([kind, configurations = [null]]) =>
    configurations.flatMap((each) =>
      each instanceof Map
        ? readWebhooks(each, 'MutatingWebhookConfiguration', '')
            .filter(matches)
            .map(({ name }) => `the mutating ${kind} ${name}`)
        : `a mutating ${kind} that cannot be read`,
    ),
  )[0];
}
