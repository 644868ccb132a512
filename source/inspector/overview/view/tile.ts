import { cutEnd, wrap } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { isProblem, type Severity } from '../../../triage/result/severity.js';
import type { PaneLine } from '../../components/pane-model.js';
import type { ScreenRoom } from '../../components/screen-room.js';
import { dimRow, markStaleRow } from '../../components/stale.js';
import type { Subject } from '../../keymap/subject.js';
import type { Intent } from '../../state/intent.js';
import type { Link } from './links.js';

export interface Item {
  /** Stays the same while the item shows the same thing. */
  readonly key: string;
  readonly rows: readonly Row[];
  /** The row that shows the cursor; the first when left out. */
  readonly cursorRow?: number;
  readonly link: Link;
  readonly subject?: Subject;
  /** Brings back what the item shows as deleted. */
  readonly undelete?: Intent | undefined;
  /** True for an event of the past, which does not become stale. */
  readonly isEvent?: boolean;
}

export interface Statement {
  /** Left out for a fact that is neither good nor bad. */
  readonly severity?: Severity;
  readonly text: string;
}

export interface Tile {
  readonly name: string;
  readonly summary: Statement;
  /** Replaces the summary in the top border. */
  readonly title?: Row;
  /** Stands in the bottom border while the cursor is elsewhere. */
  readonly note?: string | undefined;
  /** Set if its figures are overdue. */
  readonly ageMs?: number;
  /** Leads to the tile's pane. */
  readonly link: Link;
  /** Items with a problem come first if not all have room. The cursor reaches the others. */
  readonly items: readonly Item[];
}

export const labelWidth = 'Kubernetes '.length;

/** Draws a sign and a text. Only what is wrong has a colour. */
export function statementRow({ severity, text }: Statement, sign = severity && severitySign(severity)): Row {
  const isWrong = severity !== undefined && isProblem(severity);
  return sign
    ? [span(`${sign.text} `, sign.tone), span(text, isWrong ? sign.tone : 'plain', isWrong)]
    : [span(text)];
}

/** Wraps a text, and cuts the last row that has room. */
function wrapInto(text: string, { columns, rows }: ScreenRoom): readonly string[] {
  const lines = wrap(text, columns);
  return lines.length <= rows
    ? lines
    : [...lines.slice(0, rows - 1), cutEnd(lines.slice(rows - 1).join(' '), columns)];
}

export function statementRows(
  { severity, text }: Required<Statement>,
  room: ScreenRoom,
  sign = severitySign(severity),
): readonly Row[] {
  return wrapInto(text, { ...room, columns: room.columns - 2 }).map((line, index) =>
    statementRow({ severity, text: line }, index === 0 ? sign : { ...sign, text: ' ' }),
  );
}

/** Says why a tile has nothing else to show. */
export const textItem = (text: string, link: Link, room: ScreenRoom): Item => ({
  key: 'text',
  rows: wrapInto(text, room).map((line) => [span(line, 'dim')]),
  link,
});

/** A tile without figures. `text` says in a few words why. */
export function unknownTile(tile: Pick<Tile, 'name' | 'link'>, text: string, ...items: Item[]): Tile {
  return { ...tile, summary: { severity: 'unknown', text }, items };
}

export const titleRow = ({ title, summary }: Tile): Row => title ?? statementRow(summary);

export const itemLines = (items: readonly Item[], selected: Item | undefined): readonly PaneLine[] =>
  items.flatMap((item) =>
    item.rows.map((row, index) => ({
      key: `${item.key} ${index}`,
      row,
      selected: item === selected && index === (item.cursorRow ?? 0),
    })),
  );

export function markStaleTile(tile: Tile, ageMs: number | undefined): Tile {
  return ageMs === undefined
    ? tile
    : {
        ...tile,
        ageMs,
        title: markStaleRow(titleRow(tile), ageMs),
        items: tile.items.map((item) => (item.isEvent ? item : { ...item, rows: item.rows.map(dimRow) })),
      };
}
