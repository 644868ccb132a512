import {
  filterInSteps,
  groupInSteps,
  mapInSteps,
  type Steps,
  sortInSteps,
  visitInSteps,
} from '../../base/steps.js';
import { cutMiddle, wrap } from '../../base/text/cells.js';
import { progressBar } from '../../base/text/progress-bar.js';
import type { Row } from '../../base/text/row.js';
import { cutRow, fitRow, rowWidth, span } from '../../base/text/rows.js';
import {
  type Cells,
  type Columns,
  createCells,
  drawCells,
  drawHeader,
  gap,
  indent,
  measure,
  measureColumns,
  planColumns,
} from './pod-rows.js';
import { recentMs } from './pod-trouble.js';
import type { PodView } from './pod-view.js';
import { identifyPod, isQuiet, type WorkloadView, workloadStates } from './workload-view.js';
import {
  compareNames,
  describeAuthor,
  describeLeaving,
  describeProgress,
  describeScaling,
  describeVersion,
  type Fold,
  foldTroubles,
  listFolds,
  listPodNames,
  nameWorkload,
  stateSign,
  sumUpPods,
} from './workload-words.js';

export interface TailLine {
  /** Stays the same while the line shows the same thing. */
  readonly key: string;
  readonly row: Row;
  readonly workload?: WorkloadView;
  /** The key in etcd of the one object that the line is about. */
  readonly objectKey?: string | undefined;
  /** For a line about deleted pods: the key that the first of them had. */
  readonly goneKey?: string | undefined;
}

export interface TailRoom {
  readonly columns: number;
  readonly rows: number;
}

export interface TailLayout {
  /** The lines that stay at the top: warnings, and the header. */
  readonly pinned: readonly TailLine[];
  readonly lines: readonly TailLine[];
}

export interface TailMoment {
  readonly nowMs: number;
  /** True if pods were asked for by name. The healthy pods are then listed, too. */
  readonly hasPodNames: boolean;
  /** The last log line of crashed pods, by `identifyPod`. */
  readonly logLines: ReadonlyMap<string, string>;
}

/** One pod, pods that fail alike, or a trouble of the workload itself. */
export interface Entry {
  readonly key: string;
  readonly objectKey: string | undefined;
  readonly goneKey?: string | undefined;
  readonly cells: Cells;
  readonly isTrouble: boolean;
  /** True if it gets a row before healthy workloads and before the further lines of any message. */
  readonly isUrgent: boolean;
  readonly logLine: string | undefined;
}

/** Lines that are shown together or not at all. */
interface Detail {
  readonly lines: readonly TailLine[];
  /** Its place among the details of its workload. */
  readonly order: number;
  /** Replaces `lines` if the next detail has no room: it shows that the message is cut. */
  readonly crowded?: readonly TailLine[] | undefined;
}

/** The lines of one workload. `wanted` has the most important details first, and the first `shown` get room. */
interface Block {
  head: readonly TailLine[];
  readonly wanted: readonly Detail[];
  /** The number of details at the start of `wanted` that are urgent entries. */
  readonly urgent: number;
  readonly isActive: boolean;
  shown: number;
}

const isActive = ({ state }: WorkloadView): boolean =>
  state === 'critical' || state === 'warning' || state === 'rolling' || state === 'starting';

const isTroubled = ({ state }: WorkloadView): boolean => state === 'critical' || state === 'warning';

/** Active workloads get this many lines about pods before the others get any. */
const activeLinesMin = 6;

/**
 * Returns a line for every workload, and below it as many lines about pods as the room allows. Each active
 * workload gets its first cause or its sum in any case, and a recovered workload its crashes,
 * so there may be more lines than rows.
 */
