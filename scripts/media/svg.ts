import type xterm from '@xterm/headless';

/** Draws the screen of a terminal as SVG. Text stays text. Borders become lines, so that they meet. */

const cellWidth = 8.4;
const cellHeight = 18;
const fontSize = 14;
const baseline = 13.5;
const margin = 14;
/** Gauges in neighbouring rows keep a gap. */
const blockHeight = 14;
const blockBottom = 16;

/** Anti-aliasing would leave a line between neighbouring rectangles. */
const seamless = 'shape-rendering="crispEdges"';

const background = '#16181d';
const foreground = '#d5d8de';

/** The sixteen colours of the terminal: black first, white at 7, and the bright ones from 8 on. */
const palette = [
  '#16181d',
  '#f2777a',
  '#8fce8b',
  '#f0c674',
  '#7fa8dd',
  '#c89be0',
  '#6fc7c9',
  '#d5d8de',
  '#6b7280',
  '#ff8f92',
  '#a8e3a3',
  '#ffdc8c',
  '#9cc2f5',
  '#deb6f3',
  '#8fe0e2',
  '#ffffff',
];

interface Look {
  readonly ink: string;
  readonly paper: string;
  readonly bold: boolean;
  readonly faint: boolean;
  readonly underline: boolean;
}

interface Run {
  readonly column: number;
  readonly columns: number;
  readonly text: string;
  readonly look: Look;
}

/** The sides of the cell that each border character reaches: left, right, top, bottom. */
const borders: Readonly<Record<string, string>> = {
  '─': 'lr',
  '│': 'tb',
  '╭': 'rb',
  '╮': 'lb',
  '╰': 'rt',
  '╯': 'lt',
};

/** Returns a colour of the 256-colour palette: the sixteen above, the colour cube, or a grey. */
function paletteColour(index: number): string {
  const named = palette[index];
  if (named !== undefined) {
    return named;
  }
  if (index >= 232) {
    return `rgb(${Array(3)
      .fill(8 + (index - 232) * 10)
      .join(' ')})`;
  }
  const level = (step: number): number => (step === 0 ? 0 : 55 + step * 40);
  const cube = index - 16;
  return `rgb(${level(Math.floor(cube / 36))} ${level(Math.floor(cube / 6) % 6)} ${level(cube % 6)})`;
}

function colour(isDefault: boolean, isDirect: boolean, value: number, fallback: string): string {
  if (isDefault) {
    return fallback;
  }
  return isDirect ? `#${value.toString(16).padStart(6, '0')}` : paletteColour(value);
}

function lookOf(cell: xterm.IBufferCell): Look {
  const ink = colour(cell.isFgDefault(), cell.isFgRGB(), cell.getFgColor(), foreground);
  const paper = colour(cell.isBgDefault(), cell.isBgRGB(), cell.getBgColor(), background);
  const isInverse = cell.isInverse() !== 0;
  return {
    ink: isInverse ? paper : ink,
    paper: isInverse ? ink : paper,
    bold: cell.isBold() !== 0,
    faint: cell.isDim() !== 0,
    underline: cell.isUnderline() !== 0,
  };
}

const sameLook = (one: Look, other: Look): boolean => JSON.stringify(one) === JSON.stringify(other);

/** Joins neighbouring cells that look the same into one piece of text. */
function runsOf(line: xterm.IBufferLine): readonly Run[] {
  const runs: Run[] = [];
  for (let column = 0; column < line.length; column += 1) {
    const cell = line.getCell(column);
    if (cell === undefined || cell.getWidth() === 0) {
      continue;
    }
    const run = { column, columns: cell.getWidth(), text: cell.getChars() || ' ', look: lookOf(cell) };
    const last = runs.at(-1);
    if (last !== undefined && sameLook(last.look, run.look)) {
      runs[runs.length - 1] = { ...last, columns: last.columns + run.columns, text: last.text + run.text };
    } else {
      runs.push(run);
    }
  }
  return runs;
}

const escapes: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };
const escapeText = (text: string): string => text.replace(/[&<>]/g, (character) => escapes[character] ?? '');
const formatNumber = (value: number): string => String(Math.round(value * 100) / 100);

function paper(run: Run): string {
  if (run.look.paper === background) {
    return '';
  }
  const at = `x="${formatNumber(run.column * cellWidth)}"`;
  return `<rect ${at} width="${formatNumber(run.columns * cellWidth)}" height="${cellHeight}" ${seamless} fill="${run.look.paper}"/>`;
}

