import { formatAge, formatCount, formatNumber, percent } from '../../../base/text/quantities.js';
import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { raftLagWarning } from '../../evidence/cluster/raft-lag.js';
import {
  findRespondingLeader,
  findRespondingMembers,
  memberLabel,
  type RespondingMember,
} from '../../evidence/cluster/responding-members.js';
import { findDownMember, needsClusterData } from '../../evidence/host/down-member.js';
import { learnerProgress } from '../../evidence/membership/learner-progress.js';
import { buildTitle } from '../../evidence/title.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { dataGapAdvice, promotionCommand, removalCommand } from '../steps/advised-commands.js';

/** A learner that is behind and has not moved for this long does not catch up by itself. */
const stuckAfterMs = 60_000;

const codes = {
  'only-learner-responds': {
    severities: ['warning'],
    when: 'Only a learner responds, and no voting member is known.',
  },
  'learner-ready': {
    severities: ['remark', 'warning'],
    when: "A learner has caught up, and can be promoted. It is a warning if this host's member needs to join, because etcd accepts only one learner at a time.",
    threshold: "The learner has 90 % of the leader's log, and is fewer than 1,000 entries behind.",
  },
  'learner-stuck': {
    severities: ['warning'],
    when: 'A learner does not catch up, or its revision proves that it lacks data.',
    threshold:
      'The learner is 1,000 entries behind, and has not advanced for a minute. A lack of data is reported at once.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const learnerRule = defineRule({
  id: 'learner',
  subject: 'members',
  section: 'peers',
  codes,
  judge: judgeLearner,
});

function judgeLearner(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  if (!evidence.membership.known) {
    return [judgeOnlyLearners(evidence) ?? reportUnknown('learners', 'the members are not known')];
  }
  if (!evidence.members.some(({ isLearner }) => isLearner)) {
    return [reportOk('no learners')];
  }
  // Another rule reports learners that do not respond.
  const learners = findRespondingMembers(evidence).filter(({ member }) => member.isLearner);
  return learners.map((learner) => judgeLearnerMember(evidence, learner));
}

/**
 * Reports that only learners respond. That happens on a master whose join was not finished: etcdscope finds
 * its own learner, which does not list the other members.
 */
function judgeOnlyLearners(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const all = findRespondingMembers(evidence);
  const [first] = all;
  // Other rules report voters that this host knows.
  const knowsVoters = evidence.members.some(({ isLearner, peerUrls }) => !isLearner && peerUrls.length > 0);
  if (first === undefined || knowsVoters || !all.every(({ status }) => status.isLearner)) {
    return undefined;
  }
  const name = memberLabel(first.member);
  return {
    severity: 'warning',
    subject: name,
    code: 'only-learner-responds',
    link: 'consensus',
    ...buildTitle('connected only to a learner', name),
    why: 'a learner serves only snapshots and serializable reads, which may be stale. Without writes, watches and the member list, the cluster cannot be judged',
    evidence: findFailure(evidence.membership) ?? '',
    next: `name the voting members with --endpoints. If ${name} should become a voting member, triage then shows when it is ready`,
  };
}

function judgeLearnerMember(evidence: ClusterEvidence, learner: RespondingMember): Verdict<Code> {
  const { member } = learner;
  const name = memberLabel(member);
  const leader = findRespondingLeader(evidence)?.status;
  const progress = learnerProgress(evidence, member);
  if (leader === undefined || progress === undefined) {
    return reportUnknown(`learner ${name}`, 'the leader did not return its status', '', name);
  }
  if (progress.dataGap !== undefined) {
    return {
      severity: 'warning',
      subject: name,
      code: 'learner-stuck',
      ...buildTitle(`learner ${name} lacks data`, 'do not promote it'),
      why: 'etcd would promote it, because it compares only Raft indexes. Its clients would then miss keys',
      evidence: progress.dataGap,
      next: dataGapAdvice,
      commands: [removalCommand(member.id ?? 0n)],
    };
  }
  const stoodMs = measureStandstillMs(evidence, learner);
  if (progress.entries >= raftLagWarning && stoodMs >= stuckAfterMs) {
    return reportStuck(learner, leader.raftIndex, stoodMs);
  }
  return progress.isReady
    ? { ...reportReady(member), ...(needsJoin(evidence) && blocksJoin) }
    : reportOk(
        `learner ${name} is catching up: ${formatCount(progress.entries, 'entry', 'entries')} to go`,
        name,
      );
}

/**
 * This is a remark and not a warning, because kubeadm, k3s and RKE2 promote a learner themselves within
 * seconds.
 */
function reportReady(member: MemberEvidence): Verdict<Code> {
  const name = memberLabel(member);
  return {
    severity: 'ok',
    subject: name,
    ...buildTitle(`learner ${name} has caught up`, 'promote it'),
    code: 'learner-ready',
    awaitsOperator: true,
    why: 'until it is promoted, it has no vote and does not help to survive a failure, and etcd accepts no other learner',
    evidence: '',
    next: 'make it a voting member',
    commands: [promotionCommand(member.id ?? 0n)],
  };
}

const needsJoin = (evidence: ClusterEvidence): boolean =>
  hasQuorum(evidence) && needsClusterData(findDownMember(evidence));

const blocksJoin = {
  severity: 'warning',
  link: 'none',
  traits: ['independent', 'blames-no-file'],
  why: 'etcd accepts one learner at a time, so this host’s member cannot join before that',
} as const;

function reportStuck(
  { member, status }: RespondingMember,
  leaderIndex: number,
  stoodMs: number,
): Verdict<Code> {
  const name = memberLabel(member);
  return {
    severity: 'warning',
    subject: name,
    code: 'learner-stuck',
    title: `learner ${name} is stuck at ${percent(status.raftIndex / leaderIndex)} of the log`,
    why: 'it cannot be promoted, and etcd accepts no other learner while this learner is a member',
    evidence: `index ${formatNumber(status.raftIndex)} for ${formatAge(stoodMs)}, the leader is at ${formatNumber(leaderIndex)}`,
    next: `read the log of ${name} for snapshot errors, and check that its peer port and disk work. If nothing helps, remove it, then add it again with an empty data directory`,
    commands: [removalCommand(member.id ?? 0n)],
  };
}

/** The time for which the samples show the learner at the same index, in milliseconds. */
function measureStandstillMs(evidence: ClusterEvidence, { status }: RespondingMember): number {
  const own = evidence.history.samples.flatMap(({ members }) =>
    members.filter(({ id }) => id === status.memberId),
  );
  const lastMove = own.findLastIndex(({ raftIndex }) => raftIndex !== status.raftIndex);
  const since = own[lastMove + 1];
  return since === undefined ? 0 : status.respondedAtMs - since.atMs;
}
