/** The events about keys and objects. One command gets one row, and so does all that merely repeats. */

import { cacheLast } from '../../../base/cache-last.js';
import { type Group, listGroups } from '../../../base/collections.js';
import { listSome } from '../../../base/text/list-some.js';
import { formatAge, formatCount, formatNumber, minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { Edit } from '../../../keyspace/history/recent/activity/activity.js';
import { isKubectl } from '../../../keyspace/history/recent/activity/edits.js';
import type { RecentTimeline } from '../../../keyspace/history/recent/recent-timeline.js';
import { nameKey } from '../../../keyspace/history/timeline/incidents/describe.js';
import { isShortLived } from '../../../keyspace/history/timeline/incidents/group.js';
import { findDirectory, formatKey } from '../../../keyspace/history/timeline/key-commands.js';
import type { TimelineMark } from '../../../keyspace/history/timeline/timeline.js';
import type { RecentEvent } from '../../result/recent/recent-past.js';

/** A change with what decides on its group. */
interface Change extends Pick<Edit, 'writer' | 'drain'> {
  readonly name: string;
  readonly event: RecentEvent;
}

/** A row unfolds only its newest parts. */
const partsMax = 20;

/** Returns a row that stands for several events, at the time of the first. */
const summarize = (all: Group<RecentEvent>, row: Partial<RecentEvent>): RecentEvent => ({
  kind: all[0].kind,
  text: all[0].text,
  time: all[0].time,
  parts: all.slice(-partsMax),
  isSummary: true,
  ...row,
});

const listEvents = ([first, ...others]: Group<Change>): Group<RecentEvent> => [
  first.event,
  ...others.map(({ event }) => event),
];

const formatWriter = (writer: string | undefined): string => (writer === undefined ? '' : `, by ${writer}`);

/** Splits ascending changes where a longer pause is proven. */
function splitAtPauses(changes: readonly Change[], pauseMs: number): readonly Group<Change>[] {
  let [run, lastMs] = [0, Infinity];
  return listGroups(changes, ({ event: { time } }) => {
    run += Number((time.earliestMs ?? 0) - lastMs > pauseMs);
    lastMs = time.latestMs ?? Infinity;
    return run;
  });
}

function toChange(edit: Edit): Change {
  const { key, revision, action, writer, drain, time } = edit;
  const name = nameKey(edit);
  const text = `${name} ${action}${formatWriter(writer)}`;
  const hasDetails = edit.hasDetails === true || writer !== undefined;
  const event: RecentEvent = { kind: 'change', text, hasDetails, time, key, revision };
  return { name, writer, ...(drain && { drain }), event };
}

const toRollout = (mark: TimelineMark): Change => ({
  name: mark.facts.workload ?? '',
  writer: mark.facts.writer,
  event: {
    kind: 'rollout',
    text: mark.text,
    hasDetails: true,
    time: mark.time,
    key: mark.key,
    revision: mark.fromRevision,
    mark,
  },
});

/** `kubectl drain` tries again every five seconds while a disruption budget forbids an eviction. */
const drainPauseMs = 30 * secondMs;

function describeDrain(steps: Group<Change>): readonly RecentEvent[] {
  const count = steps.filter(({ drain }) => drain?.step === 'eviction').length;
  const { node, step } = steps[0].drain ?? {};
  const evicted = `${formatCount(count, 'pod')} evicted`;
  const row =
    step === 'cordon'
      ? { text: `node ${node} drained: ${evicted}`, hasDetails: true }
      : { text: `${evicted} from ${node}` };
  return count === 0 || steps.length === 1 ? listEvents(steps) : [summarize(listEvents(steps), row)];
}

const repeatsMin = 5;
/** A program that changes an object for longer than this does its usual work. */
const routineMs = 4 * minuteMs;

function describeRepeats(changes: Group<Change>): RecentEvent {
  // The API server records no writer for a second write within a second.
  const [writer, other] = new Set(changes.flatMap((change) => change.writer ?? []));
  const [{ name, event: first }, last] = [changes[0], changes.at(-1)?.event ?? changes[0].event];
  const spanMs = Math.max(secondMs, (last.time.earliestMs ?? 0) - (first.time.earliestMs ?? Infinity));
  const onlyWriter = other === undefined ? writer : undefined;
  const text = `${name} changed ${formatNumber(changes.length)} times in ${formatAge(spanMs)}${formatWriter(onlyWriter)}`;
  const hasDetails = onlyWriter !== undefined;
  const kind =
    spanMs >= routineMs && onlyWriter !== undefined && !isKubectl(onlyWriter) ? 'routine' : 'change';
  return summarize(listEvents(changes), { kind, text, hasDetails, key: first.key, revision: first.revision });
}

/** One command writes its objects without a pause. */
const commandPauseMs = secondMs;
/** A row for two objects would save one row, and hide what has changed in both. */
const commandObjectsMin = 3;

function describeCommand(changes: Group<Change>): readonly RecentEvent[] {
  const names = [...new Set(changes.map(({ name }) => name))];
  const text = `${formatCount(names.length, 'object')} changed${formatWriter(changes[0].writer)} (${listSome(names, String)})`;
  const events = listEvents(changes);
  return names.length < commandObjectsMin
    ? events
    : [summarize(events, { kind: 'change', text, hasDetails: true })];
}

function listChanges({ marks, activity }: RecentTimeline): readonly RecentEvent[] {
  const rollouts = marks.filter(({ kind }) => kind === 'rollout').map(toRollout);
  const rolled = new Set(rollouts.map(({ event }) => event.revision));
  const edits = (activity?.edits ?? []).filter(({ revision }) => !rolled.has(revision)).map(toChange);
  const drains = listGroups(
    edits.filter(({ drain }) => drain !== undefined),
    ({ drain }) => drain?.node,
  );
  const byObject = listGroups(
    edits.filter(({ drain }) => drain === undefined),
    ({ name }) => name,
  );
  const single = [...rollouts, ...byObject.filter(({ length }) => length < repeatsMin).flat()].sort(
    (one, other) => (one.event.revision ?? 0) - (other.event.revision ?? 0),
  );
  return [
    ...drains.flatMap((own) => splitAtPauses(own, drainPauseMs)).flatMap(describeDrain),
    ...byObject.filter(({ length }) => length >= repeatsMin).map(describeRepeats),
    ...listGroups(single, ({ writer }) => writer)
      .flatMap((own) => splitAtPauses(own, commandPauseMs))
      .flatMap(describeCommand),
  ];
}

const toIncident = (mark: TimelineMark): RecentEvent => ({
  kind: 'incident',
  text: mark.text,
  hasDetails: mark.hasDetails,
  time: mark.time,
  mark,
});

/** An incident is no usual round of a queue if it deletes this many times the keys of a usual round. */
const roundFactorMax = 10;

/** Lists the rounds of each queue, which deletes again and again what was only just written to its directory. */
function listQueues(marks: readonly TimelineMark[]) {
  const candidates = marks.filter(
    ({ incident, isBrief }) => isBrief || (incident?.deletions[0] && incident.deletions.every(isShortLived)),
  );
  const byDirectory = Map.groupBy(candidates, ({ incident }) =>
    findDirectory(incident?.deletions[0]?.key ?? ''),
  );
  return [...byDirectory].flatMap(([directory, own]) => {
    const usual =
      own.map(({ facts }) => facts.count ?? 1).sort((one, other) => one - other)[own.length >> 1] ?? 1;
    const rounds = own.filter(({ facts }) => (facts.count ?? 1) <= roundFactorMax * usual);
    return rounds.length < repeatsMin ? [] : { directory, rounds };
  });
}

function listIncidents({ marks }: RecentTimeline): readonly RecentEvent[] {
  const queues = listQueues(marks);
  const routine = new Set(queues.flatMap(({ rounds }) => rounds));
  const others = marks.filter((mark) => mark.kind === 'deletion' && !routine.has(mark));
  const fold = (some: readonly TimelineMark[], text: string): readonly RecentEvent[] => {
    const [first, ...rest] = some.map(toIncident);
    return first === undefined ? [] : [summarize([first, ...rest], { kind: 'routine', text })];
  };
  const minor = others.filter(({ isMinor }) => isMinor);
  return [
    ...others.filter(({ isMinor }) => !isMinor).map(toIncident),
    ...fold(minor, `${formatCount(minor.length, 'smaller or repeated deletion')}`),
    ...queues.flatMap(({ directory, rounds }) =>
      fold(rounds, `keys below ${formatKey(directory)} come and go, as in a queue`),
    ),
  ];
}

/** Cached, because each probe judges the past again. */
export const listChangeEvents = cacheLast((timeline: RecentTimeline): readonly RecentEvent[] => [
  ...listIncidents(timeline),
  ...listChanges(timeline),
]);
