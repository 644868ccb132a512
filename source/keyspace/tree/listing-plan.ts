import { type ByteString, endOfKeys, keyAfter, prefixEnd } from '../../base/bytes/byte-string.js';
import { childOf } from './child.js';
import type { Discovery, FoundKey } from './discovery.js';
import {
  chooseLimit,
  chooseNextPage,
  countNumbers,
  countPartsOfPages,
  Estimates,
  pageMax,
  pageMin,
} from './estimates.js';
import { hasDirectories, type Layout, layoutSpans } from './layout.js';
import {
  Account,
  type FoundDirectory,
  isPostponed,
  type LeafFound,
  type ListingPart,
  newPart,
  nothing,
  reportDiscovery,
  setInFlight,
} from './part.js';
import { findNumberedSpans, isHash, partition, type Span, type Stretch, startSpans } from './partition.js';

export interface Region {
  /** The directory's path; empty for the root. */
  readonly prefix: ByteString;
  /** Empty: every key is its own child. */
  readonly separator: ByteString;
  /** Narrows a listing without a separator to these keys. */
  readonly span?: Span;
  /** Number of keys to list, when it is known. */
  readonly total?: number | undefined;
  /**
   * Reports directories with their first keys. This reads one key of each directory that would only be
   * counted.
   */
  readonly withFirstKeys?: boolean;
}

/** A request for the first `limit` keys of [from, to), and for the count of all its keys. */
export interface RangeSpec {
  readonly from: ByteString;
  readonly to: ByteString;
  /** 0: only count the keys, which is cheaper. */
  readonly limit: number;
}

export interface RangeResult {
  /** The first keys in byte order, at most `limit`. */
  readonly keys: readonly FoundKey[];
  /** Number of all keys in the range. The server visits each of them. */
  readonly count: number;
}

export interface RangeQuery {
  readonly range: RangeSpec;
  /** undefined for the query that checks the layout. */
  readonly part: ListingPart | undefined;
  /** Probable number of keys that the server visits. */
  readonly visits: number;
  /** Probable number of keys that the server sends. */
  readonly keys: number;
}

/** A directory with at most this many keys is simply read in pages. */
const smallMax = 2_000;
/** The maximum number of children that wait in memory because earlier children are not known yet. */
const aheadMax = 2_000;
/** Probable share of the limit that is sent when the remaining keys mostly belong to the child before. */
const restShare = 0.1;

/**
 * Plans the requests that find the children of a directory. It does no I/O: `takeQueries` returns the next
 * queries, `applyResult` takes a response, and `takeDiscoveries` returns the children that are known by
 * then.
 *
 * Each query is about one stretch of the directory. Queries can run concurrently and complete in any
 * order; children are still reported in byte order. A response has the first child of its stretch, and
 * the count of all keys in it. The plan then divides the rest of the stretch where siblings may begin. So the
 * server visits each level of names about once, and the counts of directories follow from totals. All results
 * must be from one revision. When the revision changes, call `forgetTotals` first.
 */
export class ListingPlan {
  readonly #region: Region;
  readonly #layout: Layout | undefined;
  #parts: ListingPart[] = [];
  /** Directories that need a count of their own, because their account was dropped. */
  #recounts: ListingPart[] = [];
  readonly #estimates = new Estimates();
  #layoutProbe: RangeQuery | undefined;
  #isProbeInFlight = false;
  /** Counts that became known after their directories were reported. */
  #settled: Discovery[] = [];

