/** Runs a search in names or values, and measures its cost before. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import { type ByteString, fromBytes, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { createViewSearch } from '../../base/bytes/view-search.js';
import { explainError } from '../../base/errors/explain-error.js';
import { isLargeRead } from '../../base/large-read.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { KeySpan } from '../../etcd/client/granted-keys.js';
import { KeyScan, type ScanCost, type ScanShift } from '../../etcd/ranges/key-scan.js';
import { UnreadableRangeError } from '../../etcd/ranges/range-ports.js';
import { DamageFinder } from '../../kubernetes/codec/damage.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { explainOpaqueValue } from '../../kubernetes/codec/explain-unreadable.js';
import { UnreadableTally } from '../../kubernetes/codec/unreadable-tally.js';
import { RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { type FoundKey, toFoundKey } from '../tree/discovery.js';
import type { ListingPorts } from '../tree/listing.js';
import { defaultSeparator } from '../tree/separator.js';
import { BestMatches, type RankedKey } from './best-matches.js';
import { findBytesBound, limitEstimate, type ReadingSize } from './database-bytes.js';
import { createJsonMatcher } from './json-matcher.js';
import { type KeyMatcher, keyMatcher, type MatchMode } from './matcher.js';
import { estimateRoughly, surveyUsage, type UsagePorts } from './usage.js';

export interface SearchOptions {
  readonly prefix: ByteString;
  readonly mode: MatchMode;
  /** The pattern for keys. An empty one matches every key. */
  readonly pattern: string;
  /** Bytes that the stored value must contain, too. undefined: any value. */
  readonly value: Buffer | undefined;
  /** True to find `value` also in JSON that has other white space between its tokens. */
  readonly ignoresJsonLayout?: boolean;
  /** Finds only damaged values. `roots` are the known roots of registries. undefined: any value. */
  readonly damage?:
    | {
        readonly roots: readonly string[];
        /** Finds a further problem of a value that decodes. */
        readonly findMore?: (key: ByteString, value: Uint8Array) => string | undefined;
      }
    | undefined;
  /** The past revision to search; undefined: now. */
  readonly revision: number | undefined;
  /** Number of best matches to keep. */
  readonly kept: number;
  /** Number of keys with a similar name to keep, in case that no key matches. Undefined: none. */
  readonly similarKept?: number | undefined;
}

/** A key that matches. */
export interface KeyMatch extends RankedKey, FoundKey {
  /** The damage of its value, when the search is for damaged values. */
  readonly damage?: string;
}

/** Drops the value, which would keep its whole response in memory. */
function toMatch(kv: KeyValue, score: number): KeyMatch {
  const found = toFoundKey(kv);
  return { ...found, path: found.key, score };
}

type ValueMatcher = (value: Buffer) => boolean;

/** Returns true when the search reads values, not only keys. */
export const readsValues = ({ value, damage }: SearchOptions): boolean =>
  value !== undefined || damage !== undefined;

/** The amount that a search has to read. It is shown before the search begins. */
export interface SearchExtent extends ReadingSize {
  readonly keys: number;
  /** The revision of the count. */
  readonly revision: number;
  /** Bytes of the responses, approximately. */
  readonly bytes: number;
  /** Set if the user may read only these parts of the prefix. */
  readonly only?: readonly KeySpan[];
}

/** The progress and results of a search so far. */
export interface SearchReport {
  readonly searched: number;
  /** Number of keys below the prefix, at the first revision. */
  readonly of: number;
  readonly matchCount: number;
  /** Values that may hide the wanted text or a damage: their number, and a clause with the reasons. */
  readonly unreadable?: { readonly count: number; readonly text: string } | undefined;
  readonly cost: ScanCost;
  /** Undefined before the first response, and between a compaction and the next response. */
  readonly revision: number | undefined;
  readonly shifts: readonly ScanShift[];
  /** The first key that was not searched yet. */
  readonly position: ByteString;
  readonly isDone: boolean;
}

/** Bytes of a key without its value in a response, approximately. */
const keyBytes = 60;

/**
 * Counts the keys to search. If the search reads values, it also reads a sample of them to estimate their
 * size.
 * @param isConfirmed true if no decision depends on the size. The database's size then bounds a large search, because a sample is slow.
 */
