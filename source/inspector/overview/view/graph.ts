import { drawBarCell } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { ScreenRoom } from '../../components/screen-room.js';

/** The share of a row that keeps the highest bar apart from the graph above it. */
const headroom = 0.3;

/**
 * Draws the newest values at the right, and dots where a value is NaN or missing.
 * @param scaleMin the full height stands for at least this value, so that a quiet cluster has low bars
 */
export function graphRows(
  values: readonly number[],
  scaleMin: number,
  { columns, rows }: ScreenRoom,
): readonly Row[] {
  const shown = Array.from({ length: columns }, (_, index) => values.at(index - columns) ?? Number.NaN);
  const scale = Math.max(scaleMin, ...shown.filter(Number.isFinite)) / (1 - headroom / rows);
  return Array.from({ length: rows }, (_, line) => {
    const row = rows - 1 - line;
    const gap = row === 0 ? '·' : ' ';
    const cells = shown.map((value) =>
      Number.isFinite(value) ? drawBarCell(value / scale, row, rows) : gap,
    );
    return (cells.join('').match(/·+|[^·]+/gu) ?? []).map((text) =>
      span(text, text.startsWith('·') ? 'dim' : 'accent'),
    );
  });
}

/** Draws shares of a whole side by side. The blocks are low, so that gauges in neighbouring rows do not touch. */
export function gaugeRow(parts: readonly (readonly [share: number, tone: Tone])[], width: number): Row {
  let free = Math.max(0, width);
  const filled = parts.map(([share, tone]) => {
    const cells = share > 0 ? Math.min(free, Math.max(1, Math.round(share * width))) : 0;
    free -= cells;
    return span((tone === 'warning' ? '□' : '■').repeat(cells), tone);
  });
  return [...filled, span('·'.repeat(free), 'dim')];
}
