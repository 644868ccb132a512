/** Proves a replay: continued to the present, it must give the keys that the member has. */

import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { MvccStore, StoredKeyValue } from '../../storage/mvcc/types.js';
import type { ReadLive } from '../history/log-history.js';
import type { LogReplay } from './log-replay.js';
import type { Pace } from './pace.js';

/** The cluster that a WAL belongs to, or the server of its data directory. */
export interface Witness {
  /** Resolves with undefined if the revision is compacted, or does not exist yet. */
  range(request: Parameters<ReadLive>[0]): Promise<Awaited<ReturnType<ReadLive>> | undefined>;
}

/** `unreachable`: the witness and the replay have no revision in common. */
export type Comparison = 'same' | 'different' | 'unreachable';

/** A compaction can overtake a comparison. */
const attemptsMax = 3;
const pageKeysMax = 500;
const pageBytesMax = 2 << 20;
const everyKey = Uint8Array.of(0);

export async function compareWithWitness(
  replay: LogReplay,
  witness: Witness,
  pace: Pace,
): Promise<Comparison> {
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const newest = await witness.range({ key: everyKey, countOnly: true });
    await replay.advance(newest?.header?.revision ?? 0);
    const comparison = await compareKeys(replay.store, witness, pace);
    if (comparison !== 'unreachable') {
      return comparison;
    }
  }
  return 'unreachable';
}

/** The replay's keys bound each request, because etcd walks over all of a range to count it. */
async function compareKeys(store: MvccStore, witness: Witness, pace: Pace): Promise<Comparison> {
  const { revision } = store;
  const all = store.range(everyKey, everyKey, { revision, limit: 0, countOnly: true }).count;
  let [key, done]: [Uint8Array | undefined, number] = [everyKey, 0];
  while (key !== undefined) {
    const { page, next }: Page = readPage(store, key);
    const theirs = await witness.range({ key, rangeEnd: next ?? everyKey, revision, limit: page.length + 1 });
    if (theirs === undefined) {
      return 'unreachable';
    }
    if (theirs.kvs.length !== page.length || !page.every((own, at) => isSame(own, theirs.kvs[at]))) {
      return 'different';
    }
    [key, done] = [next, done + page.length];
    await pace.pause('comparing the replay with the member', done / Math.max(1, all));
  }
  return 'same';
}

interface Page {
  readonly page: readonly StoredKeyValue[];
  /** The first key after the page. */
  readonly next: Uint8Array | undefined;
}

function readPage(store: MvccStore, from: Uint8Array): Page {
  const { kvs } = store.range(from, everyKey, { revision: 0, limit: pageKeysMax + 1, countOnly: false });
  let bytes = 0;
  const end = kvs.findIndex((kv, at) => {
    bytes += kv.bytes.length;
    return at === pageKeysMax || (at > 0 && bytes > pageBytesMax);
  });
  return end < 0 ? { page: kvs, next: undefined } : { page: kvs.slice(0, end), next: kvs[end]?.key };
}

const isSame = (own: StoredKeyValue, other: KeyValue | undefined): boolean =>
  other !== undefined && Buffer.compare(own.bytes, KeyValue.encode(other)) === 0;
