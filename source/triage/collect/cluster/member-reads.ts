import { captureResult } from '../../../etcd/client/capture-result.js';
import type { ClusterEvidence, MemberRead } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { roundTripGuidanceMs } from '../../evidence/load/slow-reads.js';
import type { ProbePorts } from '../requests.js';
import { readWithQuorum } from './read-status.js';

const readsMax = 5;
const slowReadsMaxMs = 2_000;

/**
 * Sends a linearizable read to each voter that responds, in parallel. A failed read is retried once, because an
 * election also fails reads. A slow read is repeated, because a slow network delays every read and other causes do not.
 * Returns undefined when the cluster serves no reads at all, or when a proxy chooses the member.
 */
export async function readFromEachMember(
  ports: ProbePorts,
  evidence: ClusterEvidence,
): Promise<readonly MemberRead[] | undefined> {
  const { quorumRead, isProxied, sqlStore, members } = evidence;
  if (!quorumRead.known || isProxied === true || sqlStore !== undefined) {
    return undefined;
  }
  const voters = findRespondingMembers(evidence).filter(({ status }) => !status.isLearner);
  return Promise.all(
    voters.map(async ({ member: { endpoint }, status: { memberId, latencyMs } }) => {
      const read = () => captureResult(readWithQuorum(ports, { endpoint, anyCluster: true }));
      const first = members.length === 1 ? quorumRead : await read();
      const result = first.known ? first : await read();
      const latenciesMs: number[] = [];
      const endMs = ports.nowMs() + slowReadsMaxMs;
      for (let last = result; last.known; last = await read()) {
        latenciesMs.push(last.value.latencyMs);
        const isSlow = members.length > 1 && last.value.latencyMs >= latencyMs / 2 + roundTripGuidanceMs;
        if (!isSlow || latenciesMs.length === readsMax || ports.nowMs() >= endMs) {
          break;
        }
      }
      return { id: memberId, result, latenciesMs };
    }),
  );
}
