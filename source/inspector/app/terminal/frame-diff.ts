/** Turns one frame into the next with few bytes. It uses only sequences that the Linux console has too (console_codes(4)). */

import { diffRow } from './row-diff.js';

/** The rows from `top` to `bottom`, both included, move up by `distance`. They move down if it is negative. */
interface Scroll {
  readonly top: number;
  readonly bottom: number;
  readonly distance: number;
}

const movedRowsMin = 2;

const moveToRow = (row: number): string => `\x1b[${row + 1}H`;

/** Both frames have the same height, and each row closes its styles. The cursor ends in the last row, where Ink expects it. */
export function diffFrames(before: readonly string[], after: readonly string[]): string {
  const scroll = findScroll(before, after);
  const shown = scroll === undefined ? before : applyScroll(before, scroll);
  const updates = after.map((row, at) =>
    row === shown[at] ? '' : moveToRow(at) + diffRow(shown[at] ?? '', row),
  );
  return (scroll === undefined ? '' : formatScroll(scroll)) + updates.join('') + moveToRow(after.length - 1);
}

/** Finds the distance by which most rows have moved. */
function findScroll(before: readonly string[], after: readonly string[]): Scroll | undefined {
  const moved = after
    .map((row, to) => ({ to, from: row === before[to] ? -1 : before.indexOf(row) }))
    .filter(({ from }) => from >= 0);
  const [most] = [...Map.groupBy(moved, ({ from, to }) => from - to)].sort(
    (a, b) => b[1].length - a[1].length,
  );
  if (most === undefined || most[1].length < movedRowsMin) {
    return undefined;
  }
  const rows = most[1].flatMap(({ from, to }) => [from, to]);
  return { top: Math.min(...rows), bottom: Math.max(...rows), distance: most[0] };
}

function applyScroll(rows: readonly string[], { top, bottom, distance }: Scroll): readonly string[] {
  const region = rows.slice(top, bottom + 1);
  return rows.toSpliced(top, region.length, ...region.map((_, at) => region[at + distance] ?? ''));
}

/** Sets the scrolling region, deletes or inserts lines at its top, and resets the region. */
const formatScroll = ({ top, bottom, distance }: Scroll): string =>
  `\x1b[${top + 1};${bottom + 1}r${moveToRow(top)}\x1b[${Math.abs(distance)}${distance > 0 ? 'M' : 'L'}\x1b[r`;
