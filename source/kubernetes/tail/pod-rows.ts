/** Fills the columns of the tail's pods, fits them to the screen, and draws each line with its cause. */

import { filterInSteps, type Steps, visitInSteps } from '../../base/steps.js';
import { cellWidth, cutEnd, wrap } from '../../base/text/cells.js';
import { type Claim, fitColumns, requiredRank } from '../../base/text/fit-columns.js';
import type { Row, Span } from '../../base/text/row.js';
import { fitRow, rowText, rowWidth, span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { type ListFacts, podColumns, podIndent, ranks } from './pod-columns.js';
import type { PodSort } from './pod-order.js';
import { recentMs, type Trouble } from './pod-trouble.js';
import type { PodView } from './pod-view.js';
import type { WorkloadView } from './workload-view.js';
import { describeLeaving, listTimes } from './workload-words.js';

/** The texts about one pod, about pods that fail alike, or about the workload itself. */
export interface Cells {
  /** A cell for each of `podColumns`. The workload itself has only its kind, in the first column. */
  readonly columns: readonly Row[];
  /** Undefined for the workload itself. */
  readonly pods: { readonly hasRestarts: boolean; readonly hasProblem: boolean } | undefined;
  /** Empty if the status has said it. The message then takes its place. */
  readonly cause: Span;
  readonly message: string;
  /** For a pod without a cause: how long it took to reach each stage. */
  readonly times: readonly string[];
}

export function* createCells(
  view: WorkloadView,
  pods: readonly PodView[],
  trouble: Trouble | undefined,
  nowMs: number,
): Steps<Cells> {
  const [first] = pods;
  const cause = trouble ?? first?.wait;
  const brief = safeText(cause?.brief ?? cause?.cause ?? '');
  const message = dropRepeatedCause(safeText(cause?.detail ?? ''), brief);
  if (first === undefined) {
    const kind = [span(podIndent + safeText(view.workload?.kind ?? ''))];
    const tone = trouble?.severity === 'past' ? undefined : trouble?.severity;
    return { columns: [kind], pods: undefined, cause: span(brief, tone), message, times: [] };
  }
  const words = [brief === first.facts.status && message !== '' ? '' : brief, describeTurn(first)].filter(
    (word) => word !== '',
  );
  const picked = podColumns.map((column) => ({ column, values: new Set() }));
  const summary = { hasRestarts: false, hasProblem: first.severity !== undefined || first.stage === 'gone' };
  yield* visitInSteps(pods, ({ facts }) => {
    summary.hasRestarts ||= facts.restarts > 0;
    summary.hasProblem ||= facts.crashMs !== undefined;
    for (const { column, values } of picked) {
      const value = column.pick?.(facts);
      if (value !== undefined) {
        values.add(value);
      }
    }
  });
  const line = { view, pods, first, trouble, nowMs };
  const isNew = first.stage === 'ready' && nowMs - (first.facts.createdMs ?? 0) <= recentMs;
  return {
    columns: picked.map(({ column, values }) => column.draw(values, line)),
    pods: summary,
    cause: span(words.join(', ')),
    message,
    times: isNew && words.length === 0 ? listTimes(first.facts) : [],
  };
}

/** The kubelet's message about a probe begins with the cause: `Readiness probe failed: timeout`. */
function dropRepeatedCause(message: string, cause: string): string {
  const [start = '', probe] = /^(\w+ probe \w+):\s*/u.exec(message) ?? [];
  return probe !== undefined && cause.startsWith(probe.toLowerCase()) ? message.slice(start.length) : message;
}

function describeTurn(pod: PodView): string {
  if (pod.hasLeft) {
    return describeLeaving(pod);
  }
  if (pod.stage !== 'ready' || pod.trouble === undefined) {
    return '';
  }
  return pod.trouble.severity === 'past' ? 'ready again' : 'crash loop';
}

/** Returns all words of a line, also of the columns that have no room. */
export function joinCellWords({ columns, cause, message, times }: Cells): string {
  let words = '';
  for (const cell of columns) {
    for (const { text } of cell) {
      words += `${text.trim()} `;
    }
  }
  return `${words}${cause.text} ${message} ${times.join(' ')}`;
}

export interface Columns extends ListFacts {
  /** The width of each of `podColumns`, or 0 if it has no room. */
  readonly widths: readonly number[];
  /** True if each cause has a line below its pod, in place of a column. */
  readonly isStacked: boolean;
  readonly sort: PodSort | undefined;
}

const isSortHeading = ({ text }: Span, sort: PodSort | undefined): boolean => text.toLowerCase() === sort?.by;

/** The sorted column is always shown, and has room for the arrow in its heading. */
const requireColumn = (claims: readonly Claim[]): readonly Claim[] =>
  claims.map((claim, at) => (at === 0 ? { width: claim.width + 1, rank: requiredRank } : claim));

export const gap = span('  ');
const gapWidth = gap.text.length;

const causeWidth = { min: 24, roomy: 40 };

/** A narrower list has a column for the restarts only if a pod has restarted. */
const wideColumns = 100;

/** Returns the greatest width of the items, and at least `least`. */
export function* measure<Item>(
  items: readonly Item[],
  least: number,
  widthOf: (item: Item) => number,
): Steps<number> {
  let width = least;
  yield* visitInSteps(items, (item) => {
    width = Math.max(width, widthOf(item));
  });
  return width;
}

/**
 * If the causes would cut names or be cut, or if a problem would lack its node, the causes move below their pods.
 * @param headWidth the longest name of a workload
 * @param canStack false if there are too few rows for that
 */
export function* planColumns(
  all: readonly Cells[],
  headWidth: number,
  total: number,
  canStack: boolean,
  sort?: PodSort,
): Steps<Columns> {
  const lines = yield* filterInSteps(all, ({ pods }) => pods !== undefined);
  function* hasAny(test: (cells: Cells) => boolean): Steps<boolean> {
    return (yield* filterInSteps(lines, test)).length > 0;
  }
  const showsRestarts =
    total >= wideColumns ||
    sort?.by === 'restarts' ||
    (yield* hasAny(({ pods }) => pods?.hasRestarts === true));
  const list = { total, headWidth, hasPods: lines.length > 0, showsRestarts };
  const claims: (readonly Claim[])[] = [];
  for (const [at, column] of podColumns.entries()) {
    const own = column.claim(yield* measure(lines, 0, ({ columns }) => rowWidth(columns[at] ?? [])), list);
    claims.push(column.heading.some((part) => isSortHeading(part, sort)) ? requireColumn(own) : own);
  }
  const longest = yield* measure(lines, causeWidth.min, ({ cause }) => cellWidth(cause.text));
  const whole = yield* measure(lines, 0, ({ cause, message }) => cellWidth(cause.text || message));
  const hasNews =
    lines.length === 0 ||
    (yield* hasAny(({ cause, message, times }) => cause.text !== '' || message !== '' || times.length > 0));
  const withCause = [
    ...claims,
    [
      { width: causeWidth.min, rank: requiredRank },
      { width: Math.min(longest, causeWidth.roomy), rank: ranks.cause },
      { width: hasNews ? causeWidth.roomy : 0, rank: ranks.roomyCause },
      { width: whole, rank: ranks.wholeCause },
    ],
  ];
  // The sign of a workload comes before the first column.
  const room = total - gapWidth;
  const beside = fitColumns(withCause, room, gapWidth);
  const neededRank = (yield* hasAny(({ pods }) => pods?.hasProblem === true)) ? ranks.node : ranks.cause;
  const isCrowded = withCause.some((own, at) =>
    own.some(({ width, rank }) => rank <= neededRank && width > (beside[at] ?? 0)),
  );
  const isStacked = canStack && list.hasPods && isCrowded;
  return {
    ...list,
    isStacked,
    sort,
    widths: isStacked ? fitColumns(claims, room, gapWidth) : beside.slice(0, -1),
  };
}

const drawColumns = (cells: readonly Row[], columns: Columns): Row =>
  podColumns.flatMap(({ fit = fitRow }, at) => {
    const width = columns.widths[at] ?? 0;
    return width === 0 ? [] : [gap, ...fit(cells[at] ?? [], width, columns)];
  });

/** Returns the width of all columns before the cause. */
export const measureColumns = ({ widths }: Columns): number =>
  widths.reduce((sum, width) => sum + (width === 0 ? 0 : gapWidth + width), 0);

export function drawHeader(columns: Columns): Row {
  const { sort } = columns;
  const arrow = sort?.isReversed ? '↑' : '↓';
  const headings = podColumns.map(({ heading }) =>
    heading.map((part) => (isSortHeading(part, sort) ? span(arrow + part.text, 'accent') : part)),
  );
  return [...drawColumns(headings, columns), span(columns.isStacked ? '' : '  CAUSE / VERSION', 'dim')];
}

export interface DrawnCells {
  /** One row, or two if the cause is below the pod. They are not cut yet. */
  readonly rows: readonly Row[];
  /** The part of the message that has no room in these rows. */
  readonly message: string;
  /** Replaces the last row if the rest of the message gets no line. */
  readonly crowded?: Row | undefined;
}

export const indent = span('      ');

export function drawCells(cells: Cells, columns: Columns): DrawnCells {
  const first = drawColumns(cells.columns, columns);
  const { cause, times, pods } = cells;
  const fitsColumn = rowWidth([...first, gap, cause]) + causeWidth.min <= columns.total;
  if (pods === undefined && (columns.isStacked || !fitsColumn)) {
    return addCause([gap, gap], cells, '', columns.total);
  }
  if (cause.text === '' && cells.message === '') {
    const fitting = [times.join(' · '), times.at(-1) ?? ''].find(
      (text) => rowWidth(first) + 2 + cellWidth(text) <= columns.total,
    );
    return {
      rows: [[...first, ...(fitting && !columns.isStacked ? [gap, span(fitting, 'dim')] : [])]],
      message: '',
    };
  }
  const note = noteHiddenColumns(cells, columns);
  if (!columns.isStacked) {
    return addCause([...first, gap], cells, note, columns.total);
  }
  const { rows, ...rest } = addCause([indent], cells, note, columns.total);
  return { rows: [first, ...rows], ...rest };
}

const noteHiddenColumns = (cells: Cells, { widths, isStacked }: Columns): string =>
  podColumns
    .flatMap((column, at) => {
      const text = widths[at] === 0 ? rowText(cells.columns[at] ?? []) : '';
      return (text && column.note?.(text, isStacked)) || [];
    })
    .join(', ');

/** The beginning of a message in fewer cells says nothing. */
const messageWidthMin = 19;

/** Leaves out quoted names first, because the words around them say what is wrong. */
const cutMessage = (message: string, width: number): string =>
  cutEnd(cellWidth(message) > width ? message.replaceAll(/"[^\s"]{12,}"/gu, '"…"') : message, width);

/** @param note the texts of the columns that have no room */
function addCause(lead: Row, { cause, message }: Cells, note: string, total: number): DrawnCells {
  const noted = note === '' ? [] : [span(` · ${note}`, 'dim')];
  if (cause.text === '') {
    const [start = ''] = wrap(message, total - rowWidth([...lead, ...noted]));
    const rest = message.slice(start.length).trimStart();
    const crowded = rest === '' ? undefined : [...lead, span(cutMessage(message, total - rowWidth(lead)))];
    return { rows: [[...lead, span(start), ...noted]], message: rest, crowded };
  }
  const row = [...lead, cause, ...(rowWidth([...lead, cause, ...noted]) > total ? [] : noted)];
  if (rowWidth([...lead, cause]) > total) {
    return { rows: [row], message: message === '' ? cause.text : `${cause.text}: ${message}` };
  }
  const whole = [...row, gap, span(message, 'dim')];
  if (message === '' || rowWidth(whole) <= total) {
    return { rows: [message === '' ? row : whole], message: '' };
  }
  const room = total - rowWidth([...row, gap]);
  const crowded = room < messageWidthMin ? undefined : [...row, gap, span(message, 'dim')];
  return { rows: [row], message, crowded };
}
