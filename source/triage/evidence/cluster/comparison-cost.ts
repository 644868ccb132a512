import { byteSize } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from './evidence.js';
import { findRespondingMembers, memberLabel } from './responding-members.js';

/**
 * Describes the cost of a comparison of all data, for its confirmation. The caller puts the word "Comparing" before the
 * text.
 */
export function comparisonCost(evidence: ClusterEvidence): string {
  const sizes = findRespondingMembers(evidence).map(
    ({ member, status }) => `${memberLabel(member)} ${byteSize(status.dbSizeInUse ?? status.dbSize)}`,
  );
  return `makes each member read its whole database, one member after the other (${sizes.join(', ')}); a member may respond more slowly meanwhile`;
}
