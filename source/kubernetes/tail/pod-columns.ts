/** The columns of the tail's pods: their texts, their widths, and their rows. */

import { filterInSteps, type Steps, visitInSteps } from '../../base/steps.js';
import { cellWidth, cutEnd, cutMiddle, fit, fitMiddle, wrap } from '../../base/text/cells.js';
import { formatAge } from '../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../base/text/row.js';
import { fitRow, rowWidth, span, spreadRow } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { recentMs, type Trouble } from './pod-trouble.js';
import type { PodView } from './pod-view.js';
import type { WorkloadView } from './workload-view.js';
import {
  areOutdated,
  describeLeaving,
  formatRange,
  listTimes,
  nameNodeSet,
  namePods,
} from './workload-words.js';

/** The texts about one pod, about pods that fail alike, or about the workload itself. */
export interface Cells {
  readonly name: string;
  /** Empty for the workload itself. */
  readonly status: Row;
  readonly restarts: Span;
  readonly crash: string;
  readonly since: string;
  readonly node: string;
  /** Empty if the status has said it. The message then takes its place. */
  readonly cause: Span;
  readonly message: string;
  /** For a pod without a cause: how long it took to reach each stage. */
  readonly times: readonly string[];
}

const nodeWidthMax = 24;

export function* createCells(
  view: WorkloadView,
  pods: readonly PodView[],
  trouble: Trouble | undefined,
  nowMs: number,
): Steps<Cells> {
  const [pod] = pods;
  const cause = trouble ?? pod?.wait;
  const brief = safeText(cause?.brief ?? cause?.cause ?? '');
  const message = safeText(cause?.detail ?? '');
  const tone = trouble?.severity === 'past' ? undefined : trouble?.severity;
  if (pod === undefined) {
    const name = safeText(view.workload?.kind ?? '');
    return {
      name,
      status: [],
      restarts: span(''),
      crash: '',
      since: '',
      node: '',
      cause: span(brief, tone),
      message,
      times: [],
    };
  }
  const words = [brief === pod.facts.status && message !== '' ? '' : brief, describeTurn(pod)].filter(
    (word) => word !== '',
  );
  const { restarts, nodes, crashMs, sinceMs } = yield* comparePods(pods);
  const isNew = pod.stage === 'ready' && nowMs - (pod.facts.createdMs ?? 0) <= recentMs;
  return {
    name: view.workload === undefined ? listPodNames(pods) : namePods(pods),
    status: [drawStatus(pod), span(areOutdated(pods) ? ' (old)' : '', 'dim')],
    // Between two crashes the status is Running, so the restarts have the colour.
    restarts: span(
      formatRange([...restarts]),
      pod.severity === undefined && trouble?.restarts ? tone : undefined,
    ),
    crash: crashMs === 0 ? '' : `${formatAge(nowMs - crashMs)} ago`,
    since: Number.isFinite(sinceMs) ? formatAge(nowMs - sinceMs) : '',
    node: shortenNode(nameNodeSet(nodes)),
    cause: span(words.join(', ')),
    message,
    times: isNew && words.length === 0 ? listTimes(pod.facts) : [],
  };
}

const namedPodsMax = 12;
const namesWidthMax = 30;

