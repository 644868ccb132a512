import { isLargeRead } from '../../base/large-read.js';
import { filterInSteps, finishSteps, type Steps, visitInSteps } from '../../base/steps.js';
import { wrap } from '../../base/text/cells.js';
import { byteSize, clockTime, duration, formatCount, formatNumber } from '../../base/text/quantities.js';
import type { Span } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { describeHistoryGap } from '../objects/history-gap.js';
import { explainNoMatch, suggestNodeTerm } from '../objects/list-filter.js';
import { filterViews, type TailArrangement } from './filter-views.js';
import type { DatedGap, TailFollower, TailStream } from './follow.js';
import { recentMs } from './pod-trouble.js';
import { isUnhealthy, type TailSelection } from './selection.js';
import { layOutSortedPods } from './sorted-lines.js';
import { limitOf, type TailModel } from './tail-model.js';
import {
  layOutPods,
  layOutWorkloads,
  type TailLayout,
  type TailLine,
  type TailRoom,
} from './workload-lines.js';
import { foldFinishedJobs, isQuiet, viewWorkloads, type WorkloadView } from './workload-view.js';
import { formatShare, sumUpWorkloads } from './workload-words.js';

/** Returns the time until the next picture. In a large cluster, pictures take about a tenth of the time. */
export const pacePictures = (shortestMs: number, tookMs: number): number =>
  Math.min(5_000, Math.max(shortestMs, 10 * tookMs));

/** The layout of this many pods and workloads takes a few milliseconds. */
const smallPictureMax = 200;

/** The state of the objects that a picture shows. */
interface Survey {
  readonly views: readonly WorkloadView[];
  readonly gaps: readonly string[];
  readonly summary: string;
  readonly hasClock: boolean;
  readonly isLarge: boolean;
}

/** The model must not change between the steps. */
export function* surveyModel(model: TailModel, selection: TailSelection, nowMs: number): Steps<Survey> {
  const views = yield* viewWorkloads(model, selection, nowMs);
  const unreadable = yield* model.tallyUnreadable();
  const hasSeconds = (view: WorkloadView): boolean =>
    (view.rollout ?? view.scaling?.change) !== undefined ||
    (!isQuiet(view) && nowMs - view.tally.changedMs < recentMs);
  return {
    views,
    gaps: [
      ...(model.isPartial ? ['Not all pods are read yet, so workloads and troubles may be missing.'] : []),
      ...model.incompleteKinds.map(
        (kind) =>
          `Only ${formatNumber(limitOf(kind))} ${kind.plural} were read; choose a namespace to see the others.`,
      ),
      ...(unreadable.count > 0 ? [safeText(unreadable.describe('object'))] : []),
    ],
    summary: model.isPartial && views.length === 0 ? '' : yield* sumUpWorkloads(views),
    hasClock: (yield* filterInSteps(views, hasSeconds)).length > 0,
    isLarge: model.pods.size + model.gonePods.length + views.length > smallPictureMax,
  };
}

/** A layout, with the counts of what it lists. */
export interface TailSheet extends TailLayout {
  readonly summary: string;
}

function* countPods(views: readonly WorkloadView[]): Steps<number> {
  let count = 0;
  yield* visitInSteps(views, ({ pods }) => {
    count += pods.length;
  });
  return count;
}

/** `3 of 12 pods: 1 unhealthy` */
function* sumUpListedPods(views: readonly WorkloadView[], all: readonly WorkloadView[]): Steps<string> {
  let unhealthy = 0;
  for (const { pods } of views) {
    unhealthy += (yield* filterInSteps(pods, ({ trouble }) => isUnhealthy(trouble))).length;
    yield;
  }
  const share = formatShare(yield* countPods(views), yield* countPods(all), 'pod');
  const count = all[0]?.isPartial ? `${share} so far` : share;
  return unhealthy === 0 ? count : `${count}: ${formatNumber(unhealthy)} unhealthy`;
}

type Followed = Pick<TailFollower, 'model' | 'stream' | 'cost' | 'rereads'> &
  Partial<Pick<TailFollower, 'historyGaps'>>;

/** The tail at one moment. It does not change with the model. */
export class TailPicture {
  readonly stream: TailStream;
  /** Undefined until there is a model to show. */
  readonly views: readonly WorkloadView[] | undefined;
  /** Sentences about the objects that the picture lacks. */
  readonly gaps: readonly string[];
  readonly summary: string;
  /** True if it shows an age, which is outdated after a second. */
  readonly hasClock: boolean;
  /** True if a key press must not wait for `layOut`. */
  readonly isLarge: boolean;
  /** `read 5,210 objects, 18 MB, in 0.9 s` */
  readonly cost: string;
  readonly isLargeRead: boolean;
  readonly hasPodNames: boolean;
  readonly rereads: number;
  readonly historyGaps: readonly DatedGap[];
  readonly nowMs: number;
  readonly logLines: ReadonlyMap<string, string>;
  #laidOut: { readonly id: string; readonly layout: TailSheet } | undefined;

