/**
 * Plans the requests that read a range at one revision. It does no I/O.
 *
 * etcd bounds a response only in keys, and counts the whole rest of a range for each page. So the plan first cuts the
 * range into small parts with probes, each of which counts a part in etcd's index and returns its first key. Neighbouring
 * parts are then read as one page, whose size follows from these samples. A part is finished only when etcd reports no
 * more keys in it, so a misleading sample cannot lose a key.
 */

import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, keyAfter } from '../../base/bytes/byte-string.js';
import { guessBounds } from './cut-range.js';

/** A request for the first `limit` keys of [from, to), and for the count of all its keys. */
export interface ScanQuery {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly limit: number;
}

/** The sizes of requests, in keys. */
export interface PageSizes {
  readonly first: number;
  /** The most keys that are requested on the evidence of one sample. It bounds a response with unexpectedly large values. */
  readonly perSample: number;
  readonly page: number;
  /** A part with more keys is cut. A smaller part is read page after page. */
  readonly uncut: number;
}

/** The queries of one request: a page of one part, or the probes that cut several parts. */
export type ScanJob =
  | { readonly kind: 'read'; readonly parts: readonly [Part]; readonly queries: readonly [ScanQuery] }
  | { readonly kind: 'cut'; readonly parts: readonly Part[]; readonly queries: readonly ScanQuery[] };

interface Part {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly count: number;
  /** The first key of the part, or the last key before it. Undefined if none is known. */
  readonly sample: ByteString | undefined;
  readonly bytesPerKey: number;
  /** The number of cuts in a row that have left most of their keys in this part. */
  readonly poorCuts: number;
  isRequested?: boolean;
  /** Set once the part is read. */
  readonly page?: readonly KeyValue[];
}

/** The target size of a response. The member writes it in one piece while other requests wait. */
const pageBytes = 1_000_000;
/** The limit for the samples in one response, if all are as large as the last. */
const sampledBytes = 4_000_000;
/** Sending a page of large values takes etcd longer than counting this many keys for it. */
const countedKeysMax = 20_000;
const probesMin = 16;
/** After these, the plan reads a page, so that it advances on any layout. */
const poorCutsMax = 4;
/** Cuts take several round trips, so they run further ahead than pages. */
const cutLead = 8;

export const measureBytes = (kvs: readonly KeyValue[]): number =>
  kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);

export class ScanPlan {
  readonly #readSizes: () => PageSizes;
  readonly #parts: Part[];
  #wantedKeys: number;

  /**
   * @param limit the plan ends after this many keys
   * @param readSizes the sizes change when the server turns out to take no batches
   */
  constructor({ from, to, limit }: ScanQuery, readSizes: () => PageSizes) {
    this.#readSizes = readSizes;
    this.#wantedKeys = limit;
    this.#parts = [{ from, to, count: readSizes().first, sample: undefined, bytesPerKey: 1, poorCuts: 0 }];
  }

