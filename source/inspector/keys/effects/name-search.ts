// The search that follows each typed character. It matches names in memory.

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { KeyScan } from '../../../etcd/ranges/key-scan.js';
import { BestMatches } from '../../../keyspace/search/best-matches.js';
import { cheapKeysMax, isCheapSearch } from '../../../keyspace/search/key-search.js';
import { keyMatcher } from '../../../keyspace/search/matcher.js';
import { limitPorts, measureReadableExtent } from '../../../keyspace/search/readable-extent.js';
import type { FoundKey } from '../../../keyspace/tree/discovery.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import type { Leaf } from '../children.js';
import { describeChild, findCandidate, leafText } from '../row-detail.js';
import { type Coverage, matchesMax, type SearchMatch, type SearchProgress, similarMax } from '../search.js';
import type { KeysEffect } from '../state.js';
import { type KeyTree, loadedKeys, totalKeys } from '../tree.js';

type Request = Extract<KeysEffect, { type: 'search-keys' }>;
type Report = (progress: SearchProgress) => void;

/** Longest run before key presses and the screen have their turn, in milliseconds. */
const sliceMs = 8;
const keysPerClockCheck = 250;
/** Each report draws a frame, which costs more than a slice. */
const slicesPerReport = 10;

/** The keys that were read for the search, in addition to the loaded keys. */
interface Names {
  readonly coverage: Coverage;
  readonly keys?: readonly FoundKey[];
}

interface Candidate extends Pick<SearchMatch, 'path' | 'isDirectory'> {
  readonly found?: FoundKey | Leaf;
  /** Returns the place in a lock, or the field by which the tree is sorted. */
  readonly getDetail: () => string;
}

function* listCandidates({ directories, sortedBy }: KeyTree, { keys }: Names): Generator<Candidate> {
  const loaded = new Map<ByteString, Candidate>();
  for (const parent of directories.values()) {
    for (const child of parent.children) {
      const { leaf, directory, name } = child;
      const getDetail = () => {
        const place = findCandidate(parent, name);
        return place === undefined && sortedBy === 'name' ? '' : describeChild(child, place, sortedBy)[0];
      };
      const candidate = leaf && { path: leaf.key, isDirectory: false, found: leaf, getDetail };
      if (candidate !== undefined && keys === undefined) {
        yield candidate;
      } else if (candidate !== undefined) {
        loaded.set(candidate.path, candidate);
      }
      if (directory !== undefined) {
        yield { path: directory.path, isDirectory: true, getDetail };
      }
    }
  }
  for (const found of keys ?? []) {
    const getDetail = () => (sortedBy === 'name' ? '' : leafText(found, sortedBy));
    yield loaded.get(found.key) ?? { path: found.key, isDirectory: false, found, getDetail };
  }
}

const toMatch = ({ path, isDirectory, found }: Candidate, score: number): SearchMatch => ({
  path,
  isDirectory,
  score,
  leaf: found && { changedMs: 0, ...found },
});

/** Returns undefined if the tree does not tell, and the server must be asked. */
function findCoverage(tree: KeyTree): Names | undefined {
  const total = totalKeys(tree);
  if (total === loadedKeys(tree)) {
    return { coverage: { kind: 'whole' } };
  }
  return (total ?? 0) > cheapKeysMax ? { coverage: { kind: 'expensive' } } : undefined;
}

/** One search from `/` until it is closed. It reads the names at most once. */
export class NameSearch {
  readonly #ports: ListingPorts;
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal;
  #reading: Promise<Names> | undefined;
  #names: Names | undefined;

  constructor(ports: ListingPorts, sessionEnd: AbortSignal) {
    this.#ports = ports;
    this.#signal = AbortSignal.any([this.#stop.signal, sessionEnd]);
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Reports the matches among the loaded keys at once, and among all keys when their names have arrived. */
  async find(request: Request, signal: AbortSignal, report: Report): Promise<void> {
    let names = this.#names ?? findCoverage(request.tree);
    if (names === undefined) {
      this.#reading ??= this.#read(request.revision).catch((error) => ({
        coverage: { kind: 'failed', reason: explainError(error) },
      }));
      await this.#match(request, { coverage: { kind: 'reading' } }, signal, report);
      names = await this.#reading;
      this.#names = names;
    }
    await this.#match(request, names, signal, report);
  }

  async #read(revision: number | undefined): Promise<Names> {
    const all = { prefix: '', mode: 'exact', pattern: '', value: undefined, revision, kept: 1 } as const;
    const extent = await measureReadableExtent(all, this.#ports, this.#signal);
    const ports = limitPorts(this.#ports, extent);
    if (!(await isCheapSearch(all, extent, ports, this.#signal))) {
      return { coverage: { kind: 'expensive' } };
    }
    const start = {
      prefix: '',
      revision: extent.revision,
      isPast: revision !== undefined,
    };
    const scan = new KeyScan({ ...start, withValues: false }, ports);
    const pages: (readonly FoundKey[])[] = [];
    while (!scan.done) {
      this.#signal.throwIfAborted();
      pages.push(await scan.next(this.#signal));
    }
    return scan.shifts.length === 0 && scan.scanned < extent.keys
      ? { coverage: { kind: 'failed', reason: 'The member sent fewer keys than it counted.' } }
      : { coverage: { kind: 'whole', ...(extent.only && { only: extent.only }) }, keys: pages.flat() };
  }

  async #match({ text, tree }: Request, names: Names, signal: AbortSignal, report: Report): Promise<void> {
    const { coverage } = names;
    const matches = keyMatcher('filter', text);
    const best = new BestMatches<SearchMatch>(matchesMax);
    const resembles = coverage.kind === 'whole' ? keyMatcher('similar', text) : undefined;
    const similar = new BestMatches<SearchMatch>(similarMax);
    let [searched, directoryCount, slices] = [0, 0, 0];
    const send = (isDone: boolean) => {
      const listed = (isDone && best.count === 0 ? similar : best).listRanked();
      report({ matches: listed, matchCount: best.count, directoryCount, searched, isDone, coverage });
    };
    let untilMs = this.#ports.nowMs() + sliceMs;
    for (const candidate of listCandidates(tree, names)) {
      if (signal.aborted) {
        return;
      }
      const { path, isDirectory, getDetail } = candidate;
      searched += Number(!isDirectory);
      const shown: { detail?: string } = {};
      const score = matches(path, () => {
        shown.detail ??= getDetail();
        return shown.detail;
      });
      if (score !== undefined) {
        directoryCount += Number(isDirectory);
        best.add({ ...toMatch(candidate, score), ...shown });
      }
      const similarity = best.count === 0 ? resembles?.(path) : undefined;
      if (similarity !== undefined) {
        similar.add({ ...toMatch(candidate, similarity), isSimilar: true });
      }
      if (searched % keysPerClockCheck === 0 && this.#ports.nowMs() > untilMs) {
        if (slices % slicesPerReport === 0) {
          send(false);
        }
        slices += 1;
        await this.#ports.pause?.();
        untilMs = this.#ports.nowMs() + sliceMs;
      }
    }
    if (!signal.aborted) {
      send(coverage.kind !== 'reading');
    }
  }
}
