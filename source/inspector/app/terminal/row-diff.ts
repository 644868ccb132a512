import { oneCellEach } from '../../../base/text/cells.js';

/** A row with one character and one style for each cell. A style has the bits of `attributes`, and above them its colour's SGR code. */
interface Cells {
  readonly text: string;
  readonly styles: readonly number[];
}

/** Bold, dim, underline and inverse, with the SGR codes that turn them on. */
const attributes = [
  { bit: 1, on: 1 },
  { bit: 2, on: 2 },
  { bit: 4, on: 4 },
  { bit: 8, on: 7 },
];
const colourShift = 4;
const colourBits = -1 << colourShift;
const colours = [30, 90].flatMap((first) => Array.from({ length: 8 }, (_, index) => first + index));

/** The bits of a style that each SGR code clears and sets. */
const effects = new Map<string, readonly [clear: number, set: number]>([
  ...attributes.map(({ bit, on }) => [`${on}`, [0, bit]] as const),
  ...colours.map((code) => [`${code}`, [colourBits, code << colourShift]] as const),
  ['22', [1 | 2, 0]],
  ['24', [4, 0]],
  ['27', [8, 0]],
  ['39', [colourBits, 0]],
]);

const eraseToEnd = '\x1b[K';
/** Writing this many unchanged cells again takes no more bytes than a move of the cursor. */
const gapMax = 4;

const moveToColumn = (column: number): string => `\x1b[${column + 1}G`;

/** Turns the cursor's row into another. The cursor must be in the first column. No style is on before or after. */
export function diffRow(before: string, after: string): string {
  const [old, next] = [parseCells(before), parseCells(after)];
  if (old === undefined || next === undefined) {
    return eraseToEnd + after;
  }
  const rest = old.text.length > next.text.length ? moveToColumn(next.text.length) + eraseToEnd : '';
  return writeChangedCells(old, next) + rest;
}

function writeChangedCells(old: Cells, { text, styles }: Cells): string {
  let output = '';
  let cursor = 0;
  let style = 0;
  for (let column = 0; column < text.length; column++) {
    if (text[column] === (old.text[column] ?? ' ') && styles[column] === (old.styles[column] ?? 0)) {
      continue;
    }
    if (column - cursor > gapMax) {
      output += moveToColumn(column);
      cursor = column;
    }
    for (; cursor <= column; cursor++) {
      const wanted = styles[cursor] ?? 0;
      output += switchStyle(style, wanted) + text[cursor];
      style = wanted;
    }
  }
  return output + switchStyle(style, 0);
}

function switchStyle(from: number, to: number): string {
  if (from === to) {
    return '';
  }
  let output = from === 0 ? '' : '\x1b[m';
  for (const { bit, on } of attributes) {
    output += to & bit ? `\x1b[${on}m` : '';
  }
  return to & colourBits ? `${output}\x1b[${to >> colourShift}m` : output;
}

/** Undefined if the row has another sequence, or a character whose width differs between terminals. */
function parseCells(row: string): Cells | undefined {
  const [first = '', ...pieces] = row.split('\x1b[');
  const styles = new Array<number>(first.length).fill(0);
  let text = first;
  let style = 0;
  for (const piece of pieces) {
    const end = piece.indexOf('m');
    const effect = effects.get(piece.slice(0, Math.max(0, end)));
    if (effect === undefined) {
      return undefined;
    }
    style = (style & ~effect[0]) | effect[1];
    text += piece.slice(end + 1);
    while (styles.length < text.length) {
      styles.push(style);
    }
  }
  return oneCellEach.test(text) ? { text, styles } : undefined;
}
