/** Joins all sources into the last hour that triage and the panes show. */

import { hexId } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { narrowBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds, Timeline } from '../../../keyspace/history/timeline/timeline.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import {
  findLeader,
  isFromSnapshot,
  isRunning,
  isSilent,
  labelOf,
  listStatuses,
  memberLabel,
} from '../../evidence/cluster/responding-members.js';
import { findLocal } from '../../evidence/host/own-member.js';
import {
  firstTerm,
  isStart,
  type MemberPast,
  type PastSource,
  type RecentEvent,
  type RecentPast,
  recentMs,
  type Since,
} from '../../result/recent/recent-past.js';
import { describeElection, listMarkEvents, listMemberEvents, listSeenChanges } from './events.js';
import { orderEvents } from './order-events.js';
import { listPeriods, type MemberSightings } from './periods.js';
import { addProbe, countLeaderChanges, type ProbedSightings } from './probed-sightings.js';
import { type MirroredEnd, seeHostRecord, seeMirrorPods, seeTimeline } from './recorded-sightings.js';
import {
  joinSightings,
  keyOf,
  type MemberKey,
  type SeenTerm,
  type Sightings,
  type Span,
} from './sightings.js';

interface PastEvidence {
  readonly evidence: ClusterEvidence;
  /** All probes of the inspector, including `evidence`. */
  readonly probed?: ProbedSightings | undefined;
  readonly timeline?: Timeline | undefined;
  readonly mirrorPods?: readonly MirroredEnd[] | undefined;
}

const nothing: Sightings = { runs: [], terms: [] };

export function judgePast(given: PastEvidence): RecentPast {
  const { evidence, timeline, mirrorPods = [], probed = addProbe(undefined, evidence) } = given;
  const hour = { fromMs: evidence.probedAtMs - recentMs, toMs: evidence.probedAtMs };
  const hasMembers = evidence.sqlStore === undefined && evidence.isProxied !== true;
  const members = hasMembers ? evidence.members : [];
  const seen = [
    hasMembers ? seeHostRecord(evidence) : nothing,
    probed,
    seeMirrorPods(mirrorPods, { ...evidence, members }),
    timeline ? seeTimeline(timeline, { members }) : nothing,
  ].reduce(joinSightings, nothing);
  const terms = orderTerms(seen.terms);
  const select = (member: MemberKey): MemberSightings => ({
    member,
    runs: seen.runs.filter((run) => run.member === member),
    silences: probed.silences.filter((silence) => silence.member === member),
    respondedMs: probed.runs.findLast((run) => run.member === member)?.toMs,
    terms,
  });
  const nameOf = (key: MemberKey): string => (typeof key === 'bigint' ? labelOf(evidence, key) : key);
  const marked = timeline ? listMarkEvents(timeline) : [];
  const keys = new Set([...seen.runs, ...probed.silences].map(({ member }) => member));
  const all = [
    ...[...keys].flatMap((key) => listMemberEvents(select(key), nameOf(key), hour.toMs)),
    ...terms.map((term) => describeElection(term, nameOf)),
    ...marked,
    ...listSeenChanges(evidence, marked),
  ];
  const outages = (members.length === 1 ? members : [])
    .flatMap((member) => listPeriods({ ...select(keyOf(member)), silences: [] }, hour))
    .filter(({ state }) => state === 'down');
  const ordered = orderEvents(all, { marks: timeline?.marks ?? [], memberCount: members.length, outages });
  const recent = selectRecent(ordered, isSilent(evidence) ? findLastWriteMs(timeline, hour.toMs) : hour.toMs);
  const events = isFromSnapshot(evidence) ? addRestore(recent) : recent;
  const leader = hasMembers ? findLeader(listStatuses(evidence)) : undefined;
  const elected = terms.find(({ term }) => term === leader?.term)?.elected;
  return {
    ...hour,
    sources: [...listTimelineSources(timeline, hour), ...listMemberSources(evidence, probed, hour)],
    events,
    members: members.map((member) => describeMember(member, select(keyOf(member)), events, hour)),
    isNew: !isFromSnapshot(evidence) && events.some(({ term }) => term === firstTerm),
    leaderChanges: hasMembers ? countLeaderChanges(evidence) : 0,
    leader: leader && elected && { id: leader.id, since: toSince(elected, hour.toMs) },
  };
}