/** Draws the borders in a run as lines. */
function lines(run: Run): string {
  const path = Array.from(run.text.matchAll(/─+|./gu), ({ 0: text, index: offset }) => {
    const sides = borders[text.charAt(0)];
    if (sides === undefined) {
      return '';
    }
    const x = (run.column + offset + 0.5) * cellWidth;
    const y = cellHeight / 2;
    const ends: Readonly<Record<string, string>> = {
      l: `${formatNumber(x - cellWidth / 2)} ${formatNumber(y)}`,
      r: `${formatNumber(x + (text.length - 0.5) * cellWidth)} ${formatNumber(y)}`,
      t: `${formatNumber(x)} ${formatNumber(y - cellHeight / 2)}`,
      b: `${formatNumber(x)} ${formatNumber(y + cellHeight / 2)}`,
    };
    const [from = '', to = ''] = Array.from(sides, (side) => ends[side]);
    const isStraight = sides === 'lr' || sides === 'tb';
    return isStraight ? `M${from}L${to}` : `M${from}Q${formatNumber(x)} ${formatNumber(y)} ${to}`;
  }).join('');
  return path === '' ? '' : `<path d="${path}" stroke="${run.look.ink}"${opacity(run.look)}/>`;
}

/** Blocks that fill eighths of a cell: those of a sparkline from the bottom, those of a gauge from the left. */
const risingBlocks = '▁▂▃▄▅▆▇█';
const growingBlocks = '▏▎▍▌▋▊▉';
const shade = '░';

const isBlock = (character: string): boolean => `${risingBlocks}${growingBlocks}${shade}`.includes(character);

/** Draws blocks as rectangles, because their size depends on the font. Equal full cells become one. */
function blocks(run: Run): string {
  return Array.from(run.text.matchAll(/█+|░+|./gu), ({ 0: text, index }) => {
    if (!isBlock(text.charAt(0))) {
      return '';
    }
    const width = (cellWidth * text.length * (growingBlocks.indexOf(text) + 1 || 8)) / 8;
    const height = (blockHeight * (risingBlocks.indexOf(text) + 1 || 8)) / 8;
    const at = `x="${formatNumber((run.column + index) * cellWidth)}" y="${formatNumber(blockBottom - height)}"`;
    const faintness = text.startsWith(shade) ? ' opacity="0.2"' : opacity(run.look);
    return `<rect ${at} width="${formatNumber(width)}" height="${formatNumber(height)}" ${seamless} fill="${run.look.ink}"${faintness}/>`;
  }).join('');
}

const isDrawn = (character: string): boolean => character in borders || isBlock(character);

const opacity = (look: Look): string => (look.faint ? ' opacity="0.62"' : '');

/** Places each word at its own position, so that the width of the font cannot move it. */
function words(run: Run): string {
  const text = Array.from(run.text, (character) => (isDrawn(character) ? ' ' : character)).join('');
  return Array.from(text.matchAll(/\S+(?: \S+)*/g), (match) => {
    const column = run.column + match.index;
    const weight = run.look.bold ? ' font-weight="bold"' : '';
    const line = run.look.underline ? ' text-decoration="underline"' : '';
    const length = `textLength="${formatNumber(match[0].length * cellWidth)}" lengthAdjust="spacingAndGlyphs"`;
    const at = `x="${formatNumber(column * cellWidth)}" y="${baseline}"`;
    return `<text ${at} ${length} fill="${run.look.ink}"${weight}${line}${opacity(run.look)}>${escapeText(match[0])}</text>`;
  }).join('');
}

/** Returns the elements of each row. They are drawn at the top, wherever the row is. */
export function drawRows(screen: xterm.Terminal): readonly string[] {
  return Array.from({ length: screen.rows }, (_, row) => {
    const line = screen.buffer.active.getLine(row);
    const runs = line === undefined ? [] : runsOf(line);
    return runs.map((run) => paper(run) + lines(run) + blocks(run) + words(run)).join('');
  });
}

export const locateRow = (row: number): number => row * cellHeight;

/** Puts elements into a picture of the size of the screen. */
export function wrapInSvg(screen: xterm.Terminal, title: string, elements: readonly string[]): string {
  const width = formatNumber(screen.cols * cellWidth + 2 * margin);
  const height = screen.rows * cellHeight + 2 * margin;
  const font = 'ui-monospace,SFMono-Regular,Menlo,Consolas,DejaVu Sans Mono,monospace';
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">`,
    `<title>${escapeText(title)}</title>`,
    `<rect width="100%" height="100%" rx="8" fill="${background}"/>`,
    `<g transform="translate(${margin} ${margin})" font-family="${font}" font-size="${fontSize}" fill="none" style="white-space:pre">`,
    ...elements,
    '</g>',
    '</svg>',
    '',
  ].join('\n');
}

export function screenToSvg(screen: xterm.Terminal, title: string): string {
  const rows = drawRows(screen).map(
    (drawn, row) => `<g transform="translate(0 ${locateRow(row)})">${drawn}</g>`,
  );
  return wrapInSvg(screen, title, rows);
}
