import { settle } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, LocalInstallation } from '../../evidence/cluster/evidence.js';
import { findHostEtcd, findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import type { HostProbes } from './host-report.js';

const unsettledAgeMaxMs = 10_000;

/** The record gains a run or a leader only if this text changes, or while the member does not serve. */
function describeServing(evidence: ClusterEvidence): string | undefined {
  const status = findValue(findServingOnHost(evidence)?.status);
  return status && [status.connectedSinceMs, status.term, status.leader].join();
}

/** Reads the supervisor's record of this host's member, unless `previous` is still current. Never rejects. */
export async function readHostRuns(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: (() => Promise<Pick<HostProbes, 'readRuns'>>) | undefined,
): Promise<LocalInstallation['runs']> {
  const etcd = findHostEtcd(evidence);
  if (read === undefined || etcd === undefined || findLocal(evidence)?.hungDisk !== undefined) {
    return undefined;
  }
  const serving = describeServing(evidence);
  const before = findLocal(previous)?.runs;
  if (previous !== undefined && before !== undefined && describeServing(previous) === serving) {
    const ageMs = evidence.probedAtMs - before.readAtMs;
    const isStarting = findValue(before)?.unit?.limits['start-timeout'] !== undefined;
    if ((serving !== undefined && !isStarting) || ageMs < unsettledAgeMaxMs) {
      return before;
    }
  }
  const reading = read().then(({ readRuns }) => readRuns(etcd));
  const settled = await settle('reading the runs of etcd', reading);
  return { ...(settled.known ? settled.value : settled), readAtMs: evidence.probedAtMs };
}
