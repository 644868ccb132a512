/** Gives what belongs together one row: an outage with its consequences, and the repetitions of an outage. */

import { type Group, listGroups, sumOf } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { listSome } from '../../../base/text/list-some.js';
import { formatAge, formatCount, minuteMs, secondMs } from '../../../base/text/quantities.js';
import { firstTerm, isStart, type RecentEvent } from '../../result/recent/recent-past.js';
import { levels, type Outage } from './outages.js';

/** Two sources date the same moment up to this far apart. */
const slackMs = 10 * secondMs;
/** A program that has failed with an outage is back within this time, unless it has a fault of its own. */
const recoveryMs = 2 * minuteMs;

const findEarliestMs = ({ fromMs, lateMs = 0 }: Outage): number => fromMs - Math.min(lateMs, recoveryMs);

/** The members that end a lost quorum start one after the other, and then elect a leader. */
const findLatestMs = ({ level, toMs }: Outage): number => toMs + (level === 'quorum' ? recoveryMs : 0);

function explains(cause: Outage, effect: Outage): boolean {
  const isEarlier = levels.indexOf(cause.level) < levels.indexOf(effect.level);
  if (!isEarlier || !(cause.isGlobal || cause.host === effect.host)) {
    return false;
  }
  if (effect.level === 'moment') {
    return takesRaft(cause) && effect.fromMs >= cause.fromMs && effect.toMs <= findLatestMs(cause);
  }
  return (
    effect.fromMs >= findEarliestMs(cause) - 2 * slackMs &&
    effect.fromMs <= cause.toMs + 2 * slackMs &&
    effect.toMs <= cause.toMs + recoveryMs
  );
}

/** The fault of a node or a controller has nothing to do with a start or an election of etcd. */
const takesRaft = ({ level }: Outage): boolean => level !== 'node' && level !== 'controller';

const liesWithin = ({ time }: RecentEvent, outage: Outage): boolean =>
  (time.earliestMs ?? 0) >= findEarliestMs(outage) - slackMs &&
  (time.latestMs ?? Infinity) <= findLatestMs(outage) + slackMs;

/** etcd refuses writes during an alarm. */
const takes = (outage: Outage, { kind }: RecentEvent): boolean =>
  kind === 'alarm' ? outage.level === 'silence' : kind === 'election' && takesRaft(outage);

/** Members that start together share a row, and so do nodes that fail together. */
const isAlongside = (one: Outage, other: Outage): boolean =>
  (isStart(one.event) || one.level === 'node') &&
  one.level === other.level &&
  one.event.kind === other.event.kind &&
  one.event.cause === other.event.cause &&
  one.host !== other.host &&
  Math.abs(one.fromMs - other.fromMs) <= slackMs;

interface Row {
  readonly outage: Outage;
  readonly parts: RecentEvent[];
  readonly hosts: Set<string>;
}

/** Returns the rows, and the events that belong to no outage. */
function gather(outages: readonly Outage[], events: readonly RecentEvent[]) {
  const rows: Row[] = [];
  const rank = ({ level }: Outage): number => levels.indexOf(level);
  for (const outage of outages.toSorted(
    (one, other) => rank(one) - rank(other) || one.fromMs - other.fromMs,
  )) {
    const row = rows.find((each) => explains(each.outage, outage) || isAlongside(each.outage, outage));
    row?.parts.push(outage.event);
    row?.hosts.add((isAlongside(row.outage, outage) ? outage.host : row.outage.host) ?? '');
    if (row === undefined) {
      rows.push({ outage, parts: [], hosts: new Set([outage.host ?? '']) });
    }
  }
  const others = events.filter((event) => {
    const row = rows.find(({ outage }) => takes(outage, event) && liesWithin(event, outage));
    row?.parts.push(event);
    return row === undefined;
  });
  return { rows, others };
}

