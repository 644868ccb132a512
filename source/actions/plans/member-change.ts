import { hexId } from '../../base/text/quantities.js';
import {
  type MembershipFacts,
  planAddition,
  planLeaderMove,
  planPromotion,
  planRemoval,
  planUpdate,
} from './membership-plan.js';
import { type NewMember, type PlanResult, refusePlan } from './plan.js';
import { planReplacement } from './replacement-plan.js';

/** A change of one member that an operator has chosen from a list. */
export type MemberChange =
  | { readonly kind: 'add'; readonly member: NewMember }
  | { readonly kind: 'replace'; readonly id: bigint; readonly by: NewMember }
  | { readonly kind: 'update'; readonly id: bigint; readonly peerUrls: readonly string[] }
  | { readonly kind: 'promote' | 'remove' | 'lead'; readonly id: bigint };

/** New members are awaited and promoted in the same plan, so that no learner is forgotten. */
export function planMemberChange(facts: MembershipFacts, change: MemberChange): PlanResult {
  if (change.kind === 'add') {
    return planAddition(facts, change.member, true);
  }
  const member = facts.evidence.members.find(({ id }) => id === change.id);
  if (member === undefined) {
    return refusePlan(`member ${hexId(change.id)} has left the cluster meanwhile`);
  }
  switch (change.kind) {
    case 'replace':
      return planReplacement(facts, member, change.by);
    case 'update':
      return planUpdate(facts, member, change.peerUrls);
    case 'promote':
      return planPromotion(facts, member, true);
    case 'remove':
      return planRemoval(facts, member);
    case 'lead':
      return planLeaderMove(facts, member);
  }
}
