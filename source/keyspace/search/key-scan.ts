import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, keyAfter, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { isRevisionGone, isTooLarge, isUnimplemented } from '../../etcd/client/read-failure.js';
import { bytesOfVisit, ResponseSize } from '../../etcd/client/response-size.js';
import { type FoundKey, toFoundKey } from '../tree/discovery.js';
import { DirectoryListing, type ListingPorts, type RangeStreamFunction } from '../tree/listing.js';

/** The keys to read, and how to read them. */
export interface ScanStart {
  readonly prefix: ByteString;
  /** The first key to read; undefined: the first below the prefix. */
  readonly from?: ByteString;
  /** Number of keys at `revision`, when both are known. */
  readonly total?: number | undefined;
  readonly revision?: number | undefined;
  /** True when only `revision` may be read. The scan fails if it is compacted. */
  readonly isPast?: boolean;
  readonly withValues: boolean;
}

/** A key that was read. It has its value when the scan reads values. */
export interface ScannedKey extends FoundKey {
  readonly value?: Uint8Array;
}

export interface ScanCost {
  readonly requests: number;
  /** Bytes of keys and values, without the overhead of the protocol. */
  readonly bytes: number;
}

/** A change of revision: from `key` on, keys are from a later one, because `fromRevision` was compacted. */
export interface ScanShift {
  readonly key: ByteString;
  readonly fromRevision: number;
}

/** Values in the first request, and in any request. */
const valuesFirst = 8;
const valuesMost = 500;

/**
 * Reads every key below a prefix in byte order, page by page, at one revision as long as the server keeps it.
 * A server that streams ranges gets a single request, and sends as fast as the scan reads. For others, the
 * scan lists keys in bounded pages, and reads values in a second request between known keys, so that no
 * response is large. After a failure the same page can be read again.
 */
export class KeyScan {
  readonly #start: ScanStart;
  readonly #ports: ListingPorts;
  readonly #listing: DirectoryListing;
  readonly #size = new ResponseSize(valuesFirst, valuesMost);
  #waiting: readonly FoundKey[] = [];
  #revision: number | undefined;
  #shifts: readonly ScanShift[] = [];
  #searched = 0;
  /** Requests in addition to those of the listing. */
  #requests = 0;
  #bytes = 0;
  #streaming: 'on' | 'off' | 'done';
  /** The open stream, and the signal that it was opened with. Another signal needs a new stream. */
  #stream: { readonly chunks: AsyncIterator<RangeResponse, void>; readonly signal: unknown } | undefined;
  /** The first key that `next` has not returned yet. */
  #position: ByteString;

  constructor(start: ScanStart, ports: ListingPorts) {
    const { prefix, from = prefix, total, revision, isPast = false } = start;
    this.#start = start;
    this.#ports = ports;
    this.#position = from;
    this.#revision = revision;
    this.#streaming = ports.stream === undefined ? 'off' : 'on';
    this.#listing = new DirectoryListing({ prefix, separator: '', total, revision, isPast }, ports);
  }

  get done(): boolean {
    return this.#streaming === 'off'
      ? this.#listing.done && this.#waiting.length === 0
      : this.#streaming === 'done';
  }

  /** Number of keys that `next` has returned. */
  get scanned(): number {
    return this.#searched;
  }

  /** The first key that was not read yet. */
  get position(): ByteString {
    return this.#position;
  }

  /** The revision that is read now; undefined before the first response. */
  get revision(): number | undefined {
    return this.#revision;
  }

  /** The changes of revision, in order. Empty when all keys are from one revision. */
  get shifts(): readonly ScanShift[] {
    return this.#shifts;
  }

  get cost(): ScanCost {
    return { requests: this.#listing.cost.requests + this.#requests, bytes: this.#bytes };
  }

  /**
   * Reads the next keys. An empty result does not mean the end: check `done`. Rejects with the errors of the
   * range.
   */
  async next(signal?: AbortSignal): Promise<readonly ScannedKey[]> {
    const page = this.#streaming === 'off' ? await this.#listed(signal) : await this.#streamed(signal);
    this.#searched += page.length;
    const last = page.at(-1);
    if (last !== undefined) {
      this.#position = keyAfter(last.key);
    }
    return page;
  }

  async #streamed(signal: AbortSignal | undefined): Promise<readonly ScannedKey[]> {
    const { budget, stream } = this.#ports;
    if (this.#streaming === 'done' || stream === undefined) {
      return [];
    }
    await budget.waitForRequest(signal);
    try {
      if (this.#stream === undefined || this.#stream.signal !== signal) {
        this.#stream = { chunks: await this.#openStream(stream, signal), signal };
      }
      const { done, value } = await this.#stream.chunks.next();
      if (done === true) {
        this.#streaming = 'done';
      }
      return value === undefined ? [] : this.#takeChunk(value);
    } catch (error) {
      this.#stream = undefined;
      // A value that is too large for the stream can still be read alone, in a listing.
      if (isUnimplemented(error) || isTooLarge(error)) {
        this.#streaming = 'off';
      } else if (!this.#recovers(error, 1)) {
        throw error;
      }
      return [];
    }
  }

