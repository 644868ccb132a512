/** Plans for one change of the members. `replacement-plan.ts` has the plan that makes several changes. */

import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { addsMembersItself } from '../../etcd/distributions/new-member.js';
import { describeRetirement } from '../../etcd/distributions/retirement.js';
import { message, setting, type Text } from '../../messages/message.js';
import { placeSettings } from '../../messages/render.js';
import { onExamined, type TypedCommand } from '../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  describeRefusal,
  findRespondingLeader,
  findRole,
  findVoters,
  isListedAsNew,
  mayVoteUnpublished,
  memberLabel,
} from '../../triage/evidence/cluster/responding-members.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import { learnerProgress } from '../../triage/evidence/membership/learner-progress.js';
import {
  listLeftOverMembers,
  omitLeftOverMembers,
} from '../../triage/evidence/membership/left-over-members.js';
import { confirmationFor } from './confirmation.js';
import { findSuccessor } from './defragment-plan.js';
import { describeStart, findNewPod, planJoining } from './joining.js';
import { checkLeaderMove, checkMembership, describeStarting } from './membership-checks.js';
import { findNewMember, guessClientUrls, sharePeerUrl } from './new-member.js';
import type { RememberedMember } from './new-member-log.js';
import {
  type ClusterPlan,
  type NewMember,
  noEndpoint,
  noMemberId,
  type PlanCheck,
  type PlanMember,
  type PlanResult,
  type PlanStep,
  refusePlan,
} from './plan.js';
import { cautionCheck, checkQuorum } from './plan-checks.js';
import { describeTolerance } from './tolerance.js';

export interface MembershipFacts {
  readonly evidence: ClusterEvidence;
  /** The operator's name for the cluster. */
  readonly contextName: string;
  /** New members that this host's audit log remembers, the newest first. */
  readonly remembered: readonly RememberedMember[];
}

export function planRemoval(facts: MembershipFacts, member: MemberEvidence): PlanResult {
  const { evidence } = facts;
  const move = planHandOver(evidence, member);
  const through = move === undefined ? findOtherLeader(evidence, member) : findReachableSuccessor(move);
  const step = { kind: 'remove-member', member: toPlanMember(member), through } as const;
  const left = findVoters(omitLeftOverMembers(evidence)).filter((each) => each !== member);
  return buildPlan(facts, {
    action: 'remove-member',
    title: `Remove ${memberLabel(member)}`,
    happens: [
      ...(move === undefined ? [] : [`Leadership moves from ${move.from.name} to ${move.to.name} first.`]),
      `${memberLabel(member)} (${hexId(step.member.id)}) leaves the cluster permanently. If it still runs, it stops.`,
      `The cluster then has ${describeTolerance(left)}.`,
      ...(listLeftOverMembers(evidence).includes(member) ? [] : [adviseRetirement(evidence, member)]),
    ],
    sameAs: [...(move === undefined ? [] : [moveCommand(move)]), removeCommand(step.member.id)],
    checks: checkMembership(evidence, step),
    undo: 'Cannot be undone: the member cannot come back with its old data directory. You can add a new, empty member.',
    steps: move === undefined ? [step] : [move, step],
  });
}

/** The member's host is probably installed like this host. */
const adviseRetirement = (evidence: ClusterEvidence, member: MemberEvidence): Text =>
  message`Unless it is to join again, disable etcd on the host of ${memberLabel(member)} afterwards, or it keeps restarting there: ${describeRetirement(findHostEtcd(evidence))}.`;

function findOtherLeader(evidence: ClusterEvidence, member: MemberEvidence): PlanMember | undefined {
  const leader = findRespondingLeader(evidence)?.member;
  return leader === undefined || leader === member ? undefined : toPlanMember(leader);
}

type LeaderMove = Extract<PlanStep, { readonly kind: 'move-leader' }>;

const findReachableSuccessor = ({ to }: LeaderMove): PlanMember | undefined =>
  to.endpoint === noEndpoint ? undefined : to;

/** Without a hand-over, nothing could be written until the other voters have elected a new leader. */
function planHandOver(evidence: ClusterEvidence, member: MemberEvidence): LeaderMove | undefined {
  const leader = findRespondingLeader(evidence);
  if (leader?.member !== member) {
    return undefined;
  }
  const successor = findSuccessor(evidence, leader);
  return successor && { kind: 'move-leader', from: toPlanMember(member), to: successor };
}

