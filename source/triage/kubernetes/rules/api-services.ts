import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reportOk, type Verdict } from '../../finding.js';
import { hostCommand } from '../../typed-command.js';
import { serviceText } from '../backends.js';
import { findClusterTime } from '../cluster-time.js';
import type { ApiServiceEvidence, KubernetesEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { findBundleFault, renewBundle } from './ca-bundle.js';
import {
  correctReference,
  describeBackend,
  describeNeed,
  findDeadBackend,
  identifyBackend,
  showPods,
} from './webhooks.js';

/** A server that was just installed needs a while until it responds. */
const startMs = 180_000;

/** Reports groups of the API that no server serves. */
export function judgeApiServices(evidence: KubernetesEvidence): readonly Verdict[] {
  const { items } = evidence.apiServices;
  const away = items.filter((item) => isAway(item, evidence));
  const { judgedAtMs } = findClusterTime(evidence);
  const isNew = ({ available }: ApiServiceEvidence): boolean =>
    available?.status === 'False' && judgedAtMs - available.sinceMs <= startMs;
  const groups = Map.groupBy(
    away.filter((item) => !isNew(item)),
    ({ service }) => identifyBackend(service, evidence),
  );
  if (groups.size > 0 || items.length === 0) {
    return [...groups.values()].flatMap((group) => report(group, evidence));
  }
  return [
    reportOk(
      away.length === 0
        ? `${formatCount(items.length, 'aggregated API')} available`
        : `${formatCount(away.length, 'new aggregated API')} ${away.length === 1 ? 'does' : 'do'} not respond yet`,
    ),
  ];
}

/** The condition `Available` is checked without the caBundle, and stays true when that expires. */
function isAway({ service, available, caBundle }: ApiServiceEvidence, evidence: KubernetesEvidence): boolean {
  return (
    available?.status === 'False' ||
    findBundleFault(caBundle, evidence.probedAtMs) !== undefined ||
    findDeadBackend(service, evidence) !== undefined
  );
}

function report(group: readonly ApiServiceEvidence[], evidence: KubernetesEvidence): readonly Verdict[] {
  const [first] = group;
  if (first === undefined) {
    return [];
  }
  const names = group.map(({ name }) => safeText(name));
  const backend = findDeadBackend(first.service, evidence);
  const fault = backend === undefined ? findBundleFault(first.caBundle, evidence.probedAtMs) : undefined;
  return [
    {
      severity: 'warning',
      subject: safeText(serviceText(first.service)),
      title: `${group.length === 1 ? 'aggregated API' : `${group.length} aggregated APIs`} ${formatNames(names)} ${group.length === 1 ? 'does' : 'do'} not respond${fault === undefined ? '' : `: ${fault.title}`}`,
      why: 'its resources cannot be used, no namespace can be deleted, and kubectl is slow or reports discovery errors',
      evidence:
        backend === undefined
          ? (fault?.evidence ??
            safeText(first.available?.message || first.available?.reason || 'it is not available'))
          : describeBackend(backend),
      next: `${fault === undefined ? 'see why its pods are not ready' : renewBundle}; if it was uninstalled, delete its APIService (${describeNeed(evidence)})`,
      commands: [
        showPods(first.service.namespace),
        ...(backend?.state === 'no-service'
          ? group.map(({ name }) => hostCommand('kubectl', 'delete', 'apiservice', name))
          : []),
      ],
      ...(backend &&
        correctReference(
          backend,
          'spec.service',
          group.map(({ name }) => `apiservice/${name}`),
        )),
    },
  ];
}