  constructor(region: Region, layout: Layout | undefined) {
    this.#region = region;
    const { prefix, separator, total } = region;
    this.#layout = layout !== undefined && hasDirectories(layout, separator) ? layout : undefined;
    if (total !== undefined && total <= smallMax) {
      const account = new Account(undefined, total, 0, 1);
      this.#parts = [newPart(region.span ?? { from: prefix, to: prefixEnd(prefix) }, account, pageMax)];
    } else if (this.#layout?.sign !== undefined) {
      const from = prefix + this.#layout.sign;
      this.#layoutProbe = {
        range: { from, to: prefixEnd(from), limit: 1 },
        part: undefined,
        visits: 0,
        keys: 1,
      };
    } else {
      this.#begin(this.#layout);
    }
    this.takeDiscoveries();
  }

  /** True when every child is reported and counted. */
  get done(): boolean {
    return this.#layoutProbe === undefined && this.#parts.length === 0 && this.#recounts.length === 0;
  }

  /** Children with a smaller path than this are reported. All others are not. */
  get frontier(): ByteString {
    if (this.#layoutProbe !== undefined) {
      return this.#region.prefix;
    }
    const [first] = this.#parts;
    if (first === undefined) {
      return endOfKeys;
    }
    return first.counts === undefined ? first.from : first.to;
  }

  /**
   * Yields the next queries. Each one counts as in flight when it is taken. Ends when a response is needed
   * first.
   */
  *takeQueries(): Generator<RangeQuery, void, void> {
    if (this.#layoutProbe !== undefined) {
      if (this.#isProbeInFlight) {
        return;
      }
      this.#isProbeInFlight = true;
      yield this.#layoutProbe;
      return;
    }
    for (const part of this.#nextParts()) {
      setInFlight(part, true);
      yield this.#createQuery(part);
    }
  }

  /** Withdraws a query that has no result, so that it is retried. */
  withdrawQuery({ part }: RangeQuery): void {
    if (part === undefined) {
      this.#isProbeInFlight = false;
    } else {
      setInFlight(part, false);
    }
  }

  /** Takes the response to a query. Then call `takeDiscoveries`. */
  applyResult({ part }: RangeQuery, result: RangeResult): void {
    if (part === undefined) {
      this.#layoutProbe = undefined;
      this.#begin(result.count > 0 ? this.#layout : undefined);
      return;
    }
    setInFlight(part, false);
    part.isDone = true;
    if (part.account === undefined) {
      this.#estimates.addUnknownPart(result.count);
    }
    this.#settle(part.account?.deductKeys(result.count));
    if (part.counts === undefined) {
      this.#take(part, result);
    } else {
      this.#count(part, part.counts, result.count);
    }
  }

  #count(part: ListingPart, directory: FoundDirectory, count: number): void {
    directory.count = count;
    this.#settle(directory);
    this.#recounts = this.#recounts.filter((each) => each !== part);
  }

  /** Drops all totals, because the keys have changed since they were counted. */
  forgetTotals(): void {
    for (const part of this.#parts) {
      const directory = part.account?.directory;
      if (directory !== undefined && directory.count === undefined) {
        this.#recount(directory);
      }
      part.account = undefined;
    }
  }

  #recount(directory: FoundDirectory): void {
    if (this.#recounts.some(({ counts }) => counts === directory)) {
      return;
    }
    const span = { from: directory.path, to: prefixEnd(directory.path) };
    this.#recounts.push(newPart(span, undefined, 0, directory));
  }

  #begin(layout: Layout | undefined): void {
    const { prefix, span, separator, total } = this.#region;
    const spans = layout === undefined ? startSpans(prefix, span) : layoutSpans(prefix, layout);
    const account = total === undefined ? undefined : new Account(undefined, total, 0, spans.length);
    this.#parts = spans.map((each) => newPart(each, account, separator === '' ? pageMin : 0));
  }

  /** Yields the parts to query next, until enough children wait to be reported. */
  *#nextParts(): Generator<ListingPart, void, void> {
    const gaps: ListingPart[] = [];
    let ahead = 0;
    for (const part of this.#parts) {
      ahead += part.found.length;
      if (ahead > aheadMax) {
        break;
      }
      if (part.isDone || part.isInFlight || part.account?.unread === 0) {
        continue;
      }
      if (part.isGap) {
        gaps.push(part);
      } else if (!isPostponed(part)) {
        yield part;
      }
    }
    // Responses that are still to come may show that a gap is empty.
    for (const part of gaps) {
      if (ahead > aheadMax || (part.account?.inFlight ?? 0) === 0) {
        yield part;
      }
    }
    for (const part of this.#recounts) {
      if (!part.isInFlight) {
        yield part;
      }
    }
  }

  #createQuery(part: ListingPart): RangeQuery {
    const { from, to, account, page, known, counts } = part;
    const atMost = account?.unread;
    const visits =
      atMost === undefined ? this.#estimates.unknownVisits : atMost / Math.max(1, account?.uncounted ?? 1);
    const isCounted = known !== undefined || counts !== undefined;
    const limit = !isCounted
      ? chooseLimit(atMost, visits, page)
      : known !== undefined && this.#region.withFirstKeys === true
        ? 1
        : 0;
    const isRest = page === 0 && atMost !== undefined && atMost < 2 * this.#estimates.childKeys;
    return { range: { from, to, limit }, part, visits, keys: isRest ? limit * restShare : limit };
  }

  /** Takes the children in a response, and divides the rest of the part. */
  #take(part: ListingPart, { keys, count }: RangeResult): void {
    if (part.known !== undefined) {
      if (count > 0) {
        part.found = [this.#directory(part.known, count, keys[0]?.key)];
        this.#estimates.addChildCount(count);
      }
      return;
    }
    const isWhole = keys.length >= count;
    const { path, open, closed } = this.#takeKeys(part, keys, isWhole);
    if (isWhole) {
      return;
    }
    const isLone = open !== undefined && part.found.length === 1;
    const childKeys = isLone ? this.#estimates.childKeys : keys.length / part.found.length;
    const page = chooseNextPage(childKeys, keys.length);
    this.#leave(part, { path, open, count: count - closed, seen: keys.length - closed, page });
  }

  /**
   * Finds the children of the keys in a response. @returns the path of the last one, the last one itself if it
   * may have more keys (`open`), and the number of keys in all others (`closed`)
   */
  #takeKeys(
    part: ListingPart,
    keys: readonly FoundKey[],
    isWhole: boolean,
  ): { readonly path: ByteString; readonly open: FoundDirectory | undefined; readonly closed: number } {
    const children: (LeafFound | FoundDirectory)[] = [];
    part.found = children;
    let path = part.from;
    let at = 0;
    for (let found = keys[0]; found !== undefined; found = keys[at]) {
      const child = childOf(this.#region.prefix, found.key, this.#region.separator);
      path = child.path;
      const start = at;
      at += 1;
      if (!child.directory) {
        children.push({ kind: 'leaf', found });
        continue;
      }
      while (keys[at]?.key.startsWith(path) === true) {
        at += 1;
      }
      const directory = this.#directory(path, undefined, found.key);
      children.push(directory);
      if (!isWhole && at === keys.length) {
        return { path, open: directory, closed: start };
      }
      this.#close(directory, at - start);
    }
    return { path, open: undefined, closed: at };
  }

  #directory(path: ByteString, count: number | undefined, firstKey: ByteString | undefined): FoundDirectory {
    const isWanted = firstKey !== undefined && this.#region.withFirstKeys === true;
    return { kind: 'directory', path, count, isReported: false, ...(isWanted && { firstKey }) };
  }

  #close(directory: FoundDirectory, count: number): void {
    directory.count = count;
    this.#estimates.addChildCount(count);
  }

  /** Divides the rest of a part, after the last child of a response. */
  #leave(part: ListingPart, { path, open, count, seen, page }: Leftover): void {
    const from = open === undefined ? keyAfter(path) : prefixEnd(path);
    if (from >= part.to) {
      if (open !== undefined) {
        this.#close(open, count);
      }
      return;
    }
    const { prefix, separator } = this.#region;
    const remainder = { prefix, separator, path, from, to: part.to };
    const unread = count - seen;
    const numbers =
      page > 0 || open === undefined ? undefined : findNumberedSpans(remainder, countNumbers(unread));
    const most =
      page > 0
        ? countPartsOfPages(unread)
        : this.#estimates.countParts(unread, isHash(path.slice(prefix.length)));
    if (numbers === undefined) {
      const spans = partition(remainder, most);
      this.#insert(part, spans, new Account(open, count, seen, spans.length), page);
      return;
    }
    const { stretches, end } = numbers;
    const others = end < part.to ? partition({ ...remainder, from: end }, most) : [];
    // The child is counted together with its siblings, so that the sum shows when nothing is between them.
    const all = [{ from: path, to: from }, ...stretches, ...others];
    this.#insert(part, all, new Account(undefined, count, 0, all.length), 0, open);
  }

  /** Inserts parts after another part. @param counts the directory that the first new part counts */
  #insert(
    after: ListingPart,
    stretches: readonly Stretch[],
    account: Account,
    page: number,
    counts?: FoundDirectory,
  ): void {
    const parts = stretches.map((each, index) =>
      newPart(each, account, page, index === 0 ? counts : undefined, counts !== undefined),
    );
    this.#parts.splice(this.#parts.indexOf(after) + 1, 0, ...parts);
  }

  /**
   * Takes the final count of a directory. If the directory was reported without it, the count is reported
   * later.
   */
  #settle(directory: FoundDirectory | undefined): void {
    if (directory?.count === undefined) {
      return;
    }
    const { path, count, isReported } = directory;
    this.#estimates.addChildCount(count);
    if (isReported) {
      this.#settled.push({ kind: 'counted', path, count });
    }
  }

  /** Returns the children that can be reported in order now, and new counts of earlier children. */
  takeDiscoveries(): readonly Discovery[] {
    const discoveries: Discovery[] = [];
    let passed = 0;
    for (const part of this.#parts) {
      for (const each of part.found) {
        discoveries.push(reportDiscovery(each));
      }
      part.found = nothing;
      if (!part.isDone && (part.isInFlight || part.account?.unread !== 0)) {
        break;
      }
      if (!part.isDone) {
        this.#settle(part.account?.deductKeys(0));
      }
      passed += 1;
    }
    this.#parts.splice(0, passed);
    const counted = this.#settled;
    this.#settled = [];
    return [...discoveries, ...counted];
  }
}

/** The rest of a part after a response: unsent keys of the last child, and everything after it. */
interface Leftover {
  readonly path: ByteString;
  /** The last child, when it is a directory that may have more keys. */
  readonly open: FoundDirectory | undefined;
  readonly count: number;
  /** Number of these keys that were sent. */
  readonly seen: number;
  readonly page: number;
}
