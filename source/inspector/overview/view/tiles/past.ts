import { toBytes } from '../../../../base/bytes/byte-string.js';
import { clockTime, minuteMs, secondMs } from '../../../../base/text/quantities.js';
import { formatDatedTime } from '../../../../keyspace/history/timeline/time-bounds.js';
import { findRunLog } from '../../../../triage/result/finding-targets.js';
import { chooseEvents } from '../../../../triage/result/recent/choose-events.js';
import type { RecentEvent, RecentPast } from '../../../../triage/result/recent/recent-past.js';
import { detailRow, eventRow, isOfMembers } from '../../../components/event-row.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { openValue } from '../../../state/open-value.js';
import type { OverviewState } from '../../state.js';
import { type Link, linkToMember, watchLink } from '../links.js';
import { type Item, type Statement, type Tile, textItem } from '../tile.js';

export const eventKeyPrefix = 'event ';

const tile = { name: 'Last hour', link: linkToMember() };

/** Lists the events that have room, the most important ones, and then the others. Each part has its newest first. */
export function pastTile(state: OverviewState, room: ScreenRoom): Tile {
  const { recent, selected } = state;
  if (recent === undefined) {
    return { ...tile, summary: { severity: 'unknown', text: 'reading' }, items: [] };
  }
  const events = recent.events.toReversed();
  const keys = assignKeys(
    events,
    selected?.tile === 'past' || selected?.tile === 'findings' ? selected.key : '',
  );
  const chosen = new Set(chooseEvents(recent.events, room.rows));
  const rows = events.map((event, index) => ({
    event,
    items: listItems(event, keys[index] ?? '', state, recent),
  }));
  const items = rows
    .sort((one, other) => Number(chosen.has(other.event)) - Number(chosen.has(one.event)))
    .flatMap((row) => row.items);
  return {
    ...tile,
    summary: describeReach(recent),
    note: events.some(isEstimate) ? '~ estimated' : undefined,
    items: items.length > 0 ? items : [textItem('no event is known', tile.link, room)],
  };
}

const isEstimate = ({ time: { earliestMs = 0, latestMs = Infinity } }: RecentEvent): boolean =>
  latestMs - earliestMs >= secondMs;

/** Says how far back the history was read. The members' logs and metrics can show earlier events. */
function describeReach({ sources, fromMs: hourMs }: RecentPast): Statement {
  const history = sources.find(({ kind }) => kind === 'wal' || kind === 'history');
  if (history === undefined) {
    return { severity: 'unknown', text: 'only the members: the keys’ history is not yet known' };
  }
  if (history.fromMs === undefined) {
    return { text: 'newest first; etcd stores no times' };
  }
  return {
    text:
      history.fromMs <= hourMs
        ? 'newest first'
        : `newest first; the history begins ~${clockTime(history.fromMs)}`,
  };
}

/** Names an event. Only a time tells the outages and starts of a member apart, and that follows the `@`. */
function identify({
  kind,
  mark,
  revision,
  term,
  memberId,
  run,
  time,
  text,
  parts,
  isRepeated,
}: RecentEvent): string {
  const first = revision ?? (kind === 'incident' ? mark?.fromRevision : parts?.[0]?.revision);
  if (first !== undefined) {
    return `revision ${first}`;
  }
  if (kind === 'election' && term !== undefined) {
    return `term ${term}`;
  }
  // The numbers of a text grow while its event lasts.
  const subject =
    memberId === undefined ? (run?.program ?? text.replaceAll(/[\d,]+\w?/gu, '')) : `run ${memberId}`;
  return isRepeated === true
    ? `repeated ${subject}`
    : `${subject}@${time.latestMs ?? time.earliestMs ?? mark?.fromRevision}`;
}

