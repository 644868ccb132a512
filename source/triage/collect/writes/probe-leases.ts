import { captureResult, responseTimeoutMs } from '../../../etcd/client/capture-result.js';
import { chooseListTimeout, countLeases } from '../../../keyspace/leases/survey.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { measureUsedBytes } from '../../evidence/writes/lease-space.js';
import type { ProbePorts } from '../requests.js';

/** Counts the leases on the fastest voter. Undefined when the cluster serves no reads, or is no etcd. */
export async function probeLeases(
  { client, signal }: ProbePorts,
  evidence: ClusterEvidence,
): Promise<ClusterEvidence['leases']> {
  const [fastest] = findRespondingMembers(evidence)
    .filter(({ status }) => !status.isLearner)
    .toSorted((one, other) => one.status.latencyMs - other.status.latencyMs);
  const endpoint = fastest?.member.endpoint;
  if (
    endpoint === undefined ||
    !evidence.quorumRead.known ||
    evidence.sqlStore !== undefined ||
    client.isPrivate
  ) {
    return undefined;
  }
  const timeoutMs = chooseListTimeout(responseTimeoutMs(client), measureUsedBytes(evidence));
  return captureResult(countLeases(client.lease, { endpoint, signal, timeoutMs }));
}
