import { toBytes } from '../../../../base/bytes/byte-string.js';
import { clockTime } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { isGap, type LoggedMark } from '../../../../keyspace/watch/log-entry.js';
import { changeRow } from '../../../../keyspace/watch/rows/change-row.js';
import { markRow } from '../../../../keyspace/watch/rows/mark-row.js';
import { nameStore } from '../../../../triage/etcd/sql-store/store.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { isCutOff, type LatestChanges, type OverviewState } from '../../state.js';
import { watchLink } from '../links.js';
import type { Item, Statement, Tile } from '../tile.js';

const keyPrefix = 'change ';

/** The items of the last frame, because reading and describing a change is costly. */
const drawn = new WeakMap<
  LatestChanges['log'],
  { width: number; gap: LoggedMark | undefined; items: ReadonlyMap<number, Item> }
>();

export const findHeldChange = ({ selected }: OverviewState): number | undefined =>
  selected?.key.startsWith(keyPrefix) ? Number(selected.key.slice(keyPrefix.length)) : undefined;

/** The newest change comes first. The selected change stays, however many come after it. */
export function changesTile(state: OverviewState, room: ScreenRoom): Tile {
  const { changes, kubernetes } = state;
  const items = changes === undefined ? [] : listChanges(changes, findHeldChange(state), room);
  return {
    name: 'Changes',
    summary: describeStream(state, items.length > 0),
    note: describeList(items.length > 1, kubernetes.kind === 'judged'),
    link: watchLink,
    items,
  };
}

function describeList(hasOrder: boolean, hasKubernetes: boolean): string | undefined {
  const notes = [...(hasOrder ? ['newest first'] : []), ...(hasKubernetes ? ['leases are hidden'] : [])];
  return notes.join(' · ') || undefined;
}

function listChanges(
  { log, numbers }: LatestChanges,
  held: number | undefined,
  { columns: width, rows }: ScreenRoom,
): readonly Item[] {
  const known = drawn.get(log);
  const items = new Map<number, Item>();
  for (const number of held === undefined ? numbers : [held, ...numbers]) {
    if (items.size >= rows) {
      break;
    }
    const item =
      (known?.width === width && known.gap === log.lastGap && known.items.get(number)) ||
      createItem(log, number, width);
    if (item !== undefined) {
      items.set(number, item);
    }
  }
  drawn.set(log, { width, gap: log.lastGap, items });
  return [...items].toSorted(([one], [other]) => other - one).map(([, item]) => item);
}

function createItem(log: LatestChanges['log'], number: number, width: number): Item | undefined {
  const change = log.at(number);
  const link = {
    hint: 'show it',
    intents: [{ type: 'select-change', number }, ...watchLink.intents],
  } as const;
  if (change !== undefined && isGap(change)) {
    return { key: `${keyPrefix}${number}`, rows: [markRow(change, width)], link };
  }
  return change?.kind === 'change'
    ? {
        key: `${keyPrefix}${number}`,
        rows: [changeRow(change, width)],
        link,
        subject: { change, key: change.key },
      }
    : undefined;
}

function describeStream(state: OverviewState, hasChanges: boolean): Statement {
  const { changes, file } = state;
  if (isCutOff(state)) {
    return {
      severity: 'unknown',
      text: `${hasChanges ? '' : 'unknown: '}${nameStore(state.evidence)} does not respond`,
    };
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
    return {
      severity: 'ok',
      text: `${hasChanges ? 'the last ones in' : 'none at the end of'} the file${scope}`,
    };
  }
  return { severity: 'ok', text: `live${scope}${hasChanges ? '' : describeSilence(changes)}` };
}

function describeSilence({ log }: LatestChanges): string {
  const first = log.at(log.first);
  const since = first?.kind === 'started' ? `since ${clockTime(first.atMs)}` : 'lately';
  return `, none ${since}`;
}
