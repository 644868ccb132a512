import { cellWidth } from '../../base/text/cells.js';
import type { Row, Span } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { type Hint, keyLabel } from '../keymap/labels.js';

/** Draws shortcut hints such as `⏎ open  / filter`. */

/** Blanks between two hints. */
const gap = 2;

const hintWidth = ({ key, text }: Hint): number => cellWidth(key) + 1 + cellWidth(text);

const hintSpans = ({ key, text }: Hint): readonly Span[] => [span(key, 'accent'), span(` ${text}`, 'dim')];

/** Returns how many hints fit, counted from the first. */
function countFitting(hints: readonly Hint[], width: number): number {
  let used = -gap;
  const first = hints.findIndex((hint) => {
    used += gap + hintWidth(hint);
    return used > width;
  });
  return first < 0 ? hints.length : first;
}

const rowOf = (hints: readonly Hint[]): Row =>
  hints.flatMap((hint, index) => [...(index > 0 ? [span(' '.repeat(gap))] : []), ...hintSpans(hint)]);

const isLeaveHint = ({ key }: Hint): boolean => key === keyLabel('escape');

/**
 * Draws as many whole hints as there is room for, in their order. The hint for escape is always shown, in
 * place of others if need be.
 */
export function hintsRow(hints: readonly Hint[], width: number): Row {
  const shown = hints.slice(0, countFitting(hints, width));
  const leaving = hints.slice(shown.length).find(isLeaveHint);
  if (leaving === undefined || hintWidth(leaving) > width) {
    return rowOf(shown);
  }
  const others = hints.filter((hint) => hint !== leaving);
  return rowOf([...others.slice(0, countFitting(others, width - gap - hintWidth(leaving))), leaving]);
}
