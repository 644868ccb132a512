import type { MomentTime } from './moment.js';

/** Converts between revisions and times with samples of both, because etcd stores no times. */

/** The newest revision at a wall time, in milliseconds. */
export interface RevisionSample {
  readonly revision: number;
  readonly atMs: number;
  /** True for the end of a file or the start of a member. The revision may have been written long before. */
  readonly isMark?: boolean;
}

/**
 * Samples in ascending order of time and revision. A revision appears at most twice: when it was first and
 * last seen.
 */
export type RevisionClock = readonly RevisionSample[];

/**
 * Enough for all samples of the last quarter of an hour, at one every two seconds. Older samples are thinned
 * out.
 */
const samplesMax = 512;

/** Adds a sample. A sample that contradicts the newest is ignored, because members can lag behind each other. */
export function addSample(clock: RevisionClock, sample: RevisionSample): RevisionClock {
  const last = clock.at(-1);
  if (last !== undefined && (sample.revision < last.revision || sample.atMs <= last.atMs)) {
    return clock;
  }
  const isPlateau = last?.revision === sample.revision && clock.at(-2)?.revision === sample.revision;
  const grown = [...(isPlateau ? clock.slice(0, -1) : clock), sample];
  return grown.length > samplesMax ? thinSamples(grown) : grown;
}

/** Removes every other sample of the older half, but never the oldest. */
function thinSamples(clock: RevisionClock): RevisionClock {
  const half = clock.length / 2;
  return clock.filter((_, index) => index >= half || index % 2 === 0);
}

/** Finds the last sample at or before a time, and the first after it. */
export function findBracket(clock: RevisionClock, atMs: number) {
  return {
    before: clock.findLast((sample) => sample.atMs <= atMs),
    after: clock.find((sample) => sample.atMs > atMs),
  };
}

/**
 * Estimates the revision at a time between two samples, as if revisions came evenly. That suits a chart, but no read.
 *
 *     rev 100 at 10:00:00, rev 160 at 10:01:00        rev 130 at 10:00:30, wrong by up to a minute
 */
export function revisionBetween(
  before: RevisionSample,
  after: RevisionSample,
  atMs: number,
): { readonly revision: number; readonly doubtMs: number } {
  const passed = after.revision - before.revision;
  if (passed <= 0) {
    return { revision: before.revision, doubtMs: 0 };
  }
  const spanMs = after.atMs - before.atMs;
  const share = spanMs <= 0 ? 0 : Math.min(1, Math.max(0, (atMs - before.atMs) / spanMs));
  const reached = Math.min(passed - 1, Math.floor(passed * share));
  return { revision: before.revision + reached, doubtMs: spanMs };
}

/** Estimates when a revision was written. Undefined for revisions before the first sample. */
export function timeOfRevision(clock: RevisionClock, revision: number): MomentTime | undefined {
  const before = clock.findLast((sample) => sample.revision < revision);
  const after = clock.find((sample) => sample.revision >= revision);
  if (after === undefined) {
    return undefined;
  }
  if (before === undefined) {
    return after.revision === revision ? { atMs: after.atMs, doubtMs: 0 } : undefined;
  }
  const share = (revision - before.revision) / (after.revision - before.revision);
  const spanMs = after.atMs - before.atMs;
  return { atMs: before.atMs + Math.round(spanMs * share), doubtMs: spanMs };
}

const probesMax = 32;

/**
 * Narrows a bracket with a clock that is kept in the store: an object that is written every few seconds with
 * the current time. Its last write as of a revision is a sample, at the revision of that write. Reads the
 * clock at most 32 times.
 */
export async function narrowBracket(
  bracket: { readonly before: RevisionSample; readonly after: RevisionSample },
  atMs: number,
  /** Resolves to undefined when the clock did not exist at that revision. */
  lastTickAt: (revision: number) => Promise<RevisionSample | undefined>,
): Promise<{ readonly before: RevisionSample; readonly after: RevisionSample }> {
  let { before, after } = bracket;
  /** The clock did not tick between `before` and this revision. */
  let low = before.revision;
  for (let probe = 0; probe < probesMax && after.revision - low > 1; probe += 1) {
    const middle = low + Math.floor((after.revision - low) / 2);
    const tick = await lastTickAt(middle);
    if (tick === undefined || tick.revision <= low) {
      low = middle;
    } else if (tick.atMs <= atMs) {
      before = tick;
      low = middle;
    } else {
      after = tick;
    }
  }
  return { before, after };
}
