/** Questions about a host that runs several members. On a host with one member, each answer is empty. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { isMissingHere } from './missing-member.js';
import { findLocal, findMemberOnHost, findViewOf, hasSeveralLocal, listLocalViews } from './own-member.js';

/** Returns the view of a member that shares this host with other members. */
export const findSharedView = (
  evidence: ClusterEvidence,
  member: MemberEvidence,
): ClusterEvidence | undefined => (hasSeveralLocal(evidence) ? findViewOf(evidence, member) : undefined);

/** Names the member of a view. */
export const nameLocal = (view: ClusterEvidence): string =>
  safeText(findMemberOnHost(view)?.name || findLocal(view)?.etcd?.name || 'the member of this host');

export const nameLocals = (views: readonly ClusterEvidence[]): string => formatList(views.map(nameLocal));

/** @param otherwise the words for a host with one member, such as `this host` */
export const nameOwn = (view: ClusterEvidence, otherwise: string): string =>
  hasSeveralLocal(view) ? nameLocal(view) : otherwise;

/** True if the member shares this host with other members, or did so. */
export const belongsHere = (evidence: ClusterEvidence, member: MemberEvidence): boolean =>
  findSharedView(evidence, member) !== undefined || isMissingHere(evidence, member);

/** @param otherwise the words for members elsewhere, such as `its host` */
export const nameHostOf = (
  evidence: ClusterEvidence,
  members: readonly MemberEvidence[],
  otherwise: string,
): string =>
  members.length > 0 && members.every((each) => belongsHere(evidence, each)) ? 'this host' : otherwise;

/** Returns the view of the first member that does not serve, for an output that has room for one member. */
export const focusOnFailure = (evidence: ClusterEvidence): ClusterEvidence =>
  listLocalViews(evidence).find((view) => findLocal(view)?.start !== undefined) ?? evidence;
