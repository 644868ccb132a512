// Runs both searches for keys: through the loaded ones, and on the server.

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
import type { KeyTree } from '../tree.js';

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

type Dispatch = (event: KeysEvent) => void;

interface Candidate {
  readonly path: ByteString;
  readonly isDirectory: boolean;
}

function* listCandidates(tree: KeyTree): Generator<Candidate> {
  for (const { children } of tree.directories.values()) {
    for (const { leaf, directory } of children) {
      if (leaf !== undefined) {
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

  /** Searches the loaded keys, and stops the previous search. */
  start(text: string, tree: KeyTree, dispatch: Dispatch): void {
    this.stop();
    this.#next(keyMatcher('fuzzy', text), listCandidates(tree), dispatch);
  }

  stop(): void {
    this.#cancel();
    this.#cancel = () => {};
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

  /** Starts a search on the server, or continues the one that was interrupted. */
  async searchAll(
    { wide, extent, goesOn }: Extract<KeysEffect, { type: 'search-all' }>,
    dispatch: Dispatch,
  ): Promise<void> {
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
    this.stop();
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

  #next(matches: KeyMatcher, from: Generator<Candidate>, dispatch: Dispatch): void {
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
      this.#cancel = this.#services.after(0, () => this.#next(matches, from, dispatch));
    }
    dispatch({ type: 'search-found', found, searched, isDone });
  }
}
