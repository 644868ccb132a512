import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { message } from '../../../messages/message.js';
import type { ClusterEvidence, ClusterHistory, LeaderChange } from '../../evidence/cluster/evidence.js';
import { measureMargin } from '../../evidence/cluster/margin.js';
import {
  describesPresent,
  findMeasuredMembers,
  type PresentState,
} from '../../evidence/cluster/measured-members.js';
import { isInconclusive, isRunning } from '../../evidence/cluster/member-state.js';
import { isQuorumLost } from '../../evidence/cluster/quorum.js';
import {
  findLeader,
  findRespondingMembers,
  findVoters,
  labelOf,
  memberLabel,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { findLocal } from '../../evidence/host/own-member.js';
import { buildTitle } from '../../evidence/title.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { commandsOf } from '../steps/member-commands.js';
import { diskCheck } from './lag.js';

const codes = {
  'no-leader': {
    severities: ['critical'],
    when: 'No member sees a leader.',
  },
  'leader-disagreement': {
    severities: ['warning'],
    when: 'A member sees no leader, or another leader than the others.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const leaderRule = defineRule({
  id: 'leader',
  link: 'consensus',
  provesLink: true,
  subject: 'Raft',
  section: 'consensus',
  traits: ['follows-restart', 'endangers-restart'],
  codes,
  judge: judgeLeader,
});

function judgeLeader(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('leader', 'no member returned its status')];
  }
  const leader = findLeader(all.map(({ status }) => status));
  if (leader === undefined && isQuorumLost(evidence)) {
    // The finding about the quorum names the members that are down, and there can be no leader without them.
    return [];
  }
  if (leader === undefined) {
    return [reportNoLeader(all.length, Math.max(...all.map(({ status }) => status.term)))];
  }
  const name = labelOf(evidence, leader.id);
  const others = all.filter(({ status }) => status.leader !== leader.id);
  if (others.length === 0) {
    return [
      hasFailed(evidence, leader.id)
        ? reportUnknown('leader', `${name} was the leader, and does not respond`)
        : reportOk(`leader ${name}, term ${formatNumber(leader.term)}`),
    ];
  }
  const isLast = measureMargin(evidence).spare === 0;
  return others.map(({ member, status }) => {
    const sees = status.leader === undefined ? 'no leader' : `${labelOf(evidence, status.leader)} as leader`;
    return {
      severity: 'warning',
      code: 'leader-disagreement',
      subject: memberLabel(member),
      title: `${memberLabel(member)} sees ${sees}, the others see ${name}`,
      why: `a member that is cut off from the leader serves stale data, and its clients’ watches and writes fail. It does not count for the quorum${isLast ? ': the next failure stops the cluster' : ''}`,
      evidence: `term ${formatNumber(status.term)} on ${memberLabel(member)}, ${formatNumber(leader.term)} on the others`,
      next: `check the peer port (usually 2380) between ${memberLabel(member)} and ${name}, in both directions`,
    };
  });
}

/**
 * True when the members still name a leader that has just died: they notice it after the election timeout. A read that
 * was refused to this user says nothing about a leader that cannot be asked.
 */
function hasFailed({ members, quorumRead }: ClusterEvidence, leaderId: bigint): boolean {
  const status = members.find(({ id }) => id === leaderId)?.status;
  if (quorumRead.known || status?.known !== false) {
    return false;
  }
  return !(isInconclusive(quorumRead.why) && isInconclusive(status.why));
}

function reportNoLeader(members: number, term: number): Verdict<Code> {
  return {
    severity: 'critical',
    code: 'no-leader',
    ...buildTitle('no leader', 'nothing can be written'),
    why: 'without a leader every write and every linearizable read fails; Kubernetes cannot change anything',
    evidence: `no leader in the status of ${formatCount(members, 'member')}, term ${formatNumber(term)}`,
    next: [
      'check that a majority of the members run and reach each other on the peer port',
      'read their logs',
    ],
  };
}

