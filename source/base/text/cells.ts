import { graphemes } from './graphemes.js';
import { escapeRow } from './safe-text.js';
import { stringWidth } from './string-width.cjs';

/** Measures, cuts and wraps text. Widths are in terminal cells. */

/**
 * Texts whose every UTF-16 unit takes exactly one cell: ASCII, borders, bars and the symbols of this program.
 * Nearly all texts are such, and need neither graphemes nor width tables. The patch of Ink has this list and the next.
 */
export const oneCellEach = /^[\x20-\x7e\u2500-\u25fc–−·×…←↑→↓⏎✔✖❯•]*$/;
/** The common characters of Chinese, Japanese and Korean. Each takes two cells, and none joins its neighbour. */
const twoCells = /[\u3001-\u3029\u3041-\u3096\u30a1-\u30ff\u4e00-\u9fff\uac00-\ud7a3\uff01-\uff60]/g;
const ellipsis = '…';

/** Returns the width of a text whose characters are all in the two lists, and undefined for any other text. */
function findListedWidth(text: string): number | undefined {
  const widened = text.replace(twoCells, '  ');
  return oneCellEach.test(widened) ? widened.length : undefined;
}

/** The width of a text in cells. CJK characters and emoji take two, and a control character takes the cells of its escape. */
export function cellWidth(text: string): number {
  return oneCellEach.test(text) ? text.length : (findListedWidth(text) ?? stringWidth(escapeRow(text)));
}

function takeGraphemes(parts: readonly string[], width: number): readonly string[] {
  const taken: string[] = [];
  let left = width;
  for (const part of parts) {
    left -= cellWidth(part);
    if (left < 0) {
      break;
    }
    taken.push(part);
  }
  return taken;
}

const split = (text: string): readonly string[] =>
  findListedWidth(text) === undefined
    ? Array.from(graphemes.segment(text), (part) => part.segment)
    : [...text];

/** The longest beginning that takes at most `width` cells, without a mark at the cut. */
export function takeCells(text: string, width: number): string {
  if (width <= 0) {
    return '';
  }
  if (oneCellEach.test(text)) {
    return text.slice(0, width);
  }
  return takeGraphemes(split(text), width).join('');
}

/** The longest end that takes at most `width` cells, without a mark at the cut. */
export function takeLastCells(text: string, width: number): string {
  if (width <= 0) {
    return '';
  }
  if (oneCellEach.test(text)) {
    return text.slice(-width);
  }
  return takeGraphemes(split(text).toReversed(), width).toReversed().join('');
}

/** Cuts a text that is too long, and ends it with `…`. */
export function cutEnd(text: string, width: number): string {
  if (width <= 0) {
    return '';
  }
  return cellWidth(text) <= width ? text : takeCells(text, width - 1) + ellipsis;
}

/** Cuts a text that is too long in the middle, with `…`. For keys, which differ at their ends. */
export function cutMiddle(text: string, width: number): string {
  if (width <= 0) {
    return '';
  }
  if (cellWidth(text) <= width) {
    return text;
  }
  const head = takeCells(text, Math.ceil((width - 1) / 2));
  return head + ellipsis + takeLastCells(text, width - 1 - cellWidth(head));
}

const blanks = (width: number): string => ' '.repeat(Math.max(0, width));

/** Makes a text exactly `width` cells wide: cuts its end, or adds blanks after it. */
export function fit(text: string, width: number): string {
  const cut = cutEnd(text, width);
  return cut + blanks(width - cellWidth(cut));
}

/** Makes a text exactly `width` cells wide: cuts its end, or adds blanks before it. For numbers. */
export function fitRight(text: string, width: number): string {
  const cut = cutEnd(text, width);
  return blanks(width - cellWidth(cut)) + cut;
}

/** Makes a text exactly `width` cells wide: cuts its middle, or adds blanks after it. For keys. */
export function fitMiddle(text: string, width: number): string {
  const cut = cutMiddle(text, width);
  return cut + blanks(width - cellWidth(cut));
}

/** Breaks a word that is longer than a line into pieces. A character wider than the line becomes `…`. */
function breakWord(word: string, width: number): readonly string[] {
  const pieces: string[] = [];
  let piece = '';
  for (const part of split(word)) {
    const shown = cellWidth(part) <= width ? part : ellipsis;
    if (cellWidth(piece + shown) > width) {
      pieces.push(piece);
      piece = '';
    }
    piece += shown;
  }
  return [...pieces, piece];
}

/** Wraps a text into lines of at most `width` cells, between words if possible. Returns at least one line. */
export function wrap(text: string, width: number): readonly string[] {
  const room = Math.max(1, width);
  const lines: string[] = [];
  let line: string | undefined;
  for (const word of text.split(' ')) {
    const longer = line === undefined ? word : `${line} ${word}`;
    if (cellWidth(longer) <= room) {
      line = longer;
      continue;
    }
    if (line !== undefined) {
      lines.push(line);
    }
    const pieces = breakWord(word, room);
    lines.push(...pieces.slice(0, -1));
    line = pieces.at(-1);
  }
  return line === undefined ? lines : [...lines, line];
}
