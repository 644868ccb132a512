import { minuteMs } from '../../../base/text/quantities.js';
import { captureResult, responseTimeoutMs } from '../../../etcd/client/capture-result.js';
import { findValue } from '../../../host/probe-result.js';
import { notableLeases } from '../../../keyspace/leases/pile.js';
import { chooseListTimeout, countLeases } from '../../../keyspace/leases/survey.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { measureUsedBytes } from '../../evidence/writes/lease-space.js';
import { defineClusterProbe } from '../define-probe.js';
import type { ProbePorts } from '../requests.js';

export const leasesProbe = defineClusterProbe({
  key: 'leases',
  read: (evidence, session) => probeLeases(session, evidence),
  // A pile grows slowly, but its finding should end soon after it was revoked.
  pace({ quorumRead }, last, { ageMs, isAsked }) {
    const ageMaxMs = ((findValue(last?.leases)?.unused ?? 0) < notableLeases ? 10 : 2) * minuteMs;
    return { isValid: true, isDue: quorumRead.known && (isAsked || ageMs >= ageMaxMs) };
  },
});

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
