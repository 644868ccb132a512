import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { describeReadingCost } from '../../../keyspace/search/describe-usage.js';
import { isCheapSearch, type KeyMatch, KeySearch } from '../../../keyspace/search/key-search.js';
import { limitPorts, measureReadableExtent } from '../../../keyspace/search/readable-extent.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { Ticker } from '../../effects/ticker.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';
import { requestOf, type SearchMatch, type WideSearch } from '../search.js';
import { NameSearch } from './name-search.js';

/** Time between two reports to the screen, in milliseconds. */
const reportMs = 150;

type Dispatch = (event: KeysEvent) => void;
type EffectOf<Type> = Extract<KeysEffect, { type: Type }>;

const toSearchMatch = ({ path, score, damage, ...found }: KeyMatch): SearchMatch => ({
  path,
  score,
  damage,
  isDirectory: false,
  leaf: { ...found, changedMs: 0 },
});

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
  /** These ports do not decrypt, because only names and sizes are read through them. */
  readonly #costPorts: ListingPorts;
  #names: NameSearch | undefined;

  constructor(services: Services, ports: ListingPorts) {
    this.#services = services;
    this.#roots = likelyRoots(services.registryRoot);
    this.#costPorts = ports;
    const { kv } = getDecryptingClient(services);
    this.#ports = {
      ...ports,
      range: (request, options) => kv.range(request, options),
      stream: (request, options) => kv.rangeStream(request, options),
    };
  }

  /** Searches names in memory. Stops the previous search. */
  async start(effect: EffectOf<'search-keys'>, dispatch: Dispatch): Promise<void> {
    const signal = this.#begin();
    if (effect.text !== '') {
      this.#names ??= new NameSearch(this.#costPorts, this.#services.signal);
      await this.#names.find(effect, signal, (progress) => dispatch({ type: 'search-found', progress }));
    }
  }

  stop(): void {
    this.#cancel();
    this.#names?.stop();
    this.#names = undefined;
  }

  /** Finds out what a search on the server costs. */
  async plan(wide: WideSearch, dispatch: Dispatch): Promise<void> {
    const signal = this.#begin();
    try {
      const request = requestOf(wide, this.#roots);
      const extent = await measureReadableExtent(request, this.#ports, signal);
      const isCheap = await isCheapSearch(request, extent, limitPorts(this.#costPorts, extent), signal);
      if (signal.aborted) {
        return;
      }
      const cost = describeReadingCost(extent.keys, extent, this.#ports.budget);
      dispatch({ type: 'search-planned', extent, cost, isCheap });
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
    const running =
      job ?? new KeySearch(requestOf(wide, this.#roots), extent, limitPorts(this.#ports, extent));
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
    const similar = job.listSimilar().map((match) => ({ ...toSearchMatch(match), isSimilar: true }));
    dispatch({
      type: 'search-progressed',
      matches: [...job.listRanked().map(toSearchMatch), ...similar],
      report: job.report,
    });
  }
}