/** A later source can correct the time of the selected event, which then keeps its key. */
function assignKeys(events: readonly RecentEvent[], heldKey: string): readonly string[] {
  const keys = events.map((event) => eventKeyPrefix + identify(event));
  const subject = heldKey.slice(0, heldKey.lastIndexOf('@') + 1);
  const readMs = (key: string): number => Number(key.slice(subject.length));
  const measureShift = (key: string): number => Math.abs(readMs(key) - readMs(heldKey));
  const [nearest] = keys
    .filter((key) => subject !== '' && key.startsWith(subject) && measureShift(key) <= minuteMs)
    .toSorted((one, other) => measureShift(one) - measureShift(other));
  return keys.map((key, index) => {
    // Two events can have the same subject and time.
    if (keys.indexOf(key) < index) {
      return `${key}#${index}`;
    }
    return key === nearest ? heldKey : key;
  });
}

/** An event without a place of its own unfolds its parts and its times. */
function listItems(event: RecentEvent, key: string, state: OverviewState, past: RecentPast): readonly Item[] {
  const item = createItem(event, key, state, past);
  if (event.parts === undefined && !isOfMembers(event)) {
    return [item];
  }
  const isUnfolded = state.unfolded === key;
  const head = { ...item, link: { hint: isUnfolded ? 'fold' : 'details', intents: [], unfolds: key } };
  if (!isUnfolded) {
    return [head];
  }
  const times = {
    key: `${key} times`,
    rows: [detailRow(describeTimes(event, past.toMs))],
    link: item.link,
    isEvent: true,
  };
  const parts = (event.parts ?? []).map((part, index) =>
    createItem(part, `${key} part ${index}`, state, past, 2),
  );
  return [head, times, ...parts];
}

function describeBounds(earliest: string | undefined, latest: string | undefined): string {
  if (earliest === undefined) {
    return latest === undefined ? 'at an unknown time' : `before ${latest}`;
  }
  if (latest === undefined) {
    return `after ${earliest}`;
  }
  return earliest === latest ? `at ${earliest}` : `between ${earliest} and ${latest}`;
}

function describeTimes(
  { time: { earliestMs, latestMs }, endMs, isRepeated }: RecentEvent,
  nowMs: number,
): string {
  const [earliest, latest, end] = [earliestMs, latestMs, endMs].map((atMs) =>
    atMs === undefined ? undefined : formatDatedTime(atMs, nowMs),
  );
  const when = describeBounds(earliest, latest);
  if (end !== undefined) {
    return `began ${when}; ended at ${end}`;
  }
  return isRepeated === true ? `the last time ${when}` : when;
}

function createItem(
  event: RecentEvent,
  key: string,
  state: OverviewState,
  { toMs: nowMs }: RecentPast,
  indent = 0,
): Item {
  const { mark, memberId } = event;
  const item = { key, rows: [eventRow(event, nowMs, indent)], isEvent: true };
  if (mark?.incident !== undefined) {
    const wanted = { type: 'incident-wanted', mark: { ...mark, incident: mark.incident }, nowMs } as const;
    const link = { hint: 'what was deleted', intents: [{ ...wanted, showsKeys: true }] };
    return { ...item, link, undelete: { ...wanted, showsKeys: false } };
  }
  if (event.key !== undefined) {
    return { ...item, link: linkToHistory(toBytes(event.key)), subject: { key: event.key } };
  }
  return {
    ...item,
    link: linkToLog(event, state) ?? (isOfMembers(event) ? linkToMember(memberId) : watchLink),
  };
}

function linkToLog(
  { kind, run, time, endMs }: RecentEvent,
  { evidence, kubernetes }: OverviewState,
): Link | undefined {
  const log = run && evidence && findRunLog(run, evidence, kubernetes);
  const nextMs = (kind === 'restart' ? time.latestMs : endMs) ?? Infinity;
  return (
    log && {
      hint: 'log of the run that ended',
      intents: [{ type: 'host-log-wanted', log, ended: { endMs: run.endMs, nextMs } }],
    }
  );
}

function linkToHistory(key: Uint8Array): Link {
  return { hint: 'its history', intents: openValue(key, { opens: 'history' }) };
}
