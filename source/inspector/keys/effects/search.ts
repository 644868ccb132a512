import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { describeReadingCost } from '../../../keyspace/search/describe-usage.js';
import { KeySearch, measureExtent } from '../../../keyspace/search/key-search.js';
import { type KeyMatcher, keyMatcher } from '../../../keyspace/search/matcher.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { Ticker } from '../../effects/ticker.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';
import { matchesMax, requestOf, type SearchMatch, type WideSearch } from '../search.js';
import { isSmall, type KeyTree, loadedKeys, smallKeyspaceMax, totalKeys } from '../tree.js';

/**
 * Longest slice of a search through loaded keys, in milliseconds and in keys. Then key presses and the screen
 * have their turn.
 */
const sliceMs = 8;
const atOnce = 5_000;
/** Keys between two checks of the clock. */
const keysPerClockCheck = 250;
/** Time between two reports to the screen, in milliseconds. */
const reportMs = 150;
const namesWaitMs = 2_000;

type Dispatch = (event: KeysEvent) => void;
type EffectOf<Type> = Extract<KeysEffect, { type: Type }>;

interface Candidate {
  readonly path: ByteString;
  readonly isDirectory: boolean;
}

/** @param names all keys of the keyspace, if they were read. They replace the loaded keys. */
function* listCandidates(tree: KeyTree, names?: readonly ByteString[]): Generator<Candidate> {
  yield* (names ?? []).map((path) => ({ path, isDirectory: false }));
  for (const { children } of tree.directories.values()) {
    for (const { leaf, directory } of children) {
      if (leaf !== undefined && names === undefined) {
        yield { path: leaf.key, isDirectory: false };
      }
      if (directory !== undefined) {
        yield { path: directory.path, isDirectory: true };
      }
    }
  }
}

/**
 * Searches the loaded keys slice by slice, or the keys on the server page by page, and reports the matches.
 */
export class KeysSearchRun {
  readonly #services: Services;
  readonly #ports: ListingPorts;
  /** Prefixes at which Kubernetes API servers keep their objects. */
  readonly #roots: readonly ByteString[];
  #cancel: () => void = () => {};
  #job: KeySearch | undefined;
  /** The keys of a small keyspace. They are read once for each search, not for each typed character. */
  #names: Promise<readonly ByteString[] | undefined> | undefined;

  constructor(services: Services, ports: ListingPorts) {
    this.#services = services;
    this.#roots = likelyRoots(services.registryRoot);
    const { kv } = getDecryptingClient(services);
    this.#ports = {
      ...ports,
      range: (request, options) => kv.range(request, options),
      stream: (request, options) => kv.rangeStream(request, options),
    };
  }

  /** Searches all keys of a small keyspace, or else the loaded keys. Stops the previous search. */
  async start({ text, tree, revision }: EffectOf<'search-keys'>, dispatch: Dispatch): Promise<void> {
    const signal = this.#begin();
    const isLoaded = loadedKeys(tree) === totalKeys(tree);
    if (isSmall(tree) && !isLoaded) {
      this.#names ??= this.#readNames(revision).catch(() => undefined);
    }
    // If the read fails or is slow, the loaded keys are searched, and the pane says so.
    const timeOut = () =>
      new Promise<undefined>((end) => this.#services.after(namesWaitMs, () => end(undefined)));
    const names = this.#names && (await Promise.race([this.#names, timeOut()]));
    if (!signal.aborted) {
      this.#next(
        keyMatcher('filter', text),
        listCandidates(tree, names),
        isLoaded || names !== undefined,
        dispatch,
      );
    }
  }

  stop(): void {
    this.#cancel();
    this.#names = undefined;
  }

  async #readNames(revision: number | undefined): Promise<readonly ByteString[] | undefined> {
    const { signal } = this.#services;
    const all = { prefix: '', mode: 'exact', pattern: '', value: undefined, revision, kept: 1 } as const;
    const extent = await measureExtent(all, this.#ports, signal);
    if (extent.keys > smallKeyspaceMax) {
      return undefined;
    }
    const job = new KeySearch(all, extent, this.#ports);
    const names: ByteString[] = [];
    while (!job.report.isDone) {
      names.push(...(await job.searchPage(signal)).map(({ path }) => path));
    }
    return names;
  }

  /** Finds out what a search on the server costs. */
  async plan(wide: WideSearch, dispatch: Dispatch): Promise<void> {
    const signal = this.#begin();
    try {
      const extent = await measureExtent(requestOf(wide, this.#roots), this.#ports, signal);
      if (signal.aborted) {
        return;
      }
      const cost = describeReadingCost(extent.keys, extent.bytes, this.#ports.budget);
      dispatch({ type: 'search-planned', extent, cost });
    } catch (error) {
      if (!signal.aborted) {
        dispatch({ type: 'search-failed', reason: explainError(error) });
      }
    }
  }

  /** Starts a search on the server, or continues the interrupted search. */
  async searchAll({ wide, extent, goesOn }: EffectOf<'search-all'>, dispatch: Dispatch): Promise<void> {
    const signal = this.#begin();
    const job = goesOn ? this.#job : undefined;
    const running = job ?? new KeySearch(requestOf(wide, this.#roots), extent, this.#ports);
    this.#job = running;
    const ticker = new Ticker(this.#services, reportMs, () => this.#report(running, dispatch));
    try {
      while (!running.report.isDone && !signal.aborted) {
        await running.searchPage(signal);
        ticker.schedule();
      }
      ticker.runNow();
    } catch (error) {
      ticker.runNow();
      if (!signal.aborted) {
        dispatch({ type: 'search-failed', reason: explainError(error) });
      }
    }
  }

  #begin(): AbortSignal {
    this.#cancel();
    const stop = new AbortController();
    this.#cancel = () => stop.abort();
    return AbortSignal.any([stop.signal, this.#services.signal]);
  }

  #report(job: KeySearch, dispatch: Dispatch): void {
    if (this.#services.signal.aborted) {
      return;
    }
    const matches = job
      .listRanked()
      .map(({ path, score, damage }) => ({ path, score, damage, isDirectory: false }));
    dispatch({
      type: 'search-progressed',
      matches: matches.slice(0, matchesMax),
      report: job.report,
    });
  }

  #next(matches: KeyMatcher, from: Generator<Candidate>, isWhole: boolean, dispatch: Dispatch): void {
    const found: SearchMatch[] = [];
    let searched = 0;
    let isDone = false;
    const endMs = this.#services.nowMs() + sliceMs;
    for (let looked = 0; looked < atOnce; looked += 1) {
      if (looked % keysPerClockCheck === 0 && this.#services.nowMs() > endMs) {
        break;
      }
      const { value, done } = from.next();
      if (done === true) {
        isDone = true;
        break;
      }
      if (!value.isDirectory) {
        searched += 1;
      }
      const score = matches(value.path);
      if (score !== undefined) {
        found.push({ ...value, score });
      }
    }
    if (!isDone) {
      this.#cancel = this.#services.after(0, () => this.#next(matches, from, isWhole, dispatch));
    }
    dispatch({ type: 'search-found', found, searched, isDone, isWhole });
  }
}
