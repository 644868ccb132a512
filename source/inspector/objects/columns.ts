import { cellWidth } from '../../base/text/cells.js';
import { type Claim, fitColumns, requiredRank } from '../../base/text/fit-columns.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Cell, ObjectTable, TableColumn } from '../../kubernetes/objects/tables/table.js';
import { cutName, cutReference } from './cut-names.js';
import type { ObjectRow } from './row.js';

/** The columns of a table: their texts, their widths, and which of them there is room for. */

/** Blanks between two columns. */
export const columnGap = 2;

export const headingOf = ({ name }: TableColumn): string => safeText(name).toUpperCase();

export const cellText = (cell: Cell | undefined): string =>
  cell === null || cell === undefined ? '' : safeText(String(cell));

/** `12 (5m ago)` without what is in brackets, for columns that are too narrow. */
const shortText = (text: string): string => text.replace(/^(\S+) \([^()]*\)$/u, '$1');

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

/** The order in which the room is given out. On a narrow screen, the last claims yield first. */
const ranks = { sorted: 1, usual: 2, good: 3, favoured: 4, full: 5, wide: 6, fullFavoured: 7 } as const;

interface ColumnStyle {
  /** A longer text may be cut to this width. */
  readonly least: number;
  /** The width that the column gets before any column gets its full width. */
  readonly good: number;
  /** True for a wide column that is worth a cut in the others. */
  readonly isFavoured?: boolean;
  /** Shortens a text that is wider than the column. The rest of the excess is cut at the end. */
  cut(text: string, width: number): string;
}

const plainStyle: ColumnStyle = { least: 'CrashLoopBackOff'.length, good: 0, cut: shortText };

/** One very long name must not take the room of `Init:CrashLoopBackOff`, or of the node. */
const nameStyle: ColumnStyle = { least: 24, good: 44, cut: cutName };

const styles: ReadonlyMap<string | undefined, Partial<ColumnStyle>> = new Map([
  ['Status', { good: 'NotReady,SchedulingDisabled'.length }],
  ['Reason', { good: 'FailedScheduling'.length }],
  ['Object', { good: 28, cut: cutReference }],
  ['Node', { good: 20, isFavoured: true, cut: cutName }],
]);

export const findStyle = (column: TableColumn | undefined): ColumnStyle =>
  column?.format === 'name' ? nameStyle : { ...plainStyle, ...styles.get(column?.name) };

/** The index of a column in its table. The namespace is a part of each row, and has no index. */
export type ColumnId = number | 'namespace';

export interface ShownColumn {
  readonly id: ColumnId;
  readonly width: number;
}

export interface ColumnChoice {
  readonly columns: readonly ShownColumn[];
  /** True if the name column has the namespace, too, because there is no room for two columns. */
  readonly isNameJoined: boolean;
  /** The number of columns to skip next, to see the columns without room; 0 to start again. */
  readonly nextSkipped: number;
}

export interface ColumnSpec {
  readonly table: ObjectTable;
  readonly widths: TableWidths;
  readonly showsNamespace: boolean;
  /** Columns after the name that are scrolled out to the left. */
  readonly skipped: number;
  readonly room: number;
  /** The sorted column is shown, with its whole heading, unless it is scrolled out. */
  readonly sorted?: ColumnId | undefined;
}

interface Candidate {
  readonly id: ColumnId;
  readonly least: number;
  readonly good: number;
  readonly full: number;
  /** `kubectl get` prints the wide and the favoured columns only with `-o wide`. */
  readonly group: 'usual' | 'favoured' | 'wide';
  readonly isBlank: boolean;
}

/** With less room than this, events have no column for their type: a warning has a sign before its row. */
const typeRoom = 100;

const isWide = (column: TableColumn | undefined): boolean => (column?.priority ?? 0) > 0;

/** The index of the column that names the object; -1 if it is a wide column, as it is for events. */
const findNameColumn = ({ columns }: ObjectTable): number =>
  columns.findIndex(({ format, priority }) => format === 'name' && priority === 0);

/** The index of an event's message, which has a line of its own; -1 for other kinds. */
export const findMessageColumn = (table: ObjectTable): number =>
  findNameColumn(table) < 0 ? table.columns.findIndex(({ name }) => name === 'Message') : -1;

/** Columns in their order, the wide ones last. */
export function listByPriority({ columns }: ObjectTable): readonly number[] {
  const all = columns.map((_, at) => at);
  return [...all.filter((at) => !isWide(columns[at])), ...all.filter((at) => isWide(columns[at]))];
}

/**
 * Chooses the columns that fit. The columns of `kubectl get` come first, then the wide columns, as long as no
 * text is cut for them. A wide column in which no object has a text is left out.
 */
