/**
 * Reads many earlier versions of a key in one request. A version only names the revision of the next older version, so
 * several such chains are followed side by side, from revisions that are estimated from the version numbers.
 *
 * A replay is no alternative for one key: etcd would load the changes of all keys while writes wait, and send the
 * oldest version first.
 */

import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { isCompacted, isUnknownPast } from '../../etcd/client/read-failure.js';
import { bytesOfVisit, ResponseSize } from '../../etcd/client/response-size.js';
import type { RangeBatch } from '../../etcd/ranges/range-batch.js';
import type { ListingPorts } from '../tree/listing.js';
import { middle } from './absence-search.js';
import type { Past } from './log/past.js';

export interface HistoryPorts extends ListingPorts {
  /** The WAL from which `range` continues past the compaction. */
  readonly past?: Past | undefined;
}

/** The intended number of versions in a chain. Each chain may cost one read that finds no new version. */
const chainVersions = 8;
const firstReads = 8;
/** Cost of reading one value at a past revision, in visits. */
const readVisits = 50;

/** A version, and the newest revision at which it was seen. */
interface SeenVersion extends Pick<KeyValue, 'version' | 'modRevision'> {
  readonly seenAt: number;
}

type NewestVersion = KeyValue & SeenVersion;

/** A cache of responses by revision. A wrong estimate costs a read, but cannot change a history. */
export class VersionPrefetch {
  readonly #ports: HistoryPorts;
  readonly #batch: RangeBatch;
  readonly #size: ResponseSize;
  readonly #onRequest: (bytes: number, ms: number) => void;
  #responses = new Map<number, RangeResponse>();
  /** The oldest revision of the last request that failed, from etcd alone and with the WAL. */
  readonly #failedAt = { stored: 0, logged: 0 };

  constructor(ports: HistoryPorts, batch: RangeBatch, onRequest: (bytes: number, ms: number) => void) {
    this.#ports = ports;
    this.#batch = batch;
    this.#size = new ResponseSize(firstReads, batch.most);
    this.#onRequest = onRequest;
  }

  /**
   * Returns the response for the revision before `newer`, or undefined if that revision has to be read alone.
   * @param wanted the number of older versions that the caller may need
   */
  async readBefore(
    newer: NewestVersion,
    wanted: number,
    signal: AbortSignal | undefined,
  ): Promise<RangeResponse | undefined> {
    const revision = newer.modRevision - 1;
    if (!this.#responses.has(revision)) {
      this.#responses = new Map([...this.#responses].filter(([each]) => each < revision));
      await this.#size.request(this.#batch.most, (reads) => this.#prefetch(newer, wanted, reads, signal));
    }
    return this.#responses.get(revision);
  }

  async #prefetch(
    newer: NewestVersion,
    wanted: number,
    readsMax: number,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const { budget, past, nowMs } = this.#ports;
    // An estimate must not open the WAL, or read more of it.
    const source = past?.reach === undefined ? 'stored' : 'logged';
    const failedAt = this.#failedAt[source];
    // One unreadable revision fails the whole request, so the requests approach it by halves.
    const floor = failedAt === 0 ? 0 : middle(failedAt, newer.modRevision);
    const oldestVersion = newer.version - Math.min(wanted, readsMax * chainVersions);
    const revisions = chooseRevisions(newer, this.#listSeen(newer), oldestVersion)
      .take(readsMax)
      .filter((revision) => revision > Math.max(floor, failedAt, past?.reach?.oldestRevision ?? 0))
      .toArray();
    if (revisions.length <= 1) {
      this.#size.recordResponse(1, newer.value.length);
      return;
    }
    await budget.waitForRequest(signal);
    const startMs = nowMs();
    const requests = revisions.map((revision) => ({
      key: newer.key,
      revision,
      limit: 1,
      serializable: true,
    }));
    const responses = await this.#batch
      .readRanges(requests, { signal, skipsWal: source === 'stored' })
      .catch((error: unknown) => {
        if (!isCompacted(error) && !isUnknownPast(error)) {
          throw error;
        }
        this.#failedAt[source] = Math.min(...revisions);
        return [];
      });
    const bytes = responses.reduce((sum, { kvs }) => sum + (kvs[0]?.value.length ?? 0), 0);
    for (const [index, response] of responses.entries()) {
      this.#responses.set(revisions[index] ?? 0, response);
    }
    this.#size.recordResponse(responses.length, bytes);
    budget.countKeysVisited(revisions.length * readVisits + bytes / bytesOfVisit);
    this.#onRequest(bytes, nowMs() - startMs);
  }

  /** Lists the cached versions, newest first, and then the absence before the key's creation. */
  #listSeen({ createRevision }: KeyValue): readonly SeenVersion[] {
    const seen = [...this.#responses]
      .flatMap(([seenAt, { kvs }]) =>
        kvs.map(({ version, modRevision }) => ({ version, modRevision, seenAt })),
      )
      .sort((one, other) => other.seenAt - one.seenAt);
    return [...seen, { version: 0, modRevision: 0, seenAt: Math.max(0, createRevision - 1) }];
  }
}

/** Yields the revisions that continue the chains, newest first. Long gaps between two versions get new chains. */
function* chooseRevisions(
  newest: SeenVersion,
  seen: readonly SeenVersion[],
  oldestVersion: number,
): Generator<number, void> {
  let newer = newest;
  for (const older of seen) {
    if (newer.version <= oldestVersion) {
      return;
    }
    const before = newer.modRevision - 1;
    if (before > older.seenAt) {
      yield before;
      const missing = newer.version - older.version - 1;
      // If the key has slowed down, the mean would lead many chains to the same version.
      const revisionsPerVersion = Math.max((before - older.seenAt) / missing, newer.seenAt - before);
      const wanted = Math.min(
        missing,
        (before - older.seenAt) / revisionsPerVersion,
        newer.version - oldestVersion,
      );
      for (let skipped = chainVersions; skipped < wanted; skipped += chainVersions) {
        yield before - Math.floor(skipped * revisionsPerVersion);
      }
    }
    newer = older.modRevision < newer.modRevision ? older : newer;
  }
}
