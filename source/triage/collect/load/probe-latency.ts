import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import type { LatencyRound } from '../../evidence/load/stalls.js';
import type { ObservePorts } from '../probe-cluster.js';
import { requestStatus } from '../requests.js';

export interface LatencyPorts extends ObservePorts {
  readonly signal: AbortSignal;
  pause(ms: number): Promise<unknown>;
}

export const roundIntervalMs = 50;

/**
 * Sends a Status request to every responding member every 50 ms. A round does not wait for the previous
 * round: that would skip the time in which a member stalls (coordinated omission). Returns nothing for a
 * single member, because there is no other member to compare it with.
 * @param isOver ends the rounds before `durationMs`
 */
export async function probeLatency(
  ports: LatencyPorts,
  evidence: ClusterEvidence,
  durationMs: number,
  isOver = () => false,
): Promise<readonly LatencyRound[]> {
  const targets = findRespondingMembers(evidence).flatMap(({ member: { endpoint }, status }) =>
    endpoint === undefined ? [] : [{ id: status.memberId, endpoint }],
  );
  const probeAll = async (): Promise<LatencyRound> => {
    const atMs = ports.nowMs();
    const probes = targets.map(async ({ id, endpoint }) => {
      const status = await requestStatus(ports, endpoint);
      // A timeout is a lower bound of the latency. Other failures say nothing about it.
      const counts = status.known ? status.value.memberId === id : status.why.reason === 'timeout';
      return counts ? [{ id, latencyMs: ports.nowMs() - atMs }] : [];
    });
    return { atMs, members: (await Promise.all(probes)).flat() };
  };
  const rounds: Promise<LatencyRound>[] = [];
  while (
    targets.length > 1 &&
    rounds.length < durationMs / roundIntervalMs &&
    !ports.signal.aborted &&
    !isOver()
  ) {
    rounds.push(probeAll());
    await ports.pause(roundIntervalMs);
  }
  return Promise.all(rounds);
}
