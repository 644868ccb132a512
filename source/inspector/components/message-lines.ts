import type { Tone } from '../../base/text/row.js';
import type { PaneLine } from './pane-model.js';
import { paragraph } from './plan-rows.js';

/** Wraps a message that a pane shows in place of its rows. */
export const messageLines = (text: string, tone: Tone, columns: number): readonly PaneLine[] =>
  paragraph(text, columns, tone).map((row, index) => ({ key: `message ${index}`, row }));
