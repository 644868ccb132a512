import { wrap } from '../../base/text/cells.js';
import { byteSize, duration, formatCount, formatNumber } from '../../base/text/quantities.js';
import type { Span } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import type { TailFollower, TailStream } from './follow.js';
import { limitOf } from './tail-model.js';
import { layOutPods, layOutWorkloads, type TailLine, type TailRoom } from './workload-lines.js';
import { type TailTarget, viewWorkloads, type WorkloadView } from './workload-view.js';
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
  readonly rereads: number;
  readonly nowMs: number;
  #laidOut: { readonly id: string; readonly lines: readonly TailLine[] } | undefined;

  constructor({ model, stream, cost, rereads }: TailFollower, targets: readonly TailTarget[], nowMs: number) {
    this.stream = stream;
    this.rereads = rereads;
    this.nowMs = nowMs;
    this.views = model && viewWorkloads(model, targets, nowMs);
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
    return this.views?.some(({ rollout }) => rollout !== undefined) === true;
  }

  /**
   * Returns warnings, then the workloads.
   * @param opened the id of the workload to show alone, with all its pods
   * @param filter words that the name of a workload, or of one of its pods or their nodes, must contain
   */
  layOut(room: TailRoom, opened?: string, filter = ''): readonly TailLine[] {
    const id = JSON.stringify([room.columns, room.rows, opened, filter]);
    if (this.#laidOut?.id !== id) {
      const warnings = this.#drawWarnings(room.columns);
      const lines = this.#drawViews({ ...room, rows: room.rows - warnings.length }, opened, filter);
      this.#laidOut = { id, lines: [...warnings, ...lines] };
    }
    return this.#laidOut.lines;
  }

  #drawWarnings(columns: number): readonly TailLine[] {
    const cut =
      this.stream.kind === 'cut' ? [`${safeText(this.stream.reason)} This view is outdated; retrying.`] : [];
    return [...cut, ...this.gaps]
      .flatMap((text) => wrap(`▲ ${text}`, columns).slice(0, 2))
      .map((text, index) => ({ key: `warning ${index}`, row: [span(text, 'warning')] }));
  }

  #drawViews(room: TailRoom, opened: string | undefined, filter: string): readonly TailLine[] {
    if (this.views === undefined) {
      return [];
    }
    const views = filterViews(this.views, filter).filter(({ id }) => opened === undefined || id === opened);
    const [first] = views;
    if (first === undefined) {
      const text =
        this.gaps.length > 0
          ? 'Nothing matches among what was read.'
          : 'Nothing matches yet. New pods appear here.';
      return [{ key: 'empty', row: [span(text, 'dim')] }];
    }
    return opened === undefined
      ? layOutWorkloads(views, room, this.nowMs)
      : layOutPods(first, room.columns, this.nowMs);
  }
}

function filterViews(views: readonly WorkloadView[], filter: string): readonly WorkloadView[] {
  const words = filter
    .toLowerCase()
    .split(/\s+/u)
    .filter((word) => word !== '');
  const matches = (text: string): boolean => words.every((word) => text.toLowerCase().includes(word));
  return views.flatMap((view) => {
    if (matches(view.id)) {
      return [view];
    }
    const pods = view.pods.filter(({ facts, trouble }) =>
      matches(`${view.id} ${facts.name} ${facts.node} ${trouble?.cause ?? ''}`),
    );
    return pods.length === 0 ? [] : [{ ...view, pods }];
  });
}
