import type { ReactNode } from 'react';
import { cellWidth, cutEnd, takeLastCells } from '../../base/text/cells.js';
import { cutRow, rowWidth, span } from '../../base/text/rows.js';
import { Line } from './line.js';
import type { TextField } from './pane-model.js';

interface PromptProps extends TextField {
  readonly columns: number;
}

/**
 * A text field below a list. If the text is too long, its end stays visible, where the typing happens. The
 * text gets half the width before the label does.
 */
export function Prompt({ label, text, syntax = '', columns }: PromptProps): ReactNode {
  const textWidth = Math.min(cellWidth(text), Math.floor(columns / 2));
  const shownLabel = cutEnd(label, columns - textWidth - 2);
  const room = Math.max(1, columns - cellWidth(shownLabel) - 2);
  const shown = cellWidth(text) <= room ? text : `…${takeLastCells(text, room - 1)}`;
  const field = [span(`${shownLabel} `, 'accent'), span(shown), span('▏', 'accent')];
  const gap = columns - rowWidth(field) - cellWidth(syntax);
  const examples = syntax === '' || gap < 2 ? [] : [span(' '.repeat(gap) + syntax, 'dim')];
  return <Line row={[span(' '), ...cutRow(field, columns), ...examples]} />;
}
