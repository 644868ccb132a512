import { cellWidth } from '../../base/text/cells.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Cell, ObjectTable, TableColumn } from '../../kubernetes/objects/tables/table.js';
import type { ObjectRow } from './row.js';

/** The columns of a table: their texts, their widths, and which of them there is room for. */

/** Blanks between two columns. */
export const columnGap = 2;

export const headingOf = ({ name }: TableColumn): string => safeText(name).toUpperCase();

export const cellText = (cell: Cell | undefined): string =>
  cell === null || cell === undefined ? '' : safeText(String(cell));

/** `12 (5m ago)` without what is in brackets, for columns that are too narrow. */
export const shortText = (text: string): string => text.replace(/^(\S+) \([^()]*\)$/u, '$1');

/** Widths in cells of the widest texts of a column. */
export interface ColumnWidth {
  readonly full: number;
  /** Without what is in brackets. */
  readonly short: number;
  /** True if no object has a text for it. */
  readonly isBlank: boolean;
}

export interface TableWidths {
  readonly namespace: number;
  readonly columns: readonly ColumnWidth[];
}

/** Headings such as `REQUESTEDDURATION`, with short texts below them, may be cut to this width. */
const headingCutTo = 12;

/** An age grows while its row stays the same, so it has this room from the start. */
const ageWidth = '9m59s'.length;

export const headingWidths = ({ columns }: ObjectTable): TableWidths => ({
  namespace: cellWidth('NAMESPACE'),
  columns: columns.map((column) => {
    const isAge = column.name === 'Age' || column.type === 'date';
    const width = Math.max(cellWidth(headingOf(column)), isAge ? ageWidth : 0);
    return { full: width, short: Math.min(width, headingCutTo), isBlank: true };
  }),
});

/** Widens columns for new rows. Columns never shrink, so that they stay in place while rows change. */
export function growWidths(widths: TableWidths, rows: readonly ObjectRow[]): TableWidths {
  let namespace = widths.namespace;
  const columns = widths.columns.map((width) => ({ ...width }));
  for (const row of rows) {
    namespace = Math.max(namespace, cellWidth(safeText(row.namespace)));
    for (const [at, width] of columns.entries()) {
      const text = cellText(row.cells[at]);
      const full = cellWidth(text);
      width.isBlank &&= text === '' || text === '<none>';
      if (full > width.short) {
        width.full = Math.max(width.full, full);
        width.short = Math.max(width.short, cellWidth(shortText(text)));
      }
    }
  }
  return { namespace, columns };
}

/** A column that is shown, with its width. */
export interface ShownColumn {
  /** The index in the table; undefined for the namespace. */
  readonly at: number | undefined;
  readonly width: number;
}

export interface ColumnChoice {
  readonly columns: readonly ShownColumn[];
  /** True if the name column has the namespace, too, because there is no room for two columns. */
  readonly isNameJoined: boolean;
  /** The number of columns to skip next, to see the columns without room; 0 to start again. */
  readonly nextSkipped: number;
}

interface Candidate {
  readonly at: number | undefined;
  readonly full: number;
  /** The width below which the column is of no use. */
  readonly least: number;
  /** The width that the column gets before any column gets more than this. */
  readonly good: number;
  readonly isBlank: boolean;
}

/**
 * Columns with longer texts may be cut to this width, which `CrashLoopBackOff` has. Names may be cut to
 * `nameCutTo`.
 */
const cutTo = 16;
const nameCutTo = 24;

/** Good widths: one very long name must not take the room of `Init:CrashLoopBackOff`, or of the node. */
const goodNameWidth = 44;
const goodWidths: ReadonlyMap<string | undefined, number> = new Map([
  ['Status', 'NotReady,SchedulingDisabled'.length],
  ['Reason', 'FailedScheduling'.length],
  ['Object', 28],
  ['Node', 20],
]);

/** With less room than this, events have no column for their type: a warning has a sign before its row. */
const typeRoom = 100;

const isType = ({ columns }: ObjectTable, at: number): boolean => columns[at]?.name === 'Type';

const totalWidth = (columns: readonly Candidate[], width: 'full' | 'good' | 'least'): number =>
  columns.reduce((sum, column) => sum + column[width] + columnGap, -columnGap);

/** The index of the column that names the object; -1 if it is a wide column, as it is for events. */
const findNameColumn = ({ columns }: ObjectTable): number =>
  columns.findIndex(({ format, priority }) => format === 'name' && priority === 0);

/** The index of an event's message, which has a line of its own; -1 for other kinds. */
export const findMessageColumn = (table: ObjectTable): number =>
  findNameColumn(table) < 0 ? table.columns.findIndex(({ name }) => name === 'Message') : -1;

export interface ColumnSpec {
  readonly table: ObjectTable;
  readonly widths: TableWidths;
  readonly showsNamespace: boolean;
  /** Columns after the name that are scrolled out to the left. */
  readonly skipped: number;
  readonly room: number;
}