/** Pods without a workload have only their names to say what they are: `scheduler, controller-manager`. */
function listPodNames(pods: readonly PodView[]): string {
  if (pods.length === 1 || pods.length > namedPodsMax) {
    return namePods(pods);
  }
  const shortNames = pods.map(({ facts: { name, node, owner } }) =>
    owner?.kind === 'Node' && name.endsWith(`-${node}`)
      ? name.slice(0, -node.length - 1).replace(/^kube-/u, '')
      : name,
  );
  const names = [...new Set(shortNames)];
  const texts = names.map(
    (_, left) => names.slice(0, names.length - left).join(', ') + (left === 0 ? '' : ` +${left}`),
  );
  return safeText(texts.find((text) => text.length <= namesWidthMax) ?? namePods(pods));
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

/** The latest crash and the longest wait count among several pods. */
function* comparePods(pods: readonly PodView[]) {
  const [restarts, nodes] = [new Set<number>(), new Set<string>()];
  let [crashMs, sinceMs] = [0, Number.POSITIVE_INFINITY];
  yield* visitInSteps(pods, ({ facts }) => {
    restarts.add(facts.restarts);
    nodes.add(facts.node);
    crashMs = Math.max(crashMs, facts.crashMs ?? 0);
    sinceMs = Math.min(sinceMs, facts.sinceMs ?? sinceMs);
  });
  nodes.delete('');
  return { restarts, nodes, crashMs, sinceMs };
}

/** The nodes of a cloud differ before their domain. */
const shortenNode = (node: string): string =>
  cutMiddle(node.length > nodeWidthMax ? node.replace(/\..*/u, '') : node, nodeWidthMax);

function drawStatus({ facts, stage, severity }: PodView): Span {
  const tone: Tone = severity ?? (stage === 'succeeded' ? 'dim' : 'plain');
  return stage === 'gone' ? span('gone', 'dim') : span(safeText(facts.status), tone);
}

/** The width of each column, or 0 if it has no room. */
export interface Columns {
  readonly total: number;
  readonly name: number;
  /** The status and the restarts share their cells, because the longest statuses come with few restarts. */
  readonly state: number;
  readonly hasRestarts: boolean;
  readonly crash: number;
  readonly since: number;
  readonly node: number;
  /** True if each cause has a line below its pod, in place of a column. */
  readonly isStacked: boolean;
}

export const gap = span('  ');

/** The usual statuses fit, so that the columns do not move during a rollout. */
const statusWidth = 'ContainerCreating'.length;
const restartsWidth = '  RESTARTS'.length;
const causeWidth = { min: 24, wanted: 40 };
const podIndent = '  ';
const nameWidthMin = 14;
const readableNameWidth = 22;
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
 * If the columns do not fit, the causes move below their pods. Without the rows for that, the time of the last crash
 * moves into the cause, then the node goes, and then names lose their middle.
 * @param headWidth the longest name of a workload, which gets room if there is some left
 */
export function* planColumns(
  all: readonly Cells[],
  headWidth: number,
  total: number,
  canStack: boolean,
): Steps<Columns> {
  const pods = yield* filterInSteps(all, ({ status }) => status.length > 0);
  const widthOf = (least: number, textOf: (cells: Cells) => string): Steps<number> =>
    measure(pods, least, (cells) => cellWidth(textOf(cells)));
  function* hasAny(test: (cells: Cells) => boolean): Steps<boolean> {
    return (yield* filterInSteps(pods, test)).length > 0;
  }
  const hasRestarts = total >= wideColumns || (yield* hasAny(({ restarts }) => restarts.text !== '0'));
  const state = yield* measure(
    pods,
    statusWidth + (hasRestarts ? restartsWidth : 0),
    ({ status, restarts }) => rowWidth(hasRestarts ? [...status, span(' '), restarts] : status),
  );
  const name = podIndent.length + (yield* widthOf('NAME'.length, (cells) => cells.name));
  const wantedSince = yield* widthOf('SINCE'.length, (cells) => cells.since);
  const wantedNode = yield* widthOf('NODE'.length, (cells) => cells.node);
  const wantedCrash = (yield* hasAny(({ crash }) => crash !== '')) ? 'LAST CRASH'.length : 0;
  const left = total - (2 + name) - (2 + state) - (2 + wantedSince);
  const hasProblem = yield* hasAny(({ status, crash }) => crash !== '' || status[0]?.tone !== 'plain');
  const longest = Math.min(causeWidth.wanted, yield* widthOf(causeWidth.min, ({ cause }) => cause.text));
  const isStacked = canStack && pods.length > 0 && left - 2 - longest < (hasProblem ? 2 + wantedNode : 0);
  let spare = isStacked ? left : left - 2 - (left - 2 >= longest ? longest : causeWidth.min);
  // The operator types the name of a pod, so its age goes first.
  const since = spare < 0 && name + spare < readableNameWidth ? 0 : wantedSince;
  spare += since === 0 ? 2 + wantedSince : 0;
  const take = (width: number): number => {
    const fits = width > 0 && spare >= 2 + width;
    spare -= fits ? 2 + width : 0;
    return fits ? width : 0;
  };
  const [node, crash] = since === 0 ? [0, 0] : [take(wantedNode), take(wantedCrash)];
  const growth = Math.min(headWidth - name, spare - (isStacked ? 0 : causeWidth.wanted - longest));
  const least =
    pods.length === 0
      ? Math.min(headWidth, Math.floor(total / 2))
      : Math.max(Math.min(name, nameWidthMin), Math.min(headWidth, Math.floor(total / 3)));
  const fitted = Math.max(least, name + (spare < 0 ? spare : Math.max(0, growth)));
  return { total, name: fitted, state, hasRestarts, crash, since, node, isStacked };
}

type Texts = Pick<Cells, 'name' | 'status' | 'restarts' | 'crash' | 'since' | 'node'>;

function drawColumns(texts: Texts, columns: Columns, tone?: Tone): Row {
  const { status, restarts } = texts;
  return [
    gap,
    span(fitMiddle(texts.name, columns.name), tone),
    gap,
    ...(columns.hasRestarts ? spreadRow(status, [restarts], columns.state) : fitRow(status, columns.state)),
    ...(['crash', 'since', 'node'] as const).flatMap((column) =>
      columns[column] === 0 ? [] : [gap, span(fit(texts[column], columns[column]), 'dim')],
    ),
  ];
}

/** Returns the width of all columns before the cause. */
export const measureColumns = ({ name, state, crash, since, node }: Columns): number =>
  [name, state, crash, since, node].reduce((sum, width) => sum + (width === 0 ? 0 : 2 + width), 0);

export function drawHeader(columns: Columns): Row {
  const [status, restarts] = [[span('STATUS', 'dim')], span('RESTARTS', 'dim')];
  const texts = { name: 'NAME', status, restarts, crash: 'LAST CRASH', since: 'SINCE', node: 'NODE' };
  return [...drawColumns(texts, columns, 'dim'), span(columns.isStacked ? '' : '  CAUSE / VERSION', 'dim')];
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
  const first = drawColumns({ ...cells, name: podIndent + cells.name }, columns);
  const { cause, times, status } = cells;
  const fitsColumn = rowWidth([...first, gap, cause]) + causeWidth.min <= columns.total;
  if (status.length === 0 && (columns.isStacked || !fitsColumn)) {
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
  const crash = columns.crash === 0 && cells.crash !== '' ? `crashed ${cells.crash}` : '';
  if (!columns.isStacked) {
    return addCause([...first, gap], cells, crash && cells.crash, columns.total);
  }
  const node = columns.node === 0 && cells.node !== '' ? `on ${cells.node}` : '';
  const { rows, ...rest } = addCause([indent], cells, `${crash} ${node}`.trim(), columns.total);
  return { rows: [first, ...rows], ...rest };
}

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
