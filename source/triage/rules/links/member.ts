import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findHostEtcd, findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { Proof } from '../../result/chain.js';
import { proven, unchecked } from '../link.js';
import { explainMissingMember } from './without-member.js';

export const memberLink = {
  id: 'member',
  prove: proveMember,
  findLabel(evidence: ClusterEvidence): string | undefined {
    const own = findMemberOnHost(evidence);
    return own?.name ? memberLabel(own) : undefined;
  },
} as const;

function proveMember(evidence: ClusterEvidence): Proof {
  const own = findMemberOnHost(evidence);
  if (findHostEtcd(evidence) === undefined) {
    return explainMissingMember(evidence);
  }
  const failsReads = evidence.memberReads?.some(
    ({ id, result }) => id === own?.id && !result.known && result.why.reason !== 'not-permitted',
  );
  if (own?.status.known !== true || own.status.value.leader === undefined || failsReads === true) {
    return unchecked('it does not serve');
  }
  return findLocal(evidence)?.checks?.setup?.unchecked.length === 0
    ? proven('it serves, and its addresses, certificates and files are in order')
    : unchecked('its setup was not examined');
}
