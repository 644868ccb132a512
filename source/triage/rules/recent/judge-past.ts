/** Joins all sources into the last hour that triage and the panes show. */

import { hexId } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import type { MirroredRun } from '../../../keyspace/history/recent/activity/activity.js';
import type { RecentTimeline } from '../../../keyspace/history/recent/recent-timeline.js';
import { narrowBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds, Timeline } from '../../../keyspace/history/timeline/timeline.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isRunning } from '../../evidence/cluster/member-state.js';
import {
  findLeader,
  findVoters,
  isFromSnapshot,
  isSilent,
  labelOf,
  listStatuses,
  memberLabel,
} from '../../evidence/cluster/responding-members.js';
import {
  firstTerm,
  isStart,
  listAllEvents,
  type MemberPast,
  type PastSource,
  type RecentEvent,
  type RecentPast,
  recentMs,
  type Since,
} from '../../result/recent/recent-past.js';
import { describeElection, listMarkEvents, listSeenChanges } from './events.js';
import { listRows } from './list-rows.js';
import {
  joinObservations,
  joinSilences,
  keyOf,
  type MemberKey,
  type ObservedTerm,
  type PastObservations,
  type Span,
} from './observations.js';
import { listPeriods, type MemberObservations } from './periods.js';
import { addProbe, countLeaderChanges, type ProbedObservations } from './probed-observations.js';
import { observeHostRecord, observeMirrorPods, observeTimeline } from './recorded-observations.js';

interface PastEvidence {
  readonly evidence: ClusterEvidence;
  /** All probes of the inspector, including `evidence`. */
  readonly probed?: ProbedObservations | undefined;
  readonly timeline?: RecentTimeline | undefined;
  readonly mirrorPods?: readonly MirroredRun[] | undefined;
}

const nothing: PastObservations = { runs: [], terms: [] };

export function judgePast(given: PastEvidence): RecentPast {
  const { evidence, timeline, mirrorPods = [], probed = addProbe(undefined, evidence) } = given;
  const hour = { fromMs: evidence.probedAtMs - recentMs, toMs: evidence.probedAtMs };
  const hasMembers = evidence.sqlStore === undefined && evidence.isProxied !== true;
  const members = hasMembers ? evidence.members : [];
  const recorded = hasMembers ? observeHostRecord(evidence) : { ...nothing, silences: [] };
  const observed = [
    recorded,
    probed,
    ...[mirrorPods, timeline?.activity?.mirroredRuns ?? []].map((pods) =>
      observeMirrorPods(pods, { ...evidence, members }),
    ),
    timeline ? observeTimeline(timeline, { members }) : nothing,
  ].reduce(joinObservations, nothing);
  const [terms, silences] = [orderTerms(observed.terms), joinSilences(probed.silences, recorded.silences)];
  const select = (member: MemberKey): MemberObservations => ({
    member,
    runs: observed.runs.filter((run) => run.member === member),
    silences: silences.filter((silence) => silence.member === member),
    respondedMs: probed.runs.findLast((run) => run.member === member)?.toMs,
    terms,
  });
  const nameOf = (key: MemberKey): string => (typeof key === 'bigint' ? labelOf(evidence, key) : key);
  const marked = timeline ? listMarkEvents(timeline) : [];
  const elections = terms.map((term) => describeElection(term, nameOf));
  const first = elections.find(({ term }) => term === firstTerm);
  const events = listRows({
    timeline,
    members: [...new Set([...observed.runs, ...silences].map(({ member }) => member))].map(select),
    nameOf,
    voters: hasMembers ? findVoters(evidence).map(memberLabel) : [],
    memberCount: members.length,
    events: [
      ...(first && isFromSnapshot(evidence) ? [describeRestore(first)] : []),
      ...elections,
      ...marked,
      ...listSeenChanges(evidence, marked),
    ],
    leaderChanges: hasMembers ? countLeaderChanges(evidence) : 0,
    beginning: isFromSnapshot(evidence) ? undefined : first?.time,
    nowMs: hour.toMs,
    endMs: isSilent(evidence) ? findLastWriteMs(timeline, hour.toMs) : hour.toMs,
  });
  const leader = hasMembers ? findLeader(listStatuses(evidence)) : undefined;
  const elected = terms.find(({ term }) => term === leader?.term)?.elected;
  return {
    ...hour,
    sources: [...listTimelineSources(timeline, hour), ...listMemberSources(evidence, probed, hour)],
    events,
    members: members.map((member) =>
      describeMember(member, select(keyOf(member)), listAllEvents(events), hour),
    ),
    leader: leader && elected && { id: leader.id, since: toSince(elected, hour.toMs) },
  };
}