function describeRow({ outage, parts, hosts }: Row, sort: Sort): Outage {
  const { level, event } = outage;
  if (parts.length === 0) {
    return outage;
  }
  if (level === 'node' && hosts.size > 1) {
    const text = `${formatCount(hosts.size, 'node')} became not ready (${listSome([...hosts].sort(), String)})`;
    return {
      ...outage,
      topic: text,
      event: {
        ...event,
        text,
        hasDetails: true,
        endMs: undefined,
        isSummary: true,
        parts: sort([event, ...parts]),
      },
    };
  }
  const isShared = hosts.size > 1;
  const text = isShared ? `${formatList([...hosts].sort())} ${event.kind}ed` : event.text;
  const sorted = sort(level === 'moment' ? [event, ...parts] : parts);
  const alarm = sorted.find(({ kind, mark }) => kind === 'alarm' && mark?.isCleared !== true);
  // An outage of etcd is followed by its election. Any other outage may have been caused by a restart of etcd.
  const wanted = level === 'member' || level === 'moment' ? 'election' : 'restart';
  const told =
    level === 'quorum'
      ? []
      : sorted.filter(({ kind, memberId, isMinor }) => kind === wanted && memberId !== undefined && !isMinor);
  const result = [...new Set((wanted === 'election' ? told.slice(-1) : told).map((each) => each.text))].join(
    ', ',
  );
  const row = {
    ...event,
    text,
    // Two names need no comma.
    hasDetails: hosts.size > 2,
    cause: event.cause ?? alarm?.text,
    result: result || undefined,
    parts: sorted,
  };
  return {
    ...outage,
    topic: isShared ? text : outage.topic,
    event: { ...row, isSummary: level === 'moment' },
  };
}

/** The kubelet's longest back-off is five minutes. */
const repeatPauseMs = 6 * minuteMs;
const repeatsMin = 3;

/** Folds a loop into its last round, so that it hides no other event. */
function foldRepeats(outages: Group<Outage>): readonly RecentEvent[] {
  const loops: Outage[][] = [];
  for (const outage of outages.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const isRepeated = outage.fromMs - (loops.at(-1)?.at(-1)?.toMs ?? -Infinity) <= repeatPauseMs;
    loops.push([...((isRepeated && loops.pop()) || []), outage]);
  }
  return loops.flatMap((loop) => {
    const [parts, last] = [loop.map(({ event }) => event), loop.at(-1)];
    if (
      last === undefined ||
      loop.length < repeatsMin ||
      last.level === 'silence' ||
      last.toMs === Infinity
    ) {
      return parts;
    }
    const totalMs = sumOf(loop, ({ fromMs, toMs }) => toMs - fromMs);
    const total = last.level === 'moment' ? '' : `, ${formatAge(Math.max(secondMs, totalMs))} in all`;
    const text = `${last.topic} at least ${loop.length} times${total}`;
    return {
      ...last.event,
      time: { earliestMs: last.fromMs, latestMs: last.event.time.latestMs },
      text,
      result: undefined,
      endMs: undefined,
      isRepeated: true,
      isSummary: true,
      parts,
    };
  });
}

/** @param changes the changes of the leader that the metrics prove, without the elections that belong to an outage */
function foldElections(events: readonly RecentEvent[], changes: number): readonly RecentEvent[] {
  const parts = events.filter(
    ({ kind, term, isMinor }) => kind === 'election' && term !== firstTerm && !isMinor,
  );
  const count = Math.max(changes, sumOf(parts, countElections));
  const last = parts.at(-1);
  if (last === undefined || count < 2) {
    return events;
  }
  const row = { ...last, text: `the leader changed ${count} times; ${last.text}`, isSummary: true, parts };
  return [...events.filter((event) => !parts.includes(event)), row];
}

const countElections = ({ kind, mark }: RecentEvent): number =>
  kind === 'election' ? (mark?.facts.count ?? 1) : 0;

/** Orders events, oldest first. */
type Sort = (events: readonly RecentEvent[]) => readonly RecentEvent[];

/**
 * Returns the rows in no order.
 * @param events all that is no outage, oldest first
 * @param leaderChanges the changes of the leader that the metrics prove
 */
export function groupEvents(
  outages: readonly Outage[],
  events: readonly RecentEvent[],
  leaderChanges: number,
  sort: Sort,
): readonly RecentEvent[] {
  const { rows, others } = gather(outages, events);
  const told = sumOf(rows, ({ parts }) => sumOf(parts, countElections));
  const described = rows.map((row) => describeRow(row, sort));
  return [
    ...listGroups(described, ({ topic, event }) => `${topic} ${event.cause}`).flatMap(foldRepeats),
    ...foldElections(others, leaderChanges - told),
  ];
}