const windowMs = 10 * 60_000;
const changesWarning = 2;
const changesCritical = 4;

/** A restart of the old leader explains an election if the two were seen at most this far apart. */
const restartMs = 60_000;

/** Members that come back elect a leader within this time. */
const returnMs = 15_000;

/** The longest time between an election and the end of the defragmentation that explains it. */
const defragmentationMs = 5 * 60_000;

const hasKnownCause = (evidence: ClusterEvidence, change: LeaderChange): boolean =>
  change.isOwn === true ||
  wasRestarted(evidence.history, change) ||
  endsLostQuorum(evidence, change) ||
  wasDefragmented(evidence, change);

/** True if members came back around the election, and the cluster had no quorum without them. */
function endsLostQuorum(evidence: ClusterEvidence, { atMs }: LeaderChange): boolean {
  const voters = findVoters(evidence);
  const changes = evidence.history.memberChanges.filter(({ what }) => what === 'lost' || what === 'back');
  const countRunningBefore = (timeMs: number): number =>
    voters.filter((voter) => {
      const next = changes.find((change) => change.id === voter.id && change.atMs >= timeMs);
      return next === undefined ? isRunning(voter) : next.what === 'lost';
    }).length;
  return changes.some(
    (change) =>
      change.what === 'back' &&
      Math.abs(change.atMs - atMs) <= returnMs &&
      countRunningBefore(change.atMs) < quorumSize(voters.length),
  );
}

/** A member that went down more than once was not simply restarted, so its elections count. */
function wasRestarted(
  { memberChanges, reconnections }: ClusterHistory,
  { atMs, from }: LeaderChange,
): boolean {
  const losses = [...memberChanges.filter(({ what }) => what === 'lost'), ...reconnections].filter(
    (loss) => loss.id === from && Math.abs(loss.atMs - atMs) <= windowMs,
  );
  const [loss] = losses;
  return losses.length === 1 && loss !== undefined && Math.abs(loss.atMs - atMs) <= restartMs;
}

/**
 * True when the old leader was defragmented. Some programs move the leadership first, and a busy disk can move it
 * meanwhile. A member that lost the leadership more than once has another problem, so its elections count.
 */
function wasDefragmented(evidence: ClusterEvidence, { atMs, from }: LeaderChange): boolean {
  const isOnce =
    evidence.history.leaderChanges.filter(
      (other) => other.from === from && Math.abs(other.atMs - atMs) <= windowMs,
    ).length === 1;
  return (
    isOnce &&
    findDefragmentations(evidence, from).some(
      (endMs) => endMs >= atMs - restartMs && endMs <= atMs + defragmentationMs,
    )
  );
}

/**
 * The times at which a member was seen to have been defragmented: its metrics count that, and nothing else makes
 * its file smaller.
 */
function findDefragmentations({ history, members }: ClusterEvidence, id: bigint): readonly number[] {
  const sizes = history.samples.flatMap((sample) =>
    sample.members.filter((member) => member.id === id).map(({ dbSize }) => ({ dbSize, atMs: sample.atMs })),
  );
  const metrics = members.find((member) => member.id === id)?.metrics;
  const readings = metrics?.known === true ? metrics.value.readings : [];
  return [
    ...sizes.filter(({ dbSize }, index) => dbSize < (sizes[index - 1]?.dbSize ?? 0)),
    ...readings.filter(
      ({ defragmentations = 0 }, index) =>
        defragmentations > (readings[index - 1]?.defragmentations ?? Number.POSITIVE_INFINITY),
    ),
  ].map(({ atMs }) => atMs);
}

export const leaderStabilityRule = defineRule({
  id: 'leader-stability',
  subject: 'Raft',
  section: 'consensus',
  traits: ['follows-restart', 'endangers-restart'],
  codes: {
    'frequent-elections': {
      severities: ['remark', 'warning', 'critical'],
      when: 'The leader changes often. An election that etcdscope observes does not count if it has a known cause, such as a restart, the end of a lost quorum, or a defragmentation.',
      threshold:
        'Warning: there were 2 elections in the last 10 minutes.<br>Critical: there were 4.<br>[Other limits](#elections) apply to a short run, and to a single member.',
    },
  },
  judge: judgeLeaderStability,
});

