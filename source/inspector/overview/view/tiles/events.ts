/** The events of the last hour, for the Changes tile. */

import { toBytes } from '../../../../base/bytes/byte-string.js';
import { minuteMs } from '../../../../base/text/quantities.js';
import type { RecentEvent, RecentPast } from '../../../../triage/result/recent/recent-past.js';
import { eventRow } from '../../../components/event-row.js';
import type { Intent } from '../../../state/intent.js';
import { type Link, linkToMember, watchLink } from '../links.js';
import type { Item } from '../tile.js';

/** When rows run short, the lower rank is shown. */
const ranks: Readonly<Record<RecentEvent['kind'], number>> = {
  incident: 0,
  restore: 0,
  stop: 0,
  restart: 0,
  alarm: 0,
  election: 1,
  membership: 1,
  start: 2,
  rollout: 2,
};

export const eventKeyPrefix = 'event ';

/**
 * Returns the `count` most important events, and the others, each with the newest first. An event loses a rank for
 * each newer event of its kind, so that a crash loop does not hide a deletion.
 * @param heldKey the key of the selected item
 */
export function listEventItems(
  past: RecentPast,
  count: number,
  heldKey: string | undefined,
): { readonly first: readonly Item[]; readonly others: readonly Item[] } {
  const events = past.events.toReversed();
  const byKind = Map.groupBy(events, ({ kind }) => kind);
  const chosen = new Set(
    [...byKind]
      .flatMap(([kind, all]) =>
        all.map((event, newer) => ({
          event,
          newer,
          rank: newer + ranks[kind],
        })),
      )
      .toSorted((one, other) => one.rank - other.rank || one.newer - other.newer)
      .slice(0, count)
      .map(({ event }) => event),
  );
  const keys = assignKeys(events, heldKey);
  const items = events.map((event, index) => ({
    event,
    item: createItem(event, keys[index] ?? '', past.toMs),
  }));
  return {
    first: items.flatMap(({ event, item }) => (chosen.has(event) ? item : [])),
    others: items.flatMap(({ event, item }) => (chosen.has(event) ? [] : item)),
  };
}

/** Names an event. Only a time tells a member's starts apart, and that follows the `@`. */
function identify({ kind, mark, term, memberId, time, text }: RecentEvent): string {
  if (kind === 'incident' || kind === 'rollout') {
    return `${kind} ${mark?.fromRevision} ${mark?.key}`;
  }
  if (kind === 'election' && term !== undefined) {
    return `term ${term}`;
  }
  const subject = kind === 'start' || kind === 'restart' || kind === 'stop' ? `run ${memberId}` : text;
  return `${subject}@${time.latestMs ?? time.earliestMs ?? mark?.fromRevision}`;
}

/** A later source can correct the time of the selected event, which then keeps its key. */
function assignKeys(events: readonly RecentEvent[], heldKey = ''): readonly string[] {
  const keys = events.map((event) => eventKeyPrefix + identify(event));
  const subject = heldKey.slice(0, heldKey.lastIndexOf('@') + 1);
  const readMs = (key: string): number => Number(key.slice(subject.length));
  const measureShift = (key: string): number => Math.abs(readMs(key) - readMs(heldKey));
  const [nearest] = keys
    .filter((key) => subject !== '' && key.startsWith(subject) && measureShift(key) <= minuteMs)
    .toSorted((one, other) => measureShift(one) - measureShift(other));
  // Two events can have the same subject and time.
  return keys.map((key, index) =>
    keys.indexOf(key) < index ? `${key}#${index}` : key === nearest ? heldKey : key,
  );
}

function createItem(event: RecentEvent, key: string, nowMs: number): Item {
  const { kind, mark, memberId } = event;
  const item = { key, rows: [eventRow(event, nowMs)], isEvent: true };
  if (mark?.incident !== undefined) {
    const wanted = { type: 'incident-wanted', mark: { ...mark, incident: mark.incident }, nowMs } as const;
    const link = { hint: 'what was deleted', intents: [{ ...wanted, showsKeys: true }] };
    return { ...item, link, undelete: { ...wanted, showsKeys: false } };
  }
  if (mark?.key !== undefined) {
    return { ...item, link: linkToHistory(toBytes(mark.key)), subject: { key: mark.key } };
  }
  return { ...item, link: kind === 'rollout' || kind === 'incident' ? watchLink : linkToMember(memberId) };
}

function linkToHistory(key: Uint8Array): Link {
  const intents: readonly Intent[] = [
    { type: 'show-key', key, opens: 'history' },
    { type: 'focus', pane: 'value' },
  ];
  return { hint: 'its history', intents };
}
