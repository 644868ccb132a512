/** The members that do not serve, on a host that runs several members. */

import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { type DownMember, findDownMember } from './down-member.js';
import { hasSeveralLocal, listLocalViews } from './own-member.js';

export interface LocalDown {
  readonly view: ClusterEvidence;
  readonly down: DownMember;
}

export const listLocalDown = (evidence: ClusterEvidence): readonly LocalDown[] =>
  (hasSeveralLocal(evidence) ? listLocalViews(evidence) : []).flatMap((view) => {
    const down = findDownMember(view);
    return down === undefined ? [] : { view, down };
  });

/** False for a silent local member whose data directory is not known. */
export const isLocalDown = (evidence: ClusterEvidence, member: MemberEvidence): boolean =>
  listLocalDown(evidence).some(({ down }) => down.member === member);
