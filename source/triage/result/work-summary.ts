/** Says in a few words whether the cluster gets its work done. The verdict is only about the control plane. */

import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { findClusterTime } from '../evidence/kubernetes/cluster-time.js';
import { isComplete, type KubernetesEvidence, type PodTally } from '../evidence/kubernetes/evidence.js';
import { formatNames } from '../evidence/kubernetes/names.js';

/** `nodes 3 of 3 ready · pods 9 of 17 not ready`. Undefined without nodes and pods, or if their status is stale. */
export function summarizeWork(evidence: KubernetesEvidence): string | undefined {
  const { podTally, nodes, nodeLeases, kubelets } = evidence;
  const part = kubelets?.isPartial ? ` (only ${kubelets.asked.length} kubelets asked)` : '';
  const isEmpty = nodes.total + nodeLeases.total + (podTally?.total ?? 0) === 0;
  return podTally === undefined || isEmpty || findClusterTime(evidence).halt !== undefined
    ? undefined
    : `nodes ${describeNodes(evidence)}${part} · pods ${describePods(podTally)}${describeSchedulers(podTally)}`;
}

const describeSchedulers = ({ awaitedSchedulers: names = [] }: PodTally): string =>
  names.length === 0
    ? ''
    : ` · no response from scheduler ${formatNames(names.map((name) => safeText(name)))}`;

function describeShare(notReady: number, all: number): string {
  const share = `${formatNumber(notReady || all)} of ${formatNumber(all)}`;
  return all === 0 ? 'none' : `${share} ${notReady === 0 ? 'ready' : 'not ready'}`;
}

function describeNodes({ nodes }: KubernetesEvidence): string {
  if (!isComplete(nodes)) {
    return 'not counted';
  }
  const notReady = nodes.items.filter(
    ({ conditions }) => !conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
  );
  const cordoned = nodes.items.filter(({ isCordoned }) => isCordoned).length;
  return `${describeShare(notReady.length, nodes.total)}${cordoned === 0 ? '' : `, ${formatNumber(cordoned)} cordoned`}`;
}

function describePods({ notReady, wanted, read, total, undecoded = 0, problem }: PodTally): string {
  const known = read - undecoded;
  if (known === total && problem === undefined) {
    return describeShare(notReady, wanted);
  }
  const part = `only ${formatNumber(known)} of ${formatNumber(total)} read`;
  return known === 0 ? 'not counted' : `${describeShare(notReady, wanted)} (${part})`;
}