export function* layOutWorkloads(
  views: readonly WorkloadView[],
  room: TailRoom,
  moment: TailMoment,
): Steps<TailLayout> {
  const rows = room.rows - 1;
  const listsAll = views.length === 1 || moment.hasPodNames;
  // A failure during a rollout is more likely news than the failures around it.
  const rank = ({ state, newReady }: WorkloadView): number =>
    workloadStates.indexOf(state) + (newReady === undefined ? 0.5 : 0);
  const listed: { readonly view: WorkloadView; readonly entries: readonly Entry[] }[] = [];
  const cells: Cells[] = [];
  let stackedRows = 0;
  for (const view of yield* sortInSteps(views, (one, other) => rank(one) - rank(other))) {
    const entries = listsAll || !isQuiet(view) ? yield* listEntries(view, rows, moment, listsAll) : [];
    listed.push({ view, entries });
    yield* visitInSteps(entries, (entry) => cells.push(entry.cells));
    stackedRows += isActive(view) ? countStackedRows(view, entries) : 0;
    yield;
  }
  const columns = yield* plan(views, cells, room.columns, stackedRows <= rows);
  const blocks: Block[] = [];
  for (const { view, entries } of listed) {
    const wanted = listDetails(view, entries, columns);
    const shown = Math.min(countSureDetails(view, entries), wanted.length);
    const head = drawHead(view, columns, moment.nowMs);
    blocks.push({ head, wanted, urgent: countUrgent(entries), isActive: isActive(view), shown });
    yield;
  }
  const active = yield* filterInSteps(blocks, (block) => block.isActive);
  const others = (yield* filterInSteps(blocks, (block) => !block.isActive)).slice(0, Math.ceil(rows / 5));
  const spare = shareRows(active, rows - (yield* joinBlocks(active)).length, ({ urgent }) => urgent);
  const left = shareRows(active, spare - (yield* joinBlocks(others)).length, () => activeLinesMin);
  shareRows(active.concat(others), left, () => rows);
  yield* visitInSteps(active, (block) => {
    if (block.shown < block.urgent) {
      block.head = markIncomplete(block.head, columns.total);
    }
  });
  return { pinned: pinHeader(columns), lines: yield* joinBlocks(blocks) };
}

const countUrgent = (entries: readonly Entry[]): number => entries.filter(({ isUrgent }) => isUrgent).length;

/** Returns the rows that an active workload needs if each cause is below its pod. */
const countStackedRows = (view: WorkloadView, entries: readonly Entry[]): number =>
  (needsSum(view) ? 2 : 1) + 2 * Math.max(1, countUrgent(entries)) + (entries[0]?.logLine ? 1 : 0);

function markIncomplete(head: readonly TailLine[], total: number): readonly TailLine[] {
  const note = span(' · not all shown', 'warning');
  return head.map((line, at) =>
    at === head.length - 1 ? { ...line, row: [...cutRow(line.row, total - rowWidth([note])), note] } : line,
  );
}

const recoveredLinesMax = 3;

/** Returns the number of details that a workload gets, however few rows there are. */
function countSureDetails(view: WorkloadView, entries: readonly Entry[]): number {
  if (isActive(view)) {
    return isTroubled(view) || !needsSum(view) ? 1 : 0;
  }
  return view.tally.hasRecoveredPods
    ? entries.slice(0, recoveredLinesMax).filter(({ isTrouble }) => isTrouble).length
    : 0;
}

function* joinBlocks(blocks: readonly Block[]): Steps<readonly TailLine[]> {
  const lines: TailLine[] = [];
  for (const block of blocks) {
    yield* visitInSteps(listLines(block), (line) => lines.push(line));
    yield;
  }
  return lines;
}

const listLines = ({ head, wanted, shown }: Block): readonly TailLine[] => [
  ...head,
  ...wanted
    .slice(0, shown)
    .sort((one, other) => one.order - other.order)
    .flatMap(({ lines, crowded = lines, order }, at, all) =>
      all[at + 1]?.order === order + 1 ? lines : crowded,
    ),
];

function* plan(
  views: readonly WorkloadView[],
  cells: readonly Cells[],
  total: number,
  canStack: boolean,
): Steps<Columns> {
  const headWidth = yield* measure(views, 0, (view) => rowWidth(drawName(view)));
  return yield* planColumns(cells, headWidth, total, canStack);
}

export const pinHeader = (columns: Columns): readonly TailLine[] => [
  { key: 'header', row: cutRow(drawHeader(columns), columns.total) },
];

