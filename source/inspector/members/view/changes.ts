import type { MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import {
  findLeader,
  listStatuses,
  memberLabel,
} from '../../../triage/evidence/cluster/responding-members.js';
import { describeNoMembers } from '../../../triage/evidence/sql-store/store.js';
import type { Binding } from '../../keymap/binding.js';
import type { MemberAction } from '../../state/intent.js';
import { explainNoPlan } from '../../state/session.js';
import type { MembersEvent, MembersState } from '../reduce.js';

type Explain = (member: MemberEvidence, state: MembersState) => string | undefined;

/** @param explain returns why the change makes no sense for the selected member */
function createBinding(
  change: MemberAction,
  key: string,
  description: string,
  explain?: Explain,
  hint?: string,
): Binding<MembersState, MembersEvent> {
  return {
    keys: [key],
    action: `members.${change}`,
    changes: 'cluster',
    ...(change === 'add' && { target: 'none' }),
    description: `${description}; shows a plan first`,
    ...(hint === undefined ? {} : { hint }),
    disabled: (state) =>
      explainNoMembers(state) ??
      explainNoPlan({ isFile: state.file !== undefined, isPast: state.isPast }) ??
      explainSelected(state, explain),
    run: () => [{ type: 'change-chosen', change }],
  };
}

export const explainNoMembers = ({ evidence }: MembersState): string | undefined =>
  evidence?.sqlStore && `${describeNoMembers(evidence.sqlStore)}.`;

function explainSelected(state: MembersState, explain?: Explain): string | undefined {
  const member = state.evidence?.members[state.gone === undefined ? state.cursor : 0];
  return member?.id === undefined || state.evidence?.isProxied === true
    ? 'The members are not known.'
    : explain?.(member, state);
}

const explainNoReplacement: Explain = (member) =>
  member.status.known && !member.isLearner
    ? `${memberLabel(member)} responds. Only a lost member is replaced.`
    : undefined;

const explainNoPromotion: Explain = (member) =>
  member.isLearner ? undefined : `${memberLabel(member)} is a voting member already.`;

const explainNoLeader: Explain = (member, { evidence }) => {
  const statuses = evidence === undefined ? [] : listStatuses(evidence);
  return findLeader(statuses)?.id === member.id ? `${memberLabel(member)} is the leader already.` : undefined;
};

export const addBinding = createBinding('add', 'N', 'add a member');

export const memberChangeBindings: readonly Binding<MembersState, MembersEvent>[] = [
  createBinding(
    'replace',
    'R',
    'replace a lost member: remove it, add the new member, wait for it and promote it',
    explainNoReplacement,
    'replace',
  ),
  createBinding(
    'promote',
    'V',
    'make a learner a voting member, once it has caught up',
    explainNoPromotion,
    'promote',
  ),
  createBinding('remove', 'delete', 'remove the selected member'),
  createBinding('update', 'e', 'change the peer URL of the selected member'),
  createBinding('lead', 'L', 'make the selected member the leader', explainNoLeader),
  createBinding('defragment', 'F', 'defragment only the selected member'),
];