/**
 * Judges by the elections of the last ten minutes that have no known cause, but reports all. A single election may be a planned
 * move. Until the session has lasted that long, the members' own counts say whether elections are frequent.
 */
function judgeLeaderStability(evidence: ClusterEvidence): readonly Verdict<'frequent-elections'>[] {
  const { history, probedAtMs } = evidence;
  const counted = probedAtMs - history.sinceMs < windowMs ? listElectionCounts(evidence)[0] : undefined;
  if (history.probes < 2 && counted === undefined) {
    const next = findRespondingMembers(evidence).length === 0 ? '' : 'keep the inspector open';
    return [reportUnknown('leader stability', 'elections show only over several probes', next)];
  }
  const all = history.leaderChanges.filter(({ atMs }) => probedAtMs - atMs <= windowMs);
  const [only, ...others] = findVoters(evidence);
  if (
    only !== undefined &&
    others.length === 0 &&
    all.length > 0 &&
    all.every(({ from }) => from === only.id)
  ) {
    return [reportRestarts(memberLabel(only), all, evidence)];
  }
  const recent = all.filter((change) => !hasKnownCause(evidence, change));
  if (recent.length < changesWarning && counted !== undefined && areFrequent(counted)) {
    const state = recent.length > 0 ? 'confirmed' : findElectionState(evidence, counted);
    return [reportFrequentElections(counted, describesPresent(counted, 'since-start', state))];
  }
  const last = all.at(-1);
  if (last === undefined) {
    return counted === undefined ? reportStableLeader(evidence) : [reportOk(formatElectionCount(counted))];
  }
  const moved = `${labelOf(evidence, last.to)} was elected ${formatAge(probedAtMs - last.atMs)} ago`;
  if (recent.length < changesWarning) {
    return [
      reportOk(`${moved}${recent.length < all.length ? '' : `, once in ${formatWatchedTime(evidence)}`}`),
    ];
  }
  const terms = all.reduce((sum, change) => sum + change.terms, 0);
  const elections = `${formatCount(all.length, 'election')} in ${formatWatchedTime(evidence)}`;
  const unexplained =
    recent.length < all.length ? `, ${formatNumber(recent.length)} without a known cause` : '';
  return [
    {
      severity: recent.length >= changesCritical ? 'critical' : 'warning',
      ...buildTitle('leader unstable', `${elections}${unexplained}`),
      ...causeOfElections,
      evidence: [
        moved,
        `${formatCount(terms, 'term')} passed`,
        `leaders ${formatList(all.map(({ to }) => labelOf(evidence, to)))}`,
      ],
    },
  ];
}

/** A single member has nobody to lose an election to. It elects itself once after each start. */
function reportRestarts(
  name: string,
  changes: readonly LeaderChange[],
  evidence: ClusterEvidence,
): Verdict<'frequent-elections'> {
  const times = ['once', 'twice'][changes.length - 1] ?? `${changes.length} times`;
  const title = `${name} restarted ${times} in ${formatWatchedTime(evidence)}`;
  const why = 'the cluster serves nothing while its only member restarts';
  return changes.length < changesCritical
    ? { ...reportOk(title, name), why: changes.length < changesWarning ? '' : why }
    : {
        severity: 'warning',
        code: 'frequent-elections',
        subject: name,
        title,
        why,
        evidence: `it last started ${formatAge(evidence.probedAtMs - (changes.at(-1)?.atMs ?? 0))} ago`,
        next: message`unless the restarts were intended, read its log: ${commandsOf(evidence).log}`,
      };
}

