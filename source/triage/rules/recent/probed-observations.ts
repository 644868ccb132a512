/** Observations from the members' status and metrics. The inspector keeps them from one probe to the next. */

import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isDown, isOfOtherCluster, isRunning } from '../../evidence/cluster/member-state.js';
import {
  findLeader,
  findVoters,
  listStatuses,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { firstTerm, recentMs } from '../../result/recent/recent-past.js';
import {
  joinObservations,
  keyOf,
  type ObservedRun,
  type ObservedTerm,
  type PastObservations,
  type Silence,
  type Span,
} from './observations.js';

export interface ProbedObservations extends PastObservations {
  /** The times during which a member did not respond, oldest first. */
  readonly silences: readonly Silence[];
  readonly probedAtMs: number;
}

/** Metrics are read less often than the status, so they may describe the process before a restart. */
function findCurrentMetrics({ status, metrics }: MemberEvidence): MemberMetrics | undefined {
  const value = findValue(metrics);
  return status.known && (value?.readAtMs ?? 0) >= (status.value.connectedSinceMs ?? 0) ? value : undefined;
}

export const findClockAheadMs = (member: MemberEvidence): number =>
  findValue(member.metrics)?.readings.at(-1)?.clockAheadMs ?? 0;

function findStartMs(member: MemberEvidence): number | undefined {
  const reading = findCurrentMetrics(member)?.readings.at(-1);
  if (reading?.startedAtMs === undefined) {
    return undefined;
  }
  const startMs = reading.startedAtMs - findClockAheadMs(member);
  return startMs <= reading.atMs ? startMs : undefined;
}

/** The pages of two members are not made at the same instant. */
const traffic = { skewMs: 1_000, factor: 1.5, slackBytes: 2_000 } as const;

/** True if the peers have received more bytes from a member than its present process has sent. */
function hasSentBefore(member: MemberEvidence, { members }: ClusterEvidence): boolean {
  const own = findCurrentMetrics(member)?.readings.at(-1);
  if (own?.peerSentBytes === undefined) {
    return false;
  }
  const received = members
    .map(({ metrics }) =>
      findValue(metrics)?.readings.findLast(({ atMs }) => atMs <= own.atMs + traffic.skewMs),
    )
    .reduce(
      (sum, reading) => sum + (reading?.peers.find(({ id }) => id === member.id)?.receivedBytes ?? 0),
      0,
    );
  return received > traffic.factor * own.peerSentBytes + traffic.slackBytes;
}

/** A member without peers elects itself once after each start. */
const hasLedBefore = (member: MemberEvidence, { members }: ClusterEvidence): boolean =>
  members.length === 1 &&
  findCurrentMetrics(member)?.leaderChanges?.sinceStart === 1 &&
  findCurrentMetrics(member)?.peers.length === 0 &&
  (findValue(member.status)?.term ?? 0) > firstTerm;

function observeRun(member: MemberEvidence, evidence: ClusterEvidence): ObservedRun {
  const { probedAtMs } = evidence;
  const startMs = findStartMs(member);
  const connectedMs = findValue(member.status)?.connectedSinceMs || probedAtMs;
  const fromMs = startMs ?? Math.min(probedAtMs, connectedMs);
  const isRestart = hasSentBefore(member, evidence) || hasLedBefore(member, evidence);
  const toMs = Math.max(probedAtMs, fromMs);
  return { member: keyOf(member), fromMs, toMs, hasStart: startMs !== undefined, isRestart };
}

/** A process needs this long to open its data and to hear of a leader, unless it has much to replay. */
const joinMs = 5_000;

/**
 * A leader was elected after its own start. A member that has counted only one leader has had this leader since it
 * started, or since a quorum has run.
 */
function observeTerm(evidence: ClusterEvidence): ObservedTerm | undefined {
  const { members, history, probedAtMs } = evidence;
  const leader = findLeader(listStatuses(evidence));
  if (leader === undefined) {
    return undefined;
  }
  const seenMs = history.leader?.term === leader.term ? history.leader.sinceMs : probedAtMs;
  const listStarts = (some: readonly MemberEvidence[]) => some.flatMap((member) => findStartMs(member) ?? []);
  const loyal = members.filter((member) => {
    const { readAtMs = 0, leaderChanges } = findCurrentMetrics(member) ?? {};
    return (
      leaderChanges?.sinceStart === 1 && readAtMs >= seenMs && findValue(member.status)?.leader === leader.id
    );
  });
  const voters = findVoters(evidence);
  const quorumMs = listStarts(voters).sort((one, other) => one - other)[quorumSize(voters.length) - 1];
  const knownMs = Math.max(Math.min(...listStarts(loyal)), quorumMs ?? Infinity) + joinMs;
  const [earliestMs] = listStarts(members.filter(({ id }) => id === leader.id));
  const latestMs = Math.max(earliestMs ?? 0, Math.min(seenMs, knownMs));
  const isRunningLeader = members.some((member) => member.id === leader.id && !isAbsent(member));
  const heldUntilMs = isRunningLeader ? probedAtMs : undefined;
  return { term: leader.term, leaderId: leader.id, elected: { earliestMs, latestMs }, heldUntilMs };
}

/**
 * Counts the changes of the leader since a start within the hour. A member also counts its first leader, and a leader
 * that it finds again after a partition, so another member and the term have to confirm the count.
 */
export function countLeaderChanges({ members, probedAtMs }: ClusterEvidence): number {
  const count = (member: MemberEvidence): number =>
    Math.min(
      (findCurrentMetrics(member)?.leaderChanges?.sinceStart ?? 0) - 1,
      (findValue(member.status)?.term ?? 0) - firstTerm,
    );
  const confirmed = members
    .filter((member) => (findStartMs(member) ?? 0) >= probedAtMs - recentMs)
    .map((member) =>
      Math.min(count(member), Math.max(...members.filter((each) => each !== member).map(count))),
    );
  return Math.max(0, ...confirmed);
}

const isAbsent = (member: MemberEvidence): boolean =>
  !isRunning(member) && (member.contact !== undefined || isDown(member) || isOfOtherCluster(member));

function extendSilences(before: ProbedObservations | undefined, { members, probedAtMs }: ClusterEvidence) {
  const { silences = [] } = before ?? {};
  const down = members.filter(isAbsent).map(keyOf);
  const lasting = silences.filter(({ member, toMs }) => toMs === before?.probedAtMs && down.includes(member));
  return [
    ...silences.filter((silence) => !lasting.includes(silence)),
    ...down.map((member): Silence => {
      const lateMs = before?.runs.some((run) => run.member === member) ? 0 : Infinity;
      const begun = lasting.find((silence) => silence.member === member);
      return { member, witness: 'probe', fromMs: probedAtMs, lateMs, ...begun, toMs: probedAtMs };
    }),
  ];
}

/** Adds a probe. Kine has no members, and behind a proxy each status may come from another member. */
export function addProbe(
  before: ProbedObservations | undefined,
  evidence: ClusterEvidence,
): ProbedObservations {
  const { members, probedAtMs, history } = evidence;
  if (evidence.sqlStore !== undefined || evidence.isProxied === true) {
    return { runs: [], terms: [], silences: [], probedAtMs };
  }
  const term = observeTerm(evidence);
  const oldestMs = probedAtMs - recentMs;
  const isRecent = ({ toMs }: Span): boolean => toMs >= oldestMs;
  // A restore begins the terms again.
  const termsMs = Math.max(oldestMs, history.lastBreak?.atMs ?? 0);
  const kept = {
    runs: before?.runs.filter(isRecent) ?? [],
    terms: (before?.terms ?? []).filter(
      (each) => (each.heldUntilMs ?? 0) >= termsMs && each.term <= (term?.term ?? Infinity),
    ),
  };
  const runs = members.filter(isRunning).map((member) => observeRun(member, evidence));
  return {
    ...joinObservations(kept, { runs, terms: term ? [term] : [] }),
    silences: extendSilences(before, evidence).filter(isRecent),
    probedAtMs,
  };
}
