import { toBytes } from '../../../../base/bytes/byte-string.js';
import { cellWidth, fit, fitMiddle } from '../../../../base/text/cells.js';
import { clockTime } from '../../../../base/text/quantities.js';
import type { Row } from '../../../../base/text/row.js';
import { rowWidth, span, spreadRow } from '../../../../base/text/rows.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { findIdentifyingValue } from '../../../../keyspace/watch/changed-object.js';
import { describeChange } from '../../../../keyspace/watch/describe-change.js';
import { isGap, type LoggedChange, type LoggedMark } from '../../../../keyspace/watch/log-entry.js';
import { previewText } from '../../../../keyspace/watch/preview.js';
import { nameStore } from '../../../../triage/etcd/sql-store/store.js';
import { changeSigns } from '../../../components/change-signs.js';
import { joinParts, partSpans } from '../../../components/change-words.js';
import { keyName } from '../../../components/key-name.js';
import { markRow } from '../../../components/mark-row.js';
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
    note: kubernetes.kind === 'judged' ? 'leases are hidden' : undefined,
    link: watchLink,
    items,
  };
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

/** No screen shows more, and etcd takes keys of a megabyte. */
const keyBytesMax = 1_024;

function changeRow(change: LoggedChange, width: number): Row {
  const { key, head, size, type, atMs, isReplayed } = change;
  const [sign, tone] = changeSigns[type];
  const { resource, name } = keyName(key.slice(0, keyBytesMax), findIdentifyingValue(change));
  const words = describeChange(change);
  const preview = words !== undefined || size === undefined ? '' : previewText(key, head, size, change.after);
  const kind =
    resource === undefined ? '' : `${fit(resource, width < 100 ? Math.min(11, resource.length) : 11)} `;
  const nameWidth = Math.max(22, Math.min(56, Math.floor(width * 0.38))) - cellWidth(kind);
  const row = [
    span(isReplayed === true ? '' : `${clockTime(atMs)} `, 'dim'),
    span(`${sign} `, tone, true),
    span(kind, 'dim'),
    span(`${fitMiddle(name, nameWidth)}  `, 'key'),
    ...(words === undefined ? [] : joinParts(partSpans(words))),
    span(preview, 'dim'),
  ];
  const writer = words?.writer ? [span(` by ${words.writer}`, 'dim')] : [];
  return writer.length > 0 && rowWidth([...row, ...writer]) < width ? spreadRow(row, writer, width) : row;
}
