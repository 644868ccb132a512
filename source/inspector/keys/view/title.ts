// Title of the Keys pane: the cursor's directory, the order, and warnings about outdated keys.

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { cellWidth, cutMiddle, takeCells } from '../../../base/text/cells.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { directoriesAbove } from '../../../keyspace/tree/child.js';
import { defaultSeparator } from '../../../keyspace/tree/separator.js';
import { chooseFittingText, titleRoom } from '../../components/title-room.js';
import { cursorDirectory } from '../cursor.js';
import type { KeysState } from '../reduce.js';
import { separatorText } from '../separator.js';
import { isBySize, type SortOrder } from '../sort.js';
import { bytesText } from './rows.js';

/** A warning that the shown keys may be outdated or incomplete; empty while the live feed delivers every change. */
function stalenessRow({ feed, missedTo, tree, earlyKeys = [] }: KeysState): Row {
  if (earlyKeys.length > 0) {
    return [span(' ─ ', 'dim'), span('▲ only the newest so far', 'warning')];
  }
  const hasMissed = [...tree.directories.values()].some(
    ({ revision }) => revision !== undefined && revision < missedTo,
  );
  if (hasMissed) {
    return [span(' ─ ', 'dim'), span('▲ changes missed, press r', 'warning')];
  }
  switch (feed.kind) {
    case 'cut':
      return [span(' ─ ', 'dim'), span('▲ not live', 'warning')];
    case 'refused':
      return [span(' ─ ', 'dim'), span('○ not live', 'dim')];
    case 'starting':
    case 'live':
      return [];
  }
}

/** A warning that the past is shown. It comes first in the title, where it is never cut. */
function pastTitle({ moment, tree }: KeysState): Row {
  if (moment === undefined) {
    return [];
  }
  const isRead = [...tree.directories.values()].every(
    ({ isOutdated, reading }) => !isOutdated || reading.kind === 'failed',
  );
  const text = `▲ as of rev ${formatNumber(moment)}`;
  return [span(isRead ? text : `${text}, reading …`, 'warning', true), span(' ─ ', 'dim')];
}

/** The order in words: the full text, then shorter texts for narrow panes. */
const sortTitles: Readonly<Record<SortOrder | 'size', readonly [string, ...string[]] | undefined>> = {
  name: undefined,
  revision: ['loaded keys by mod revision, latest first', 'loaded by rev, latest first', 'latest first'],
  version: ['loaded keys by version, most changed first', 'loaded, most changed first', 'most changed'],
  lease: ['loaded keys by lease', 'by lease'],
  size: ['loaded keys by size, largest first', 'largest first'],
};

const join = span(' ─ ', 'dim');

/** The order and the separator, unless they are the defaults. */
function arrangementRow({ tree }: KeysState, room: number): Row {
  const between =
    tree.separator === defaultSeparator
      ? []
      : [join, span(`separator ${separatorText(tree.separator)}`, 'accent')];
  const sort = sortTitles[isBySize(tree.sortedBy) ? 'size' : tree.sortedBy];
  if (sort === undefined) {
    return between;
  }
  const text = chooseFittingText(sort, room - rowWidth(between) - rowWidth([join]));
  return [...between, join, span(text, 'accent')];
}

/** The minimum number of cells for the path, whatever follows it. */
const pathMin = 16;

interface Title {
  readonly before: Row;
  /** Cells that the path may take. */
  readonly room: number;
  readonly after: Row;
}

function layOutTitle(state: KeysState, columns: number): Title {
  const before = pastTitle(state);
  const doubts = state.moment === undefined ? stalenessRow(state) : [];
  const left = titleRoom('Keys', columns) - rowWidth(before) - rowWidth(doubts);
  const arranged = arrangementRow(state, left - pathMin);
  return { before, room: Math.max(pathMin, left - rowWidth(arranged)), after: [...doubts, ...arranged] };
}

/**
 * Title of the pane: the cursor's directory, cut in the middle, and warnings if the keys may be outdated.
 */
export function keysTitle(state: KeysState, columns: number): Row {
  const path = cursorDirectory(state);
  const { before, room, after } = layOutTitle(state, columns);
  return [...before, span(path === '' ? 'all keys' : cutMiddle(bytesText(path), room)), ...after];
}

/**
 * The directory whose name is at a cell of the title, counted from the title's start. Undefined if there is
 * none, for example on the ellipsis of a cut path.
 */
export function findTitleDirectory(state: KeysState, columns: number, cell: number): ByteString | undefined {
  const path = cursorDirectory(state);
  const { before, room } = layOutTitle(state, columns);
  const text = bytesText(path);
  const whole = cellWidth(text);
  const shown = cellWidth(cutMiddle(text, room));
  const at = cell - rowWidth(before);
  if (state.search !== undefined || path === '' || at < 0 || at >= shown) {
    return undefined;
  }
  const head = whole > room ? cellWidth(takeCells(text, Math.ceil((room - 1) / 2))) : shown;
  if (at === head) {
    return undefined;
  }
  const inPath = at < head ? at : whole - (shown - at);
  return directoriesAbove(path, state.tree.separator).find(
    (directory) => inPath < cellWidth(bytesText(directory)),
  );
}
