import { formatCount } from '../../base/text/quantities.js';
import type { Row, Tone } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';

/** How many lines of a text are hidden above and below the visible lines. */
export interface HiddenLines {
  readonly above: number;
  readonly below: number;
}

/** Draws `↓ 12 more lines  ↑ 3 above  `. A direction without hidden lines is left out. */
export function scrollingRow({ above, below }: HiddenLines, tone: Tone): Row {
  return [
    ...(below > 0 ? [span('↓', tone, true), span(` ${formatCount(below, 'more line')}  `, tone)] : []),
    ...(above > 0 ? [span('↑', 'accent'), span(` ${above} above  `, 'dim')] : []),
  ];
}