/** The past of a file ends with its last write. Its server says nothing about the members that wrote it. */
export function judgeFilePast(timeline: RecentTimeline, nowMs: number): RecentPast {
  const toMs = findLastWriteMs(timeline, nowMs);
  const hour = { fromMs: toMs - recentMs, toMs };
  const { runs, terms } = observeTimeline(timeline, { members: [] });
  const members = [...Map.groupBy(runs, ({ member }) => member)].map(([member, own]) => ({
    member,
    runs: own,
    silences: [],
    terms,
  }));
  const events = listRows({
    timeline,
    members,
    nameOf: String,
    voters: [],
    memberCount: members.length,
    events: [...terms.map((term) => describeElection(term, hexId)), ...listMarkEvents(timeline)],
    leaderChanges: 0,
    beginning: undefined,
    nowMs: toMs,
    endMs: toMs,
  });
  return { ...hour, sources: listTimelineSources(timeline, hour), events, members: [], leader: undefined };
}

const findLastWriteMs = (timeline: Timeline | undefined, nowMs: number): number =>
  Math.min(nowMs, (timeline?.clock.samples.at(-1) ?? timeline?.clock.ceilings.at(-1))?.atMs ?? nowMs);

/** A term begins after the leader of the term before it was last seen. */
function orderTerms(terms: readonly ObservedTerm[]): readonly ObservedTerm[] {
  return terms.map((each, index) => {
    const before = terms[index - 1];
    const earliestMs = before?.heldUntilMs ?? before?.elected.earliestMs;
    const latestMs = terms[index + 1]?.elected.latestMs;
    return { ...each, elected: narrowBounds(each.elected, { earliestMs, latestMs }) };
  });
}

/** A restore begins the terms again. It has no time of its own, so the first election dates it. */
const describeRestore = ({ time }: RecentEvent): RecentEvent => ({
  kind: 'restore',
  text: 'the cluster started from a restored snapshot',
  time,
});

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
  observed: MemberObservations,
  events: readonly RecentEvent[],
  hour: Span,
): MemberPast {
  const run = isRunning(member) ? observed.runs.findLast(({ toMs }) => toMs >= hour.toMs) : undefined;
  const own = events.filter(({ memberId }) => memberId === member.id);
  const outages = own.flatMap(({ kind, time, endMs }) =>
    kind === 'outage' && endMs !== undefined ? { fromMs: time.latestMs ?? endMs, toMs: endMs } : [],
  );
  return {
    id: member.id,
    name: memberLabel(member),
    periods: listPeriods(observed, outages, hour),
    starts: own.filter(isStart),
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

function listMemberSources(
  evidence: ClusterEvidence,
  probed: PastObservations,
  hour: Span,
): readonly PastSource[] {
  const recordedMs = (evidence.installations ?? []).flatMap(
    ({ runs }) => findValue(runs)?.runs[0]?.fromMs ?? [],
  );
  const sources = [
    { kind: 'supervisor', fromMs: recordedMs.toSorted((one, other) => one - other)[0] },
    { kind: 'metrics', fromMs: probed.runs.find(({ hasStart }) => hasStart)?.fromMs },
    { kind: 'session', fromMs: evidence.history.sinceMs },
  ] as const;
  return sources.flatMap(({ kind, fromMs }) =>
    fromMs === undefined ? [] : { kind, fromMs: limitTo(hour, fromMs) },
  );
}