/** @param waits true to wait until the learner has caught up, instead of refusing to promote it */
export function planPromotion(facts: MembershipFacts, learner: MemberEvidence, waits = false): PlanResult {
  const { evidence } = facts;
  const name = memberLabel(learner);
  if (!learner.isLearner) {
    return { kind: 'needless', reason: `${name} is a voting member already` };
  }
  if (waits && learnerProgress(evidence, learner)?.isReady !== true) {
    return planWaitingPromotion(facts, learner);
  }
  const step = { kind: 'promote-member', member: toPlanMember(learner) } as const;
  return buildPlan(facts, {
    action: 'promote-member',
    title: `Promote ${name}`,
    happens: [
      `The learner ${name} becomes a voting member.`,
      `The cluster then has ${describeTolerance(findVoters(evidence), 1)}.`,
    ],
    sameAs: [promoteCommand(step.member.id)],
    checks: checkMembership(evidence, step),
    undo: 'A voting member cannot become a learner again: it can only be removed.',
    steps: [step],
  });
}

function planWaitingPromotion(facts: MembershipFacts, learner: MemberEvidence): PlanResult {
  const { evidence } = facts;
  if (learner.peerUrls.length === 0) {
    return refusePlan(`${memberLabel(learner)} has no peer URL: remove it, then add it again`);
  }
  const { member, clientUrls } = recallMember(facts, learner);
  const { steps, happens, start } = planJoining(evidence, member, clientUrls);
  return buildPlan(facts, {
    action: 'promote-member',
    title: `Promote ${safeText(member.name)} once it has caught up`,
    happens,
    sameAs: [promoteCommand(learner.id ?? 0n)],
    checks: checkQuorum(evidence),
    undo: 'Until it is promoted, remove it. A voting member cannot become a learner again.',
    steps,
    start,
  });
}

/** Finds out the name and the client URLs of a member, which etcd does not know before it has started. */
export function recallMember(
  { evidence, remembered }: MembershipFacts,
  { name, peerUrls, clientUrls }: MemberEvidence,
): { readonly member: NewMember; readonly clientUrls: readonly string[] } {
  const known = remembered.find(({ member }) => sharePeerUrl(member, { peerUrls }));
  const likely = clientUrls.length > 0 ? clientUrls : (known?.clientUrls ?? []);
  return {
    member: { name: name || (known?.member.name ?? makeUpName(evidence, peerUrls)), peerUrls },
    clientUrls: likely.length > 0 ? likely : guessClientUrls(evidence, peerUrls),
  };
}

function makeUpName({ members }: ClusterEvidence, [peerUrl = '']: readonly string[]): string {
  const host = /^\w+:\/\/(.+?)(?::\d+)?\/?$/u.exec(peerUrl)?.[1] ?? '';
  const name = `member-${host.replaceAll(/\W+/gu, '-').replaceAll(/^-|-$/gu, '')}`;
  return members.some((each) => each.name === name) ? `${name}-${members.length}` : name;
}

/**
 * Plans to add a member as a learner, so that it does not cost the quorum if it never starts.
 * @param waits true to wait until it has caught up, and to promote it then
 */
export function planAddition(facts: MembershipFacts, member: NewMember, waits = false): PlanResult {
  const { evidence } = facts;
  const { name, peerUrls } = member;
  const taken = findNewMember(evidence, member);
  if (taken !== undefined && waits && (isListedAsNew(taken) || taken.name === name)) {
    // An earlier run has added it.
    return planPromotion(facts, taken, true);
  }
  if (taken !== undefined && mayVoteUnpublished(evidence, taken)) {
    return refusePlan(describeStarting(taken));
  }
  if (taken !== undefined) {
    const isWaiting = taken.isLearner && taken.id !== undefined;
    const next = isWaiting
      ? message`continue with "${onExamined('member', 'promote', hexId(taken.id), '--wait')}", or `
      : '';
    return refusePlan(
      message`${memberLabel(taken)} has the peer URL ${safeText(taken.peerUrls.join())}: ${next}remove it first`,
    );
  }
  const sameName = evidence.members.find((each) => each.name === name);
  if (sameName !== undefined) {
    return refusePlan(`a member is called ${safeText(name)} already: choose another name, or replace it`);
  }
  const clientUrls = guessClientUrls(evidence, peerUrls);
  const step = { kind: 'add-member', member } as const;
  const joining = waits ? planJoining(evidence, member, clientUrls) : undefined;
  return buildPlan(facts, {
    action: 'add-member',
    title: `Add ${safeText(name)} at ${safeText(peerUrls.join())}`,
    happens: joining?.happens ?? [
      'It joins as a learner: it receives all data, and has no vote until it is promoted.',
      findNewPod(evidence, member) === undefined
        ? 'Then start etcd on its host, with an empty data directory.'
        : 'Then start its pod on a new volume.',
    ],
    sameAs: [addCommand(member)],
    checks: [...checkMembership(evidence, step), ...(waits ? [] : checkInstaller(evidence))],
    undo: 'Remove the member again.',
    steps: joining?.steps ?? [step],
    start: joining?.start ?? describeStart(evidence, member, clientUrls),
  });
}

