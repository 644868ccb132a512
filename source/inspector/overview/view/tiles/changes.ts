import { toBytes } from '../../../../base/bytes/byte-string.js';
import { clockTime, formatNumber } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { describeMaskedChange } from '../../../../keyspace/watch/describe-change.js';
import { isGap, type LoggedMark } from '../../../../keyspace/watch/log-entry.js';
import { chooseRoutines, type Routine } from '../../../../keyspace/watch/routines/routine.js';
import { changeRow } from '../../../../keyspace/watch/rows/change-row.js';
import { markRow } from '../../../../keyspace/watch/rows/mark-row.js';
import { routineRow } from '../../../../keyspace/watch/rows/routine-row.js';
import { nameStore } from '../../../../triage/evidence/sql-store/store.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { createUndeleteIntent } from '../../../components/undelete-intent.js';
import { isCutOff, type LatestChanges, type OverviewState } from '../../state.js';
import { type Link, watchLink } from '../links.js';
import type { Item, Statement, Tile } from '../tile.js';

const keyPrefix = 'change ';

/** The items of the last frame, because reading and describing a change is costly. */
const drawn = new WeakMap<
  LatestChanges['log'],
  { width: number; gap: LoggedMark | undefined; items: ReadonlyMap<number, Item> }
>();

export const findHeldKey = ({ selected }: OverviewState): string | undefined =>
  selected?.tile === 'changes' || selected?.tile === 'findings' ? selected.key : undefined;

/** Lists the latest changes, the newest first. */
export function changesTile(state: OverviewState, room: ScreenRoom): Tile {
  const { changes, kubernetes } = state;
  const heldKey = findHeldKey(state);
  const held = heldKey?.startsWith(keyPrefix) ? Number(heldKey.slice(keyPrefix.length)) : undefined;
  const items = changes === undefined ? [] : listChanges(changes, held, room);
  const notes = [items.length > 1 && 'newest first', kubernetes.kind === 'judged' && 'leases are hidden'];
  return {
    name: 'Changes',
    summary: describeStream(state, items.length > 0),
    note: notes.filter(Boolean).join(' · ') || undefined,
    link: watchLink,
    items,
  };
}

const isHeartbeat = ({ subject }: Item): boolean =>
  subject?.change !== undefined && describeMaskedChange(subject.change)?.ratings?.[0] === 'routine';

/** The selected change stays, however many come after it. Heartbeats are listed only if there is nothing else. */
function listChanges(
  { log, numbers, routines }: LatestChanges,
  held: number | undefined,
  { columns: width, rows }: ScreenRoom,
): readonly Item[] {
  const known = drawn.get(log);
  const read = new Map<number, Item>();
  const shown = new Map<number, Item>();
  for (const number of held === undefined ? numbers : [held, ...numbers]) {
    if (shown.size >= rows) {
      break;
    }
    const item =
      (known?.width === width && known.gap === log.lastGap && known.items.get(number)) ||
      createItem(log, number, width);
    if (item !== undefined) {
      read.set(number, item);
    }
    if (item !== undefined && (number === held || !isHeartbeat(item))) {
      shown.set(number, item);
    }
  }
  drawn.set(log, { width, gap: log.lastGap, items: read });
  const hasNews = routines.length > 0 || ![...shown.values()].every(isHeartbeat);
  const folded = chooseRoutines(routines, rows, shown.size).map(
    (routine) => [routine.number, createRoutineItem(routine, width)] as const,
  );
  const items = [...folded, ...[...(hasNews ? shown : read)].slice(0, rows - folded.length)];
  return items.toSorted(([one], [other]) => other - one).map(([, item]) => item);
}

const linkToChange = (number: number, hint: string): Link => ({
  hint,
  intents: [{ type: 'select-change', number }, ...watchLink.intents],
});

const createRoutineItem = (routine: Routine, width: number): Item => ({
  key: `routine ${routine.id}`,
  rows: [routineRow(routine, width)],
  link: linkToChange(routine.number, 'its changes'),
});

function createItem(log: LatestChanges['log'], number: number, width: number): Item | undefined {
  const change = log.at(number);
  const link = linkToChange(number, 'show it');
  const key = `${keyPrefix}${number}`;
  if (change !== undefined && isGap(change)) {
    return { key, rows: [markRow(change, width)], link };
  }
  if (change?.kind !== 'change') {
    return undefined;
  }
  const undelete =
    change.type === 'deleted' && !change.isBeforeBreak ? createUndeleteIntent(change) : undefined;
  return { key, rows: [changeRow(change, width)], link, subject: { change, key: change.key }, undelete };
}

function describeStream(state: OverviewState, hasItems: boolean): Statement {
  const { changes, file } = state;
  if (isCutOff(state)) {
    const silence = `${nameStore(state.evidence)} does not respond`;
    return { severity: 'unknown', text: hasItems ? silence : `unknown: ${silence}` };
  }
  if (changes?.isLive !== true) {
    const problem = changes?.problem;
    return {
      severity: 'unknown',
      text: problem === undefined ? 'starting' : `unknown: ${safeText(problem)}`,
    };
  }
  const limit = changes.only === undefined ? '' : `, only ${changes.only}`;
  const scope = changes.prefix === '' ? limit : ` below ${keyText(toBytes(changes.prefix))}`;
  if (file !== undefined) {
    return { text: `${hasItems ? 'the last ones in' : 'none at the end of'} the file${scope}` };
  }
  const reach = !hasItems && `none ${describeLogStart(changes) ?? 'lately'}`;
  return { severity: 'ok', text: [`live${scope}`, reach].filter(Boolean).join(', ') };
}

function describeLogStart({ log }: LatestChanges): string | undefined {
  const first = log.at(log.first);
  if (first?.kind === 'edge') {
    const { sinceMs, revision } = first;
    return sinceMs === undefined ? `since rev ${formatNumber(revision + 1)}` : `since ~${clockTime(sinceMs)}`;
  }
  if (first?.kind === 'started') {
    return first.since === undefined
      ? `since ${clockTime(first.atMs)}`
      : `since rev ${formatNumber(first.since)}`;
  }
  if (first?.kind !== 'change') {
    return undefined;
  }
  return first.isReplayed ? `since rev ${formatNumber(first.revision)}` : `since ${clockTime(first.atMs)}`;
}
