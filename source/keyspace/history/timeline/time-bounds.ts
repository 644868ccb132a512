/** Reads the times of revisions from a timeline's clock, and formats them no finer than they are known. */

import { findFirst } from '../../../../node-core/shared/binary-search.js';
import { calendarDay, clockTime, duration, minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { RevisionClock, RevisionSample } from '../revision-clock.js';
import type { TimeBounds, TimelineClock } from './timeline.js';

/** Returns the number of leading samples that pass the test. No later sample may pass it. */
export function countLeading(samples: RevisionClock, test: (sample: RevisionSample) => boolean): number {
  return findFirst(samples.length, (at) => samples[at] !== undefined && test(samples[at]));
}

/** Kubernetes gives up a renewal after this time. */
const requestMaxMs = 10_000;

/** A value gets its time before it is sent. The next renewal shows how long it has waited, as for an election. */
function findSampleAfter(
  { samples, source, intervalMs }: TimelineClock,
  revision: number,
): RevisionSample | undefined {
  const index = countLeading(samples, (sample) => sample.revision < revision);
  const [sample, next] = [samples[index], samples[index + 1]];
  if (sample === undefined || next === undefined || source !== 'leases') {
    return sample;
  }
  const waitedMs = Math.min(requestMaxMs, Math.max(0, next.atMs - intervalMs - sample.atMs));
  return { ...sample, atMs: sample.atMs + waitedMs };
}

/** Bounds the time from the write of `first` to the write of `last`. */
export function boundRevisions(clock: TimelineClock, first: number, last = first): TimeBounds {
  const { samples, floors, ceilings, jumps } = clock;
  const sampled = samples[countLeading(samples, ({ revision }) => revision <= first) - 1];
  const after = findSampleAfter(clock, last) ?? ceilings.find(({ revision }) => revision >= last);
  const floor = floors.findLast(({ revision }) => revision < first);
  const isCloser =
    floor !== undefined && floor.atMs > (sampled?.atMs ?? 0) && floor.atMs <= (after?.atMs ?? floor.atMs);
  const before = isCloser ? floor : sampled;
  const doubtMs = jumps
    .filter(({ fromRevision, toRevision }) => fromRevision <= last && toRevision >= first)
    .reduce((most, { backMs }) => Math.max(most, backMs), 0);
  // Files and Leases have different clocks, which may contradict each other.
  const [earliestMs, latestMs] =
    before !== undefined && after !== undefined && before.atMs > after.atMs
      ? [after.atMs, before.atMs]
      : [before?.atMs, after?.atMs];
  return { earliestMs: earliestMs && earliestMs - doubtMs, latestMs: latestMs && latestMs + doubtMs };
}

/** Narrows bounds. If the two contradict each other, `known` wins. */
export function narrowBounds(known: TimeBounds, added: TimeBounds): TimeBounds {
  const { earliestMs = -Infinity, latestMs = Infinity } = known;
  if ((added.earliestMs ?? -Infinity) > latestMs || (added.latestMs ?? Infinity) < earliestMs) {
    return known;
  }
  return {
    earliestMs: (added.earliestMs ?? -Infinity) > earliestMs ? added.earliestMs : known.earliestMs,
    latestMs: (added.latestMs ?? Infinity) < latestMs ? added.latestMs : known.latestMs,
  };
}

/** `10:32:05`, with the day before it unless that is the day of `dayMs`. */
export const formatDatedTime = (atMs: number, dayMs: number | undefined): string =>
  dayMs !== undefined && calendarDay(atMs) === calendarDay(dayMs)
    ? clockTime(atMs)
    : `${calendarDay(atMs)} ${clockTime(atMs)}`;

/** Bounds that are this close are shown as one time. */
const closeMs = 15_000;
/** The Leases of a control plane are this precise. A less precise time is marked as an estimate. */
const preciseMs = 3_000;

const dropSeconds = (time: string): string => time.slice(0, -3);

/**
 * `10:32:05`, `~10:32:05`, `10:32 to 11:47`, `before 11:47`. The day is left out if it is the day of `dayMs`.
 * @param nowMs an upper bound is not rounded up beyond this time, and keeps its seconds instead
 */
export function formatBounds(
  { earliestMs, latestMs }: TimeBounds,
  dayMs: number | undefined,
  nowMs = Infinity,
): string {
  const formatLatest = (atMs: number, ofDay: number | undefined): string => {
    const roundedMs = Math.ceil(atMs / minuteMs) * minuteMs;
    return roundedMs > nowMs ? formatDatedTime(atMs, ofDay) : dropSeconds(formatDatedTime(roundedMs, ofDay));
  };
  if (earliestMs === undefined) {
    return latestMs === undefined ? 'at an unknown time' : `before ${formatLatest(latestMs, dayMs)}`;
  }
  const earliest = formatDatedTime(earliestMs, dayMs);
  if (latestMs === undefined) {
    return `after ${dropSeconds(earliest)}`;
  }
  if (latestMs - earliestMs <= preciseMs) {
    return earliest;
  }
  return latestMs - earliestMs <= closeMs
    ? `~${formatDatedTime((earliestMs + latestMs) / 2, dayMs)}`
    : `${dropSeconds(earliest)} to ${formatLatest(latestMs, earliestMs)}`;
}

/** `2 s`, `5 m`: in whole seconds, and at least one second. */
export const formatSpan = (ms: number): string =>
  duration(Math.max(1, Math.round(ms / secondMs)) * secondMs).replace('.0', '');