export function chooseColumns(spec: ColumnSpec): ColumnChoice {
  const { skipped, room, sorted } = spec;
  const others = listScrolling(spec);
  const usual = others.filter(({ group }) => group === 'usual');
  const wide = others.filter(({ id, group, isBlank }) => group !== 'usual' && (!isBlank || id === sorted));
  const { pinned, isNameJoined } = pinColumns(spec, usual);
  const hasRoom = sumLeastWidths([...pinned, ...usual]) <= room;
  const unseen = [...(hasRoom ? usual : putBlankLast(usual)), ...wide].slice(skipped);
  const candidates = [...pinned, ...unseen];
  const claims = candidates.map((candidate, at) => {
    // Scrolling reaches each column, because the first column after the pinned columns is always shown.
    if (at <= pinned.length) {
      return claimFrom(candidate, requiredRank);
    }
    if (candidate.id === sorted) {
      return claimFrom(candidate, ranks.sorted);
    }
    return skipped > 0 ? claimFrom(candidate, ranks.usual) : claimByGroup(candidate);
  });
  const widths = fitColumns(claims, room, columnGap);
  const firstHidden = widths.slice(pinned.length).indexOf(0);
  return {
    columns: candidates
      .map(({ id }, at) => ({ id, width: widths[at] ?? 0 }))
      .filter(({ width }) => width > 0),
    isNameJoined,
    nextSkipped: firstHidden < 0 ? 0 : skipped + firstHidden,
  };
}

const claimFrom = ({ least, good, full, group }: Candidate, rank: number): readonly Claim[] => [
  { width: least, rank },
  { width: good, rank: Math.max(rank, ranks.good) },
  { width: full, rank: group === 'favoured' ? ranks.fullFavoured : ranks.full },
];

const claimByGroup = (candidate: Candidate): readonly Claim[] =>
  candidate.group === 'wide'
    ? [{ width: candidate.full, rank: ranks.wide }]
    : claimFrom(candidate, ranks[candidate.group]);

const sumLeastWidths = (columns: readonly Candidate[]): number =>
  columns.reduce((sum, { least }) => sum + least + columnGap, -columnGap);

function toCandidate({ table, widths, sorted }: ColumnSpec, at: number): Candidate {
  const column = table.columns[at];
  const { full, short, isBlank } = widths.columns[at] ?? { full: 0, short: 0, isBlank: true };
  const { least, good, isFavoured } = findStyle(column);
  const heading = at === sorted && column !== undefined ? cellWidth(headingOf(column)) : 0;
  const wideGroup = isFavoured ? 'favoured' : 'wide';
  const group = isWide(column) ? wideGroup : 'usual';
  return {
    id: at,
    least: Math.max(heading, Math.min(short, least)),
    good: Math.min(full, good),
    full,
    group,
    isBlank,
  };
}

function listScrolling(spec: ColumnSpec): readonly Candidate[] {
  const { table, room, sorted } = spec;
  const [nameAt, messageAt] = [findNameColumn(table), findMessageColumn(table)];
  const typeAt = table.columns.findIndex(({ name }) => name === 'Type');
  const hiddenAt = nameAt < 0 && room < typeRoom && typeAt !== sorted ? typeAt : -1;
  return listByPriority(table)
    .filter((at) => at !== nameAt && at !== messageAt && at !== hiddenAt)
    .map((at) => toCandidate(spec, at));
}

/** Columns in which no object has a text are the first to go. */
const putBlankLast = (columns: readonly Candidate[]): readonly Candidate[] => [
  ...columns.filter(({ isBlank }) => !isBlank),
  ...columns.filter(({ isBlank }) => isBlank),
];

/**
 * Returns the columns that stay when others are scrolled: the namespace and the name. If names would be cut, the two
 * share one column, in which a short namespace leaves its room to the name.
 */
function pinColumns(
  spec: ColumnSpec,
  usual: readonly Candidate[],
): { readonly pinned: readonly Candidate[]; readonly isNameJoined: boolean } {
  const { table, widths, showsNamespace, room } = spec;
  const nameAt = findNameColumn(table);
  const names = nameAt < 0 ? [] : [toCandidate(spec, nameAt)];
  if (!showsNamespace) {
    return { pinned: names, isNameJoined: false };
  }
  const width = widths.namespace;
  const namespace: Candidate = {
    id: 'namespace',
    least: width,
    good: width,
    full: width,
    group: 'usual',
    isBlank: false,
  };
  const [name] = names;
  if (
    name === undefined ||
    sumLeastWidths([namespace, { ...name, least: name.full }, ...usual]) + columnGap <= room
  ) {
    return { pinned: [namespace, ...names], isNameJoined: false };
  }
  const full = Math.max(width + '/'.length + name.full, 'NAMESPACE/↓NAME'.length);
  const joined = {
    ...name,
    least: Math.min(full, nameStyle.least),
    good: Math.min(full, nameStyle.good),
    full,
  };
  return { pinned: [joined], isNameJoined: true };
}
