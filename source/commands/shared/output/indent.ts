import { cellWidth, wrap } from '../../../base/text/cells.js';

/** Fewer columns would tear sentences apart more than the terminal does. */
const leastColumns = 30;

/**
 * Puts blanks before a text. On a terminal, the text is also wrapped between its words.
 * @param columns the width of the terminal; undefined when the output goes elsewhere
 */
export function indent(text: string, blanks: number, columns: number | undefined): string {
  const lines = columns === undefined ? [text] : wrap(text, Math.max(leastColumns, columns - blanks));
  return lines.map((line) => `${' '.repeat(blanks)}${line}`).join('\n');
}

/** Counts the rows that the texts take on a terminal, which wraps long lines. */
export const countRows = (texts: readonly string[], columns = Infinity): number =>
  texts
    .flatMap((text) => text.split('\n'))
    .reduce((sum, line) => sum + Math.max(1, Math.ceil(cellWidth(line) / columns)), 0);
