/** Collects the evidence for a triage without the inspector. */

import type { EtcdClient } from '../../etcd/client/api.js';
import type { ClusterEvidence } from '../etcd/evidence.js';
import { mayDiskBeSlow } from '../etcd/rules/disk-speed.js';
import { mayBeSlow } from '../etcd/rules/slow-members.js';
import { collectEvidence } from './evidence.js';
import { addHostReport, type ReadHost } from './host-report.js';
import { MetricsReader } from './metrics-reader.js';
import { responseTimeoutMs } from './status.js';

interface ProbePorts {
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
  readonly readHost?: ReadHost | undefined;
  /** Wall time in milliseconds. */
  nowMs(): number;
  pause(ms: number): Promise<unknown>;
  /** Is told why a look takes long. */
  report?(text: string): void;
}

/**
 * Three looks take about 0.4 s, which is enough to notice a member that pauses. Such a member is watched for
 * some seconds.
 */
const looksAlways = 3;
const looksWhenSlow = 9;
const pauseMs = 200;
/** The time that shows whether a disk stays slow. */
const diskWatchMs = 10_000;

/**
 * Looks at the cluster several times, because one slow response proves nothing. Stops after a look that had to
 * wait for a timeout.
 *
 * Metrics are read before and after. Those since the start of a member hide a disk that became slow today, so that
 * a slow write in between is a reason to watch the disks for ten seconds.
 */
export async function collectEvidenceRepeatedly(ports: ProbePorts): Promise<ClusterEvidence> {
  const collectOnce = async (previous: ClusterEvidence | undefined) => {
    const look = await collectEvidence(ports.client, previous, ports.nowMs, ports.signal);
    return addHostReport(look, previous, ports.readHost);
  };
  let evidence = await collectOnce(undefined);
  const metrics = new MetricsReader(ports);
  // Not during a look: a member that collects its metrics answers more slowly.
  await metrics.addMetrics(evidence);
  const isQuick = () =>
    evidence.members.every(({ status }) => status.known || status.why.reason !== 'timeout') &&
    (evidence.clusterId !== undefined || evidence.durationMs < responseTimeoutMs(ports.client));
  const chooseLookCount = () => (mayBeSlow(evidence) ? looksWhenSlow : looksAlways);
  while (!ports.signal.aborted && isQuick() && evidence.history.looks < chooseLookCount()) {
    await ports.pause(pauseMs);
    evidence = await collectOnce(evidence);
  }
  const complete = await metrics.addMetrics(evidence, { isNow: true });
  if (ports.signal.aborted || !mayDiskBeSlow(complete)) {
    return complete;
  }
  ports.report?.(`a disk write was slow: watching the disks for ${diskWatchMs / 1000} s`);
  await ports.pause(diskWatchMs);
  return metrics.addMetrics(evidence, { isNow: true });
}