export async function measureExtent(
  options: SearchOptions,
  ports: ListingPorts,
  signal?: AbortSignal,
  isConfirmed = false,
): Promise<SearchExtent> {
  const { prefix, revision } = options;
  await ports.budget.waitForRequest(signal);
  const { count, header } = await ports.range(
    {
      key: rangeStart(prefix),
      rangeEnd: rangeEnd(prefixEnd(prefix)),
      countOnly: true,
      serializable: true,
      revision: revision ?? 0,
    },
    { signal },
  );
  ports.budget.countKeysVisited(count);
  const at = revision ?? header?.revision ?? 0;
  const extent = { keys: count, revision: at, bytes: count * keyBytes };
  if (!readsValues(options) || count === 0) {
    return extent;
  }
  const bound = isConfirmed && isLargeRead(extent) ? await findBytesBound(ports, signal) : undefined;
  if (bound !== undefined && Number.isFinite(bound)) {
    return { ...extent, bytes: bound, isUpperBound: true };
  }
  const bytes = await estimateValueBytes({ ...options, revision: at }, revision !== undefined, {
    ...ports,
    signal,
  });
  return { ...extent, ...(await limitEstimate(extent.bytes + bytes, ports, signal)) };
}

/** Estimates the bytes of all values. Samples each directory, because neighbours are alike. */
export async function estimateValueBytes(
  { prefix, revision }: Pick<SearchOptions, 'prefix' | 'revision'>,
  isPast: boolean,
  ports: UsagePorts,
): Promise<number> {
  const depth = prefix === '' ? 2 : 1;
  const query = { by: 'prefix', prefix, separator: defaultSeparator, depth, revision, isPast } as const;
  return estimateRoughly(await surveyUsage(query, ports), isPast, ports);
}

/** Longest run before the search yields to the event loop. */
const sliceMs = 8;
/** Reading the clock takes longer than searching a small value. */
const keysPerClockRead = 16;

/** Searches every key below a prefix, page by page. Its memory does not grow with the number of keys. */
export class KeySearch {
  readonly #options: SearchOptions;
  readonly #matches: KeyMatcher;
  readonly #scan: KeyScan;
  readonly #best: BestMatches<KeyMatch>;
  readonly #similar: { readonly matches: KeyMatcher; readonly best: BestMatches<KeyMatch> } | undefined;
  readonly #damage: DamageFinder | undefined;
  readonly #unreadable = new UnreadableTally();
  #probe: RegistryProbe | undefined;
  readonly #of: number;
  readonly #ports: ListingPorts;

  /** @throws PatternError when the regular expression is not valid */
  constructor(options: SearchOptions, extent: SearchExtent, ports: ListingPorts) {
    const { prefix, mode, pattern, damage, revision, kept, similarKept } = options;
    this.#options = options;
    this.#matches = keyMatcher(mode, pattern);
    this.#best = new BestMatches(kept);
    this.#similar =
      similarKept === undefined
        ? undefined
        : { matches: keyMatcher('similar', pattern), best: new BestMatches(similarKept) };
    this.#damage = damage === undefined ? undefined : new DamageFinder(damage.roots);
    this.#of = extent.keys;
    this.#ports = ports;
    const isPast = revision !== undefined;
    const start = { prefix, revision: extent.revision, isPast };
    this.#scan = new KeyScan({ ...start, withValues: readsValues(options) }, ports);
  }

