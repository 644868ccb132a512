import type { Chart } from '../../../keyspace/history/timeline/chart.js';
import {
  countSlices,
  cutSlices,
  findAxis,
  listSteps,
  placeMark,
  type Slice,
} from '../../../keyspace/history/timeline/slices.js';
import type { Timeline, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';
import type { BarCursor, TimeBar } from '../bar.js';

/** The part of the timeline that the bar shows, and where its cursor is. */
export interface BarWindow extends Chart {
  readonly timeline: Timeline;
  /** The widths that a column can have, the finest first. */
  readonly steps: readonly number[];
  readonly position: number;
  readonly column: number;
  readonly slice: Slice;
  /** The index of the selected mark. */
  readonly selected: number | undefined;
  /** The number of marks before the cursor. */
  readonly marksBefore: number;
}

/** Undefined while the timeline has no revision. */
export function findWindow(
  { timeline, cursor: kept, step: zoomed }: TimeBar,
  columns: number,
): BarWindow | undefined {
  if (timeline === undefined || timeline.toRevision < timeline.fromRevision) {
    return undefined;
  }
  const axis = findAxis(timeline);
  const cursor = kept?.unit === axis.unit ? kept : undefined;
  const steps = listSteps(timeline, axis, columns);
  const step = steps.find((each) => each === zoomed) ?? steps.at(-1) ?? 1;
  const { marks } = timeline;
  const selected = cursor?.markFromEnd === undefined ? undefined : marks.length - 1 - cursor.markFromEnd;
  const mark = selected === undefined ? undefined : marks[selected];
  const position = Math.min(
    axis.last,
    Math.max(axis.first, mark ? placeMark(axis, mark) : (cursor?.position ?? axis.last)),
  );
  const [all, index] = [countSlices(axis, step), countSlices({ ...axis, last: position }, step) - 1];
  const count = Math.min(all, columns);
  const first = Math.max(0, Math.min(all - count, index - Math.floor(count / 2)));
  const slices = cutSlices(timeline, axis, step, { from: axis.first + first * step, count });
  const slice = slices[index - first];
  const marksBefore =
    selected ??
    (cursor === undefined ? marks.length : marks.filter((each) => placeMark(axis, each) < position).length);
  return (
    slice && {
      timeline,
      axis,
      step,
      steps,
      slices,
      position,
      column: index - first,
      slice,
      selected,
      marksBefore,
    }
  );
}

export const getSelectedMark = ({ timeline, selected }: BarWindow): TimelineMark | undefined =>
  selected === undefined ? undefined : timeline.marks[selected];

/** Returns the revision that the cursor stands for: the last revision before its mark or its column. */
export function findCursorRevision(window: BarWindow): number {
  const { fromRevision, toRevision } = window.timeline;
  const revision = (getSelectedMark(window) ?? window.slice).fromRevision - 1;
  return Math.max(1, fromRevision - 1, Math.min(toRevision, revision));
}

export function moveByColumns({ axis, slice, step }: BarWindow, by: number): BarCursor {
  const position = Math.min(axis.last, Math.max(axis.first, slice.position + by * step));
  return { unit: axis.unit, position, markFromEnd: undefined };
}

/** Undefined if there is no mark on that side. */
export function moveToMark(
  { axis, timeline, selected, marksBefore }: BarWindow,
  by: 1 | -1,
): BarCursor | undefined {
  const index = by > 0 && selected === undefined ? marksBefore : marksBefore + by;
  const mark = timeline.marks[index];
  return (
    mark && {
      unit: axis.unit,
      position: placeMark(axis, mark),
      markFromEnd: timeline.marks.length - 1 - index,
    }
  );
}
