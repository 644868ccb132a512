import { fit, wrap } from '../../base/text/cells.js';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';

export type NoticeTone = 'ok' | 'warning' | 'critical';

const symbols: Readonly<Record<NoticeTone, string>> = { ok: '✔', warning: '▲', critical: '✖' };

/**
 * Draws a notice of at most `width` cells.
 * @param rowsMax a longer notice is cut
 */
export function noticeRows(tone: NoticeTone, text: string, width: number, rowsMax = 3): readonly Row[] {
  const room = width - 4;
  // Sentences name the key, because ASCII mode has no room to write it out after they are wrapped.
  const all = wrap(text.replaceAll('⏎', 'Enter'), room);
  const lines = all.length > rowsMax ? [...all.slice(0, rowsMax - 1), all.slice(rowsMax - 1).join(' ')] : all;
  return lines.map((line, index) => [
    span(` ${index === 0 ? symbols[tone] : ' '} `, tone, true),
    span(`${fit(line, room)} `, tone),
  ]);
}

interface PastNotice {
  readonly tone: NoticeTone;
  readonly text: string;
  /** `10:42:07` */
  readonly time: string;
}

export function pastRows({ tone, text, time }: PastNotice, width: number): readonly Row[] {
  const lead = time.length + 4;
  return wrap(text, Math.max(1, width - lead)).map((line, index) =>
    index === 0
      ? [span(time, 'dim'), span(`  ${symbols[tone]} `, tone, true), span(line)]
      : [span(' '.repeat(lead)), span(line)],
  );
}
