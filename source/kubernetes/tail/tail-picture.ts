import { isLargeRead } from '../../base/large-read.js';
import { wrap } from '../../base/text/cells.js';
import { byteSize, duration, formatCount, formatNumber } from '../../base/text/quantities.js';
import type { Span } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { createRowTest, explainNoMatch } from '../objects/list-filter.js';
import type { TailFollower, TailStream } from './follow.js';
import { recentMs } from './pod-trouble.js';
import type { TailSelection } from './selection.js';
import { limitOf } from './tail-model.js';
import {
  layOutPods,
  layOutWorkloads,
  type TailLayout,
  type TailLine,
  type TailRoom,
} from './workload-lines.js';
import { isQuiet, viewWorkloads, type WorkloadView } from './workload-view.js';
import { sumUpWorkloads } from './workload-words.js';

/** Returns the time until the next picture. In a large cluster, pictures take about a tenth of the time. */
export const pacePictures = (shortestMs: number, tookMs: number): number =>
  Math.min(5_000, Math.max(shortestMs, 10 * tookMs));

/** The tail at one moment. It does not change with the model. All its texts are safe for a terminal. */
export class TailPicture {
  readonly stream: TailStream;
  /** Undefined until the first read is complete. */
  readonly views: readonly WorkloadView[] | undefined;
  /** Sentences about the objects that the picture lacks. */
  readonly gaps: readonly string[];
  /** `read 5,210 objects, 18 MB, in 0.9 s` */
  readonly cost: string;
  readonly isLargeRead: boolean;
  readonly hasPodNames: boolean;
  readonly rereads: number;
  readonly nowMs: number;
  readonly logLines: ReadonlyMap<string, string>;
  #laidOut: { readonly id: string; readonly layout: TailLayout } | undefined;

  constructor(
    { model, stream, cost, rereads }: TailFollower,
    selection: TailSelection,
    nowMs: number,
    logLines: ReadonlyMap<string, string> = new Map(),
  ) {
    this.logLines = logLines;
    this.hasPodNames = selection.hasPodNames;
    this.isLargeRead = isLargeRead({ keys: cost.objects, bytes: cost.bytes });
    this.stream = stream;
    this.rereads = rereads;
    this.nowMs = nowMs;
    this.views = model && viewWorkloads(model, selection, nowMs);
    const again = rereads === 0 ? '' : ' again after a compaction';
    this.cost = `read ${formatCount(cost.objects, 'object')}${again}, ${byteSize(cost.bytes)} in ${duration(cost.ms)}`;
    const unreadable = model?.unreadable;
    this.gaps = [
      ...(model?.incompleteKinds ?? []).map(
        (kind) =>
          `Only ${formatNumber(limitOf(kind))} ${kind.plural} were read; choose a namespace to see the others.`,
      ),
      ...(unreadable?.count ? [safeText(unreadable.describe('object'))] : []),
    ];
  }

  get status(): Span {
    const { stream } = this;
    if (stream.kind !== 'reading') {
      return stream.kind === 'live' ? span('live', 'ok') : span('▲ cut, reconnecting', 'warning');
    }
    return stream.isAgain
      ? span('▲ compacted, reading again', 'warning')
      : span(`reading, ${formatCount(stream.objects, 'object')} so far`, 'dim');
  }

  get summary(): string {
    return this.views === undefined ? '' : sumUpWorkloads(this.views);
  }

  /** True if it shows an age, which is outdated after a second. */
  get hasClock(): boolean {
    const hasSeconds = (view: WorkloadView): boolean =>
      (view.rollout ?? view.scaling?.change) !== undefined ||
      (!isQuiet(view) &&
        view.pods.some(
          ({ facts }) => this.nowMs - Math.max(facts.sinceMs ?? 0, facts.crashMs ?? 0) < recentMs,
        ));
    return this.views?.some(hasSeconds) === true;
  }

  /**
   * @param opened the id of the workload to show alone, with all its pods
   * @param filter applies to each pod's workload, name, node, status, cause and labels
   */
  layOut(room: TailRoom, opened?: string, filter = ''): TailLayout {
    const id = JSON.stringify([room.columns, room.rows, opened, filter]);
    if (this.#laidOut?.id !== id) {
      const warnings = this.#drawWarnings(room.columns);
      const { pinned, lines } = this.#drawViews(
        { ...room, rows: room.rows - warnings.length },
        opened,
        filter,
      );
      this.#laidOut = { id, layout: { pinned: [...warnings, ...pinned], lines } };
    }
    return this.#laidOut.layout;
  }

  #drawWarnings(columns: number): readonly TailLine[] {
    const cut =
      this.stream.kind === 'cut' ? [`${safeText(this.stream.reason)} This view is outdated; retrying.`] : [];
    return [...cut, ...this.gaps]
      .flatMap((text) => wrap(`▲ ${text}`, columns).slice(0, 2))
      .map((text, index) => ({ key: `warning ${index}`, row: [span(text, 'warning')] }));
  }

  #drawViews(room: TailRoom, opened: string | undefined, filter: string): TailLayout {
    if (this.views === undefined) {
      return { pinned: [], lines: [] };
    }
    const unfiltered = this.views.filter(({ id }) => opened === undefined || id === opened);
    const views = filterViews(unfiltered, filter);
    const [first] = views;
    if (first === undefined) {
      const none =
        this.gaps.length > 0
          ? 'Nothing matches among what was read.'
          : 'Nothing matches yet. New pods appear here.';
      const pods = unfiltered.reduce((sum, view) => sum + view.pods.length, 0);
      const text = unfiltered.length === 0 ? none : explainNoMatch(filter, pods, 'pod', true);
      const lines = wrap(text, room.columns).map((line, at) => ({
        key: `empty ${at}`,
        row: [span(line, 'dim')],
      }));
      return { pinned: [], lines };
    }
    return opened === undefined ? layOutWorkloads(views, room, this) : layOutPods(first, room.columns, this);
  }
}

/** Keeps the pods that match. A workload without pods is matched by its own name and labels. */
function filterViews(views: readonly WorkloadView[], filter: string): readonly WorkloadView[] {
  if (filter === '') {
    return views;
  }
  const matches = createRowTest(filter, true);
  return views.flatMap((view) => {
    if (view.pods.length === 0) {
      return matches(view.id.toLowerCase(), view.facts?.labels) ? [view] : [];
    }
    const pods = view.pods.filter(({ facts, trouble }) =>
      matches(
        `${view.id} ${facts.name} ${facts.node} ${facts.status} ${trouble?.cause ?? ''}`.toLowerCase(),
        facts.labels,
      ),
    );
    return pods.length === 0 ? [] : [{ ...view, pods }];
  });
}
