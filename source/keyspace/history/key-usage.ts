/**
 * Finds the keys that take the most space. The database holds the keys as they were at the last compaction, and every
 * change since then. So a scan at the start of a replay, and the replay, see each stored revision once.
 */

import { type Event, Event_EventType, type KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';
import { KeyScan } from '../../etcd/ranges/key-scan.js';
import type { KeyUsagePlan, KeyUsagePorts } from './key-usage-plan.js';
import { countOldRevisions } from './old-revisions.js';
import { sizeOf, tallyChanges, toPrefixRanges } from './replay-revisions.js';

/** Sizes count keys and values, without the overhead of the database. */
export interface KeySize {
  readonly key: ByteString;
  /** The size of all stored revisions. */
  readonly bytes: number;
  /** 0 for a deleted key. */
  readonly currentBytes: number;
  /** The number of stored values, including the current value. */
  readonly revisions: number;
  /** True if revisions that were not read are assumed to be as large as the oldest value that was read. */
  readonly isEstimate: boolean;
}

export interface KeyUsage {
  readonly revision: number;
  /** The largest first. */
  readonly largest: readonly KeySize[];
  /** All keys, including deleted keys that have stored revisions. */
  readonly keys: number;
  readonly bytes: number;
  readonly currentBytes: number;
  /** The number of revisions of the history that were not replayed. */
  readonly unreadRevisions: number;
}

const largestMax = 20;
/** The number of keys whose unread revisions are counted, with one request each. */
const estimatedMax = 500;

/** Keeps the heaviest items in bounded memory. */
class Heaviest<Item> {
  readonly #max: number;
  readonly #weigh: (item: Item) => number;
  #items: Item[] = [];

  constructor(max: number, weigh: (item: Item) => number) {
    this.#max = max;
    this.#weigh = weigh;
  }

  add(item: Item): void {
    if (this.#items.push(item) >= 4 * this.#max) {
      this.#items = this.list();
    }
  }

  list(): Item[] {
    return this.#items.toSorted((one, other) => this.#weigh(other) - this.#weigh(one)).slice(0, this.#max);
  }
}

class ChangedKeys {
  readonly sizes = new Map<ByteString, KeySize>();

  add(key: ByteString, kv: KeyValue, type: Event['type']): void {
    const { bytes = 0, revisions = 0 } = this.sizes.get(key) ?? {};
    const isPut = type === Event_EventType.PUT;
    this.sizes.set(key, {
      key,
      bytes: bytes + sizeOf(kv),
      currentBytes: isPut ? sizeOf(kv) : 0,
      revisions: revisions + Number(isPut),
      isEstimate: false,
    });
  }
}

/** A key that was rewritten between the last compaction and the start of the replay. */
interface Rewritten extends Pick<KeyValue, 'version' | 'createRevision'> {
  readonly size: KeySize;
  readonly revisionBytes: number;
  /** An upper bound of its unread revisions. */
  readonly revisionsMax: number;
}

/** @throws EtcdError */
export async function measureKeyUsage(
  { prefix, oldest, replay }: KeyUsagePlan,
  ports: KeyUsagePorts,
  report: (progress: string) => void,
): Promise<KeyUsage> {
  const { client, signal, budget, range } = ports;
  const { tally: changed, after } = await tallyChanges(
    replay,
    toPrefixRanges(prefix),
    {
      client,
      signal,
      onProgress: (left) => report(`reading history: ${formatCount(left, 'revision')} left`),
    },
    () => new ChangedKeys(),
  );
  const largest = new Heaviest<KeySize>(largestMax, ({ bytes }) => bytes);
  const rewritten = new Heaviest<Rewritten>(estimatedMax, (each) => each.revisionsMax * each.revisionBytes);
  const total = { keys: 0, bytes: 0, currentBytes: 0 };
  const count = (size: KeySize): void => {
    largest.add(size);
    total.keys += 1;
    total.bytes += size.bytes;
    total.currentBytes += size.currentBytes;
  };

  const scan = new KeyScan({ prefix, revision: after, isPast: true, withValues: true }, ports);
  while (!scan.done) {
    for (const { key, value, version, createRevision = 0, modRevision } of await scan.next(signal)) {
      const revisionBytes = key.length + (value?.length ?? 0);
      const { bytes = 0, revisions = 0, currentBytes = revisionBytes } = changed.sizes.get(key) ?? {};
      const size = {
        key,
        bytes: bytes + revisionBytes,
        currentBytes,
        revisions: revisions + 1,
        isEstimate: false,
      };
      changed.sizes.delete(key);
      count(size);
      const unread = Math.min(version - 1, modRevision - oldest);
      if (unread > 0) {
        rewritten.add({ size, version, createRevision, revisionBytes, revisionsMax: unread });
      }
    }
    report(`read ${formatCount(scan.scanned, 'key')}, ${byteSize(scan.cost.bytes)}`);
  }
  changed.sizes.forEach(count);

  const sizes = new Map(largest.list().map((size) => [size.key, size]));
  for (const { size, revisionBytes, ...versions } of rewritten.list()) {
    await budget.waitForRequest(signal);
    const unread = await countOldRevisions({ ...versions, key: toBytes(size.key) }, oldest, range, signal);
    const bytes = unread * revisionBytes;
    total.bytes += bytes;
    sizes.set(size.key, {
      ...size,
      bytes: size.bytes + bytes,
      revisions: size.revisions + unread,
      isEstimate: unread > 0,
    });
  }
  return {
    ...total,
    revision: replay.newest,
    largest: [...sizes.values()].toSorted((one, other) => other.bytes - one.bytes).slice(0, largestMax),
    unreadRevisions: after - oldest,
  };
}
