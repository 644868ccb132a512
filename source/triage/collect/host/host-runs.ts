import { settle } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd, findServingOnHost } from '../../evidence/host/own-member.js';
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
): Promise<ClusterEvidence['hostRuns']> {
  const etcd = findHostEtcd(evidence);
  if (read === undefined || etcd === undefined || evidence.host?.hungDisk !== undefined) {
    return undefined;
  }
  const serving = describeServing(evidence);
  if (previous?.hostRuns !== undefined && describeServing(previous) === serving) {
    const ageMs = evidence.probedAtMs - previous.hostRuns.readAtMs;
    const isStarting = findValue(previous.hostRuns)?.unit?.limits['start-timeout'] !== undefined;
    if ((serving !== undefined && !isStarting) || ageMs < unsettledAgeMaxMs) {
      return previous.hostRuns;
    }
  }
  const reading = read().then(({ readRuns }) => readRuns(etcd));
  const settled = await settle('reading the runs of etcd', reading);
  return { ...(settled.known ? settled.value : settled), readAtMs: evidence.probedAtMs };
}
