import { type ByteString, fromBytes, prefixEnd, rangeEnd, toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import type { KvApi } from '../../../etcd/client/api.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import { readDatabaseBytes } from '../../../keyspace/search/database-bytes.js';
import { Budget, ratesFor } from '../../../keyspace/tree/budget.js';
import { countKeys } from '../../../keyspace/tree/count.js';
import { toFoundKey } from '../../../keyspace/tree/discovery.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import { defaultSeparator } from '../../../keyspace/tree/separator.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { BudgetMeter } from '../../effects/budget-meter.js';
import { getSessionPast } from '../../effects/past.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';
import { KeysFeed } from './feed.js';
import { findRegistries, ListingRun } from './listing.js';
import { KeysSearchRun } from './search.js';
import { readSizes } from './sizes.js';
import { KeysUsageRun } from './usage.js';
import { VisibleValuesRun } from './values.js';

type Dispatch = (event: KeysEvent) => void;

/** A directory that the cursor passes faster than this is not read. */
const previewDelayMs = 120;

/** Runs the effects of the Keys pane for one session. All reads of keys share one budget. */
class KeysRuns {
  readonly #services: Services;
  readonly ports: ListingPorts;
  /** Like the listing ports, but responses about the past may be a preview. */
  readonly #treePorts: ListingPorts;
  readonly #roots: readonly ByteString[];
  readonly #listings = new Map<number, ListingRun>();
  readonly #budget: Budget;
  #meter: BudgetMeter | undefined;
  #feed: KeysFeed | undefined;
  #values: VisibleValuesRun | undefined;
  #cancelPreview: (() => void) | undefined;
  #comparison: AbortController | undefined;
  #sizing: AbortController | undefined;
  #generation = 0;
  readonly #search: KeysSearchRun;
  readonly #usage: KeysUsageRun;

  constructor(services: Services) {
    const nowMs = () => services.nowMs();
    const clock = { nowMs, sleep: createSleep(services) };
    this.#budget = new Budget(ratesFor(services.client), clock, () => this.#meter?.recordSpending());
    const past = getSessionPast(services);
    this.#services = services;
    this.#roots = likelyRoots(services.registryRoot);
    const createPorts = (getKv: () => KvApi): ListingPorts => ({
      range: (request, options) => getKv().range(request, options),
      stream: (request, options) => getKv().rangeStream(request, options),
      batch: new RangeBatch({
        range: (request, options) => getKv().range(request, options),
        txn: (request, options) => getKv().txn(request, options),
      }),
      budget: this.#budget,
      readDatabaseBytes: (signal) => readDatabaseBytes(services.client, signal),
      pause: () => new Promise((resolve) => services.after(0, resolve)),
      nowMs,
    });
    this.ports = createPorts(() => past.shownClient.kv);
    this.#treePorts = createPorts(() => past.treeClient.kv);
    this.#search = new KeysSearchRun(services, this.ports);
    this.#usage = new KeysUsageRun(services, { ...this.ports, registryRoots: this.#roots });
  }

  run(effect: KeysEffect, dispatch: Dispatch): void {
    switch (effect.type) {
      case 'follow-changes':
        this.#meter ??= new BudgetMeter(this.#budget, this.#services, (percent) =>
          dispatch({ type: 'budget-used', percent }),
        );
        this.#feed ??= new KeysFeed(this.#services, dispatch);
        return;
      case 'forget-reads':
        this.#generation += 1;
        this.#values?.forget();
        this.#search.stop();
        return;
      case 'list-directory':
        this.#list(effect, dispatch);
        return;
      case 'read-on':
        this.#readOn(effect);
        return;
      case 'stop-listing':
        this.#listings.get(effect.listing)?.stop();
        return;
      case 'forget-listing':
        this.#listings.get(effect.listing)?.stop();
        this.#listings.delete(effect.listing);
        return;
      case 'look-up':
        void this.#dispatchResult(() => this.#lookUp(effect), dispatch);
        return;
      case 'look-for-directory':
        void this.#dispatchResult(() => this.#lookFor(effect), dispatch);
        return;
      case 'count-directory':
        void this.#dispatchResult(() => this.#count(effect), dispatch);
        return;
      case 'show-values':
        this.#values ??= new VisibleValuesRun(this.#services, dispatch);
        this.#values.show(effect);
        return;
      case 'schedule-preview':
        this.#cancelPreview?.();
        this.#cancelPreview = this.#services.after(previewDelayMs, () => dispatch({ type: 'cursor-rested' }));
        return;
      case 'search-keys':
        void this.#search.start(effect, dispatch);
        return;
      case 'plan-search':
        void this.#search.plan(effect.wide, dispatch);
        return;
      case 'search-all':
        void this.#search.searchAll(effect, dispatch);
        return;
      case 'pause-search':
      case 'stop-search':
        this.#search.stop();
        return;
      case 'measure-usage':
        void this.#usage.measure(effect, dispatch);
        return;
      case 'measure-keys':
        void this.#usage.measureKeys(effect, dispatch);
        return;
      case 'compare-marks':
        void this.#compare(effect, dispatch);
        return;
      case 'stop-comparison':
        this.#comparison?.abort();
        return;
      case 'read-sizes':
        this.#readSizes(effect, dispatch);
        return;
      case 'stop-sizing':
        this.#sizing?.abort();
        return;
      case 'stop-usage':
        this.#usage.stop();
    }
  }

  async #compare(effect: Extract<KeysEffect, { type: 'compare-marks' }>, dispatch: Dispatch): Promise<void> {
    this.#comparison?.abort();
    this.#comparison = new AbortController();
    const signal = AbortSignal.any([this.#comparison.signal, this.#services.signal]);
    const { compareMarks } = await import('./compare.js');
    await compareMarks(effect, this.#services, { ...this.ports, signal }, (stage) => {
      if (!signal.aborted) {
        dispatch({ type: 'comparison-advanced', stage });
      }
    });
  }

  #readSizes(effect: Extract<KeysEffect, { type: 'read-sizes' }>, dispatch: Dispatch): void {
    this.#sizing?.abort();
    this.#sizing = new AbortController();
    const signal = AbortSignal.any([this.#sizing.signal, this.#services.signal]);
    void readSizes(effect, { ...this.ports, signal }, dispatch);
  }

  #list(effect: Extract<KeysEffect, { type: 'list-directory' }>, dispatch: Dispatch): void {
    const run = new ListingRun(effect, this.#treePorts, this.#services.signal, dispatch, this.#roots);
    this.#listings.set(effect.listing, run);
    void run.read(effect.children);
    if (effect.path === '' && effect.separator === defaultSeparator) {
      void this.#lookForRegistries(effect, dispatch);
    }
  }

  /**
   * Shows Kubernetes' directories early, because the root's first row has to wait for a count of all keys.
   * Errors are ignored: the listing reports them.
   */
  async #lookForRegistries(
    { listing, revision }: Extract<KeysEffect, { type: 'list-directory' }>,
    dispatch: Dispatch,
  ): Promise<void> {
    try {
      const paths = await findRegistries(this.#roots, revision, this.#treePorts, this.#services.signal);
      if (paths.length > 0) {
        dispatch({ type: 'directories-seen', listing, paths });
      }
    } catch {}
  }

  #readOn({ listing, children, catchUp }: Extract<KeysEffect, { type: 'read-on' }>): void {
    const run = this.#listings.get(listing);
    if (catchUp !== undefined) {
      run?.catchUp(catchUp.revision);
    }
    void run?.read(children);
  }

  async #lookUp(effect: Extract<KeysEffect, { type: 'look-up' }>): Promise<KeysEvent> {
    const { key, literal, isPrefix, revision = 0 } = effect;
    const range = isPrefix === true && { rangeEnd: rangeEnd(prefixEnd(key)), limit: 1 };
    const request = { key: toBytes(key), ...range, revision, keysOnly: true, serializable: true };
    const options = { signal: this.#services.signal };
    let [kv] = (await this.ports.range(request, options)).kvs;
    if (kv === undefined && literal !== undefined && fromBytes(literal) !== key) {
      [kv] = (await this.ports.range({ ...request, key: literal }, options)).kvs;
    }
    return { type: 'looked-up', key, found: kv === undefined ? undefined : toFoundKey(kv) };
  }

  async #lookFor(effect: Extract<KeysEffect, { type: 'look-for-directory' }>): Promise<KeysEvent> {
    const { path, revision } = effect;
    const count = await countKeys(path, revision, this.ports, this.#services.signal);
    return { type: 'directory-looked-for', path, isThere: count > 0 };
  }

  async #count(effect: Extract<KeysEffect, { type: 'count-directory' }>): Promise<KeysEvent> {
    const { path, revision, changedAt } = effect;
    const count = await countKeys(path, revision, this.ports, this.#services.signal);
    return { type: 'directory-counted', path, count, changedAt };
  }

  async #dispatchResult(ask: () => Promise<KeysEvent>, dispatch: Dispatch): Promise<void> {
    const generation = this.#generation;
    try {
      const event = await ask();
      if (generation === this.#generation) {
        dispatch(event);
      }
    } catch (error) {
      if (this.#services.signal.aborted || generation !== this.#generation) {
        return;
      }
      dispatch({ type: 'read-failed', reason: explainError(error), isGone: isCompacted(error) });
    }
  }
}

const keysRuns = perSession((services) => new KeysRuns(services));

/** Ports to read keys through, within the budget that the session shares. */
export const getListingPorts = (services: Services): ListingPorts => keysRuns(services).ports;

/** `pause-search` has no slot, because the last matches of the paused search are still shown. */
export const keysSlots: EffectSlots<KeysEffect> = {
  'search-keys': 'search',
  'plan-search': 'search',
  'search-all': 'search',
  'stop-search': 'search',
  'measure-usage': 'usage',
  'measure-keys': 'usage',
  'stop-usage': 'usage',
  'read-sizes': 'sizes',
  'stop-sizing': 'sizes',
};

export const runKeysEffect: RunEffect<KeysEffect, KeysEvent, Services> = (effect, services, dispatch) => {
  keysRuns(services).run(effect, dispatch);
};
