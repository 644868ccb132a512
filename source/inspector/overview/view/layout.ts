/** Places the tiles. No finding and no notice moves a tile, and only the last hour takes rows, from the changes. */

import { frameColumns, frameRows, type ScreenRoom } from '../../components/screen-room.js';
import type { OverviewRoom } from '../state.js';

export type TileId = 'findings' | 'past' | 'members' | 'load' | 'space' | 'keys' | 'pods' | 'changes';

/** A tile with its border, in cells from the upper left corner of the pane. */
export interface Place extends ScreenRoom {
  readonly id: TileId;
  readonly left: number;
  readonly top: number;
}

const tiledMin: ScreenRoom = { columns: 72, rows: 22 };
const loadColumnsMin = 110;
/** From this size on, Changes stands beside the last hour. */
const wideMin: ScreenRoom = { columns: 160, rows: 44 };
const roomyRowsMin = 32;

/** The heights of the findings and of the two bands below them, with borders. */
const heights = [
  { from: 50, findings: 6, upper: 8, lower: 13 },
  { from: 38, findings: 6, upper: 7, lower: 8 },
  { from: roomyRowsMin, findings: 5, upper: 7, lower: 7 },
];
const heightsMin = { findings: 4, upper: 5, lower: 5 };

/** The header, the tabs and the footer. */
const chromeRows = 3;

export const placeFindingsAlone = ({ columns, rows }: OverviewRoom): Place => ({
  id: 'findings',
  left: 0,
  top: 0,
  columns: columns + frameColumns,
  rows: rows + frameRows,
});

/**
 * Returns only the findings if the terminal has no room for tiles. The lowest tiles give their rows to notices.
 * @param pastRows the rows that the last hour needs
 */
export function placeTiles(room: OverviewRoom, isDown: boolean, pastRows: number): readonly Place[] {
  const { screenRows } = room;
  const [columns, rows] = [room.columns + frameColumns, room.rows + frameRows];
  /** `edges` are the tiles' sides, as shares of the width. */
  const placeBand = (top: number, bottom: number, ids: readonly TileId[], edges = [0, 1]): readonly Place[] =>
    ids
      .map((id, index) => {
        const [left = 0, right = 0] = edges.slice(index).map((share) => Math.round(share * columns));
        return { id, left, top, columns: right - left, rows: Math.min(bottom, rows) - top };
      })
      .filter((place) => place.rows > frameRows);
  const placePast = (top: number, bottom: number, edges?: number[]): readonly Place[] => {
    const end = top + frameRows + Math.max(1, pastRows);
    const split = bottom - end > frameRows ? end : bottom;
    return [...placeBand(top, split, ['past'], edges), ...placeBand(split, bottom, ['changes'], edges)];
  };
  if (columns < tiledMin.columns || screenRows < (isDown ? roomyRowsMin : tiledMin.rows)) {
    return placeBand(0, rows, ['findings']);
  }
  const { findings, upper, lower } = heights.find(({ from }) => screenRows >= from) ?? heightsMin;
  if (isDown) {
    return [
      ...placeBand(0, rows - upper, ['findings']),
      ...placeBand(rows - upper, rows, ['members'], [0, 0.34]),
      ...placePast(rows - upper, rows, [0.34, 1]),
    ];
  }
  const third = screenRows - chromeRows - lower;
  const second = third - upper;
  if (columns >= wideMin.columns && screenRows >= wideMin.rows) {
    return [
      ...placeBand(0, findings, ['findings']),
      ...placeBand(findings, second, ['past', 'changes'], [0, 0.5, 1]),
      ...placeBand(second, third, ['members', 'space', 'pods'], [0, 0.34, 0.6, 1]),
      ...placeBand(third, rows, ['keys', 'load'], [0, 0.5, 1]),
    ];
  }
  const hasLoad = columns >= loadColumnsMin;
  const edge = hasLoad ? 0.39 : 0.5;
  return [
    ...placeBand(0, findings, ['findings']),
    ...placePast(findings, second),
    ...(hasLoad
      ? placeBand(second, third, ['members', 'space', 'load'], [0, edge, 0.72, 1])
      : placeBand(second, third, ['members', 'space'], [0, edge, 1])),
    ...placeBand(third, rows, ['keys', 'pods'], [0, edge, 1]),
  ];
}

export const contains = ({ left, top, columns, rows }: Place, column: number, row: number): boolean =>
  column >= left && column < left + columns && row >= top && row < top + rows;
