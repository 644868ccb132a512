/** The WAL has every requested change of the members. etcd decides only when it applies a change whether it is valid. */

import { type ConfChange, ConfChangeType } from '../../../proto/generated/raftpb.js';
import { type ClusterMember, decodeMemberJson, isPromotion } from './member-json.js';

export interface MemberChange {
  readonly kind: 'added' | 'learner-added' | 'promoted' | 'removed' | 'updated';
  /** A promotion and a removal name only the id. */
  readonly member: ClusterMember;
}

/** The reason why a configuration change does not fit the members, as in etcd. */
export type MembershipFailure =
  'member-not-found' | 'member-exists' | 'peer-url-exists' | 'member-not-learner' | 'too-many-learners';

/** etcd's default for the number of learners at a time. */
export const usualMaxLearners = 1;

/** @throws MalformedMemberError */
export function decodeMemberChange({ type, nodeId: id, context }: ConfChange): MemberChange {
  const json = Buffer.from(context).toString();
  const isLearner = type === ConfChangeType.ConfChangeAddLearnerNode;
  const isUpdate = type === ConfChangeType.ConfChangeUpdateNode;
  const isRemoval = type === ConfChangeType.ConfChangeRemoveNode;
  if (isRemoval || (!isUpdate && isPromotion(json))) {
    const member = { id, name: '', peerUrls: [], clientUrls: [], isLearner: false };
    return { kind: isRemoval ? 'removed' : 'promoted', member };
  }
  const kind = isUpdate ? 'updated' : isLearner ? 'learner-added' : 'added';
  return { kind, member: { ...decodeMemberJson(json), id, isLearner } };
}

export const isAddition = ({ kind }: MemberChange): boolean => kind === 'added' || kind === 'learner-added';

/**
 * Returns etcd's reason to refuse a change, or undefined if etcd accepts it (etcd: ValidateConfigurationChange).
 * @param wasRemoved whether a member with the id of the change was removed earlier
 */
export function validateMemberChange(
  change: MemberChange,
  members: readonly Pick<ClusterMember, 'id' | 'peerUrls' | 'isLearner'>[],
  { wasRemoved, maxLearners }: { readonly wasRemoved: boolean; readonly maxLearners: number },
): MembershipFailure | undefined {
  const { kind, member } = change;
  const present = members.find(({ id }) => id === member.id);
  if (wasRemoved || (present === undefined && !isAddition(change))) {
    return 'member-not-found';
  }
  if (present !== undefined && isAddition(change)) {
    return 'member-exists';
  }
  if (kind === 'promoted' && present?.isLearner === false) {
    return 'member-not-learner';
  }
  const others = members.filter((other) => other !== present);
  if (others.some(({ peerUrls }) => peerUrls.some((url) => member.peerUrls.includes(url)))) {
    return 'peer-url-exists';
  }
  const learners = others.filter(({ isLearner }) => isLearner).length;
  return kind === 'learner-added' && learners >= maxLearners ? 'too-many-learners' : undefined;
}

/** Returns the member after a valid change. Undefined after its removal. */
export function applyMemberChange(
  { kind, member }: MemberChange,
  before: ClusterMember | undefined,
): ClusterMember | undefined {
  if (kind === 'removed') {
    return undefined;
  }
  if (before === undefined) {
    return member;
  }
  return kind === 'promoted' ? { ...before, isLearner: false } : { ...before, peerUrls: member.peerUrls };
}
