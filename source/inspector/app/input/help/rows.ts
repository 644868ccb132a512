import { cellWidth, cutEnd, cutMiddle, fit, wrap } from '../../../../base/text/cells.js';
import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import type { ReaderPage } from '../../../components/reader.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import type { KeyHelp, KeySection } from '../../../ui/help.js';

type HelpRows = Pick<ReaderPage, 'rows' | 'selected' | 'hasOwnCursor'>;

interface HelpLook {
  readonly selected?: KeyHelp | undefined;
  readonly isRefused?: (line: KeyHelp) => boolean;
}

const findWidest = (texts: readonly string[]): number => Math.max(0, ...texts.map(cellWidth));

/** Each width includes the gap. In ASCII, `⏎` is spelled as Enter, which needs its room. */
function measureLines(lines: readonly KeyHelp[]) {
  return {
    keysWidth: findWidest(lines.map(({ keys }) => keys && `${keys.replace(/[⏎←→↑↓]/gu, 'Enter')}  `)),
    nameWidth: findWidest(lines.map(({ name = '' }) => name && `${name}  `)),
  };
}

const titleRow = (title: string, columns: number): Row => [span(cutMiddle(title, columns), 'plain', true)];

/** Draws the matches of the search. Descriptions are wrapped, never cut. */
export function matchRows(sections: readonly KeySection[], columns: number, look: HelpLook = {}): HelpRows {
  const rows: Row[] = [];
  let selected: HelpRows['selected'];
  for (const { title, lines } of sections) {
    const { keysWidth: widest, nameWidth } = measureLines(lines);
    const keysWidth = Math.min(widest, Math.floor(columns / 2));
    rows.push(...(rows.length === 0 ? [] : [[]]), titleRow(title, columns));
    for (const line of lines) {
      const { keys, name = '', description } = line;
      const tone = look.isRefused?.(line) === true ? 'dim' : 'plain';
      const from = rows.length;
      rows.push(
        ...wrap(description, Math.max(2, columns - keysWidth - nameWidth)).map((part, at) => [
          span(fit(at === 0 ? keys : '', keysWidth), 'accent'),
          span(fit(at === 0 ? name : '', nameWidth), tone),
          span(part, name === '' ? tone : 'dim'),
        ]),
      );
      selected = line === look.selected ? [from, rows.length] : selected;
    }
  }
  return { rows, selected };
}

/** The rows below the menu: a gap, and the whole description of the selected line. */
const detailRows = 3;

/**
 * Returns the height of each section of the menu, without its title. From the last section to the first, the
 * descriptions give way to further columns until the menu fits. The panes need no description.
 */
export function measureMenu(sections: readonly KeySection[], room: ScreenRoom): readonly number[] {
  let excess = sections.reduce((sum, { lines }) => sum + 1 + lines.length, detailRows) - room.rows;
  const heights: number[] = [];
  for (const { lines } of sections.toReversed()) {
    const { keysWidth, nameWidth } = measureLines(lines);
    const across = Math.max(1, Math.floor(room.columns / (1 + keysWidth + nameWidth)));
    const height = excess > 0 || heights.length === 0 ? Math.ceil(lines.length / across) : lines.length;
    excess -= lines.length - height;
    heights.unshift(height);
  }
  return heights;
}

function gridRows(
  lines: readonly KeyHelp[],
  height: number,
  columns: number,
  look: HelpLook,
): readonly Row[] {
  const { keysWidth, nameWidth } = measureLines(lines);
  const rest = columns - 1 - keysWidth - nameWidth;
  const drawCell = (line: KeyHelp): Row => {
    const isSelected = line === look.selected;
    const clause = line.description.replace(/(?:[;:]|, or) .*/u, '');
    return [
      span(isSelected ? '❯' : ' ', 'accent', true),
      span(fit(line.keys, keysWidth), 'accent', isSelected),
      span(fit(line.name ?? '', nameWidth), look.isRefused?.(line) === true ? 'dim' : 'plain', isSelected),
      ...(height === lines.length && rest > 0 ? [span(cutEnd(clause, rest), 'dim')] : []),
    ];
  };
  return Array.from({ length: height }, (_, row) =>
    lines.filter((_line, at) => at % height === row).flatMap(drawCell),
  );
}

export function menuRows(sections: readonly KeySection[], room: ScreenRoom, look: HelpLook): HelpRows {
  const { columns } = room;
  const heights = measureMenu(sections, room);
  const rows: Row[] = [];
  let cursorRow = 0;
  for (const [index, { title, lines }] of sections.entries()) {
    const height = heights[index] ?? lines.length;
    rows.push(titleRow(title, columns));
    if (look.selected !== undefined && lines.includes(look.selected)) {
      cursorRow = rows.length + (lines.indexOf(look.selected) % height);
    }
    rows.push(...gridRows(lines, height, columns, look));
  }
  const [first = '', ...rest] = wrap(look.selected?.description ?? '', columns);
  rows.push([], [span(first)], [span(cutEnd(rest.join(' '), columns))]);
  return { rows, selected: [cursorRow, cursorRow + 1], hasOwnCursor: true };
}
