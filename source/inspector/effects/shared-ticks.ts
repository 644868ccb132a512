/** Lets the inspector's timers share their ticks. */

import type { Event } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { collectWhileIdle, relaxHeap } from '../../base/heap-bounds.js';
import { isInLeaseDirectory } from '../../kubernetes/codec/resources.js';
import { perSession } from './per-session.js';
import type { Services } from './services.js';
import { Ticker } from './ticker.js';

/** Shortest time between two updates of the screen that no key press caused, in milliseconds. */
const tickMs = 100;
/**
 * The time between ticks in a flood: when a tick brings more changes than a screen has rows. Every frame then
 * replaces the whole log, which nobody can read, and a key press would mostly wait for such a frame.
 */
const floodTickMs = 250;
const floodChanges = 60;
/** From this many changes in a tick on, rare garbage collections are worth more memory. */
const heapFloodChanges = 250;
/** While the inspector is idle, its clock, ages and figures are at most this old. */
const idleRedrawMs = 6_000;
/** At rest, they are drawn as often as the metrics are read. */
const restRedrawMs = 12_000;

/** At rest, the checks of this host are this much rarer. */
const restPauseFactor = 5;

const isRenewal = ({ kv }: Event): boolean =>
  kv !== undefined && kv.version > 1 && isInLeaseDirectory(fromBytes(kv.key));

/**
 * Common times at which everything that follows changes reports them. The screen is then drawn once for all,
 * not once for each.
 */
class SharedTicks {
  /** True while the time alone is worth no frame. The runtime sets it. */
  isIdle = false;
  /** True while the inspector is idle, and neither etcd nor Kubernetes has a problem. */
  isAtRest = false;
  /** True while the screen is idle, and has no row for a lease. */
  hidesRenewals = false;
  /** The number of changes that the last tick has brought, or 0 unless they are a flood. */
  floodSize = 0;
  readonly #deferred = new Set<() => void>();
  readonly #ticker: Ticker;
  readonly #waiting = new Set<() => void>();

  constructor(services: Services) {
    this.#ticker = new Ticker(services, tickMs, () => this.#run());
  }

  /**
   * Runs a callback at the next tick. After a quiet time, that is as soon as all listeners have received the
   * current message. An idle screen waits for one tick, because the changes of one cause come in a burst.
   */
  schedule(callback: () => void): void {
    this.#waiting.add(callback);
    if (this.#waiting.size === 1) {
      queueMicrotask(() => this.#ticker.schedule(this.isIdle ? tickMs : 0));
    }
  }

  /** Leaves a callback to a later tick if its events only renew leases that nobody sees. @returns false if it does not */
  deferRenewals(events: readonly Event[], callback: () => void): boolean {
    const isDeferred = this.hidesRenewals && events.every(isRenewal);
    if (isDeferred) {
      this.#deferred.add(callback);
    }
    return isDeferred;
  }

  /** The longest time between two frames of an idle screen. */
  get redrawMs(): number {
    return this.isAtRest ? restRedrawMs : idleRedrawMs;
  }

  /** Returns the pause between two costly checks. */
  readonly stretchPause = (pauseMs: number): number => (this.isAtRest ? restPauseFactor * pauseMs : pauseMs);

  runDeferred(): void {
    if (this.#deferred.size > 0) {
      this.#ticker.runNow();
    }
  }

  /** Sets the time until the next tick by the number of changes that this tick has brought. */
  pace(changes: number): void {
    this.#ticker.intervalMs = changes < floodChanges ? tickMs : floodTickMs;
    this.floodSize = changes < floodChanges ? 0 : changes;
    relaxHeap(changes >= heapFloodChanges);
  }

  /**
   * Called after the frame of a key press. The next key press is least likely now, so a tick of a flood that is due soon
   * runs at once, and delays no key.
   */
  runBetweenKeys(): void {
    if (this.#ticker.intervalMs === floodTickMs) {
      this.#ticker.runIfDueWithin(floodTickMs / 2);
      collectWhileIdle();
    }
  }

  cancel(callback: () => void): void {
    this.#waiting.delete(callback);
    this.#deferred.delete(callback);
  }

  #run(): void {
    const due = new Set([...this.#deferred, ...this.#waiting]);
    this.#deferred.clear();
    this.#waiting.clear();
    for (const callback of due) {
      callback();
    }
  }
}

export const sharedTicks = perSession((services) => new SharedTicks(services));
