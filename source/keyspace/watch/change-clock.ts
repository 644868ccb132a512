import type { ByteString } from '../../base/bytes/byte-string.js';
import { likelyRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { readWriteTime } from '../history/log/write-time.js';
import { parseRenewTime } from '../history/moment-clocks.js';
import type { RevisionClock, RevisionSample } from '../history/revision-clock.js';
import type { ChangeReader } from '../history/timeline/change-reader.js';
import { countLeading } from '../history/timeline/time-bounds.js';
import type { RevisionRange } from '../history/timeline/timeline.js';
import type { LoggedChange } from './log-entry.js';

type DatedChange = Pick<LoggedChange, 'key' | 'revision' | 'type' | 'before' | 'after'>;

/** Between two renewals that are further apart, an object's own time is worth decoding. A pod's time always is. */
const closeMs = 15_000;

/** Finds the last known time before each change, from the renewals of a Lease and the times in objects. */
export class ChangeClock {
  readonly #reader: ChangeReader;
  readonly #lease: ByteString | undefined;
  #renewals: RevisionClock = [];
  #lastMs = 0;

  constructor(reader: ChangeReader, lease: ByteString | undefined) {
    this.#reader = reader;
    this.#lease = lease;
  }

  /** The time between the first and the last renewal that were read. Undefined if there is none. */
  get spanMs(): number | undefined {
    const [first, last] = [this.#renewals[0], this.#renewals.at(-1)];
    return first && last && last.atMs - first.atMs;
  }

  /** Reads the renewals of a block, which is older than the blocks before it. */
  async read(block: RevisionRange): Promise<void> {
    const key = this.#lease;
    const renewals: RevisionSample[] = [];
    const revisions = key === undefined ? [] : this.#reader.readRevisions({ key }, block, 'new');
    for await (const { revision, changes } of revisions) {
      const atMs = changes[0] && parseRenewTime(await this.#reader.decrypt(changes[0].kv));
      if (atMs !== undefined) {
        renewals.push({ revision, atMs });
      }
    }
    this.#renewals = [...renewals, ...this.#renewals];
  }

  findFirstAfter(revision: number): number | undefined {
    return this.#renewals.find((renewal) => renewal.revision > revision)?.atMs;
  }

  /** Call it in the order of the changes. Undefined if no time is known before the change. */
  date(change: DatedChange): number | undefined {
    const index = countLeading(this.#renewals, ({ revision }) => revision <= change.revision);
    const [beforeMs, afterMs] = [this.#renewals[index - 1]?.atMs, this.#renewals[index]?.atMs];
    const isClose = beforeMs !== undefined && afterMs !== undefined && afterMs - beforeMs <= closeMs;
    // A later time than the next renewal is from before a jump of the clock.
    const lastMs = isClose && this.#lastMs > afterMs ? 0 : this.#lastMs;
    const ownMs = isClose && !change.key.includes('/pods/') ? 0 : readOwnTime(change);
    this.#lastMs = Math.max(lastMs, beforeMs ?? 0, Math.min(afterMs ?? Infinity, ownMs));
    return this.#lastMs || undefined;
  }
}

/** Returns 0 unless this very change has set the newest time of its object. */
function readOwnTime({ key, type, before, after }: DatedChange): number {
  if (after === undefined || (type === 'updated' && before === undefined) || !likelyRegistryKey(key)) {
    return 0;
  }
  const atMs = readWriteTime(after) ?? 0;
  return atMs > ((before && readWriteTime(before)) ?? 0) ? atMs : 0;
}
