import type { ByteString } from '../../base/bytes/byte-string.js';
import { KeysDiff } from '../../keyspace/history/keys-diff.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { KeysAtRevision, type PastKeys, type StoredKey } from './past-keys.js';

/** Finds which keys were deleted between two moments, and which of them exist again. */

/** Everything that begins with one of the prefixes, and single keys. */
export interface KeyRanges {
  readonly prefixes: readonly ByteString[];
  readonly keys: readonly ByteString[];
}

/** A deletion: the key existed at `present`, and no longer at `absent`. */
export interface Deletion {
  readonly key: ByteString;
  readonly present: number;
  readonly absent: number;
}

export interface Deletions {
  readonly gone: readonly Deletion[];
  /** Keys that were deleted and created again in between. */
  readonly again: readonly Deletion[];
}

/** Compares the names of the keys at two moments. Rejects with an EtcdError. */
export async function compareMoments(
  past: PastKeys,
  later: PastKeys,
  { prefixes, keys }: KeyRanges,
  signal: AbortSignal,
): Promise<Deletions> {
  const gone: Deletion[] = [];
  const again: Deletion[] = [];
  const between = { present: past.revision, absent: later.revision };
  const judge = (key: ByteString, before: Life | undefined, after: Life | undefined): void => {
    if (before !== undefined && after === undefined) {
      gone.push({ key, ...between });
    } else if (before !== undefined && before.createRevision !== after?.createRevision) {
      again.push({ key, ...between });
    }
  };
  const [before, after] = await Promise.all([readAll(past, keys, signal), readAll(later, keys, signal)]);
  for (const key of keys) {
    judge(key, before.get(key), after.get(key));
  }
  const [old, present] = await Promise.all([
    past.openKeys(prefixes, signal),
    later.openKeys(prefixes, signal),
  ]);
  for (const [index, existed] of old.entries()) {
    const exist = present[index];
    if (exist === undefined) {
      break;
    }
    const diff = new KeysDiff(existed, exist);
    const next = () => diff.next(Number.POSITIVE_INFINITY, signal);
    for (let change = await next(); change !== undefined; change = await next()) {
      judge(change.key, change.before, change.after);
    }
  }
  return { gone, again };
}

interface Life {
  readonly createRevision: number;
}

async function readAll(
  state: PastKeys,
  keys: readonly ByteString[],
  signal: AbortSignal,
): Promise<ReadonlyMap<ByteString, StoredKey>> {
  const found = new Map<ByteString, StoredKey>();
  for await (const page of state.readKeys(keys, signal)) {
    for (const stored of page) {
      found.set(stored.key, stored);
    }
  }
  return found;
}

/** Moments to compare, where there are many or few keys. */
const momentsFewest = 4;
const momentsMost = 25;
const namesMax = 100_000;

/** Moments of the past, the newest first, and how many keys have to be listed for all of them. */
export interface Survey {
  readonly moments: readonly PastKeys[];
  readonly names: number;
}

/**
 * Chooses moments between the present and the oldest that is kept. Each is about twice as far back as the one
 * before. So a deletion is found if the key had existed for longer than it has been gone.
 */
export async function surveyHistory(
  { prefixes }: KeyRanges,
  { oldest, newest }: { readonly oldest: number; readonly newest: number },
  reads: ListingPorts,
  signal: AbortSignal,
): Promise<Survey> {
  const chooseMoments = (count: number) =>
    spreadRevisions(oldest, newest, count).map((revision) => new KeysAtRevision(revision, reads));
  const few = chooseMoments(momentsFewest);
  let largest = 1;
  for (const moment of few) {
    largest = Math.max(largest, await moment.countKeys(prefixes, signal));
  }
  const fitting = Math.floor(namesMax / largest);
  const moments = fitting <= momentsFewest ? few : chooseMoments(Math.min(momentsMost, fitting));
  return { moments, names: largest * moments.length };
}

/** Returns revisions from `newest` down to `oldest`, closer to each other near the newest. */
function spreadRevisions(oldest: number, newest: number, count: number): readonly number[] {
  const distance = newest - oldest;
  const back = Array.from({ length: count + 1 }, (_, index) => Math.floor(distance ** (index / count)));
  return [...new Set([0, ...back, distance])].map((each) => newest - Math.min(each, distance));
}

/** Finds the deletions between neighbouring moments. Of several deletions of a key, the last one counts. */
export async function findDeletions(
  moments: readonly PastKeys[],
  ranges: KeyRanges,
  signal: AbortSignal,
): Promise<readonly Deletion[]> {
  const found = new Map<ByteString, Deletion>();
  for (const [index, past] of moments.entries()) {
    const later = moments[index - 1];
    if (later !== undefined) {
      const { gone, again } = await compareMoments(past, later, ranges, signal);
      for (const deletion of [...gone, ...again]) {
        if (!found.has(deletion.key)) {
          found.set(deletion.key, deletion);
        }
      }
    }
  }
  return [...found.values()];
}
