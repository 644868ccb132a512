/** Observations of runs and terms from the supervisors, etcd's log and the WAL. */

import { findValue } from '../../../host/probe-result.js';
import type { MirroredRun } from '../../../keyspace/history/recent/activity/activity.js';
import { toMemberBits } from '../../../keyspace/history/timeline/narrow-by-starts.js';
import type { Timeline } from '../../../keyspace/history/timeline/timeline.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { listStatuses, memberLabel } from '../../evidence/cluster/responding-members.js';
import { findLocal, findMemberOnHost, listLocalViews } from '../../evidence/host/own-member.js';
import { findSharedView } from '../../evidence/host/shared-host.js';
import { describeRecordedEnd, findContainerEnd, type LoggedLeader } from '../../evidence/logs/runs.js';
import {
  joinObservations,
  keyOf,
  type ObservedRun,
  type ObservedTerm,
  overlaps,
  type PastObservations,
  type Silence,
} from './observations.js';
import { findClockAheadMs } from './probed-observations.js';

/** Keeps the leaders of the present cluster. A restore begins the terms again, and keeps the members' ids. */
function dropEarlierClusters(leaders: readonly LoggedLeader[], newestTerm: number): readonly LoggedLeader[] {
  const first = leaders.findLastIndex(({ term, hasVoted }, index) => {
    const earlier = leaders[index - 1]?.term ?? 0;
    return term < earlier || (term === earlier && hasVoted);
  });
  const kept = leaders.slice(Math.max(0, first));
  return kept.some(({ term }) => term > newestTerm) ? [] : kept;
}

type RecordedObservations = PastObservations & { readonly silences: readonly Silence[] };

/** Joins the records of all local members. Several of them may have logged the same silence of a peer. */
export const observeHostRecord = (evidence: ClusterEvidence): RecordedObservations =>
  listLocalViews(evidence)
    .map(observeMemberRecord)
    .reduce((known, added) => ({
      ...joinObservations(known, added),
      silences: [
        ...known.silences,
        ...added.silences.filter((each) => !known.silences.some((other) => overlaps(each, other))),
      ],
    }));

/** The log may also hold the runs of a member that this host had before. */
function observeMemberRecord(evidence: ClusterEvidence): RecordedObservations {
  const [record, member] = [findValue(findLocal(evidence)?.runs), findMemberOnHost(evidence)];
  if (record === undefined || member === undefined) {
    return { runs: [], terms: [], silences: [] };
  }
  const first =
    record.runs.findLastIndex(({ memberId }) => memberId && member.id && memberId !== member.id) + 1;
  const own = record.runs.slice(first);
  const runs = own.map(
    ({ fromMs, toMs, isCut, end, bootId }, index): ObservedRun => ({
      member: keyOf(member),
      fromMs,
      toMs,
      hasStart: !isCut,
      isRestart: first === 0 && (record.restarts ?? 0) >= own.length - index,
      hasRebooted: bootId !== undefined && bootId !== (own[index - 1]?.bootId ?? bootId),
      cause: end && describeRecordedEnd(end),
      // The middle of a log can be missing.
      downUntilMs: end && !own[index + 1]?.isCut ? (own[index + 1]?.fromMs ?? Infinity) : undefined,
    }),
  );
  const newestTerm = Math.max(0, ...listStatuses(evidence).map(({ term }) => term)) || Infinity;
  const leaders = dropEarlierClusters(
    own.flatMap((run) => run.leaders),
    newestTerm,
  );
  const terms = leaders.map(({ id, term, fromMs, toMs, hasVoted }) => ({
    term,
    leaderId: id,
    elected: { earliestMs: hasVoted ? fromMs : undefined, latestMs: fromMs },
    heldUntilMs: toMs,
  }));
  const silences = own
    .flatMap((run) => run.silences ?? [])
    .flatMap(({ peerId, ...span }): Silence | [] => {
      if (peerId === undefined) {
        return { ...span, member: keyOf(member), witness: 'self' };
      }
      // A member that was removed ends by itself, and a local member has a record of its own.
      return evidence.members.some(
        (each) => each.id === peerId && findSharedView(evidence, each) === undefined,
      )
        ? { ...span, member: peerId, witness: 'peer' }
        : [];
    });
  return { runs, terms, silences };
}

/** kubeadm names a member after its node. */
export function observeMirrorPods(
  pods: readonly MirroredRun[],
  { members }: ClusterEvidence,
): PastObservations {
  const runs = pods.flatMap(({ program, node, lastRun }): ObservedRun | [] => {
    const member = members.find(({ name }) => name === node);
    const end = lastRun && findContainerEnd(lastRun);
    if (program !== 'etcd' || member === undefined || lastRun === undefined || end === undefined) {
      return [];
    }
    const aheadMs = findClockAheadMs(member);
    const span = { fromMs: lastRun.startMs - aheadMs, toMs: lastRun.endMs - aheadMs };
    return { ...span, member: keyOf(member), hasStart: true, cause: describeRecordedEnd(end) };
  });
  return { runs, terms: [] };
}

/** The WAL has each start by the member's own clock, and the term of each election, but not its winner. */
export function observeTimeline(
  { marks }: Timeline,
  { members }: Pick<ClusterEvidence, 'members'>,
): PastObservations {
  const starts = marks.filter(({ kind }) => kind === 'start');
  // A member that replaces another can take its name, but it has a new id.
  const newestBits = new Map(starts.map(({ facts, memberBits }) => [facts.member, memberBits]));
  const runs = starts.flatMap((mark): ObservedRun | [] => {
    const { facts, time, memberBits } = mark;
    if (facts.member === undefined || time.earliestMs === undefined) {
      return [];
    }
    const member = members.find((each) =>
      each.id === undefined || memberBits === undefined
        ? memberLabel(each) === facts.member && memberBits === newestBits.get(facts.member)
        : toMemberBits(each.id) === memberBits,
    );
    const isReplaced =
      memberBits !== newestBits.get(facts.member) ||
      members.some((each) => memberLabel(each) === facts.member);
    const label = isReplaced
      ? `${facts.member} (old id …${memberBits?.toString(16).padStart(4, '0')})`
      : facts.member;
    const atMs = time.earliestMs - (member ? findClockAheadMs(member) : 0);
    return { member: member ? keyOf(member) : label, fromMs: atMs, toMs: atMs, hasStart: true, mark };
  });
  const terms = marks.flatMap((mark): ObservedTerm | [] =>
    mark.kind === 'election' && mark.facts.term !== undefined && mark.facts.count === 1
      ? { term: mark.facts.term, leaderId: undefined, elected: mark.time, mark }
      : [],
  );
  return { runs, terms };
}
