import { asciiText } from '../../base/text/ascii-text.js';
import type { Row, Span } from '../../base/text/row.js';
import { escapeRow } from '../../base/text/safe-text.js';
import { hideValues } from '../../base/text/value-spans.js';
import type { Skin, TextStyle } from './skin.js';

export interface StyledText {
  text: string;
  /** Undefined for plain text. */
  readonly style: TextStyle | undefined;
}

function styleOf({ tone = 'plain', bold, inverse }: Span, skin: Skin): TextStyle | undefined {
  if (skin.isDimmed) {
    return skin.tones.dim;
  }
  const style = { ...skin.tones[tone], ...(bold && { bold }), ...(inverse && { inverse }) };
  return Object.keys(style).length === 0 ? undefined : style;
}

const areSame = (one: TextStyle | undefined, other: TextStyle | undefined): boolean =>
  one?.color === other?.color &&
  one?.bold === other?.bold &&
  one?.dimColor === other?.dimColor &&
  one?.underline === other?.underline &&
  one?.inverse === other?.inverse;

const showsOnBlanks = (style: TextStyle | undefined): boolean =>
  style?.underline === true || style?.inverse === true;

/**
 * Escapes a row, and applies a skin to it. Spans that look the same are merged, because each change of style is more text
 * to measure, compare and send to the terminal.
 */
export function styleRow(row: Row, skin: Skin): readonly StyledText[] {
  const runs: StyledText[] = [];
  for (const part of skin.hidesValues ? hideValues(row) : row) {
    const escaped = escapeRow(part.text);
    const text = skin.inAscii ? asciiText(escaped) : escaped;
    const style = styleOf(part, skin);
    const last = runs.at(-1);
    const isInvisible = text.trim() === '' && !showsOnBlanks(style) && !showsOnBlanks(last?.style);
    if (last !== undefined && (isInvisible || areSame(style, last.style))) {
      last.text += text;
    } else {
      runs.push({ text, style });
    }
  }
  return runs;
}