  get #sizes(): PageSizes {
    return this.#readSizes();
  }

  /** The start of the next page. */
  get position(): ByteString | undefined {
    return this.#parts[0]?.from;
  }

  get isDone(): boolean {
    return this.#parts.length === 0 || this.#wantedKeys <= 0;
  }

  /** Returns the next keys, if they have been read. */
  takePage(): readonly KeyValue[] | undefined {
    const page = this.#parts[0]?.page?.slice(0, this.#wantedKeys);
    if (page !== undefined) {
      this.#parts.shift();
      this.#wantedKeys -= page.length;
    }
    return page;
  }

  /**
   * Returns the next request, or undefined if a response or `takePage` must come first.
   * @param pagesAhead the most pages that may wait in memory
   * @param probesMax the most probes that the server takes in one request
   */
  takeJob(pagesAhead: number, probesMax: number): ScanJob | undefined {
    const job = this.#planCuts(cutLead * pagesAhead, probesMax) ?? this.#planRead(pagesAhead);
    for (const part of job?.parts ?? []) {
      part.isRequested = true;
    }
    return job;
  }

  /** @param responses one for each query */
  apply(job: ScanJob, responses: readonly RangeResponse[]): void {
    const results = job.queries.flatMap((query, at) => (responses[at] ? { ...query, ...responses[at] } : []));
    for (const part of job.parts) {
      const own = results.filter(({ from }) => job.kind === 'read' || (from >= part.from && from < part.to));
      const parts = own.flatMap((result) => (job.kind === 'read' ? splitAtPage : toProbedPart)(result, part));
      this.#replace(part, parts);
    }
  }

  /** Takes a failed job back, so that it is planned again. */
  withdraw({ parts }: ScanJob): void {
    for (const part of parts) {
      part.isRequested = false;
    }
  }

  /** Plans a quarter of the keys after a response was too large. Returns false if the job had only one key. */
  shrink({ parts, queries }: ScanJob): boolean {
    const keys = queries.reduce((sum, { limit }) => sum + limit, 0);
    const bytesPerKey = pageBytes / Math.max(1, Math.min(keys, this.#sizes.perSample) / 4);
    for (const part of parts) {
      this.#replace(part, [{ ...part, bytesPerKey, poorCuts: poorCutsMax, isRequested: false }]);
    }
    return keys > 1;
  }

  #replace(part: Part, parts: readonly Part[]): void {
    this.#parts.splice(this.#parts.indexOf(part), 1, ...parts);
  }

  /** Yields the parts within `pages` that wait for a request, each with the number of keys that are still wanted there. */
  *#listWaiting(pages: number): Generator<readonly [Part, number], void> {
    let [pagesBefore, wantedKeys] = [0, this.#wantedKeys];
    for (const part of this.#parts) {
      if (pagesBefore >= pages || wantedKeys <= 0) {
        return;
      }
      if (part.isRequested !== true) {
        yield [part, wantedKeys];
      }
      const size = Math.max(part.count / this.#sizes.page, (part.count * part.bytesPerKey) / pageBytes);
      pagesBefore += part.isRequested === true ? Math.max(1, size) : size;
      wantedKeys -= part.count;
    }
  }

  #needsCut({ count, sample, bytesPerKey, poorCuts }: Part, wantedKeys: number): boolean {
    const { uncut, perSample } = this.#sizes;
    const hasLargeValues = bytesPerKey * perSample > 2 * pageBytes;
    return (
      sample !== undefined &&
      poorCuts < poorCutsMax &&
      Math.min(count, wantedKeys) > uncut &&
      (!hasLargeValues || count > countedKeysMax)
    );
  }

  #planCuts(pages: number, probesMax: number): ScanJob | undefined {
    const [parts, queries]: [Part[], ScanQuery[]] = [[], []];
    let bytes = 0;
    for (const [part, wantedKeys] of this.#listWaiting(pages)) {
      const probes = this.#needsCut(part, wantedKeys) ? this.#listProbes(part, probesMax) : [];
      bytes += probes.length * part.bytesPerKey;
      if (parts.length > 0 && (queries.length + probes.length > probesMax || bytes > sampledBytes)) {
        break;
      }
      if (probes.length > 0) {
        parts.push(part);
        queries.push(...probes);
      }
    }
    return parts.length === 0 ? undefined : { kind: 'cut', parts, queries };
  }

  #listProbes({ from, to, count, sample = from, bytesPerKey, poorCuts }: Part, probesMax: number) {
    const room = Math.max(probesMin, Math.min(probesMax, Math.floor(sampledBytes / bytesPerKey))) - 2;
    const stemBounds = poorCuts > 0 ? Math.ceil(room / 2) : 0;
    const parts = Math.min(room - stemBounds, Math.ceil((1.5 * count) / this.#sizes.uncut));
    const starts = [from, ...guessBounds({ sample, to, parts, stemBounds }).filter((bound) => bound > from)];
    return starts.map((start, at): ScanQuery => ({ from: start, to: starts[at + 1] ?? to, limit: 1 }));
  }

  #planRead(pages: number): ScanJob | undefined {
    for (const [first, wantedKeys] of this.#listWaiting(pages)) {
      if (!this.#needsCut(first, wantedKeys)) {
        const fitting = Math.min(
          this.#sizes.perSample,
          Math.floor(pageBytes / this.#estimateBytes(this.#parts.indexOf(first))),
        );
        const part = first.count <= fitting ? this.#joinPage(first) : first;
        const limit = Math.max(1, Math.min(wantedKeys, first.count <= fitting ? part.count : fitting));
        return { kind: 'read', parts: [part], queries: [{ from: part.from, to: part.to, limit }] };
      }
    }
    return undefined;
  }

  /** A run of large values may begin before the next part's sample. Its first page may be a few times the usual size. */
  #estimateBytes(index: number): number {
    const [own, next] = this.#parts.slice(index, index + 2);
    return Math.max(own?.bytesPerKey ?? 1, (next?.bytesPerKey ?? 1) / 8);
  }

  /** Joins a part with the following small parts that fit one page. */
  #joinPage(first: Part): Part {
    const start = this.#parts.indexOf(first);
    let [end, to, count, bytes] = [start, first.to, 0, 0];
    for (let next = this.#parts[end]; next !== undefined; next = this.#parts[end]) {
      const nextBytes = next.count * this.#estimateBytes(end);
      const fits = count + next.count <= this.#sizes.page && bytes + nextBytes <= pageBytes;
      if (next.isRequested === true || next.count > this.#sizes.perSample || !fits) {
        break;
      }
      [end, to, count, bytes] = [end + 1, next.to, count + next.count, bytes + nextBytes];
    }
    const joined = { ...first, to, count, bytesPerKey: Math.max(1, bytes / Math.max(1, count)) };
    this.#parts.splice(start, end - start, joined);
    return joined;
  }
}

type Result = ScanQuery & RangeResponse;

function toProbedPart({ from, to, count, kvs }: Result, whole: Part): readonly Part[] {
  const sample = kvs[0] && fromBytes(kvs[0].key);
  const poorCuts = count > whole.count / 2 ? whole.poorCuts + 1 : 0;
  const bytesPerKey = Math.max(1, measureBytes(kvs));
  return count + kvs.length === 0 ? [] : [{ from, to, count, sample, bytesPerKey, poorCuts }];
}

/** Returns the page, and the part after it if the server has more keys. */
function splitAtPage({ kvs, count, more }: Result, whole: Part): readonly Part[] {
  const bytesPerKey = Math.max(1, measureBytes(kvs) / Math.max(1, kvs.length));
  const read = { ...whole, count: kvs.length, bytesPerKey, page: kvs };
  const last = kvs.at(-1);
  if (!more || last === undefined) {
    return [read];
  }
  const sample = fromBytes(last.key);
  const rest = Math.max(1, count - kvs.length);
  // Nothing is known yet about the stem that the keys of the rest share, as after a poor cut.
  return [read, { from: keyAfter(sample), to: whole.to, count: rest, sample, bytesPerKey, poorCuts: 1 }];
}
