/** Makes the rows of the last hour from the members' observations, the activity of Kubernetes, and the events of Raft. */

import { minuteMs } from '../../../base/text/quantities.js';
import { noActivity } from '../../../keyspace/history/recent/activity/activity.js';
import type { RecentTimeline } from '../../../keyspace/history/recent/recent-timeline.js';
import type { TimeBounds } from '../../../keyspace/history/timeline/timeline.js';
import { firstTerm, type RecentEvent, recentMs } from '../../result/recent/recent-past.js';
import { listChangeEvents } from './change-events.js';
import { groupEvents } from './group-events.js';
import { listMemberOutages } from './member-outages.js';
import type { MemberKey } from './observations.js';
import { orderEvents } from './order-events.js';
import {
  listNodeOutages,
  listOtherReboots,
  listProgramOutages,
  listQuorumOutages,
  listReboots,
  listSilences,
  type Outage,
} from './outages.js';
import type { MemberObservations } from './periods.js';

interface RowFacts {
  readonly timeline: RecentTimeline | undefined;
  readonly members: readonly MemberObservations[];
  nameOf(member: MemberKey): string;
  /** The names of the present voters. */
  readonly voters: readonly string[];
  readonly memberCount: number;
  /** The events of Raft. */
  readonly events: readonly RecentEvent[];
  /** The changes of the leader that the metrics prove for the hour. */
  readonly leaderChanges: number;
  /** The first election of a new cluster. */
  readonly beginning: TimeBounds | undefined;
  readonly nowMs: number;
  /** The end of the hour. It is the last write while no member responds. */
  readonly endMs: number;
}

/** Returns the time before which the cluster had a single member. */
function findSoleUntilMs({ memberCount, events }: RowFacts): number {
  const added = events.filter(({ kind, mark }) => kind === 'membership' && mark?.memberBits !== undefined);
  return memberCount - added.length === 1 ? Math.min(...added.map(({ time }) => time.earliestMs ?? 0)) : 0;
}

function listOutages(facts: RowFacts, soleUntilMs: number): readonly Outage[] {
  const { timeline, members, nameOf, voters, events, nowMs } = facts;
  const activity = timeline?.activity ?? noActivity;
  const programs = listProgramOutages(activity);
  const context = { soleUntilMs, nowMs, reboots: listReboots(activity), programs };
  const ofMembers = members.flatMap((observed) =>
    listMemberOutages(observed, { ...context, name: nameOf(observed.member) }),
  );
  const downs = ofMembers.filter(({ event, host = '' }) => event.kind === 'outage' && voters.includes(host));
  const changesMs = events.flatMap(({ kind, time }) => (kind === 'membership' ? (time.earliestMs ?? 0) : []));
  const silences = listSilences(activity);
  const stopsMs = [
    ...silences.map(({ fromMs }) => fromMs),
    ...(members[0]?.terms ?? []).flatMap(({ heldUntilMs }) => heldUntilMs ?? []),
  ];
  const all = [
    ...listQuorumOutages(downs, { voters: voters.length, sinceMs: Math.max(0, ...changesMs), stopsMs }),
    ...ofMembers,
    ...programs,
    ...listNodeOutages(activity),
    ...silences,
  ];
  return [...all, ...listOtherReboots(activity, all)];
}

/** The members of a new cluster start within this time of its first election. */
const beginningMs = minuteMs;

function isOfBeginning({ kind, term, time }: RecentEvent, beginning: TimeBounds | undefined): boolean {
  const { earliestMs = 0, latestMs = Infinity } = beginning ?? {};
  const atMs = time.latestMs ?? 0;
  const isClose = atMs >= earliestMs - beginningMs && atMs <= latestMs + beginningMs;
  return beginning !== undefined && (term === firstTerm || (kind === 'start' && isClose));
}

/** Returns the rows, oldest first. */
export function listRows(facts: RowFacts): readonly RecentEvent[] {
  const { timeline, memberCount, leaderChanges, beginning, endMs } = facts;
  // Without a clock, a deletion may be recent. Every leader was elected at some time, so an election needs proof.
  const isRecent = ({ kind, time, endMs: untilMs }: RecentEvent): boolean =>
    (kind === 'election' ? (time.earliestMs ?? 0) : (untilMs ?? time.latestMs ?? endMs)) >= endMs - recentMs;
  const soleUntilMs = findSoleUntilMs(facts);
  const isOfLoneMember = ({ kind, time }: RecentEvent): boolean =>
    kind === 'election' && (time.latestMs ?? endMs) < soleUntilMs;
  const outages = listOutages(facts, soleUntilMs);
  const order = {
    marks: timeline?.marks ?? [],
    memberCount,
    outages: outages.filter(
      ({ level, isGlobal, event }) => level === 'member' && isGlobal && event.kind === 'outage',
    ),
  };
  const own = new Set(outages.map(({ event }) => event));
  // The starts narrow the times of the other events.
  const events = orderEvents(
    [...own, ...facts.events, ...(timeline ? listChangeEvents(timeline) : [])],
    order,
  );
  // A lone member elects itself after each start. That is a part of the start, and no row.
  const others = events
    .filter((event) => !own.has(event) && isRecent(event))
    .map((event) => (isOfLoneMember(event) ? { ...event, isMinor: true } : event));
  const sort = (some: readonly RecentEvent[]) => orderEvents(some, order);
  const recent = outages.filter(({ event }) => isRecent(event));
  const rows = groupEvents(recent, others, leaderChanges, sort).filter((event) => !isOfLoneMember(event));
  return sort(rows).map((event) => (isOfBeginning(event, beginning) ? { ...event, isMinor: true } : event));
}
