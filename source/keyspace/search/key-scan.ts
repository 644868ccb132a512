import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, keyAfter, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { isRevisionGone, isTooLarge, isUnimplemented } from '../../etcd/client/read-failure.js';
import { bytesOfVisit, ResponseSize } from '../../etcd/client/response-size.js';
import { type FoundKey, toFoundKey } from '../tree/discovery.js';
import { DirectoryListing, type ListingPorts, type RangeStreamFunction } from '../tree/listing.js';

/** The keys to read, and how to read them. */
export interface ScanStart {
  readonly prefix: ByteString;
  /** Narrows the scan to the keys of the prefix in [from, to). Any range is inside the empty prefix. */
  readonly from?: ByteString;
  readonly to?: ByteString;
  /** Number of keys to read at `revision`, when both are known. */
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

/** A change of revision: from `key` on, keys are from a later revision, because `fromRevision` was compacted. */
export interface ScanShift {
  readonly key: ByteString;
  readonly fromRevision: number;
}

/** Values in the first request, and in any request. */
const valuesFirst = 8;
const valuesMost = 500;

/**
 * Reads every key of a range in byte order, page by page, at one revision as long as the server keeps it.
 * A server that streams ranges gets a single request, and sends as fast as the scan reads. For others, the
 * scan lists keys in bounded pages, and reads values in a second request between known keys, so that no
 * response is large. After a failure the same page can be read again.
 */
export class KeyScan {
  readonly #start: ScanStart;
  readonly #end: ByteString;
  readonly #ports: ListingPorts;
  readonly #listing: DirectoryListing;
  readonly #size = new ResponseSize(valuesFirst, valuesMost);
  #waiting: readonly FoundKey[] = [];
  #revision: number | undefined;
  #shifts: readonly ScanShift[] = [];
  #searched = 0;
  /** Requests in addition to the listing's requests. */
  #requests = 0;
  #bytes = 0;
  #streaming: 'on' | 'off' | 'done';
  /** The open stream, and the signal that it was opened with. Another signal needs a new stream. */
  #stream: { readonly chunks: AsyncIterator<RangeResponse, void>; readonly signal: unknown } | undefined;
  /** The first key that `next` has not returned yet. */
  #position: ByteString;

  constructor(start: ScanStart, ports: ListingPorts) {
    const { prefix, from = prefix, to = prefixEnd(prefix), total, revision, isPast = false } = start;
    this.#start = start;
    this.#end = to;
    this.#ports = ports;
    this.#position = from;
    this.#revision = revision;
    this.#streaming = ports.stream === undefined ? 'off' : 'on';
    this.#listing = new DirectoryListing(
      { prefix, span: { from, to }, separator: '', total, revision, isPast },
      ports,
    );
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
      } else if (!this.#recovers(error)) {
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
    const options = { signal };
    const key = rangeStart(this.#position);
    if (this.#revision === undefined) {
      const { header } = await this.#ports.range({ key, keysOnly: true, serializable: true }, options);
      this.#requests += 1;
      this.#note(header?.revision);
    }
    this.#requests += 1;
    const request = {
      key,
      rangeEnd: rangeEnd(this.#end),
      keysOnly: !this.#start.withValues,
      serializable: true,
      revision: this.#revision ?? 0,
    };
    return stream(request, options)[Symbol.asyncIterator]();
  }

  #takeChunk({ kvs }: RangeResponse): readonly ScannedKey[] {
    const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    this.#bytes += bytes;
    // The budget counts visits, and sending values costs more than visiting their keys.
    this.#ports.budget.countKeysVisited(kvs.length + bytes / bytesOfVisit);
    this.#size.recordResponse(kvs.length, bytes);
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

  /** Reads the values of as many waiting keys as fit one response. Empty after a change of revision. */
  async #withValues(signal: AbortSignal | undefined): Promise<readonly ScannedKey[]> {
    try {
      return await this.#size.request(this.#waiting.length, (values) => this.#readValues(values, signal));
    } catch (error) {
      if (this.#recovers(error)) {
        return [];
      }
      throw error;
    }
  }

  async #readValues(values: number, signal: AbortSignal | undefined): Promise<readonly ScannedKey[]> {
    const [first, last] = [this.#waiting[0], this.#waiting[values - 1]];
    if (first === undefined || last === undefined) {
      return [];
    }
    const { budget, range } = this.#ports;
    await budget.waitForRequest(signal);
    const request = {
      key: rangeStart(first.key),
      rangeEnd: rangeEnd(keyAfter(last.key)),
      serializable: true,
      revision: this.#revision ?? 0,
    };
    const response = await range(request, { signal });
    this.#requests += 1;
    this.#waiting = this.#waiting.slice(values);
    return this.#takeChunk(response);
  }

  /** Moves to the current revision after a compaction, unless the scan is bound to its own. */
  #recovers(error: unknown): boolean {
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
