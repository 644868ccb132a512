/** The cursor of a list that changes by itself. It follows its row, and keeps a row that is gone until it moves. */

import { cellWidth } from '../../base/text/cells.js';
import { clampIndex } from '../../base/text/list-window.js';
import type { Row } from '../../base/text/row.js';
import { cutRow, rowText, span } from '../../base/text/rows.js';
import { markValue } from '../../base/text/value-spans.js';

export interface ListCursor<Item> {
  readonly cursor: number;
  /** The selected row, if the list no longer has it. It is shown before the row with the index `cursor`. */
  readonly gone?: Item | undefined;
}

/** Finds the selected row, which had the index `cursor`, in a new list. */
export function followRow<Item>(
  selected: Item | undefined,
  cursor: number,
  rows: readonly Item[],
  identify: (row: Item) => unknown,
): Required<ListCursor<Item>> {
  if (selected === undefined) {
    return { cursor: clampIndex(cursor, rows.length), gone: undefined };
  }
  const identity = identify(selected);
  const isSelected = (row: Item | undefined): boolean => row !== undefined && identify(row) === identity;
  const found = isSelected(rows[cursor]) ? cursor : rows.findIndex(isSelected);
  return found < 0
    ? { cursor: Math.min(cursor, rows.length), gone: selected }
    : { cursor: found, gone: undefined };
}

/** @param length without the row that is gone */
export function moveInList(
  { cursor, gone }: ListCursor<unknown>,
  by: number,
  length: number,
): Required<ListCursor<never>> {
  return {
    cursor: clampIndex(cursor + (gone !== undefined && by > 0 ? by - 1 : by), length),
    gone: undefined,
  };
}

/**
 * For a list whose cursor follows the first row, whichever that is: true if a move chooses a row. A return to the
 * first row follows again, and one more step up chooses that row.
 */
export const isChoosingMove = (from: number, to: number, by: number): boolean =>
  to > 0 || (from === 0 && Number.isFinite(by));

/** A cursor that follows the first row selects it only after the operator has had time to see it. */
export interface Settling {
  /** Ticks of the second that must pass, because a result has put another row under the cursor. */
  readonly ticksLeft?: number;
}

/** At least one full second. */
export const settlingTicks = 2;

export const countTick = <List extends Settling>(list: List | undefined): List | undefined =>
  list?.ticksLeft ? { ...list, ticksLeft: list.ticksLeft - 1 } : list;

export const withGoneRow = <Item>(
  rows: readonly Item[],
  { cursor, gone }: ListCursor<Item>,
): readonly Item[] => (gone === undefined ? rows : rows.toSpliced(cursor, 0, gone));

/** `unlisted`: the thing may still exist. `unread`: a new read has not reached it. */
const marks = { gone: '  ✖ gone', unlisted: '  ○ no longer listed', unread: '  ? not read' } as const;

export type Absence = keyof typeof marks;

export function markGone(row: Row, width: number, absence: Absence = 'gone'): Row {
  const dimmed = span(rowText(row).trimEnd(), 'dim');
  return [
    ...cutRow(
      [row.some(({ isValue }) => isValue) ? markValue(dimmed) : dimmed],
      width - cellWidth(marks[absence]),
    ),
    span(marks[absence], 'warning'),
  ];
}

/** For a dialog, which draws its own cursor. */
export const goneNameRow = (name: string, columns: number): Row => [
  span('❯ ', 'accent'),
  ...markGone([span(name)], columns - 2, 'unlisted'),
];
