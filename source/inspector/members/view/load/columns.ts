/** Divides the samples of a member's load into columns of equal time. */

import { clockTime, minuteMs } from '../../../../base/text/quantities.js';
import type { LoadSample } from '../../../../etcd/metrics/load-history.js';
import type { Graph } from './graphs.js';

export interface TimeColumn {
  readonly fromMs: number;
  readonly toMs: number;
  /** The samples that overlap the column. */
  readonly samples: readonly LoadSample[];
}

const stepMinMs = 2_000;
/** Columns become wider until the graph covers this time. */
const windowMs = 5 * 60_000;

/** Returns at most `count` columns, from the first sample to the last sample. */
export function divideIntoColumns(samples: readonly LoadSample[], count: number): readonly TimeColumn[] {
  const [startMs = 0, endMs = 0] = [samples[0]?.fromMs, samples.at(-1)?.toMs];
  const stepMs = stepMinMs * Math.max(1, Math.ceil(Math.min(windowMs, endMs - startMs) / count / stepMinMs));
  // Columns begin at multiples of the step, so that a bar keeps its height while it moves to the left.
  const firstMs = (Math.ceil(endMs / stepMs) - count) * stepMs;
  return Array.from({ length: count }, (_, index) => {
    const fromMs = firstMs + index * stepMs;
    const toMs = fromMs + stepMs;
    return { fromMs, toMs, samples: samples.filter((each) => each.toMs > fromMs && each.fromMs < toMs) };
  }).filter(({ toMs }) => toMs > startMs);
}

/** Returns undefined if any part of the column is unknown, so that a short gap stays visible. */
export function measureColumn({ fromMs, toMs, samples }: TimeColumn, graph: Graph): number | undefined {
  let [highest, sum, coveredMs] = [0, 0, 0];
  for (const sample of samples) {
    const value = sample.figures && graph.read(sample.figures);
    if (value === undefined) {
      return undefined;
    }
    const overlapMs = Math.min(toMs, sample.toMs) - Math.max(fromMs, sample.fromMs);
    highest = Math.max(highest, value);
    sum += value * overlapMs;
    coveredMs += overlapMs;
  }
  if (coveredMs <= 0) {
    return undefined;
  }
  return graph.isLatency === true ? highest : sum / coveredMs;
}

/** A label and a gap. */
const tickWidth = 8;

/** Returns a line of `width` cells that ends with the last column, and has an arrow and the time at full minutes. */
export function drawTimeAxis(columns: readonly TimeColumn[], width: number): string {
  const { fromMs = 0, toMs = stepMinMs } = columns.at(-1) ?? {};
  const stepMs = toMs - fromMs;
  const startMs = toMs - width * stepMs;
  const tickMs = minuteMs * Math.ceil((tickWidth * stepMs) / minuteMs);
  let line = '';
  for (let atMs = Math.ceil(startMs / tickMs) * tickMs; atMs < toMs; atMs += tickMs) {
    const longer = `${line.padEnd(Math.floor((atMs - startMs) / stepMs))}↑${clockTime(atMs).slice(0, 5)}`;
    line = longer.length < width ? longer : line;
  }
  return line.padEnd(width);
}
