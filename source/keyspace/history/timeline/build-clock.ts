/** Makes one clock of the times that Leases, objects and files name. Those clocks may be skewed, or jump. */

import type { LogMark } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { sampleMarks } from '../log/log-clock.js';
import type { RevisionClock, RevisionSample } from '../revision-clock.js';
import { boundRevisions, countLeading } from './time-bounds.js';
import type { TimelineClock } from './timeline.js';

export type PlacedLogMark = LogMark & { readonly revision: number };

export interface ClockReadings {
  /** Renewals of the Leases that serve as the clock. Ascending by revision. */
  readonly renewals: RevisionClock;
  /** Times of other objects, where no Lease was renewed. */
  readonly stamps: RevisionClock;
  /** Single renewals of other Leases. They only show whether clocks agree. */
  readonly checks: readonly (RevisionSample & { readonly key: ByteString })[];
}

/** A smaller difference comes from the time that a request takes. */
const toleranceMs = 5_000;

/** @param end the newest revision of a running cluster, with the time at which it was */
export function buildClock(
  { renewals, stamps, checks }: ClockReadings,
  marks: readonly PlacedLogMark[],
  end: RevisionSample | undefined,
): TimelineClock {
  const all = [...renewals, ...stamps].sort((one, other) => one.revision - other.revision);
  const ascending = keepAscending(all);
  const samples = ascending.length < 2 ? [] : ascending;
  const source = renewals.length >= stamps.length ? 'leases' : 'objects';
  const clock: TimelineClock = {
    samples,
    floors: sampleMarks(marks),
    ceilings: listCeilings(marks, end),
    jumps: findJumps(renewals, samples),
    source: samples.length === 0 ? 'files' : source,
    intervalMs: findMedianInterval(samples),
    skew: undefined,
  };
  return { ...clock, skew: findSkew(clock, checks) };
}

/** Returns the longest subsequence whose times do not go back, so that a few wrong times change nothing. */
function keepAscending(samples: RevisionClock): RevisionClock {
  const tails: RevisionSample[] = [];
  const lengths = samples.map((sample) => {
    const length = countLeading(tails, ({ atMs }) => atMs <= sample.atMs);
    tails[length] = sample;
    return length;
  });
  let wanted = tails.length - 1;
  const kept: RevisionSample[] = [];
  for (let index = samples.length - 1; index >= 0; index -= 1) {
    const sample = samples[index];
    if (sample !== undefined && lengths[index] === wanted) {
      kept.push(sample);
      wanted -= 1;
    }
  }
  return kept.reverse();
}

/** A jump reaches from the last sample that was kept before it to the first after it. */
function findJumps(renewals: RevisionClock, kept: RevisionClock): TimelineClock['jumps'] {
  const jumps = new Map<number, TimelineClock['jumps'][number]>();
  for (const [index, { revision, atMs }] of renewals.entries()) {
    const previous = renewals[index - 1];
    if (previous !== undefined && previous.atMs - atMs > toleranceMs) {
      const before = kept[countLeading(kept, (each) => each.revision <= previous.revision) - 1];
      const after = kept[countLeading(kept, (each) => each.revision < revision)];
      const fromRevision = before === undefined ? (renewals[0]?.revision ?? 0) : before.revision + 1;
      const toRevision = after?.revision ?? renewals.at(-1)?.revision ?? revision;
      const backMs = Math.max(previous.atMs - atMs, jumps.get(fromRevision)?.backMs ?? 0);
      jumps.set(fromRevision, { fromRevision, toRevision, backMs });
    }
  }
  return [...jumps.values()];
}

function findMedianInterval(samples: RevisionClock): number {
  const intervals = Float64Array.from(
    samples.slice(1),
    ({ atMs }, index) => atMs - (samples[index]?.atMs ?? 0),
  );
  return intervals.sort()[intervals.length >>> 1] ?? 0;
}

function findSkew(clock: TimelineClock, checks: ClockReadings['checks']): TimelineClock['skew'] {
  const onlySamples = { ...clock, floors: [], ceilings: [] };
  // A renewal that was sent during an outage is written at its end.
  const hasWaited = (atMs: number): boolean => {
    const index = countLeading(clock.samples, (sample) => sample.atMs <= atMs);
    return (clock.samples[index]?.atMs ?? 0) - (clock.samples[index - 1]?.atMs ?? Infinity) > 4 * toleranceMs;
  };
  const [worst] = checks
    .filter(({ atMs }) => !hasWaited(atMs))
    .map(({ revision, atMs, key }) => {
      const { earliestMs = atMs, latestMs = atMs } = boundRevisions(onlySamples, revision);
      return { ms: Math.max(earliestMs - atMs, atMs - latestMs), key };
    })
    .toSorted((one, other) => other.ms - one.ms);
  return worst === undefined || worst.ms <= toleranceMs
    ? undefined
    : { ms: worst.ms, key: keyText(toBytes(worst.key)) };
}

/** The time of a copied file may be the time of the copying, which still shows what came before. */
function listCeilings(marks: readonly PlacedLogMark[], end: RevisionSample | undefined): RevisionClock {
  const ends = marks.flatMap((mark) =>
    mark.kind === 'file-end' && mark.isUnplaced !== true
      ? [{ revision: mark.revision, atMs: mark.modifiedMs }]
      : [],
  );
  return end === undefined ? ends : [...ends, { ...end, revision: end.revision + 1 }];
}