/** Gives details to the blocks in turn, up to `most` each. Returns the rows that are left. */
function shareRows(blocks: readonly Block[], rows: number, most: (block: Block) => number): number {
  let left = rows;
  let open = blocks;
  for (let level = 0; left > 0 && open.length > 0; level += 1) {
    for (const block of open.filter((each) => each.shown === level && level < most(each))) {
      const count = block.wanted[level]?.lines.length;
      if (count !== undefined && count <= left) {
        block.shown += 1;
        left -= count;
      }
    }
    open = open.filter(({ shown }) => shown > level);
  }
  return left;
}

export const drawName = (view: WorkloadView): Row =>
  nameWorkload(view, view.tally.areStatic ? 'static pods' : 'standalone pods');

const padRow = (row: Row, width: number): Row => (rowWidth(row) < width ? fitRow(row, width) : row);

/** The version of a workload, and its last changes. */
export const listNews = (view: WorkloadView, nowMs: number, hasCreator = true): Row =>
  [
    span(describeVersion(view, 'image '), view.rollout?.previous === undefined ? 'dim' : 'changed'),
    span(hasCreator || view.rollout?.previous !== undefined ? describeAuthor(view, nowMs) : '', 'dim'),
    span(describeScaling(view, nowMs), view.scaling?.change === undefined ? 'dim' : 'changed'),
  ].filter(({ text }) => text !== '');

const barWidth = 10;

/** A long name loses its kind first, and then its middle, so that the progress stays in the column STATUS. */
function drawNameAndProgress(view: WorkloadView, { widths: [name = 0] }: Columns): Row {
  const progress = span(describeProgress(view), isActive(view) ? 'plain' : 'dim');
  const whole = drawName(view);
  const named =
    rowWidth(whole) <= name
      ? whole
      : whole.slice(0, 1).map((part) => ({ ...part, text: cutMiddle(part.text, name) }));
  return [stateSign(view.state), span(' '), ...padRow(named, name), gap, progress];
}

/** Static and standalone pods have no version in common. Their names take its place while they are healthy. */
function drawPodNames(view: WorkloadView, room: number): Row {
  const names = isQuiet(view) ? listPodNames(view.pods, room - rowWidth([gap])) : '';
  return names === '' ? [] : [span(names, 'dim')];
}

/** The news are in the last column. A change that does not fit there gets a line of its own. */
function drawHead(view: WorkloadView, columns: Columns, nowMs: number, isAlone = false): readonly TailLine[] {
  const { id, replicas, newReady, rollout } = view;
  const { total } = columns;
  const ready = newReady ?? view.ready;
  const hasBar = !view.isPartial && (newReady !== undefined || (ready > 0 && ready < replicas.desired));
  const bar = hasBar ? [gap, ...progressBar(ready / replicas.desired, barWidth)] : [];
  const start = drawNameAndProgress(view, columns);
  const padded = padRow(start, measureColumns(columns));
  const room = columns.isStacked ? 0 : total - rowWidth(padded);
  const isChange = rollout?.previous !== undefined || view.scaling?.change !== undefined;
  const all = view.workload === undefined ? drawPodNames(view, room) : listNews(view, nowMs, isAlone);
  // The image alone is no news, so it is left out where it would be cut.
  const isKept = isChange || isAlone;
  const news = all
    .filter((_, at) => isKept || rowWidth(all.slice(0, at + 1)) + 2 * (at + 1) <= room)
    .flatMap((part) => [gap, part]);
  const isBelow = (isChange || isAlone) && rowWidth(news) > room;
  const addBar = (width: number): Row => (rowWidth([...bar, ...news]) <= width ? [...bar, ...news] : news);
  const sum = (): string => (view.hasLeft ? describeLeaving(view) : sumUpPods(view, total - 4));
  const rows = [
    [id, isBelow || room <= 0 || addBar(room).length === 0 ? start : [...padded, ...addBar(room)]],
    [`${id} change`, isBelow ? [gap, ...addBar(total - 2)] : []],
    [`${id} sum`, needsSum(view) ? [gap, gap, span(sum(), 'dim')] : []],
  ] as const;
  return rows.flatMap(([key, row]) =>
    row.length === 0 ? [] : [{ key, row: cutRow(row, total), workload: view, objectKey: view.facts?.key }],
  );
}

