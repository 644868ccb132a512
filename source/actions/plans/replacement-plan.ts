/**
 * Plans to replace a lost member: remove it, add the new member as a learner, wait until it has caught up,
 * promote it. Only the steps that the cluster still needs are planned. So a plan that is made after an
 * interrupted run has the steps that are left.
 */

import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { findFailure } from '../../host/probe-result.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findMeasuredMembers } from '../../triage/evidence/cluster/measured-members.js';
import { isRunning, isUnstarted, mayBeHealthy } from '../../triage/evidence/cluster/member-state.js';
import { mayVoteUnpublished, memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { findNewPod, planJoining } from './joining.js';
import {
  checkMembership,
  checkOtherNewMembers,
  describeContact,
  describeStarting,
  findSilentVoter,
} from './membership-checks.js';
import {
  addCommand,
  buildPlan,
  type MembershipFacts,
  promoteCommand,
  recallMember,
  removeCommand,
  toPlanMember,
} from './membership-plan.js';
import { findNewMember, guessClientUrls, sharePeerUrl } from './new-member.js';
import {
  type NewMember,
  noMemberId,
  type PlanCheck,
  type PlanResult,
  type PlanStep,
  type Replacement,
  refusePlan,
} from './plan.js';
import { checkInReach, checkQuorum, failCheck } from './plan-checks.js';
import { describeMissingForwards } from './pod-start.js';

/**
 * @param lost the member to replace, or its replacement if that is a learner already
 * @param by its replacement. Undefined for the same name and peer URL
 */
export function planReplacement(
  facts: MembershipFacts,
  lost: MemberEvidence,
  by: NewMember | undefined,
): PlanResult {
  const name = memberLabel(lost);
  const { peerUrls } = lost;
  if (peerUrls.length === 0) {
    return refusePlan(`${name} has no peer URL: remove it, then add the new member`);
  }
  if (lost.isLearner && (by === undefined || sharePeerUrl(by, lost))) {
    const { member, clientUrls } = recallMember(facts, lost);
    return resumeReplacement(facts, { old: { id: noMemberId, name: member.name }, member, clientUrls });
  }
  if (!isRunning(lost) && mayVoteUnpublished(facts.evidence, lost)) {
    return refusePlan(describeStarting(lost));
  }
  const member = by ?? { name: lost.name, peerUrls };
  if (member.name === '') {
    return refusePlan(
      `${name} has never started, so its name is not known: remove it, then add the new member`,
    );
  }
  if (!isRunning(lost)) {
    return planFromStart(facts, lost, describeReplacement(facts.evidence, lost, member));
  }
  if (sharePeerUrl(member, lost)) {
    const state = lost.status.known ? 'responds' : 'runs';
    return { kind: 'needless', reason: `${name} ${state} and votes: it is not lost` };
  }
  return refusePlan(
    `${name} still responds. To move it to another host, add the new member first, promote it, and then remove ${name}`,
  );
}

/**
 * Plans the rest of a replacement whose lost member is not in the cluster any more. Undefined when nothing
 * shows what was to replace it.
 * @param name the name or the id of the lost member, or the name of its replacement
 */
export function planInterrupted(
  facts: MembershipFacts,
  name: string,
  by: NewMember | undefined,
): PlanResult | undefined {
  const { evidence, remembered } = facts;
  if (by !== undefined) {
    const old = { id: noMemberId, name };
    const clientUrls = guessClientUrls(evidence, by.peerUrls);
    return resumeReplacement(facts, { old, member: by, clientUrls });
  }
  const known = remembered.find(
    ({ old, member }) =>
      old !== undefined && (old.name === name || hexId(old.id) === name || member.name === name),
  );
  return known?.old === undefined ? undefined : resumeReplacement(facts, { ...known, old: known.old });
}

function describeReplacement(
  evidence: ClusterEvidence,
  { id = noMemberId, name, peerUrls, clientUrls }: MemberEvidence,
  member: NewMember,
): Replacement {
  const isSame = sharePeerUrl({ peerUrls }, member) && clientUrls.length > 0;
  return {
    old: { id, name },
    member,
    clientUrls: isSame ? clientUrls : guessClientUrls(evidence, member.peerUrls),
  };
}

function planFromStart(facts: MembershipFacts, lost: MemberEvidence, replacement: Replacement): PlanResult {
  const { evidence } = facts;
  const { member, clientUrls } = replacement;
  const other = findNewMember(evidence, member);
  if (other !== undefined && other !== lost && !other.isLearner) {
    return refusePlan(
      `${memberLabel(other)} has the peer URL ${safeText(other.peerUrls.join())} and votes: only remove ${memberLabel(lost)}`,
    );
  }
  const remove = { kind: 'remove-member', member: toPlanMember(lost) } as const;
  const joining = planJoining(evidence, member, clientUrls, lost.id);
  const own = checkOthers(evidence, lost, member);
  const name = memberLabel(lost);
  const isSamePod = sharePeerUrl(member, lost) && findNewPod(evidence, member) !== undefined;
  const next = isSamePod ? describeMissingForwards(evidence, lost) : undefined;
  return buildPlan(facts, {
    action: 'replace-member',
    title: titleOf(replacement),
    found: [`${name} does not respond: ${findFailure(lost.status)}`],
    happens: [
      `Removes ${name} (${hexId(remove.member.id)}) permanently. Make sure that it does not run any more.`,
      ...joining.happens,
    ],
    sameAs: [removeCommand(remove.member.id), ...sameAsAddition(joining.steps, member)],
    checks: [
      // A caution for a removal may be a failure here.
      ...checkMembership(evidence, remove).filter(({ text }) => !own.some((check) => check.text === text)),
      ...own,
    ],
    undo: `${name} cannot come back with its old data. The new member can be removed again.`,
    steps: [remove, ...joining.steps],
    start: joining.start,
    ...(next && { next }),
    replacement,
  });
}

/** Plans the rest of a replacement whose lost member is removed already. */
function resumeReplacement(facts: MembershipFacts, replacement: Replacement): PlanResult {
  const { evidence } = facts;
  const { member, clientUrls } = replacement;
  const found = findNewMember(evidence, member);
  const name = safeText(member.name);
  if (found !== undefined && !found.isLearner && !isUnstarted(found)) {
    return isRunning(found)
      ? { kind: 'needless', reason: `${memberLabel(found)} responds and votes: the replacement is finished` }
      : refusePlan(`${memberLabel(found)} votes, but does not respond: ${findFailure(found.status)}`);
  }
  const joining = planJoining(evidence, member, clientUrls);
  const add = joining.steps.find((step) => step.kind === 'add-member');
  // A learner need not have replaced anyone.
  const isLearnerItself = found !== undefined && replacement.old.id === noMemberId;
  const removal = isLearnerItself ? '' : `${safeText(replacement.old.name)} is removed already. `;
  return buildPlan(facts, {
    action: 'replace-member',
    title: titleOf(replacement),
    found: [`${removal}${describeProgress(found, name)}`],
    happens: joining.happens,
    sameAs: [
      ...sameAsAddition(joining.steps, member),
      ...(found?.id === undefined ? [] : [promoteCommand(found.id)]),
    ],
    checks: add === undefined ? checkQuorum(evidence) : checkMembership(evidence, add),
    undo: `${name} can be removed again.`,
    steps: joining.steps,
    start: joining.start,
    replacement,
  });
}

function describeProgress(found: MemberEvidence | undefined, name: string): string {
  if (found === undefined) {
    return `${name} is not added yet.`;
  }
  return isUnstarted(found) ? `${name} is added, and has not started yet.` : `${name} is a learner.`;
}

function titleOf({ old, member }: Replacement): string {
  const name = safeText(old.name);
  return member.name === old.name ? `Replace ${name}` : `Replace ${name} by ${safeText(member.name)}`;
}

const sameAsAddition = (steps: readonly PlanStep[], member: NewMember) =>
  steps.some(({ kind }) => kind === 'add-member') ? [addCommand(member)] : [];

/**
 * The lost member would be removed by the time that etcd refuses the new member, so this is checked before.
 */
function checkOthers(
  evidence: ClusterEvidence,
  lost: MemberEvidence,
  member: NewMember,
): readonly PlanCheck[] {
  const others = { ...evidence, members: evidence.members.filter((each) => each !== lost) };
  const silent = findSilentVoter(others);
  const contact = describeContact(evidence, lost);
  return [
    ...(contact === undefined ? checkProbed(evidence, lost) : [failCheck(contact)]),
    // The promotion needs the progress of the leader and of the new member.
    ...checkInReach(others.members),
    checkOtherNewMembers(others, member),
    ...(silent === undefined
      ? []
      : [
          failCheck(
            `${memberLabel(silent)} does not respond either, and etcd adds no member then: bring it back or remove it first`,
          ),
        ]),
  ];
}

/** A member that was not probed counts as lost only if the other members' metrics could show that it runs. */
function checkProbed(evidence: ClusterEvidence, lost: MemberEvidence): readonly PlanCheck[] {
  const { id = noMemberId, contact } = lost;
  const isProbed = !mayBeHealthy(lost);
  const isObservedByPeers = contact !== undefined || findMeasuredMembers(evidence).length > 0;
  if (isProbed || isObservedByPeers) {
    return [];
  }
  const text = message`nothing shows that ${memberLabel(lost)} is lost: if it is, run "${onExamined('member', 'remove', hexId(id))}", and then add the new member`;
  return [failCheck(text)];
}
