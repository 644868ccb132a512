import { createContext, type ReactNode, use } from 'react';
import { cellWidth, cutEnd, takeLastCells } from '../../base/text/cells.js';
import { graphemes } from '../../base/text/graphemes.js';
import type { Row } from '../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { Line } from './line.js';
import type { TextField } from './text-field.js';

interface PromptProps extends TextField {
  readonly columns: number;
}

/** The text after the cursor of the open field. */
export const CaretContext = createContext('');

/** Returns the end of the drawn text that stands for the typed text after the cursor. */
function findShownEnd({ text, isSecret }: TextField, afterCaret: string): string {
  const end = isSecret === true ? text.slice(0, Array.from(afterCaret).length) : safeText(afterCaret);
  // A long value is drawn without its beginning.
  const isInCutPart = text.startsWith('…') && end.endsWith(text.slice(1));
  return text.endsWith(end) ? end : isInCutPart ? text : '';
}

/** Draws the part of the text around the cursor. Inside the text, the cursor inverts a character. */
function textRow(text: string, end: string, room: number): Row {
  const under = end === '' ? '' : (graphemes.segment(end).containing(0)?.segment ?? '');
  const caret = under === '' ? span('▏', 'accent') : { ...span(under), inverse: true };
  const [before, after] = [text.slice(0, text.length - end.length), end.slice(under.length)];
  const rest = room - cellWidth(caret.text);
  const beforeRoom = rest - Math.min(cellWidth(after), Math.floor(rest / 3));
  const shown = cellWidth(before) <= beforeRoom ? before : `…${takeLastCells(before, beforeRoom - 1)}`;
  return [span(shown), caret, span(cutEnd(after, rest - cellWidth(shown)))];
}

/**
 * A text field below a list. If the text is too long, the cursor stays visible. The text gets half the width
 * before the label does.
 */
export function Prompt({ columns, ...content }: PromptProps): ReactNode {
  const { label, text, syntax = '' } = content;
  const end = findShownEnd(content, use(CaretContext));
  const textWidth = Math.min(cellWidth(text), Math.floor(columns / 2));
  const shownLabel = cutEnd(label, columns - textWidth - 2);
  const room = Math.max(2, columns - cellWidth(shownLabel) - 1);
  const field = [span(`${shownLabel} `, 'accent'), ...textRow(text, end, room)];
  const gap = columns - rowWidth(field) - cellWidth(syntax);
  const examples = syntax === '' || gap < 2 ? [] : [span(' '.repeat(gap) + syntax, 'dim')];
  return <Line row={[span(' '), ...cutRow(field, columns), ...examples]} />;
}
