/** Checks log lines against the responses of the other members. */

import { formatList } from '../../../base/text/format-list.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { memberLabel } from '../cluster/responding-members.js';
import { findLocal } from '../host/own-member.js';
import type { StartCause } from './cause.js';
import { listWorkingVoters } from './join-obstacle.js';
import { type ClusterFact, checkWitnesses, type FactChecks } from './witness.js';

/** @param hasData false if the data directory of this host's member is empty */
export function checkAgainstCluster(evidence: ClusterEvidence, hasData: boolean) {
  const { quorumRead, membership } = evidence;
  const start = findLocal(evidence)?.start;
  const hasQuorum = quorumRead.known;
  const working = listWorkingVoters(evidence).map(memberLabel);
  const checks: FactChecks<ClusterFact, StartCause> = {
    'no-quorum': () =>
      hasQuorum
        ? {
            reason: `${formatList(working) || 'the other members'} ${working.length === 1 ? 'has' : 'have'} a quorum`,
          }
        : undefined,
    // etcd logs the same errors about the certificates of its peers and its clients. If the others work together and
    // refuse this host, the fault is here, even if its files agree with each other.
    'fault-is-local': () =>
      start?.hasValidPeerCertificate === true && (!hasQuorum || (start.paths?.proven.length ?? 0) > 0)
        ? { reason: 'the peer certificate of this host is valid' }
        : undefined,
    // A healthy member also logs a cluster id mismatch if the other side is wrong. If a cluster responds, the comparison
    // of the data directory with that cluster decides.
    'data-is-refused': (_, { id }) =>
      membership.known || (id === 'empty-directory') === hasData
        ? { reason: 'its data directory does not show that', isOutdated: true }
        : undefined,
  };
  return checkWitnesses(start?.causes ?? [], checks);
}