  /**
   * Opens a stream of all remaining keys. The revision is read first, so that the scan can resume after a
   * failure.
   */
  async #openStream(
    stream: RangeStreamFunction,
    signal: AbortSignal | undefined,
  ): Promise<AsyncIterator<RangeResponse, void>> {
    const options = signal === undefined ? {} : { signal };
    const key = rangeStart(this.#position);
    if (this.#revision === undefined) {
      const { header } = await this.#ports.range({ key, keysOnly: true, serializable: true }, options);
      this.#requests += 1;
      this.#note(header?.revision);
    }
    this.#requests += 1;
    const request = {
      key,
      rangeEnd: rangeEnd(prefixEnd(this.#start.prefix)),
      keysOnly: !this.#start.withValues,
      serializable: true,
      revision: this.#revision ?? 0,
    };
    return stream(request, options)[Symbol.asyncIterator]();
  }

  #takeChunk({ kvs }: RangeResponse): readonly ScannedKey[] {
    this.#countAnswer(kvs);
    return kvs.map((kv) =>
      this.#start.withValues ? { ...toFoundKey(kv), value: kv.value } : toFoundKey(kv),
    );
  }

  async #listed(signal: AbortSignal | undefined): Promise<readonly ScannedKey[]> {
    if (this.#waiting.length === 0) {
      await this.#list(signal);
    }
    return this.#start.withValues ? this.#withValues(signal) : this.#takeWaiting();
  }

  async #list(signal: AbortSignal | undefined): Promise<void> {
    const discoveries = await this.#listing.readDiscoveries(signal);
    this.#note(this.#listing.revision);
    // Keys that came in an earlier stream are not returned again.
    this.#waiting = discoveries.flatMap((each) =>
      each.kind === 'leaf' && each.found.key >= this.#position ? [each.found] : [],
    );
  }

  #takeWaiting(): readonly ScannedKey[] {
    const page = this.#waiting;
    this.#waiting = [];
    for (const { key } of page) {
      this.#bytes += key.length;
    }
    return page;
  }

  /** Reads values of waiting keys, as many as one answer should have. */
  async #withValues(signal: AbortSignal | undefined): Promise<readonly ScannedKey[]> {
    const first = this.#waiting[0];
    const asked = this.#waiting.slice(0, this.#size.next);
    const last = asked.at(-1);
    if (first === undefined || last === undefined) {
      return [];
    }
    const kvs = await this.#values(first.key, keyAfter(last.key), asked.length, signal);
    if (kvs === undefined) {
      return [];
    }
    this.#waiting = this.#waiting.slice(asked.length);
    return kvs.map((kv) => ({ ...toFoundKey(kv), value: kv.value }));
  }

  /**
   * Reads one range with values. undefined when it must be requested again, with fewer values or at another
   * revision.
   */
  async #values(
    from: ByteString,
    to: ByteString,
    expected: number,
    signal: AbortSignal | undefined,
  ): Promise<readonly KeyValue[] | undefined> {
    const { budget, range } = this.#ports;
    await budget.waitForRequest(signal);
    const request = {
      key: rangeStart(from),
      rangeEnd: rangeEnd(to),
      serializable: true,
      revision: this.#revision ?? 0,
    };
    try {
      const { kvs } = await range(request, signal === undefined ? {} : { signal });
      this.#requests += 1;
      this.#countAnswer(kvs);
      return kvs;
    } catch (error) {
      if (this.#recovers(error, expected)) {
        return undefined;
      }
      throw error;
    }
  }

  #countAnswer(kvs: readonly KeyValue[]): void {
    const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    this.#bytes += bytes;
    // The budget counts visits, and sending values costs more than visiting their keys.
    this.#ports.budget.countKeysVisited(kvs.length + bytes / bytesOfVisit);
    this.#size.recordAnswer(kvs.length, bytes);
  }

  #recovers(error: unknown, expected: number): boolean {
    if (isTooLarge(error) && expected > 1) {
      this.#size.shrink();
      return true;
    }
    if (!isRevisionGone(error) || this.#start.isPast === true) {
      return false;
    }
    this.#listing.changeRevision(undefined);
    this.#note(undefined);
    return true;
  }

  #note(revision: number | undefined): void {
    if (revision === this.#revision) {
      return;
    }
    const fromRevision = this.#revision;
    this.#revision = revision;
    if (fromRevision === undefined) {
      return;
    }
    this.#shifts = [...this.#shifts, { key: this.#position, fromRevision }];
  }
}
