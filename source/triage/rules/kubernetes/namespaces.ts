import { listGroups } from '../../../base/collections.js';
import { formatAge, formatCount, hourMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import { formatFacts } from '../../evidence/facts.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import type { KubernetesEvidence, NamespaceEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { isControllerSilent } from '../../evidence/kubernetes/silent-controllers.js';
import { buildLastingTitle } from '../../evidence/title.js';
import { defineRule, type Verdict } from '../rule.js';
import { showObjects } from '../steps/view-commands.js';

export const namespacesRule = defineRule({
  id: 'namespaces',
  link: 'controllers',
  subject: 'control',
  section: 'workloads',
  codes: {
    'namespace-terminating': {
      severities: ['warning'],
      when: 'A namespace is stuck in the phase Terminating.',
      threshold: 'It was deleted 5 minutes ago. If only pods remain in it, the limit is an hour.',
    },
  },
  judge: judgeNamespaces,
});

/** The controller manager tries again every few seconds to minutes; a large namespace takes some time. */
const gracePeriodMs = 300_000;

/** A pod may have a long termination grace period, for example to finish a job. */
const podsMaxMs = hourMs;

function awaitsOnlyPods({ conditions }: NamespaceEvidence): boolean {
  const messages = conditions.filter(({ status }) => status === 'True').map(({ message }) => message);
  return /^Some resources are remaining: pods\. has \d+ resource instances$/u.test(messages.join());
}

/** Reports namespaces that are stuck in Terminating, and what they wait for. */
function judgeNamespaces(evidence: KubernetesEvidence): readonly Verdict<'namespace-terminating'>[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const hanging = evidence.namespaces.items.filter(
    (each) =>
      judgedAtMs - (each.deletedAtMs ?? judgedAtMs) > (awaitsOnlyPods(each) ? podsMaxMs : gracePeriodMs),
  );
  // Without the controller manager nothing is deleted, and its own finding says so.
  const isManagerAway = isControllerSilent('kube-controller-manager', evidence);
  const groups = listGroups(hanging, (namespace) =>
    formatFacts(findCause(namespace, isManagerAway).evidence),
  );
  return groups.map((group) => {
    const names = group.map(({ name }) => safeText(name));
    const longest = Math.max(...group.map(({ deletedAtMs }) => judgedAtMs - (deletedAtMs ?? judgedAtMs)));
    const count =
      group.length === 1 ? `namespace ${names[0]} has` : `${formatCount(group.length, 'namespace')} have`;
    return {
      code: 'namespace-terminating',
      severity: 'warning',
      subject: formatNames(names),
      object: { kind: 'namespaces', name: group[0].name },
      ...buildLastingTitle(`${count} been Terminating`, formatAge(longest)),
      why: 'the name of the namespace cannot be reused, and its remaining objects may continue to run and incur costs',
      ...findCause(group[0], isManagerAway),
    };
  });
}

type Cause = Pick<Verdict, 'evidence' | 'next' | 'commands'>;

function findCause(namespace: NamespaceEvidence, isManagerAway: boolean): Cause {
  if (isManagerAway) {
    return {
      evidence: 'the controller manager, which deletes the objects in a namespace, is not running',
      next: 'start the controller manager',
    };
  }
  const find = (type: string): string | undefined =>
    namespace.conditions.find((condition) => condition.type === type && condition.status === 'True')?.message;
  const discovery =
    find('NamespaceDeletionDiscoveryFailure') ?? find('NamespaceDeletionGroupVersionParsingFailure');
  const [remaining, finalizers] = [find('NamespaceContentRemaining'), find('NamespaceFinalizersRemaining')];
  const details = [remaining, finalizers, discovery, find('NamespaceDeletionContentFailure')].filter(
    (part) => part !== undefined,
  );
  const evidence = details.map((part) => dropPeriod(part)).map(safeText);
  const commands = showResources(namespace.name, remaining ?? '');
  if (finalizers !== undefined && isProtectionOnly(finalizers)) {
    return {
      evidence,
      next: 'delete the pods that still use these objects; Kubernetes then removes its finalizer automatically. If you remove the finalizer by hand, those pods lose their volumes',
      commands: [showObjects('pods', { namespace: namespace.name }), ...commands],
    };
  }
  if (finalizers !== undefined) {
    return {
      evidence,
      next: 'start the controller that removes the finalizer from these objects. Remove the finalizer by hand only if that controller is permanently gone, because the resources that it would clean up outside the cluster are then left behind',
      commands,
    };
  }
  if (discovery !== undefined) {
    return {
      evidence,
      next: 'repair the unavailable API, or delete its APIService if it was uninstalled',
      commands: [showObjects('apiservices')],
    };
  }
  if (details.length > 0) {
    return { evidence, next: 'find out what blocks the deletion of these objects', commands };
  }
  return namespace.finalizers.length > 0
    ? {
        evidence: `the namespace waits for the finalizer ${formatNames(namespace.finalizers.map(safeText))}`,
        next: 'start the controller that removes this finalizer from the namespace',
      }
    : {
        evidence: 'the conditions of the namespace give no reason',
        next: 'read the log of the controller manager',
      };
}

/** True if only Kubernetes itself holds the objects, as it does with volumes that are in use. */
function isProtectionOnly(message: string): boolean {
  const finalizers = [...message.matchAll(/([\w./-]+) in \d+ resource/gu)].map(([, name]) => name);
  return finalizers.length > 0 && finalizers.every((name) => name === 'kubernetes.io/pvc-protection');
}

const resourcesMax = 3;

/** `Some resources are remaining: widgets.acme.io has 2 resource instances, pods. has 1 resource instances` */
function showResources(namespace: string, message: string): readonly TypedCommand[] {
  return [...message.matchAll(/([a-z][\w.-]*?)\.? has \d+ resource/gu)]
    .slice(0, resourcesMax)
    .map(([, resource = '']) => showObjects(resource, { namespace }, true));
}
