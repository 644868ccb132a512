import type { Event } from '../../../../proto/generated/mvccpb.js';
import type { WatchMessage } from '../../../etcd/client/api.js';
import { changeFeed } from '../../effects/change-feed.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { Ticker } from '../../effects/ticker.js';
import type { Usage } from '../state.js';
import { measureFillers } from './fillers.js';
import { type KeyChange, KeyCounts, type Scope, toKeyChange } from './key-counts.js';

interface Owner {
  readonly signal: AbortSignal;
  report(usage: Usage): void;
  /** The counts cannot be kept exact. Called at most once, and not before the measurement has ended. */
  onLost(wasExact: boolean): void;
}

/** Each report draws all tiles again. */
const reportMs = 1_000;
const earlyChangesMax = 100_000;
const addedGroupsMax = 10_000;

/** Measures once, and keeps the counts current from the shared watch. */
export class FollowedUsage {
  readonly #services: Services;
  readonly #scope: Scope;
  readonly #owner: Owner;
  readonly #ticker: Ticker;
  #counts: KeyCounts | undefined;
  /** The changes during the measurement, whose revision is not known yet. Undefined after it. */
  #early: KeyChange[] | undefined = [];
  /** The watch delivers all changes after this revision. */
  #watchedFrom: number | undefined;
  #staleSinceMs: number | undefined;
  #isLost = false;

  constructor(services: Services, scope: Scope, owner: Owner) {
    [this.#services, this.#scope, this.#owner] = [services, scope, owner];
    this.#ticker = new Ticker(services, reportMs, () => sharedTicks(services).schedule(this.#report));
  }

  async start(): Promise<void> {
    const { signal } = this.#owner;
    if (!this.#services.isFile) {
      const stop = changeFeed(this.#services).listen((message) => this.#isLost || this.#take(message));
      signal.addEventListener('abort', stop, { once: true });
    }
    const result = await measureFillers(this.#scope, this.#services);
    if (result.kind === 'failed') {
      this.#owner.report(result);
    } else {
      this.#counts = new KeyCounts(result, this.#scope);
      for (const change of this.#early ?? []) {
        this.#counts.apply(change);
      }
      if (result.isShifted || this.#hasGap()) {
        this.#lose();
      }
    }
    this.#early = undefined;
    this.#report();
    if (this.#isLost) {
      this.#owner.onLost(false);
    }
  }

  #hasGap(): boolean {
    return (this.#watchedFrom ?? 0) > (this.#counts?.revision ?? Infinity);
  }

  #take(message: WatchMessage): void {
    switch (message.kind) {
      case 'events':
        this.#takeEvents(message.events);
        return;
      case 'created':
        this.#watchedFrom ??= message.revision;
        if (this.#hasGap()) {
          this.#lose();
        } else {
          this.#setStale(false);
        }
        return;
      case 'refused':
        this.#watchedFrom = undefined;
        this.#setStale(true);
        return;
      case 'interrupted':
        this.#setStale(true);
        return;
      case 'hole':
      case 'reset':
        this.#lose();
        return;
      case 'progress':
        return;
    }
  }

  #takeEvents(events: readonly Event[]): void {
    if (this.#early !== undefined && this.#early.length + events.length > earlyChangesMax) {
      this.#lose();
      return;
    }
    let hasChanged = false;
    for (const event of events) {
      const change = toKeyChange(event);
      if (change !== undefined && this.#early !== undefined) {
        this.#early.push(change);
      } else if (change !== undefined && this.#counts?.apply(change)) {
        hasChanged = true;
      }
    }
    if (hasChanged && !sharedTicks(this.#services).deferRenewals(events, this.#report)) {
      this.#ticker.schedule();
    }
    if ((this.#counts?.addedGroups ?? 0) > addedGroupsMax) {
      this.#lose();
    }
  }

  #setStale(isStale: boolean): void {
    if (isStale !== (this.#staleSinceMs !== undefined)) {
      this.#staleSinceMs = isStale ? this.#services.nowMs() : undefined;
      this.#report();
    }
  }

  #lose(): void {
    this.#isLost = true;
    this.#setStale(true);
    if (this.#early === undefined) {
      this.#owner.onLost(true);
    }
  }

  readonly #report = (): void => {
    if (this.#counts !== undefined) {
      this.#owner.report({
        kind: 'measured',
        fillers: this.#counts.list(),
        isRestricted: this.#scope.spans !== undefined,
        staleSinceMs: this.#staleSinceMs,
      });
    }
  };
}
