/**
 * The time scale of the lanes. A cell's distance from the right end is a root of its age, because an
 * outage and an election of the last minute would share one cell on an even scale.
 */

import { minuteMs, secondMs } from '../../../../base/text/quantities.js';
import type { RecentPast } from '../../../../triage/result/recent/recent-past.js';

export interface Scale extends Pick<RecentPast, 'fromMs' | 'toMs'> {
  readonly cells: number;
}

/** The last minute gets a fifth of the cells. */
const exponent = 2.5;

/** Returns the time at which a cell ends. The first cell is 0. */
export const findCellEnd = ({ fromMs, toMs, cells }: Scale, cell: number): number =>
  toMs - (toMs - fromMs) * ((cells - 1 - cell) / cells) ** exponent;

/** A time outside the scale is in its first or last cell. */
export function findCell({ fromMs, toMs, cells }: Scale, atMs: number): number {
  const fromEnd = Math.floor(cells * (Math.max(0, toMs - atMs) / (toMs - fromMs)) ** (1 / exponent));
  return Math.max(0, cells - 1 - fromEnd);
}

/** If two labels collide, the earlier one in this list is drawn. */
const ticks = [
  ['1h', 60 * minuteMs],
  ['5m', 5 * minuteMs],
  ['30m', 30 * minuteMs],
  ['1m', minuteMs],
  ['15m', 15 * minuteMs],
  ['10s', 10 * secondMs],
] as const;

/** Draws a line with the ages, each of which begins at its cell. `signs` has a letter or a gap for each cell. */
export function drawAgeAxis(scale: Scale, signs: readonly (string | undefined)[]): string {
  const line = Array.from({ length: scale.cells }, (_, cell) => signs[cell] ?? '─');
  for (const [label, ageMs] of ticks) {
    const cell = findCell(scale, scale.toMs - ageMs);
    const around = line.slice(Math.max(0, cell - 1), cell + label.length + 1);
    if (cell + label.length < line.length && around.every((each) => each === '─')) {
      line.splice(cell, label.length, ...label);
    }
  }
  return line.join('').replaceAll(/─(?=\w)|(?<=\w)─/gu, ' ');
}
