// The bar of time travel: the timeline, a cursor on it, and a field for a revision or a time.

import type { Timeline } from '../../keyspace/history/timeline/timeline.js';

export interface BarCursor {
  /** A position is a time or a revision, as the timeline's axis is. */
  readonly unit: 'time' | 'revision';
  readonly position: number;
  /** Counts from the newest mark, because older marks are added while the WAL is read. */
  readonly markFromEnd: number | undefined;
}

export interface TimeBar {
  /** True if the focused pane shows no past, so that Keys takes its place. */
  readonly needsKeys: boolean;
  readonly text: string;
  readonly timeline: Timeline | undefined;
  readonly reading:
    | { readonly kind: 'running'; readonly share: number | undefined }
    | { readonly kind: 'done' }
    | { readonly kind: 'failed'; readonly reason: string };
  /** Undefined if the cursor is at the newest end. */
  readonly cursor: BarCursor | undefined;
  /** The width of a column. Undefined if the whole timeline is fitted to the bar. */
  readonly step: number | undefined;
}

export type BarEvent =
  | { readonly type: 'bar-typed'; readonly text: string }
  | { readonly type: 'bar-moved'; readonly cursor: BarCursor }
  | { readonly type: 'bar-zoomed'; readonly step: number | undefined }
  | { readonly type: 'timeline-progressed'; readonly share: number }
  | { readonly type: 'timeline-read'; readonly timeline: Timeline; readonly isWhole: boolean }
  | { readonly type: 'timeline-failed'; readonly reason: string };

/** The bar opens where it was left, and keeps its timeline until the new timeline is complete. */
export const openBar = (needsKeys: boolean, left: TimeBar | undefined): TimeBar => ({
  needsKeys,
  text: '',
  timeline: left?.timeline,
  reading: { kind: 'running', share: undefined },
  cursor: left?.cursor,
  step: left?.step,
});

/**
 * The last part adds the writes that bypassed the API server among the marks, so the selected mark is looked
 * up again.
 */
function keepSelection({ cursor, timeline: before }: TimeBar, { marks }: Timeline): BarCursor | undefined {
  const selected = cursor?.markFromEnd === undefined ? undefined : before?.marks.at(-1 - cursor.markFromEnd);
  const index = marks.findLastIndex(
    ({ kind, text, toRevision }) =>
      kind === selected?.kind &&
      toRevision === selected.toRevision &&
      (kind === 'deletion' || text === selected.text),
  );
  return cursor && { ...cursor, markFromEnd: index < 0 ? undefined : marks.length - 1 - index };
}

export function reduceBar(bar: TimeBar, event: BarEvent): TimeBar {
  switch (event.type) {
    case 'bar-typed':
      return { ...bar, text: event.text };
    case 'bar-moved':
      return { ...bar, cursor: event.cursor, text: '' };
    case 'bar-zoomed':
      return { ...bar, step: event.step };
    case 'timeline-progressed':
      return { ...bar, reading: { kind: 'running', share: event.share } };
    case 'timeline-read': {
      const { timeline, isWhole } = event;
      if (!isWhole && timeline.fromRevision > (bar.timeline?.fromRevision ?? Number.POSITIVE_INFINITY)) {
        return bar;
      }
      return {
        ...bar,
        timeline,
        cursor: keepSelection(bar, timeline),
        reading: isWhole ? { kind: 'done' } : bar.reading,
      };
    }
    case 'timeline-failed':
      return { ...bar, reading: { kind: 'failed', reason: event.reason } };
  }
}
