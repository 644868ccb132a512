import { formatList } from '../../../base/text/format-list.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberStatus } from '../../evidence/cluster/evidence.js';
import { isOutOfReach } from '../../evidence/cluster/member-state.js';
import { raftLag, raftLagWarning } from '../../evidence/cluster/raft-lag.js';
import {
  findRespondingLeader,
  findRespondingMembers,
  findRole,
  findVoters,
  memberLabel,
  type RespondingMember,
} from '../../evidence/cluster/responding-members.js';
import { type Codes, defineRule, reportNeutral, reportOk, reportUnknown, type Verdict } from '../rule.js';

/** Shows the I/O wait, in column wa. `iostat` is missing on many hosts. */
export const diskCheck = hostCommand('vmstat', '1', '5');

const raftLagCritical = 5_000;

/**
 * Entries that are committed but not applied. Above 5,000 etcd refuses requests (`etcdserver: too many
 * requests`).
 */
const applyLagWarning = 500;
const applyLagCritical = 5_000;

export const raftLagRule = defineRule({
  id: 'raft-lag',
  link: 'consensus',
  subject: 'Raft',
  section: 'consensus',
  traits: ['follows-restart', 'follows-stall', 'endangers-restart'],
  codes: {
    'member-behind': {
      severities: ['warning', 'critical'],
      when: 'A follower lags behind the leader.',
      threshold: 'Warning: it is 1,000 entries behind.<br>Critical: it is more than 5,000 entries behind.',
    },
  },
  judge: judgeRaftLag,
});

export function judgeRaftLag(evidence: ClusterEvidence): readonly Verdict<'member-behind'>[] {
  const leader = findRespondingLeader(evidence);
  if (leader === undefined) {
    // The remark about members behind a tunnel says that their lag is not judged.
    const isHidden = evidence.members.some(
      (each) => isOutOfReach(each) && findRole(evidence, each) === 'leader',
    );
    return isHidden ? [] : [reportUnknown('raft lag', 'the leader did not return its status')];
  }
  const followers = findRespondingMembers(evidence).filter(
    ({ member, status }) => !member.isLearner && status !== leader.status,
  );
  const behind = followers.map((follower) => ({
    follower,
    entries: raftLag(evidence, follower.status) ?? 0,
  }));
  const late = behind.filter(({ entries }) => entries >= raftLagWarning);
  if (late.length === 0) {
    if (followers.length > 0) {
      return [reportOk('no raft lag')];
    }
    // Another rule reports followers that do not respond.
    return evidence.membership.known && findVoters(evidence).length === 1
      ? [reportNeutral('no followers to lag')]
      : [];
  }
  const upToDate = behind.filter(({ entries }) => entries < raftLagWarning).map(({ follower }) => follower);
  return late.map(({ follower, entries }) => judgeLate(evidence, follower, entries, leader, upToDate));
}

function judgeLate(
  evidence: ClusterEvidence,
  { member, status }: RespondingMember,
  entries: number,
  leader: RespondingMember,
  upToDate: readonly RespondingMember[],
): Verdict<'member-behind'> {
  const name = memberLabel(member);
  return {
    code: 'member-behind',
    severity: entries > raftLagCritical ? 'critical' : 'warning',
    subject: name,
    title: `${name} is ${formatCount(entries, 'entry', 'entries')} behind the leader${describeTrend(evidence, status, entries)}`,
    why: `only ${formatList([leader, ...upToDate].map((each) => memberLabel(each.member)))} can take over without delay if another member fails`,
    evidence: `Raft index ${formatNumber(status.raftIndex)}, the leader is at ${formatNumber(leader.status.raftIndex)}`,
    next: `check the disk of ${name} first (I/O wait is column wa of vmstat on its host), then the network to ${memberLabel(leader.member)}`,
    commands: [diskCheck],
  };
}

/** Compares the lag with the lag at the previous probe. */
function describeTrend(evidence: ClusterEvidence, status: MemberStatus, entries: number): string {
  const before = evidence.history.samples.at(-2);
  const own = before?.members.find(({ id }) => id === status.memberId);
  if (before === undefined || own === undefined) {
    return '';
  }
  const entriesBefore = Math.max(...before.members.map(({ raftIndex }) => raftIndex)) - own.raftIndex;
  if (entries === entriesBefore) {
    return '';
  }
  return entries > entriesBefore ? ' and falling further behind' : ' and catching up';
}

const codes = {
  'applied-index-stale': {
    severities: ['warning'],
    when: 'A member has all data, but it reports an outdated applied index.',
    threshold: 'The index is more than 500 entries behind.',
  },
  'entries-not-applied': {
    severities: ['warning', 'critical'],
    when: 'A member has committed entries that it has not applied yet.',
    threshold:
      'Warning: more than 500 entries are waiting.<br>Critical: more than 5,000 entries are waiting.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const applyLagRule = defineRule({
  id: 'apply-lag',
  link: 'consensus',
  subject: 'Raft',
  section: 'consensus',
  traits: ['endangers-restart'],
  codes,
  judge: judgeApplyLag,
});

export function judgeApplyLag(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('apply lag', 'no member returned its status')];
  }
  const late = all.flatMap(({ member, status }) => {
    const entries = status.raftIndex - status.appliedIndex;
    if (entries <= applyLagWarning) {
      return [];
    }
    const others = all.filter((each) => each.status !== status);
    const hasTheirData = others.length > 0 && others.every((each) => each.status.revision <= status.revision);
    const name = memberLabel(member);
    return [hasTheirData ? judgeStaleIndex(name, status, entries) : judgeSlowApply(name, status, entries)];
  });
  return late.length > 0 ? late : [reportOk('no apply lag')];
}

/**
 * Reports a member that received a Raft snapshot. It returns its old applied index until it applies the next
 * entry, and refuses writes by that old index (seen on etcd 3.6.16, and in its code: setAppliedIndex).
 */
function judgeStaleIndex(name: string, status: MemberStatus, entries: number): Verdict<Code> {
  return {
    severity: 'warning',
    subject: name,
    code: 'applied-index-stale',
    title: `${name} has all data, but does not count it as applied yet`,
    why:
      entries > applyLagCritical
        ? 'it refuses writes until a write arrives through another member: etcdserver: too many requests'
        : 'it received a Raft snapshot, and reports its old applied index until the next write',
    evidence: [
      `revision ${formatNumber(status.revision)}, no member has a newer one`,
      `applied ${formatNumber(status.appliedIndex)} of ${formatNumber(status.raftIndex)}`,
    ],
    next: 'do nothing if clients write to the cluster. If the cluster is idle, one write through another member updates the index',
  };
}

function judgeSlowApply(name: string, status: MemberStatus, entries: number): Verdict<'entries-not-applied'> {
  const refuses = entries > applyLagCritical;
  return {
    code: 'entries-not-applied',
    severity: refuses ? 'critical' : 'warning',
    subject: name,
    title: `${name} has not applied ${formatCount(entries, 'committed entry', 'committed entries')}`,
    why: refuses
      ? 'above 5,000 entries a member refuses requests: etcdserver: too many requests'
      : 'it serves stale data, and refuses requests when it is more than 5,000 entries behind',
    evidence: `applied ${formatNumber(status.appliedIndex)} of ${formatNumber(status.raftIndex)}`,
    next: [
      `check whether ${name} is being defragmented or serves large reads`,
      'check its disk (I/O wait is column wa of vmstat on its host)',
    ],
    commands: [diskCheck],
  };
}