/** The sum says nothing new about pods that all fail alike. */
function needsSum(view: WorkloadView): boolean {
  if (view.hasLeft) {
    return view.pods.length === 0;
  }
  const { causes } = view.tally;
  const areAlike = causes.size === 1 && !causes.has(undefined);
  return isActive(view) && !view.isPartial && view.pods.length > 1 && !areAlike;
}

export function* createEntry(
  view: WorkloadView,
  { id, pods, trouble }: Pick<Fold, 'id' | 'pods'> & Pick<PodView, 'trouble'>,
  { nowMs, logLines }: TailMoment,
): Steps<Entry> {
  const [only] = pods.length === 1 ? pods : [];
  const [logged] =
    logLines.size === 0 ? [] : yield* filterInSteps(pods, ({ facts }) => logLines.has(identifyPod(facts)));
  // Replicas wait in every rollout, but no other line stands for a pod without a workload.
  const isAwaited = view.workload === undefined && only?.wait !== undefined;
  return {
    // The cursor stays on a pod whose status changes.
    key: `${view.id} ${only ? identifyPod(only.facts) : id}`,
    objectKey: only?.stage === 'gone' ? undefined : only?.facts.key,
    goneKey: pods[0]?.stage === 'gone' ? pods[0].facts.key : undefined,
    cells: yield* createCells(view, pods, trouble, nowMs),
    isTrouble: trouble !== undefined,
    isUrgent: trouble === undefined ? isAwaited : trouble.severity !== 'past',
    logLine: logged && logLines.get(identifyPod(logged.facts)),
  };
}

/** Returns an entry for each fold, and then for each pod. */
function* createEntries(
  view: WorkloadView,
  folds: readonly Fold[],
  pods: readonly PodView[],
  moment: TailMoment,
): Steps<readonly Entry[]> {
  const entries: Entry[] = [];
  for (const fold of folds) {
    entries.push(yield* createEntry(view, fold, moment));
    yield;
  }
  for (const pod of pods) {
    entries.push(yield* createEntry(view, { id: '', pods: [pod], trouble: pod.trouble }, moment));
    yield;
  }
  return entries;
}

/** Troubles come first, then pods that start and pods that have just become ready. */
function* listEntries(
  view: WorkloadView,
  rows: number,
  moment: TailMoment,
  hasAllPods: boolean,
): Steps<readonly Entry[]> {
  const folds = yield* listFolds(view, true);
  const others = yield* filterInSteps(
    view.pods,
    (pod) => pod.trouble === undefined && (hasAllPods || isNews(pod, moment.nowMs)),
  );
  return yield* createEntries(view, folds.slice(0, rows), yield* pickNews(others, rows), moment);
}

const messageLinesMax = 3;

/** Urgent entries come first, then the messages of troubles, and then the other pods. */
function rankDetail({ isUrgent, isTrouble }: Entry, depth: number): number {
  if (isUrgent && depth === 0) {
    return -1;
  }
  return isTrouble ? depth : 10;
}

/** The message of a usual wait gets no line. */
function listDetails(view: WorkloadView, entries: readonly Entry[], columns: Columns): readonly Detail[] {
  return entries
    .flatMap((entry, index) => {
      const { lines, crowded, message } = drawEntry(view, entry, columns);
      const below = entry.isTrouble ? drawMessage(view, entry, message, columns.total, messageLinesMax) : [];
      const continued = below.map((line, at) => ({
        lines: [line],
        crowded: at < below.length - 1 ? [{ ...line, row: [...line.row, span(' …', 'dim')] }] : undefined,
      }));
      return [{ lines, crowded }, ...continued].map((detail, depth) => ({
        ...detail,
        order: index * 10 + depth,
        priority: rankDetail(entry, depth),
      }));
    })
    .sort((one, other) => one.priority - other.priority);
}

const isNews = ({ stage, facts, isOutdated, hasLeft }: PodView, nowMs: number): boolean =>
  hasLeft ||
  (stage === 'ready' ? !isOutdated && nowMs - (facts.createdMs ?? 0) < recentMs : stage !== 'succeeded');

