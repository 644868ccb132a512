/** Marks the spans that show a stored value, so that one switch can hide them in rows that are already cached. */

import { cellWidth } from './cells.js';
import type { Row, Span } from './row.js';

export const markValue = (part: Span): Span => ({ ...part, isValue: true });

const placeholder = '(hidden)';

/** Replaces each run of values. The row keeps its width, so a short run has dots in place of the word. */
export function hideValues(row: Row): Row {
  let width = 0;
  return row.flatMap((part, at) => {
    if (part.isValue !== true) {
      return part;
    }
    width += cellWidth(part.text);
    if (row[at + 1]?.isValue === true) {
      return [];
    }
    const text = width < placeholder.length ? '.'.repeat(width) : placeholder.padEnd(width);
    width = 0;
    return { ...part, text, tone: part.inverse === true ? 'plain' : 'dim' };
  });
}
