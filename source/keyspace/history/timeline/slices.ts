/** Cuts a timeline into the columns of a bar: by time, or by revisions where no times are known. */

import { dayMs, hourMs, minuteMs, secondMs } from '../../../base/text/quantities.js';
import { type RevisionSample, revisionBetween } from '../revision-clock.js';
import { boundRevisions, countLeading } from './time-bounds.js';
import type { RevisionRange, Timeline, TimelineMark } from './timeline.js';

/** Positions on it are wall milliseconds or revisions. Both ends are included. */
export interface Axis {
  readonly unit: 'time' | 'revision';
  readonly first: number;
  readonly last: number;
}

/** It has no revision if `toRevision` is below `fromRevision`. */
export interface Slice extends RevisionRange {
  readonly position: number;
  readonly changes: number;
  readonly unknownRevisions: number;
  /** False if the times are too coarse to say which of many revisions lie in it. */
  readonly isTimed: boolean;
}

export function findAxis({ clock, fromRevision, toRevision, endMs }: Timeline): Axis {
  const { samples } = clock;
  const first = samples[Math.max(0, countLeading(samples, ({ revision }) => revision < fromRevision) - 1)];
  const last = samples.at(-1);
  return first === undefined || last === undefined
    ? { unit: 'revision', first: fromRevision, last: Math.max(fromRevision, toRevision) }
    : { unit: 'time', first: first.atMs, last: Math.max(last.atMs, endMs ?? 0) };
}

const timeSteps = [
  ...[1, 2, 3, 5, 10, 15, 20, 30, 40].map((count) => count * secondMs),
  ...[1, 2, 3, 4, 5, 6, 10, 15, 20, 30, 40].map((count) => count * minuteMs),
  ...[1, 1.5, 2, 3, 4, 6, 12].map((count) => count * hourMs),
  ...[1, 2, 4, 7, 14, 30, 90, 365, 3_650].map((count) => count * dayMs),
];

const revisionSteps = Array.from({ length: 12 }, (_, power) =>
  [1, 2, 3, 5].map((n) => n * 10 ** power),
).flat();

export const countSlices = ({ first, last }: Axis, step: number): number =>
  Math.floor(last / step) - Math.floor(first / step) + 1;

/** Lists the widths of a slice, from the finest width that the times allow to the width at which everything fits. */
export function listSteps(timeline: Timeline, axis: Axis, columns: number): readonly number[] {
  const all = axis.unit === 'time' ? timeSteps : revisionSteps;
  const finest = axis.unit === 'time' ? 0.9 * timeline.clock.intervalMs : 1;
  const steps = all.filter((step, index) => step >= finest || index === all.length - 1);
  const fitting = steps.findIndex((step) => countSlices(axis, step) <= columns);
  return fitting < 0 ? steps : steps.slice(0, fitting + 1);
}

/** The samples around a time. The ends of the timeline stand in where there is none. */
function findNeighbours(
  timeline: Timeline,
  axis: Axis,
  atMs: number,
): readonly [RevisionSample, RevisionSample] {
  const { samples } = timeline.clock;
  const index = countLeading(samples, (sample) => sample.atMs < atMs);
  return [
    samples[index - 1] ?? { revision: timeline.fromRevision - 1, atMs: axis.first },
    samples[index] ?? { revision: timeline.toRevision + 1, atMs: axis.last },
  ];
}

/** Returns the first revision at or after a position. */
function findRevisionFrom(timeline: Timeline, axis: Axis, position: number): number {
  const { fromRevision, toRevision } = timeline;
  if (position <= axis.first || position > axis.last) {
    return position <= axis.first ? fromRevision : toRevision + 1;
  }
  const revision =
    axis.unit === 'time'
      ? revisionBetween(...findNeighbours(timeline, axis, position), position).revision + 1
      : position;
  return Math.min(toRevision + 1, Math.max(fromRevision, revision));
}

/** Up to this many revisions at unknown times do not make a pause look busy. */
const strayRevisionsMax = 20;
const coarseMs = 30_000;

function isTimedAt(timeline: Timeline, axis: Axis, atMs: number, step: number): boolean {
  const [before, after] = findNeighbours(timeline, axis, atMs);
  const first = Math.max(timeline.fromRevision, before.revision + 1);
  const last = Math.min(timeline.toRevision, after.revision - 1);
  const { earliestMs = 0, latestMs = Number.POSITIVE_INFINITY } = boundRevisions(timeline.clock, first, last);
  const revisionsMax = Math.max(
    strayRevisionsMax,
    (2 * countChanges(timeline)) / timeline.clock.samples.length,
  );
  return last - first < revisionsMax || latestMs - earliestMs <= Math.max(coarseMs, 2 * step);
}

export const countChanges = ({ totals }: Timeline): number => totals.at(-1) ?? 0;

/** Cuts the slice that begins at a multiple of `step`. */
export function cutSlice(timeline: Timeline, axis: Axis, position: number, step: number): Slice {
  const fromRevision = findRevisionFrom(timeline, axis, position);
  const toRevision = findRevisionFrom(timeline, axis, position + step) - 1;
  const countBefore = (revision: number): number => timeline.totals[revision - timeline.fromRevision] ?? 0;
  const unknownRevisions = timeline.holes.reduce(
    (sum, hole) =>
      sum +
      Math.max(0, Math.min(toRevision, hole.toRevision) - Math.max(fromRevision, hole.fromRevision) + 1),
    0,
  );
  const hasJump = timeline.clock.jumps.some(
    (jump) => jump.backMs > step && jump.fromRevision <= toRevision && jump.toRevision >= fromRevision,
  );
  const isTimed =
    axis.unit === 'revision' ||
    (!hasJump &&
      [position, position + step / 2, position + step].every((atMs) =>
        isTimedAt(timeline, axis, atMs, step),
      ));
  const changes = countBefore(toRevision + 1) - countBefore(fromRevision);
  return { position, fromRevision, toRevision, changes, unknownRevisions, isTimed };
}

export const cutSlices = (
  timeline: Timeline,
  axis: Axis,
  step: number,
  { from = axis.first, count = countSlices(axis, step) } = {},
): readonly Slice[] =>
  Array.from({ length: count }, (_, index) =>
    cutSlice(timeline, axis, (Math.floor(from / step) + index) * step, step),
  );

export function placeMark(axis: Axis, { fromRevision, time }: TimelineMark): number {
  const { earliestMs = axis.first, latestMs = axis.last } = time;
  const position = axis.unit === 'time' ? (earliestMs + latestMs) / 2 : fromRevision;
  return Math.min(axis.last, Math.max(axis.first, position));
}