/** Alternates between the pods that became ready last and the pods that wait longest, so that both kinds are seen. */
function* pickNews(pods: readonly PodView[], most: number): Steps<readonly PodView[]> {
  const readyMs = ({ facts }: PodView): number => facts.observedMs.ready ?? facts.reachedMs.ready ?? 0;
  const groups = yield* groupInSteps(pods, ({ stage, isOutdated }) => {
    if (stage === 'terminating' || stage === 'succeeded' || isOutdated) {
      return 'ending';
    }
    return stage === 'ready' ? 'ready' : 'waiting';
  });
  function* pick(group: 'ready' | 'waiting' | 'ending', rank: (pod: PodView) => number) {
    const compare = (one: PodView, other: PodView) => rank(one) - rank(other) || compareNames(one, other);
    return (yield* sortInSteps(groups.get(group) ?? [], compare)).slice(0, most);
  }
  const ready = yield* pick('ready', (pod) => -readyMs(pod));
  const waiting = yield* pick('waiting', ({ facts }) => facts.createdMs ?? 0);
  const pairs = Array.from({ length: Math.max(ready.length, waiting.length) }, (_, at) => [
    ready[at],
    waiting[at],
  ]);
  return [...pairs.flat().filter((pod) => pod !== undefined), ...(yield* pick('ending', () => 0))].slice(
    0,
    most,
  );
}

export function drawEntry(
  workload: WorkloadView,
  { key, objectKey, goneKey, cells, logLine }: Entry,
  columns: Columns,
) {
  const { rows, message, crowded } = drawCells(cells, columns);
  const log = logLine === undefined ? [] : [[indent, span('log ', 'dim'), span(logLine)]];
  const toLines = (some: readonly Row[]): readonly TailLine[] =>
    [...some, ...log].map((row, index) => ({
      key: index === 0 ? key : `${key} row ${index}`,
      row: cutRow(row, columns.total),
      workload,
      objectKey,
      goneKey,
    }));
  return { lines: toLines(rows), crowded: crowded && toLines(rows.with(-1, crowded)), message };
}

function drawMessage(
  workload: WorkloadView,
  { key, objectKey, goneKey }: Entry,
  message: string,
  columns: number,
  linesMax: number,
): readonly TailLine[] {
  const lines = message === '' ? [] : wrap(message, Math.max(1, columns - 8));
  return lines.slice(0, linesMax).map((line, index) => ({
    key: `${workload.id} ${key} ${index}`,
    workload,
    objectKey,
    goneKey,
    row: [indent, span(`${line}${index === linesMax - 1 && lines.length > linesMax ? ' …' : ''}`, 'dim')],
  }));
}

/** Returns every pod of one workload, troubled pods first, with whole messages. */
export function* layOutPods(view: WorkloadView, total: number, moment: TailMoment): Steps<TailLayout> {
  const troubled: PodView[] = [];
  for (const fold of yield* foldTroubles(view.pods)) {
    yield* visitInSteps(fold.pods, (pod) => troubled.push(pod));
    yield;
  }
  const others = yield* sortInSteps(
    yield* filterInSteps(view.pods, (pod) => pod.trouble === undefined),
    (one, other) => rankPod(one) - rankPod(other) || compareNames(one, other),
  );
  const folds = yield* listFolds({ ...view, pods: [] });
  const entries = yield* createEntries(view, folds, troubled.concat(others), moment);
  const columns = yield* plan([view], yield* mapInSteps(entries, ({ cells }) => cells), total, true);
  const lines = [...drawHead(view, columns, moment.nowMs, true)];
  for (const [index, entry] of entries.entries()) {
    const drawn = drawEntry(view, entry, columns);
    const message = entry.cells.message === entries[index - 1]?.cells.message ? '' : drawn.message;
    lines.push(...drawn.lines, ...drawMessage(view, entry, message, total, Number.POSITIVE_INFINITY));
    yield;
  }
  return { pinned: pinHeader(columns), lines };
}

const rankPod = ({ stage, isOutdated }: PodView): number =>
  ['pending', 'starting', 'running', 'ready', 'terminating', 'succeeded'].indexOf(stage) +
  (isOutdated ? 0.5 : 0);