  get report(): SearchReport {
    const { scanned, cost, revision, shifts, position, done } = this.#scan;
    const isDone = done && !this.#isShort;
    const { count } = this.#unreadable;
    return {
      ...(count === 0 ? {} : { unreadable: { count, text: this.#unreadable.describe('value') } }),
      searched: scanned,
      of: this.#of,
      matchCount: this.#best.count,
      cost,
      revision,
      shifts,
      position,
      isDone,
    };
  }

  /**
   * True when the search has read a different number of keys than were counted at the same revision. It is
   * incomplete.
   */
  get #isShort(): boolean {
    const { done, shifts, scanned } = this.#scan;
    return done && shifts.length === 0 && scanned !== this.#of;
  }

  /** Lists the best matches so far, the best first. */
  listRanked(): readonly KeyMatch[] {
    return this.#best.listRanked();
  }

  /** Lists the most similar keys, once it is certain that no key matches. */
  listSimilar(): readonly KeyMatch[] {
    const { isDone, matchCount } = this.report;
    return (isDone && matchCount === 0 && this.#similar?.best.listRanked()) || [];
  }

  /**
   * Searches the next page. @returns its matches. Rejects with the errors of the range, and can then be
   * called again.
   */
  async searchPage(signal?: AbortSignal): Promise<readonly KeyMatch[]> {
    const page = await this.#scan.nextPage(signal);
    const matchesValue = this.#createValueMatcher();
    const found: KeyMatch[] = [];
    let untilMs = this.#ports.nowMs() + sliceMs;
    for (const [index, kv] of page.entries()) {
      const match = this.#fits(kv, matchesValue);
      if (match !== undefined && (match.damage === undefined || (await this.#isKept(kv, signal)))) {
        found.push(match);
      } else if (found.length === 0 && this.#best.count === 0) {
        this.#keepIfSimilar(kv);
      }
      if (index % keysPerClockRead === 0 && this.#ports.nowMs() >= untilMs) {
        await this.#ports.pause?.();
        untilMs = this.#ports.nowMs() + sliceMs;
      }
    }
    for (const match of found) {
      this.#best.add(match);
    }
    if (this.#isShort) {
      throw new UnreadableRangeError(
        `${formatCount(this.#of, 'key')} were counted, but ${formatNumber(this.#scan.scanned)} were read: search again.`,
      );
    }
    return found;
  }

  /** An application may store anything. A failed probe counts the value as unreadable: its page cannot be read again. */
  async #isKept({ key, value }: KeyValue, signal: AbortSignal | undefined): Promise<boolean> {
    const revision = this.#options.revision ?? 0;
    this.#probe ??= new RegistryProbe({
      range: (request) => this.#ports.range({ ...request, revision }, { signal }),
    });
    try {
      return await this.#probe.isKept(fromBytes(key), value, this.#damage?.roots);
    } catch (error) {
      this.#probe = undefined;
      this.#unreadable.add(`its owner is unknown: ${explainError(error)}`);
      return false;
    }
  }

  /** A matcher serves one page, because a buffer may get other contents later. Undefined if any value matches. */
  #createValueMatcher(): ValueMatcher | undefined {
    const { value, ignoresJsonLayout } = this.#options;
    return value && (ignoresJsonLayout ? createJsonMatcher(value) : createViewSearch(value));
  }

  #keepIfSimilar(kv: KeyValue): void {
    const score = this.#similar?.matches(fromBytes(kv.key));
    if (score !== undefined) {
      this.#similar?.best.add(toMatch(kv, score));
    }
  }

  #fits(kv: KeyValue, matchesValue: ValueMatcher | undefined): KeyMatch | undefined {
    const { value } = kv;
    if (matchesValue?.(bufferOf(value)) === false) {
      this.#countIfUnreadable(kv);
      return undefined;
    }
    const key = fromBytes(kv.key);
    const score = this.#matches(key);
    if (score === undefined) {
      return undefined;
    }
    if (this.#damage === undefined) {
      return toMatch(kv, score);
    }
    const damage = this.#damage.find(key, value) ?? this.#options.damage?.findMore?.(key, value);
    if (damage === undefined && isEncrypted(value)) {
      this.#countIfUnreadable(kv);
    }
    return damage === undefined ? undefined : { ...toMatch(kv, score), damage };
  }

  #countIfUnreadable({ key, value }: KeyValue): void {
    const reason = explainOpaqueValue(value);
    if (reason !== undefined && this.#matches(fromBytes(key)) !== undefined) {
      this.#unreadable.add(reason);
    }
  }
}

/** The names of this many keys take about 3 MB and 150 requests. */
export const cheapKeysMax = 50_000;

/** Bytes of values that the member may load from its database, page by page, without sending them. */
const loadedBytesMax = 256_000_000;

/**
 * Decides whether a search may run without asking.
 * Values count even in a search of names, because etcd answers a keys-only range by loading each value and
 * dropping it. The database's size is an upper bound. A larger database may hold mostly old versions, so its
 * values are sampled.
 */
export async function isCheapSearch(
  options: SearchOptions,
  { keys, bytes, revision }: SearchExtent,
  ports: ListingPorts,
  signal: AbortSignal,
): Promise<boolean> {
  if (keys > cheapKeysMax || isLargeRead({ bytes })) {
    return false;
  }
  if (keys === 0 || readsValues(options) || !ports.budget.isPaced) {
    return true;
  }
  const bound = await findBytesBound(ports, signal);
  const isPast = options.revision !== undefined;
  return (
    bound <= loadedBytesMax ||
    (await estimateValueBytes({ ...options, revision }, isPast, { ...ports, signal })) <= loadedBytesMax
  );
}
