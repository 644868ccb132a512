import { formatCount, formatNumber, percent, shortDuration } from '../../../base/text/quantities.js';
import type { PlanCheck } from '../plan.js';
import { failCheck, passCheck } from '../plan-checks.js';
import { type LoadSize, passCriteria } from './load-size.js';

/** The figures of a load test. Times are in milliseconds. */
export interface LoadFigures {
  readonly writes: number;
  readonly perSecond: number;
  readonly medianMs: number;
  /** The 99th percentile. */
  readonly p99Ms: number;
  readonly slowestMs: number;
  /** The standard deviation. */
  readonly deviationMs: number;
  /** The reason why a write failed, which ends the test. */
  readonly failure: string | undefined;
  /** The part of the time in which this program was busy, from 0 to 1. Near 1 it may have been the limit. */
  readonly busy: number;
}

/** @param times how long each write took, in milliseconds */
export function measureTimes(times: Float64Array, elapsedMs: number): Omit<LoadFigures, 'failure' | 'busy'> {
  const sorted = times.toSorted();
  const count = sorted.length;
  const mean = sorted.reduce((sum, ms) => sum + ms, 0) / Math.max(1, count);
  const squares = sorted.reduce((sum, ms) => sum + (ms - mean) ** 2, 0);
  const at = (share: number): number => sorted[Math.min(count - 1, Math.floor(count * share))] ?? 0;
  return {
    writes: count,
    perSecond: elapsedMs > 0 ? (count * 1_000) / elapsedMs : 0,
    medianMs: at(0.5),
    p99Ms: at(0.99),
    slowestMs: at(1),
    deviationMs: Math.sqrt(squares / Math.max(1, count)),
  };
}

/** Judges the figures as etcdctl does. */
export function judgeFigures(figures: LoadFigures, { perSecond }: LoadSize): readonly PlanCheck[] {
  const { failure, slowestMs, deviationMs } = figures;
  const judge = (isPassed: boolean, text: string): PlanCheck =>
    isPassed ? passCheck(text) : failCheck(text);
  return [
    failure === undefined
      ? passCheck(
          `${formatCount(figures.writes, 'write')}, none failed; median latency ${shortDuration(figures.medianMs)}`,
        )
      : failCheck(`a write failed, and the test was ended: ${failure}`),
    judge(
      figures.perSecond / perSecond > passCriteria.rate,
      `${formatNumber(figures.perSecond)} writes a second; more than ${formatNumber(perSecond * passCriteria.rate)} are required (${percent(passCriteria.rate)} of the load)`,
    ),
    judge(
      slowestMs <= passCriteria.slowestMs,
      `the slowest took ${shortDuration(slowestMs)}; the limit is ${passCriteria.slowestMs} ms`,
    ),
    judge(
      deviationMs <= passCriteria.deviationMs,
      `standard deviation ${shortDuration(deviationMs)}; the limit is ${passCriteria.deviationMs} ms`,
    ),
  ];
}
