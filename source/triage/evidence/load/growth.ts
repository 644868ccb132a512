/** Finds watchers and leases whose number only grows. */

import { minuteMs } from '../../../base/text/quantities.js';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';

export type Counted = 'watchers' | 'leases';

export interface Growth {
  readonly count: number;
  readonly added: number;
  readonly durationMs: number;
  /** True if the growth has lasted too long, and is too large, for clients that are starting. */
  readonly isLasting: boolean;
}

/** One client that has restarted adds its watchers in one step, and a leak adds some in each step. */
export const growthSteps = 3;
/** A large cluster may have this many watchers, but the operator should see the number. */
export const manyWatchers = 10_000;
const countMin = 500;
const perSecondMin = 5;
const shortMinMs = 5_000;
const lastingMinMs = 5 * minuteMs;

/** For leases this is the balance since the member's start: etcd has no metric for their number. */
export function readCount(reading: MetricsReading | undefined, counted: Counted): number {
  const { watchers = 0, grantedLeases = 0, revokedLeases = 0 } = reading ?? {};
  return counted === 'watchers' ? watchers : grantedLeases - revokedLeases;
}

function measureChange(readings: readonly MetricsReading[], counted: Counted): Omit<Growth, 'isLasting'> {
  const [first, last] = [readings[0], readings.at(-1)];
  const count = readCount(last, counted);
  return {
    count,
    added: count - readCount(first, counted),
    durationMs: (last?.atMs ?? 0) - (first?.atMs ?? 0),
  };
}

const isFast = ({ count, added, durationMs }: Omit<Growth, 'isLasting'>): boolean =>
  count >= countMin && added > 0 && added >= (perSecondMin * durationMs) / 1000;

/** True if the count grew in each third of the readings. */
function isSteady(readings: readonly MetricsReading[], counted: Counted): boolean {
  const { added } = measureChange(readings, counted);
  const countAt = (step: number) =>
    readCount(readings[Math.round((step * (readings.length - 1)) / growthSteps)], counted);
  const steps = Array.from({ length: growthSteps }, (_, step) => countAt(step + 1) - countAt(step));
  return steps.every((step) => step > 0 && step >= added / 10);
}

/** @param readings of one run of a member, the oldest first */
export function findGrowth(readings: readonly MetricsReading[], counted: Counted): Growth | undefined {
  const all = measureChange(readings, counted);
  if (
    all.durationMs >= lastingMinMs &&
    all.added >= Math.max(countMin, all.count / 10) &&
    isSteady(readings, counted)
  ) {
    return { ...all, isLasting: true };
  }
  const latest = readings.slice(-growthSteps - 1);
  const change = measureChange(latest, counted);
  return change.durationMs >= shortMinMs && isFast(change) && isSteady(latest, counted)
    ? { ...change, isLasting: false }
    : undefined;
}

/** True if the last two readings justify a longer measurement of the growth. */
export const mayGrow = (readings: readonly MetricsReading[]): boolean =>
  (readings.length <= growthSteps && readCount(readings.at(-1), 'watchers') >= manyWatchers) ||
  (['watchers', 'leases'] as const).some((counted) => isFast(measureChange(readings.slice(-2), counted)));
