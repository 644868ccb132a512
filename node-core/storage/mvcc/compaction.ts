import { type ByteString, fromBytes } from '../../formats/schema/byte-string.js';
import { encodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import { pause } from '../../ports/pause.js';
import type { BackgroundScope } from './background-scope.js';
import { StoreClosedError } from './errors.js';
import { dropChange } from './revision-log.js';

export interface CompactionPace {
  /** Revisions that one batch removes. */
  readonly batchRevisions: number;
  /** Pause between two batches, in which requests are served. */
  readonly pauseMs: number;
}

/** Receives the durations of compactions. */
export interface CompactionObserver {
  recordBatch(durationMs: number, revisions: number): void;
  recordCompaction(durationMs: number): void;
}

/** Chunks that one batch visits at most, even if there is nothing to remove. */
const batchChunks = 64;

const firstKey = fromBytes(new Uint8Array(0));

/**
 * Removes old revisions from the index and the backend, batch by batch. The index knows which revisions, so
 * nothing is read.
 * A crash between two commits is harmless. A key's revisions are removed oldest first, and a crash loses one
 * batch at most, so a deletion never vanishes from disk before the put that it deleted. The next compaction
 * can remove the rest.
 */
export async function compactRevisions(
  scope: BackgroundScope,
  pace: CompactionPace,
  revision: number,
  observer?: CompactionObserver,
): Promise<void> {
  const { backend, clock, isClosed } = scope;
  const beganMs = clock.monotonicMs();
  let next: ByteString | undefined = firstKey;
  while (next !== undefined) {
    next = compactBatch(scope, pace, revision, next, observer);
    if (next !== undefined) {
      await pause(clock, pace.pauseMs);
    }
    if (isClosed()) {
      throw new StoreClosedError(`The store was closed while it compacted revision ${revision}.`);
    }
  }
  backend.put('meta', metaKeys.finishedCompaction, encodeCompactRevision(revision));
  await backend.commit();
  observer?.recordCompaction(clock.monotonicMs() - beganMs);
}

/** @returns the key to continue with; undefined at the end */
function compactBatch(
  { index, backend, clock }: BackgroundScope,
  pace: CompactionPace,
  revision: number,
  start: ByteString,
  observer: CompactionObserver | undefined,
): ByteString | undefined {
  const beganMs = clock.monotonicMs();
  let taken = 0;
  let next: ByteString | undefined = start;
  for (
    let chunks = 0;
    next !== undefined && chunks < batchChunks && taken < pace.batchRevisions;
    chunks += 1
  ) {
    next = index.compactStep(revision, next, pace.batchRevisions - taken, (main, sub, tombstone) => {
      dropChange(backend, main, sub, tombstone);
      taken += 1;
    });
  }
  observer?.recordBatch(clock.monotonicMs() - beganMs, taken);
  return next;
}