function checkInstaller(evidence: ClusterEvidence): readonly PlanCheck[] {
  return addsMembersItself(findHostEtcd(evidence)?.installation)
    ? [cautionCheck('the tool that provisioned etcd here adds members itself when a host joins: use --wait')]
    : [];
}

export function planUpdate(
  facts: MembershipFacts,
  member: MemberEvidence,
  peerUrls: readonly string[],
): PlanResult {
  const { evidence } = facts;
  const name = memberLabel(member);
  if (member.peerUrls.toSorted().join() === peerUrls.toSorted().join()) {
    return { kind: 'needless', reason: `${name} has the peer URL ${safeText(peerUrls.join())} already` };
  }
  const taken = evidence.members.find((each) => each !== member && sharePeerUrl(each, { peerUrls }));
  if (taken !== undefined) {
    return refusePlan(`${memberLabel(taken)} has the peer URL ${safeText(taken.peerUrls.join())}`);
  }
  const step = { kind: 'update-member', member: toPlanMember(member), peerUrls } as const;
  const before = member.peerUrls.map((url) => safeText(url)).join(',');
  return buildPlan(facts, {
    action: 'update-member',
    title: `Change the peer URL of ${name}`,
    happens: [
      `The other members reach ${name} at ${safeText(peerUrls.join())} from now on, instead of ${before}.`,
      placeSettings(
        message`Then restart ${name} with ${setting('initial-advertise-peer-urls')} and ${setting('listen-peer-urls')} for the new URL.`,
        findHostEtcd(evidence)?.settingPlace,
      ),
    ],
    sameAs: [
      {
        program: 'etcdctl',
        words: ['member', 'update', hexId(step.member.id), `--peer-urls=${peerUrls.join()}`],
      },
    ],
    checks: checkMembership(evidence, step),
    undo: `Change it back to ${before}.`,
    steps: [step],
  });
}

export function planLeaderMove(facts: MembershipFacts, member: MemberEvidence): PlanResult {
  const { evidence } = facts;
  const leader = findRespondingLeader(evidence);
  if (leader === undefined) {
    const hidden = evidence.members.filter((each) => findRole(evidence, each) === 'leader');
    return refusePlan(
      describeRefusal(hidden) ?? 'no leader responds, so there is no leadership to move: see triage',
    );
  }
  if (leader.member === member) {
    return { kind: 'needless', reason: `${memberLabel(member)} is the leader already` };
  }
  const to = toPlanMember(member);
  const step = { kind: 'move-leader', from: toPlanMember(leader.member), to } as const;
  return buildPlan(facts, {
    action: 'move-leader',
    title: `Make ${to.name} the leader`,
    happens: [`Leadership moves from ${step.from.name} to ${to.name}. Writes wait for a moment.`],
    sameAs: [moveCommand(step)],
    checks: checkLeaderMove(evidence, to),
    undo: `Move it back to ${step.from.name}.`,
    steps: [step],
  });
}

const etcdctl = (...words: readonly string[]): TypedCommand => ({ program: 'etcdctl', words });

export const removeCommand = (id: bigint): TypedCommand => etcdctl('member', 'remove', hexId(id));
export const promoteCommand = (id: bigint): TypedCommand => etcdctl('member', 'promote', hexId(id));
export const addCommand = ({ name, peerUrls }: NewMember): TypedCommand =>
  etcdctl('member', 'add', name, '--learner', `--peer-urls=${peerUrls.join()}`);

const moveCommand = ({ from, to }: LeaderMove): TypedCommand => ({
  program: 'etcdctl',
  words: ['move-leader', hexId(to.id)],
  settings: { endpoints: from.endpoint },
});

export function buildPlan(
  { evidence, contextName }: MembershipFacts,
  parts: Omit<ClusterPlan, 'confirmation' | 'clusterId' | 'evidence'>,
): PlanResult {
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  return {
    kind: 'plan',
    plan: {
      ...parts,
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
    },
  };
}

export function toPlanMember(member: MemberEvidence): PlanMember {
  return { id: member.id ?? noMemberId, name: memberLabel(member), endpoint: member.endpoint ?? noEndpoint };
}
