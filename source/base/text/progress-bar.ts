import type { Row } from './row.js';
import { span } from './rows.js';

const eighths = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'];

/**
 * Draws a bar of exactly `width` cells. `ratio` is the finished part of the work, from 0 to 1. Numbers
 * outside are taken for the nearer end.
 */
export function progressBar(ratio: number, width: number): Row {
  const done = Number.isFinite(ratio) ? Math.min(1, Math.max(0, ratio)) : 0;
  const filledEighths = Math.floor(done * width * 8);
  const full = '█'.repeat(Math.floor(filledEighths / 8));
  const part = eighths[filledEighths % 8] ?? '';
  const filled = full + part;
  return [span(filled, 'accent'), span('░'.repeat(width - filled.length), 'dim')];
}
