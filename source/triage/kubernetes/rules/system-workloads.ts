import { duration, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Verdict } from '../../finding.js';
import { isProblem } from '../../severity.js';
import { etcdscopeCommand } from '../../typed-command.js';
import { findClusterTime } from '../cluster-time.js';
import type { KubernetesEvidence, WorkloadEvidence } from '../evidence.js';
import { isControllerSilent } from './controllers.js';
import { judgeNodes } from './nodes.js';
import { judgeWebhooks } from './webhooks.js';

type ShortVerdict = Verdict<'system-pods-missing'>;

export const whySystemPodsMatter =
  'pods in this namespace provide services that the whole cluster needs, such as DNS, networking and storage';

/** Reports workloads of Kubernetes itself that lack pods, unless another finding says why. */
export function judgeSystemWorkloads(evidence: KubernetesEvidence): readonly ShortVerdict[] {
  const short = evidence.workloads?.items ?? [];
  if (short.length === 0 || isControllerSilent('kube-controller-manager', evidence)) {
    return [];
  }
  const { judgedAtMs } = findClusterTime(evidence);
  return short.filter((each) => !isExplained(each, evidence)).map((each) => reportShort(each, judgedAtMs));
}

const hasProblem = (verdicts: readonly Verdict[]): boolean =>
  verdicts.some(({ severity }) => isProblem(severity));

/** A StatefulSet waits for a pod that is not ready, and a node under pressure evicts the pods of a DaemonSet. */
function isExplained({ kind, namespace, name, failure }: WorkloadEvidence, evidence: KubernetesEvidence) {
  if (failure !== undefined) {
    return failure.message.includes('failed calling webhook') && hasProblem(judgeWebhooks(evidence));
  }
  return (
    evidence.pods.items.some((pod) => pod.namespace === namespace && pod.name.startsWith(`${name}-`)) ||
    (kind === 'DaemonSet' && hasProblem(judgeNodes(evidence)))
  );
}

function reportShort(workload: WorkloadEvidence, nowMs: number): ShortVerdict {
  const { kind, namespace, name, existing, desired, sinceMs, failure } = workload;
  const get = (...words: readonly string[]) => etcdscopeCommand('kube', 'get', ...words, '-n', namespace);
  const lack = `the ${kind} has lacked ${formatCount(desired - existing, 'pod')} for at least ${duration(nowMs - sinceMs)}`;
  return {
    code: 'system-pods-missing',
    severity: 'warning',
    subject: safeText(name),
    title: `${safeText(`${namespace}/${name}`)} has ${formatNumber(existing)} of ${formatCount(desired, 'pod')}`,
    why: whySystemPodsMatter,
    evidence: failure === undefined ? lack : `${lack}; ${safeText(`${failure.reason}: ${failure.message}`)}`,
    next:
      failure === undefined
        ? 'no cause was found in etcd. Read the workload’s status and events, then the log of the controller manager'
        : 'fix whatever rejects the pods, such as a quota, Pod Security or a webhook. The controller tries again within 17 minutes',
    commands: [
      ...(failure?.message.includes('quota') ? [get('resourcequotas')] : []),
      get('events', '--unhealthy'),
      get(kind.toLowerCase(), name, '-o', 'yaml'),
    ],
  };
}