/** The past of a file ends with its last write. Its server says nothing about the members that wrote it. */
export function judgeFilePast(timeline: Timeline, nowMs: number): RecentPast {
  const toMs = findLastWriteMs(timeline, nowMs);
  const hour = { fromMs: toMs - recentMs, toMs };
  const { runs, terms } = seeTimeline(timeline, { members: [] });
  const all = [
    ...[...Map.groupBy(runs, ({ member }) => member)].flatMap(([member, own]) =>
      listMemberEvents({ member, runs: own, silences: [], terms }, String(member), toMs),
    ),
    ...terms.map((term) => describeElection(term, hexId)),
    ...listMarkEvents(timeline),
  ];
  const sources = listTimelineSources(timeline, hour);
  const memberCount = new Set(runs.map(({ member }) => member)).size;
  const events = selectRecent(orderEvents(all, { marks: timeline.marks, memberCount, outages: [] }), toMs);
  return { ...hour, sources, events, members: [], leader: undefined };
}

const findLastWriteMs = (timeline: Timeline | undefined, nowMs: number): number =>
  Math.min(nowMs, (timeline?.clock.samples.at(-1) ?? timeline?.clock.ceilings.at(-1))?.atMs ?? nowMs);

/** A term begins after the leader of the term before it was last seen. */
function orderTerms(terms: readonly SeenTerm[]): readonly SeenTerm[] {
  return terms.map((each, index) => {
    const before = terms[index - 1];
    const earliestMs = before?.heldUntilMs ?? before?.elected.earliestMs;
    const latestMs = terms[index + 1]?.elected.latestMs;
    return { ...each, elected: narrowBounds(each.elected, { earliestMs, latestMs }) };
  });
}

/**
 * Without a clock, a deletion may be recent, and is listed. Every leader was elected at some time, so an election is
 * listed only if it is provably recent.
 */
function selectRecent(events: readonly RecentEvent[], endMs: number): readonly RecentEvent[] {
  return events.filter(
    ({ kind, time }) =>
      (kind === 'election' ? (time.earliestMs ?? 0) : (time.latestMs ?? endMs)) >= endMs - recentMs,
  );
}

/** A restore begins the terms again. It has no time of its own, so the first election dates it. */
function addRestore(events: readonly RecentEvent[]): readonly RecentEvent[] {
  const text = 'the cluster started from a restored snapshot';
  return events.flatMap((event): readonly RecentEvent[] =>
    event.term === firstTerm ? [{ kind: 'restore', text, time: event.time }, event] : [event],
  );
}

const estimateMs = 15_000;

function toSince({ earliestMs = -Infinity, latestMs }: TimeBounds, nowMs: number): Since {
  const atMs = latestMs ?? nowMs;
  if (atMs - earliestMs > estimateMs) {
    return { atMs, precision: 'at-least' };
  }
  return { atMs: (earliestMs + atMs) / 2, precision: atMs === earliestMs ? 'exact' : 'estimate' };
}

function describeMember(
  member: MemberEvidence,
  seen: MemberSightings,
  events: readonly RecentEvent[],
  hour: Span,
): MemberPast {
  const run = isRunning(member) ? seen.runs.findLast(({ toMs }) => toMs >= hour.toMs) : undefined;
  return {
    id: member.id,
    name: memberLabel(member),
    periods: listPeriods(seen, hour),
    starts: events.filter((event) => isStart(event) && event.memberId === member.id),
    upSince: run && { atMs: run.fromMs, precision: run.hasStart ? 'exact' : 'at-least' },
  };
}

const limitTo = ({ fromMs }: Span, atMs: number | undefined) => atMs && Math.max(fromMs, atMs);

function listTimelineSources(timeline: Timeline | undefined, hour: Span): readonly PastSource[] {
  const { samples = [], floors = [] } = timeline?.clock ?? {};
  // A start before the oldest proven revision does not show how far back the changes were read.
  const floor = floors.find(({ revision }) => !timeline?.isAtLimit || revision >= timeline.fromRevision);
  const fromMs = limitTo(hour, (samples[0] ?? floor)?.atMs);
  return timeline ? [{ kind: timeline.origin.kind === 'log' ? 'wal' : 'history', fromMs }] : [];
}

function listMemberSources(evidence: ClusterEvidence, probed: Sightings, hour: Span): readonly PastSource[] {
  const sources = [
    { kind: 'supervisor', fromMs: findValue(findLocal(evidence)?.runs)?.runs[0]?.fromMs },
    { kind: 'metrics', fromMs: probed.runs.find(({ hasStart }) => hasStart)?.fromMs },
    { kind: 'session', fromMs: evidence.history.sinceMs },
  ] as const;
  return sources.flatMap(({ kind, fromMs }) =>
    fromMs === undefined ? [] : { kind, fromMs: limitTo(hour, fromMs) },
  );
}