const causeOfElections = {
  code: 'frequent-elections' as const,
  why: 'each election stops writes for about a second. A slow disk or network causes elections; nothing is wrong if a person or a program moved the leadership on purpose',
  next: 'check the disk of each member first (I/O wait is column wa of vmstat on its host), then packet loss between them',
  commands: [diskCheck],
};

/** The elections that a member saw since it was started. */
interface ElectionCount {
  readonly name: string;
  readonly elections: number;
  readonly uptimeMs: number;
}

/** The member that has run the longest comes first. */
function listElectionCounts(evidence: ClusterEvidence): readonly ElectionCount[] {
  const counts = findMeasuredMembers(evidence).flatMap(
    ({ name, metrics: { leaderChanges, uptimeMs } }): readonly ElectionCount[] =>
      leaderChanges === undefined || uptimeMs === undefined
        ? []
        : [{ name, elections: leaderChanges.sinceStart, uptimeMs }],
  );
  return counts.toSorted((one, other) => other.uptimeMs - one.uptimeMs);
}

/** A rolling restart of all members causes fewer elections than this. */
const electionsMin = 6;
const electionsPerHour = 4;

function areFrequent({ elections, uptimeMs }: ElectionCount): boolean {
  return elections >= electionsMin && elections >= (electionsPerHour * uptimeMs) / 3_600_000;
}

/** A few seconds without an election prove nothing, so the present is the last `windowMs`. */
function findElectionState(evidence: ClusterEvidence, counted: ElectionCount): PresentState {
  const younger = listElectionCounts(evidence).filter(
    ({ uptimeMs }) => uptimeMs < counted.uptimeMs - restartMs,
  );
  // The outage of a member can cause one election.
  const isExplained = !areFrequent({ ...counted, elections: counted.elections - younger.length });
  // A member also counts the leader that it finds at its start.
  const isQuiet = younger.some(
    ({ elections, uptimeMs }) => uptimeMs >= windowMs && elections - 1 < changesWarning,
  );
  return isExplained || isQuiet || hasQuietLog(evidence) ? 'over' : 'unknown';
}

/** True if the log of this host's member covers the window, and has too few elections in it for a warning. */
function hasQuietLog(evidence: ClusterEvidence): boolean {
  const leaders = findValue(findLocal(evidence)?.runs)?.runs.at(-1)?.leaders ?? [];
  const inWindow = leaders.filter(({ fromMs }) => evidence.probedAtMs - fromMs <= windowMs);
  const isCurrent = (leaders.at(-1)?.term ?? 0) >= (evidence.history.leader?.term ?? Infinity);
  return isCurrent && inWindow.length < Math.min(leaders.length, changesWarning);
}

function reportFrequentElections(counted: ElectionCount, isPresent: boolean): Verdict<'frequent-elections'> {
  return {
    severity: isPresent ? 'warning' : 'ok',
    ...buildTitle(`${isPresent ? 'leader' : 'the leader has been'} unstable`, formatElectionCount(counted)),
    ...causeOfElections,
    evidence: `${counted.name} counted the elections since its start`,
  };
}

const formatElectionCount = ({ elections, uptimeMs }: ElectionCount): string =>
  `${formatCount(elections, 'election')} in ${formatAge(uptimeMs)}`;

/** Counts from the first probe that saw the leader: it may have been elected just before. */
function reportStableLeader({
  history,
  probedAtMs,
}: ClusterEvidence): readonly Verdict<'frequent-elections'>[] {
  if (history.leader === undefined) {
    return [reportUnknown('leader stability', 'no leader was seen yet')];
  }
  const seenMs = probedAtMs - history.leader.sinceMs;
  return seenMs <= 0
    ? [reportUnknown('leader stability', 'a single probe cannot show elections')]
    : [reportOk(`no election in ${formatAge(Math.min(windowMs, seenMs))}`)];
}

function formatWatchedTime({ history, probedAtMs }: ClusterEvidence): string {
  return formatAge(Math.min(windowMs, probedAtMs - history.sinceMs));
}
