import { narrowBracket, type RevisionSample } from '../revision-clock.js';
import type { LogTicks } from './log-clock.js';
import type { Past } from './past.js';

export type LogBracket =
  | { readonly kind: 'between'; readonly before: RevisionSample; readonly after: RevisionSample }
  /** No known time of the WAL is that early. `first` is the earliest. */
  | { readonly kind: 'too-old'; readonly first: RevisionSample; readonly oldestRevision: number };

const firstStep = 256;
/** The Lease's last renewal before the oldest revision is not read yet. */
const edgeRevisions = 64;

interface SearchPorts {
  readonly past: Pick<Past, 'reachBack'>;
  readonly ticks: LogTicks;
}

/** Finds the samples around a time before `now`. */
export async function findInLog(
  atMs: number,
  now: RevisionSample,
  ports: SearchPorts,
  signal: AbortSignal | undefined,
): Promise<LogBracket> {
  await ports.past.reachBack(Math.max(1, now.revision - firstStep), signal);
  // An idle or stopped cluster has had its newest revision since long before now. Without a Lease, only the last
  // write to the WAL shows that. A login is such a write, even our own with `--user`, so earlier times become guesses.
  const last = await ports.ticks.at(now.revision);
  const later = last?.revision === now.revision ? last : now;
  return later.atMs <= atMs
    ? { kind: 'between', before: later, after: now }
    : searchBack(atMs, later, ports, signal);
}

/** Goes back in growing steps, so that the WAL is read little further than the time. */
async function searchBack(
  atMs: number,
  later: RevisionSample,
  { past, ticks }: SearchPorts,
  signal: AbortSignal | undefined,
): Promise<LogBracket> {
  let after = later;
  for (let step = firstStep; ;) {
    const wanted = Math.max(1, later.revision - step);
    const { oldestRevision } = await past.reachBack(wanted, signal);
    const revision = Math.max(wanted, oldestRevision);
    const tick = await ticks.at(revision);
    const isBefore = tick !== undefined && tick.atMs <= atMs;
    if (!isBefore && tick !== undefined && tick.revision >= oldestRevision) {
      after = tick;
    }
    if (isBefore || wanted === 1 || wanted < oldestRevision) {
      // A tick from before the WAL's beginning does not show that the WAL reaches back to the time.
      const isInLog = isBefore && tick.revision >= oldestRevision;
      const start = isInLog ? tick : { revision, atMs: Number.NEGATIVE_INFINITY };
      const found = await narrowBracket({ before: start, after }, atMs, ticks.at);
      if (Number.isFinite(found.before.atMs)) {
        return { kind: 'between', ...found };
      }
      if (wanted === 1 || wanted < oldestRevision) {
        return { kind: 'too-old', first: found.after, oldestRevision };
      }
    }
    step = limitStep(step, nextStep(step, later, after, atMs), later.revision - oldestRevision);
  }
}

/** Tries the part that is read before it goes beyond: one revision more makes the history solve a larger part again. */
function limitStep(last: number, next: number, readRevisions: number): number {
  const edge = readRevisions - edgeRevisions;
  return last < edge ? Math.min(next, edge) : next;
}

/** Aims a little beyond the time, at the rate of the revisions so far. A step grows by a quarter to fourfold. */
function nextStep(step: number, later: RevisionSample, reached: RevisionSample, atMs: number): number {
  const coveredMs = later.atMs - reached.atMs;
  const growth = coveredMs > 0 ? (1.1 * (later.atMs - atMs)) / coveredMs : 2;
  return Math.ceil(step * Math.min(4, Math.max(1.25, growth)));
}