  constructor(
    { model, stream, cost, rereads, historyGaps = [] }: Followed,
    selection: TailSelection,
    nowMs: number,
    logLines: ReadonlyMap<string, string> = new Map(),
    survey = model && finishSteps(surveyModel(model, selection, nowMs)),
  ) {
    this.logLines = logLines;
    this.hasPodNames = selection.hasPodNames;
    this.isLargeRead = isLargeRead({ keys: cost.objects, bytes: cost.bytes });
    this.stream = stream;
    this.rereads = rereads;
    this.historyGaps = historyGaps;
    this.nowMs = nowMs;
    this.views = survey?.views;
    this.gaps = survey?.gaps ?? [];
    this.summary = survey?.summary ?? '';
    this.isLarge = survey?.isLarge ?? false;
    this.hasClock = survey?.hasClock ?? false;
    const cause = historyGaps.at(-1)?.kind === 'hole' ? ' after a compaction' : '';
    const again = rereads === 0 ? '' : ` again${cause}`;
    this.cost = `read ${formatCount(cost.objects, 'object')}${again}, ${byteSize(cost.bytes)} in ${duration(cost.ms)}`;
  }

  get status(): Span {
    const { stream } = this;
    if (stream.kind !== 'reading') {
      return stream.kind === 'live' ? span('live', 'ok') : span('▲ cut, reconnecting', 'warning');
    }
    return stream.isAgain
      ? span('▲ outdated, reading again', 'warning')
      : span(`reading, ${formatCount(stream.objects, 'object')} so far`, 'dim');
  }

  layOut(room: TailRoom, arrangement: TailArrangement = {}): TailSheet {
    const id = JSON.stringify([room.columns, room.rows, arrangement]);
    if (this.#laidOut?.id !== id) {
      this.#laidOut = { id, layout: finishSteps(this.layOutInSteps(room, arrangement)) };
    }
    return this.#laidOut.layout;
  }

  *layOutInSteps(room: TailRoom, arrangement: TailArrangement): Steps<TailSheet> {
    const warnings = this.#drawWarnings(room.columns);
    if (this.views === undefined) {
      return { pinned: warnings, lines: [], summary: '' };
    }
    const { opened } = arrangement;
    const all = yield* filterInSteps(this.views, ({ id }) => opened === undefined || id === opened);
    const views = yield* filterViews(all, arrangement, this);
    const rest = { ...room, rows: room.rows - warnings.length };
    const { pinned, lines } = yield* this.#drawViews(views, all, rest, arrangement);
    return { pinned: [...warnings, ...pinned], lines, summary: yield* this.#sumUp(views, all, arrangement) };
  }

  *#sumUp(
    views: readonly WorkloadView[],
    all: readonly WorkloadView[],
    { opened, sort }: TailArrangement,
  ): Steps<string> {
    if (opened !== undefined || sort !== undefined) {
      return yield* sumUpListedPods(views, all);
    }
    return views.length === all.length ? this.summary : yield* sumUpWorkloads(views, 'workload', all.length);
  }

  /** A later compaction does not hide a break. */
  #describeRecentGap(): readonly string[] {
    const recent = this.historyGaps.filter(({ atMs }) => this.nowMs - atMs < recentMs);
    const gap = recent.findLast(({ kind }) => kind === 'broken') ?? recent.at(-1);
    const outcome = this.stream.kind === 'live' ? ' Pods were reread.' : '';
    return gap === undefined ? [] : [`${clockTime(gap.atMs)} ${describeHistoryGap(gap)}.${outcome}`];
  }

  #drawWarnings(columns: number): readonly TailLine[] {
    const cut =
      this.stream.kind === 'cut' ? [`${safeText(this.stream.reason)} This view is outdated; retrying.`] : [];
    const toLines = (texts: readonly string[], linesMax: number) =>
      texts.flatMap((text) => wrap(`▲ ${text}`, columns).slice(0, linesMax));
    return [...toLines(cut, 2), ...toLines(this.#describeRecentGap(), 3), ...toLines(this.gaps, 2)].map(
      (text, index) => ({ key: `warning ${index}`, row: [span(text, 'warning')] }),
    );
  }

  *#explainNoLines(
    all: readonly WorkloadView[],
    { filter = '', onlyUnhealthy }: TailArrangement,
  ): Steps<string> {
    const candidates = yield* filterViews(all, { onlyUnhealthy }, this);
    if (candidates.length > 0) {
      const noun = onlyUnhealthy ? 'unhealthy pod' : 'pod';
      const reason = explainNoMatch(filter, yield* countPods(candidates), noun, true);
      return `${reason} ${suggestNodeTerm(filter)}`.trimEnd();
    }
    if (this.gaps.length > 0) {
      return 'Nothing matches among what was read.';
    }
    return all.length > 0
      ? 'No pod or workload is unhealthy. New problems appear here.'
      : 'Nothing matches yet. New pods appear here.';
  }

  *#drawViews(
    views: readonly WorkloadView[],
    all: readonly WorkloadView[],
    room: TailRoom,
    arrangement: TailArrangement,
  ): Steps<TailLayout> {
    const { opened, filter = '', sort } = arrangement;
    const [first] = views;
    if (first === undefined) {
      const lines = wrap(yield* this.#explainNoLines(all, arrangement), room.columns);
      return {
        pinned: [],
        lines: lines.map((line, at) => ({ key: `empty ${at}`, row: [span(line, 'dim')] })),
      };
    }
    if (sort !== undefined) {
      return yield* layOutSortedPods(views, sort, room.columns, this);
    }
    if (opened !== undefined) {
      return yield* layOutPods(first, room.columns, this);
    }
    return yield* layOutWorkloads(
      filter === '' && !this.hasPodNames ? yield* foldFinishedJobs(views) : views,
      room,
      this,
    );
  }
}
