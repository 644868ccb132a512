/** The few lines about the last hour below a verdict. */

import { listGroups } from '../../../base/collections.js';
import { cellWidth, cutEnd } from '../../../base/text/cells.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatAge, minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { TimeBounds } from '../../../keyspace/history/timeline/timeline.js';
import { firstTerm, isStart, type RecentEvent, type RecentPast } from './recent-past.js';

/** Begins each line. It is the opposite of the arrow before the next step. */
export const pastSign = '←';

export const pastLinesMax = 3;

/** A line has one age, so it joins only events that are provably this close. */
const togetherMs = 10 * secondMs;

/** The members of a new cluster start within this time of its first election. */
const beginningMs = minuteMs;

/** `45s ago`, `about 10s ago`, `between 5m and 30s ago`. */
function formatAgo({ earliestMs = 0, latestMs = Infinity }: TimeBounds, nowMs: number): string {
  const [oldMs, youngMs] = [nowMs - earliestMs, Math.max(0, nowMs - latestMs)];
  const format = (ageMs: number): string => formatAge(Math.max(secondMs, ageMs));
  if (oldMs - youngMs <= Math.max(10 * secondMs, oldMs / 4)) {
    return `${earliestMs === latestMs ? '' : 'about '}${format((oldMs + youngMs) / 2)} ago`;
  }
  return youngMs < secondMs
    ? `within the last ${format(oldMs)}`
    : `between ${format(oldMs)} and ${format(youngMs)} ago`;
}

/** A line is `text`, the time of `event`, and `rest`. Only `text` is cut. */
interface Line {
  readonly event: RecentEvent;
  readonly text: string;
  readonly rest?: string;
}

/** Returns the least and the most time that can lie between two events. */
function measureGap({ time: one }: RecentEvent, { time: other }: RecentEvent) {
  const gaps = [
    (one.latestMs ?? Infinity) - (other.earliestMs ?? 0),
    (other.latestMs ?? Infinity) - (one.earliestMs ?? 0),
  ];
  return { leastMs: Math.max(0, -Math.min(...gaps)), mostMs: Math.max(...gaps) };
}

const areTogether = (one: RecentEvent, other: RecentEvent): boolean =>
  measureGap(one, other).mostMs <= togetherMs;

const leadToAge = ({ text, hasDuration }: RecentEvent): string => (hasDuration ? `${text}, starting` : text);

/** Tells the last event of each member. Members that started together share a line. Newest first. */
function listMemberLines(events: readonly RecentEvent[], { members }: RecentPast): readonly Line[] {
  const nameOf = ({ memberId }: RecentEvent) => members.find(({ id }) => id === memberId)?.name;
  const own = events.filter((event) => isStart(event) || event.kind === 'stop');
  const byMember = listGroups(own, (event) => event.memberId ?? nameOf(event) ?? event.text);
  const lines: (Line & { readonly names: readonly string[] })[] = [];
  for (const [event, ...earlier] of byMember) {
    const name = nameOf(event);
    const count = [event, ...earlier].filter((each) => each.kind === 'restart').length;
    const rest = event.cause === undefined ? '' : ` (${event.cause})`;
    const isRepeated = event.kind === 'restart' && count > 1;
    const names = isStart(event) && name !== undefined && !isRepeated ? [name] : [];
    const index = lines.findIndex(
      (line) =>
        line.names.length > 0 &&
        line.event.kind === event.kind &&
        line.rest === rest &&
        areTogether(line.event, event),
    );
    const shared = names.length > 0 ? lines[index] : undefined;
    if (shared === undefined) {
      lines.push({
        event,
        text: isRepeated ? `${event.text} at least ${count} times, last` : leadToAge(event),
        rest,
        names,
      });
    } else {
      const all = [...shared.names, ...names].sort();
      lines[index] = { ...shared, text: `${formatList(all)} ${event.kind}ed`, names: all };
    }
  }
  return lines;
}

/** An election joins the line of a start or stop at the same time. A single member elects itself after each start. */
function listRaftLines(events: readonly RecentEvent[], past: RecentPast): readonly Line[] {
  const lines = listMemberLines(events, past);
  const elections = past.members.length === 1 ? [] : events.filter(({ kind }) => kind === 'election');
  const [election] = elections;
  if (election === undefined) {
    return lines;
  }
  const listed = elections.reduce(
    (sum, { term, mark }) => sum + (term === firstTerm ? 0 : (mark?.facts.count ?? 1)),
    0,
  );
  const changes = Math.max(listed, past.leaderChanges ?? 0);
  const [related] = lines
    .filter(({ event }) => changes <= 1 && areTogether(event, election))
    .sort((one, other) => measureGap(one.event, election).mostMs - measureGap(other.event, election).mostMs);
  if (related !== undefined) {
    return lines.map((line) =>
      line === related ? { ...line, rest: `${line.rest}; ${election.text}` } : line,
    );
  }
  const text = changes > 1 ? `the leader changed ${changes} times; ${election.text}` : election.text;
  return [...lines.slice(0, 1), { event: election, text }, ...lines.slice(1)];
}

/** A list of details ends with a comma. */
const toLine = (event: RecentEvent): Line => ({
  event,
  text: /[:;,(]/u.test(event.text) ? `${event.text},` : event.text,
});

/** Lists the events that are provably recent, newest first. The beginning of a new cluster is no news. */
function listNews({ events, fromMs, isNew }: RecentPast): readonly RecentEvent[] {
  const first = isNew ? events.find(({ term }) => term === firstTerm) : undefined;
  const isOfBeginning = (event: RecentEvent): boolean =>
    first !== undefined &&
    (event === first || (event.kind === 'start' && measureGap(event, first).leastMs <= beginningMs));
  return events.filter((event) => (event.time.earliestMs ?? 0) >= fromMs && !isOfBeginning(event)).reverse();
}

/**
 * Returns lines, oldest first. Each kind of event gets a line before any kind gets a second.
 * @param width undefined to cut no line
 */
export function summarizePast(
  past: RecentPast,
  nowMs: number,
  width = Infinity,
  count = pastLinesMax,
): readonly string[] {
  const news = listNews(past);
  const others = (['restore', 'incident', 'alarm', 'membership', 'rollout'] as const).map((kind) =>
    news.filter((event) => event.kind === kind).map(toLine),
  );
  return [listRaftLines(news, past), ...others]
    .flatMap((lines) => lines.map((line, rank) => ({ ...line, rank })))
    .sort((one, other) => one.rank - other.rank)
    .slice(0, count)
    .sort((one, other) => past.events.indexOf(one.event) - past.events.indexOf(other.event))
    .map(({ event, text, rest = '' }) => {
      const ago = formatAgo(event.time, nowMs);
      return cutEnd(`${cutEnd(text, width - cellWidth(ago) - 1)} ${ago}${rest}`, width);
    });
}

/** Says how far back a stopped read of the WAL sees. Undefined if it covers the hour. */
export function describeLateWal({ sources, fromMs }: RecentPast, nowMs: number): string | undefined {
  const wal = sources.find(({ kind }) => kind === 'wal');
  if (wal === undefined) {
    return 'triage did not wait for the WAL';
  }
  if (wal.fromMs === undefined) {
    return 'only the end of the WAL was read';
  }
  const age = formatAge(Math.max(secondMs, nowMs - wal.fromMs));
  return wal.fromMs > fromMs ? `only the WAL's last ${age} was read` : undefined;
}