/**
 * Chooses the columns that fit. The columns of `kubectl get` come first, then the wide columns, as long as no
 * text is cut for them. Only the node of a pod is worth a cut. A wide column in which no object has a text is left out.
 */
export function chooseColumns({ table, widths, showsNamespace, skipped, room }: ColumnSpec): ColumnChoice {
  const nameAt = findNameColumn(table);
  const toCandidate = (at: number): Candidate => {
    const { full, short, isBlank } = widths.columns[at] ?? { full: 0, short: 0, isBlank: true };
    const cut = at === nameAt ? nameCutTo : cutTo;
    const least = Math.min(short, cut);
    const good = at === nameAt ? goodNameWidth : (goodWidths.get(table.columns[at]?.name) ?? least);
    return { at, full, good: Math.min(full, good), least, isBlank };
  };
  const isWide = ({ at = 0 }: Candidate): boolean => (table.columns[at]?.priority ?? 0) > 0;
  const name = nameAt < 0 ? undefined : toCandidate(nameAt);
  const listed = listByPriority(table).filter((at) => at !== nameAt && at !== findMessageColumn(table));
  const others = (nameAt < 0 && room < typeRoom ? listed.filter((at) => !isType(table, at)) : listed).map(
    toCandidate,
  );
  const usualOthers = others.filter((each) => !isWide(each));
  const wideOthers = others.filter((each) => isWide(each) && !each.isBlank);
  const apart = pinColumns(showsNamespace, widths.namespace, name);
  const usual = [...apart, ...usualOthers];
  const isNameJoined =
    apart.length > 1 && usual.reduce((sum, each) => sum + widthApart(each, name), 0) > room;
  const chosen = isNameJoined ? joinColumns(apart) : apart;
  const pinned = chosen.length;
  const hasRoom = totalWidth([...chosen, ...usualOthers], 'least') <= room;
  const unseen = [...(hasRoom ? usualOthers : putBlankLast(usualOthers)), ...wideOthers].slice(skipped);
  const fitting = unseen.findIndex((each) => {
    chosen.push(each);
    const isExtra = skipped === 0 && isWide(each);
    return totalWidth(chosen, isExtra ? 'full' : 'least') > room && chosen.length > pinned + 1;
  });
  const shown = fitting < 0 ? chosen : chosen.slice(0, -1);
  const node = wideOthers.find(({ at = 0 }) => table.columns[at]?.name === 'Node');
  const columns = skipped === 0 && hasRoom ? addNode(shown, node, room) : shown;
  return {
    columns: shareRoom(columns, room),
    isNameJoined,
    nextSkipped: fitting < 0 ? 0 : skipped + fitting,
  };
}

/** Shows where pods run, if the other columns keep a good width. */
function addNode(
  shown: readonly Candidate[],
  node: Candidate | undefined,
  room: number,
): readonly Candidate[] {
  if (node === undefined || shown.includes(node)) {
    return shown;
  }
  return totalWidth(shown, 'good') + columnGap + node.least <= room ? [...shown, node] : shown;
}

/** Columns in which no object has a text are the first to go. */
const putBlankLast = (columns: readonly Candidate[]): readonly Candidate[] => [
  ...columns.filter(({ isBlank }) => !isBlank),
  ...columns.filter(({ isBlank }) => isBlank),
];

/** Names in a column of their own are not cut. */
const widthApart = (column: Candidate, name: Candidate | undefined): number =>
  (column === name ? column.full : column.least) + columnGap;

/** Columns in their order, the wide ones last. */
export function listByPriority({ columns }: ObjectTable): readonly number[] {
  const all = columns.map((_, at) => at);
  const isWide = (at: number): boolean => (columns[at]?.priority ?? 0) > 0;
  return [...all.filter((at) => !isWide(at)), ...all.filter(isWide)];
}

/** The columns that stay when others are scrolled: the namespace and the name. */
function pinColumns(showsNamespace: boolean, namespace: number, name: Candidate | undefined): Candidate[] {
  return [
    ...(showsNamespace
      ? [{ at: undefined, full: namespace, good: namespace, least: namespace, isBlank: false }]
      : []),
    ...(name === undefined ? [] : [name]),
  ];
}

/** Puts the namespace before the name, in one column: a short namespace leaves its room to the name. */
function joinColumns(columns: readonly Candidate[]): Candidate[] {
  const full = columns.reduce((sum, column) => sum + column.full + 1, -1);
  return [
    {
      at: columns.at(-1)?.at,
      full,
      good: Math.min(full, goodNameWidth),
      least: Math.min(full, nameCutTo),
      isBlank: false,
    },
  ];
}

/** Gives each column its minimum width, then its preferred width, then its full width, each time from the left. */
function shareRoom(columns: readonly Candidate[], room: number): readonly ShownColumn[] {
  const shown = columns.map((column) => ({ ...column, width: column.least }));
  let left = room - totalWidth(columns, 'least');
  for (const wanted of ['good', 'full'] as const) {
    for (const column of shown) {
      const more = Math.max(0, Math.min(column[wanted] - column.width, left));
      column.width += more;
      left -= more;
    }
  }
  return shown;
}
