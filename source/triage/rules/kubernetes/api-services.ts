import { type Group, listGroups } from '../../../base/collections.js';
import { formatAge, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { changeWithKubectl } from '../../../messages/kubectl.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import type { ApiServiceEvidence, KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames, serviceText } from '../../evidence/kubernetes/names.js';
import { buildTitle } from '../../evidence/title.js';
import { type Codes, defineRule, reportInGrace, reportOk, type Verdict } from '../rule.js';
import { findBundleFault, renewBundle } from './ca-bundle.js';
import {
  correctReference,
  describeBackend,
  describeKubectlCaveat,
  findDeadBackend,
  identifyBackend,
  showPods,
} from './webhooks.js';

const codes = {
  'api-service-unavailable': {
    severities: ['warning'],
    when: 'An aggregated API is unavailable.',
    threshold: 'It has been unavailable for 3 minutes.',
  },
  'api-service-bad-ca-bundle': {
    severities: ['warning'],
    when: "An APIService's `caBundle` has no valid certificate.",
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const apiServicesRule = defineRule({
  id: 'api-services',
  link: 'essentials',
  subject: 'API',
  section: 'api-server',
  codes,
  judge: judgeApiServices,
});

/** A server that was just installed needs some time before it responds. */
const startMs = 180_000;

/** Reports aggregated APIs whose server does not respond. */
function judgeApiServices(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { items } = evidence.apiServices;
  const unavailable = items.filter((item) => isUnavailable(item, evidence));
  const { judgedAtMs } = findClusterTime(evidence);
  const isNew = ({ available }: ApiServiceEvidence): boolean =>
    available?.status === 'False' && judgedAtMs - available.sinceMs <= startMs;
  const groups = listGroups(
    unavailable.filter((item) => !isNew(item)),
    ({ service }) => identifyBackend(service, evidence),
  );
  const verdicts = [
    ...groups.map((group) => report(group, evidence)),
    ...listGroups(unavailable.filter(isNew), () => 'new').map((group) => reportRecent(group, judgedAtMs)),
  ];
  return verdicts.length > 0 || items.length === 0
    ? verdicts
    : [reportOk(`${formatCount(items.length, 'aggregated API')} available`)];
}

function reportRecent(group: Group<ApiServiceEvidence>, nowMs: number): Verdict<Code> {
  const age = formatAge(Math.max(0, ...group.map(({ available }) => nowMs - (available?.sinceMs ?? nowMs))));
  const title =
    group.length === 1
      ? `aggregated API ${safeText(group[0].name)} has not responded for ${age}`
      : `${group.length} aggregated APIs have not responded for up to ${age}`;
  return reportInGrace(title, startMs);
}

/** The condition `Available` is checked without the caBundle, and stays true when the bundle expires. */
const isUnavailable = (
  { service, available, caBundle }: ApiServiceEvidence,
  evidence: KubernetesEvidence,
): boolean =>
  available?.status === 'False' ||
  findBundleFault(caBundle, evidence.probedAtMs) !== undefined ||
  findDeadBackend(service, evidence) !== undefined;

function report(group: Group<ApiServiceEvidence>, evidence: KubernetesEvidence): Verdict<Code> {
  const [first] = group;
  const names = group.map(({ name }) => safeText(name));
  const backend = findDeadBackend(first.service, evidence);
  const fault = backend === undefined ? findBundleFault(first.caBundle, evidence.probedAtMs) : undefined;
  return {
    code: fault === undefined ? 'api-service-unavailable' : 'api-service-bad-ca-bundle',
    severity: 'warning',
    subject: safeText(serviceText(first.service)),
    object: { kind: 'apiservices', name: first.name },
    ...buildTitle(
      `${group.length === 1 ? 'aggregated API' : `${group.length} aggregated APIs`} ${formatNames(names)} ${group.length === 1 ? 'does' : 'do'} not respond`,
      fault?.title,
    ),
    why: 'the resources of this API cannot be used, no namespace can be deleted, and kubectl is slow or reports discovery errors',
    evidence:
      backend === undefined
        ? (fault?.evidence ??
          safeText(first.available?.message || first.available?.reason || 'the APIService is not available'))
        : describeBackend(backend),
    next: `${fault === undefined ? 'find out why the pods that serve this API are not ready' : renewBundle}. If the API was uninstalled, delete its APIService (${describeKubectlCaveat(evidence)})`,
    commands: [
      showPods(first.service.namespace),
      ...(backend?.state === 'no-service'
        ? group.map(({ name }) => changeWithKubectl('delete', 'apiservice', name))
        : []),
    ],
    ...(backend &&
      correctReference(
        backend,
        'spec.service',
        group.map(({ name }) => `apiservice/${name}`),
      )),
  };
}
