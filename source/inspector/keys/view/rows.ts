import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { cellWidth, cutMiddle } from '../../../base/text/cells.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../../base/text/row.js';
import { cutRow, rowWidth, span, spreadRow } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { type Absence, markGone } from '../../components/list-cursor.js';
import type { ViewContext } from '../../components/pane-model.js';
import type { Child } from '../children.js';
import { describeChild, findCandidate } from '../row-detail.js';
import type { TreeRow } from '../rows.js';
import type { TreeOrder } from '../sort.js';
import type { Directory } from '../tree.js';
import { markedMs, type ValueLines } from '../value-line.js';
import { drawValue } from './value-text.js';

export const bytesText = (key: ByteString): string => keyText(toBytes(key));

type Clock = Pick<ViewContext, 'nowMs'>;

/** The mark of a change stands out for this time, in milliseconds. */
const loudMs = 2_000;

/** `•` after a row that changed lately. The column is always there, so that nothing moves. */
export function changeMark({ leaf, directory }: Child, clock: Clock): Span {
  const changedMs = Math.max(leaf?.changedMs ?? 0, directory?.changedMs ?? 0);
  const ageMs = clock.nowMs - changedMs;
  if (changedMs === 0 || ageMs >= markedMs) {
    return span('  ');
  }
  return span(' •', ageMs < loudMs ? 'changed' : 'accent');
}

/** Indents a row by its depth, up to a quarter of the width. */
function indentation(depth: number, width: number): string {
  return '  '.repeat(Math.min(depth, Math.floor(width / 8)));
}

/** The name of a child within its directory. */
export function nameText(parent: Directory, { name, leaf, directory }: Child): string {
  const path = directory?.path ?? leaf?.key ?? name;
  return path === parent.path ? '(the directory’s own key)' : bytesText(path.slice(parent.path.length));
}

export interface TreeStyle {
  /** In terminal cells. */
  readonly width: number;
  readonly clock: Clock;
  readonly sortedBy: TreeOrder;
  readonly toEnd: ReadingToEnd | undefined;
  readonly values: ValueLines;
  /** The cell at which values begin, unless a name is longer. */
  readonly valueColumn: number;
}

/** A long name is cut to leave this width to its value. */
export const valueCellsMin = 10;
/** The sign of a directory, the gap after a name, and the mark of a change each take this many cells. */
const signCells = 2;

/** The column after the longest name of a key, but not beyond the middle. It moves in steps, so that scrolling rarely shifts it. */
export function findValueColumn(rows: readonly TreeRow[], width: number): number {
  const ends = rows.map((row) =>
    row.kind === 'child' && row.child.directory === undefined
      ? indentation(row.depth, width).length + cellWidth(nameText(row.parent, row.child))
      : 0,
  );
  return Math.min(width >> 1, 8 * Math.ceil((Math.max(0, ...ends) + 2 * signCells) / 8));
}

/** The value of a key that is no directory. Undefined if the row shows other details. */
function findValueText({ leaf, directory }: Child, nameEnd: number, style: TreeStyle): Row | undefined {
  const { width, sortedBy, values, valueColumn, clock } = style;
  const line = leaf && directory === undefined && sortedBy === 'name' ? values.get(leaf.key) : undefined;
  if (leaf === undefined || line === undefined) {
    return undefined;
  }
  const room = Math.max(valueCellsMin, width - Math.max(valueColumn, nameEnd + signCells) - signCells);
  return drawValue(leaf, line, room, clock.nowMs);
}

function childRow(row: Extract<TreeRow, { kind: 'child' }>, style: TreeStyle): Row {
  const { width, clock, sortedBy } = style;
  const { parent, child, isOpen, depth } = row;
  const candidate = findCandidate(parent, child.name);
  const [right, tone] = describeChild(child, candidate, sortedBy);
  const sign = child.directory === undefined ? '  ' : isOpen ? '▾ ' : '▸ ';
  const indent = indentation(depth, width);
  const fullName = nameText(parent, child);
  const nameStart = indent.length + signCells;
  const value = candidate ? undefined : findValueText(child, nameStart + cellWidth(fullName), style);
  const hasRoom = width >= (candidate === undefined ? 24 : 12) + cellWidth(right);
  const detail = value ?? (hasRoom ? [span(right, tone)] : []);
  const name = cutMiddle(fullName, Math.max(4, width - nameStart - rowWidth(detail) - signCells - 1));
  return spreadRow(
    [span(indent), span(sign, 'accent'), span(name, child.directory === undefined ? 'key' : 'plain')],
    [...detail, changeMark(child, clock)],
    width,
  );
}

/** The row below the children of a directory. */
export function tailRow(parent: Directory, indent: string, toEnd?: ReadingToEnd): Row {
  return [span(indent), span(...tailText(parent, toEnd))];
}

/** @param remaining a key and a directory of the same name share a row, and only one of them may be gone */
export function goneRow(
  { parent, child, depth }: Extract<TreeRow, { kind: 'child' }>,
  width: number,
  absence: Absence,
  remaining: Child | undefined,
): Row {
  const row = markGone([span(`${indentation(depth, width)}  ${nameText(parent, child)}`)], width, absence);
  if (remaining === undefined) {
    return row;
  }
  const kind = remaining.directory === undefined ? 'key' : 'directory';
  return cutRow([...row, span(`, but the ${kind} ${nameText(parent, remaining)} exists`)], width);
}

/** A directory that is being read to its end, and its number of keys if known. */
export interface ReadingToEnd {
  readonly path: ByteString;
  readonly total: number | undefined;
}

function toEndText({ leaves, children }: Directory, { total }: ReadingToEnd): string {
  const read =
    total === undefined
      ? formatNumber(children.length)
      : `${formatNumber(leaves)} of ${formatNumber(total)} keys`;
  return `to the end: ${read}, esc stops …`;
}

export const isPartlyDenied = ({ reading, children }: Directory): boolean =>
  reading.kind === 'failed' && reading.isDenied === true && children.length > 0;

function tailText(
  directory: Directory,
  toEnd: ReadingToEnd | undefined,
): readonly [text: string, tone: Tone] {
  const { reading, children } = directory;
  const isToEnd = reading.kind === 'reading' || reading.kind === 'paused';
  if (toEnd?.path === directory.path && isToEnd) {
    return [toEndText(directory, toEnd), 'plain'];
  }
  switch (reading.kind) {
    case 'reading':
      if (reading.isEarly === true) {
        return ['others follow once the file is read …', 'dim'];
      }
      if (reading.isPaced === true) {
        return ['reading slowly, to spare the member …', 'dim'];
      }
      return [children.length === 0 ? 'reading …' : 'reading more …', 'dim'];
    case 'paused':
      return ['more …', 'dim'];
    case 'failed':
      if (isPartlyDenied(directory)) {
        return [`○ ${directory.path === '' ? 'top level: ' : ''}only what this user may read`, 'dim'];
      }
      return [`✖ not read, ⏎ tries again: ${safeText(reading.reason)}`, 'critical'];
    case 'done':
      return ['no keys', 'dim'];
  }
}

/** One row of the tree, at most `look.width` wide. */
export function treeRow(row: TreeRow, style: TreeStyle): Row {
  if (row.kind === 'child') {
    return childRow(row, style);
  }
  const { parent, depth } = row;
  // Indented, the note about the root would seem to belong to the open directory above it.
  const indent = parent.path === '' && isPartlyDenied(parent) ? '' : `${indentation(depth, style.width)}  `;
  return tailRow(parent, indent, style.toEnd);
}
