import { cellWidth } from '../../../base/text/cells.js';
import { createGrid, createGridMethods, type Grid } from './grids.js';
import { line, type Output } from './output.js';
import { type Printer, refuseOthers } from './printer.js';

export const tablePrinter: Printer = refuseOthers('table', {
  ...createGridMethods(formatTable),
  endpointHealth: (endpoints) =>
    formatTable(
      createGrid(endpoints, {
        ENDPOINT: ({ endpoint }) => endpoint,
        HEALTH: ({ error }) => error === '',
        TOOK: ({ took }) => took,
        ERROR: ({ error }) => error,
      }),
    ),
});

/** Cells are wrapped at this width, unless a word is longer. */
const wrapWidth = 30;

/** Lays a grid out as Go's tablewriter does: titles in the middle, cells at the right. */
function formatTable({ titles, rows }: Grid): Output {
  const wrapped = rows.map((row) => row.map(wrapCell));
  const widths = titles.map((title, column) =>
    Math.max(
      title.length,
      ...rows.map((row) => Math.min(cellWidth(row[column] ?? ''), wrapWidth)),
      ...wrapped.flatMap((row) => row[column] ?? []).map(cellWidth),
    ),
  );
  const formatRow = (cells: readonly string[], leftShare: number) => {
    const padded = cells.map((cell, column) => {
      const gap = Math.max(0, (widths[column] ?? 0) - cellWidth(cell));
      const left = Math.floor(gap * leftShare);
      return ' '.repeat(left) + cell + ' '.repeat(gap - left);
    });
    return line(`| ${padded.join(' | ')} |`);
  };
  const rule = line(`+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+`);
  const body = wrapped.flatMap((row) =>
    Array.from({ length: Math.max(...row.map(({ length }) => length)) }, (_, index) =>
      formatRow(
        row.map((lines) => lines[index] ?? ''),
        1,
      ),
    ),
  );
  return [rule, formatRow(titles, 0.5), rule, ...body, rule];
}

/** Breaks a cell so that the squares of the gaps after all lines but the last have the least sum. */
function wrapCell(cell: string): readonly string[] {
  const words = cell.split(/[ \n]/u);
  const limit = Math.max(wrapWidth, ...words.map(cellWidth));
  const overflowCost = 1e5;
  const layouts: { readonly cost: number; readonly lines: readonly string[] }[] = [];
  for (let from = words.length - 1; from >= 0; from -= 1) {
    const rest = words.slice(from).join(' ');
    let best = { cost: cellWidth(rest) <= limit ? 0 : Number.POSITIVE_INFINITY, lines: [rest] };
    for (let to = from + 1, after = layouts[to]; after !== undefined; after = layouts[++to]) {
      const first = words.slice(from, to).join(' ');
      const gap = limit - cellWidth(first);
      const cost = gap ** 2 + after.cost + (gap < 0 ? overflowCost : 0);
      best = cost < best.cost ? { cost, lines: [first, ...after.lines] } : best;
      if (gap < 0) {
        break;
      }
    }
    layouts[from] = best;
  }
  return layouts[0]?.lines ?? [];
}
