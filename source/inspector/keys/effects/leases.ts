import { secondMs } from '../../../base/text/quantities.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import type { LeaseEnd } from '../value-line.js';

/** Reads the time left of each lease once, when its first key comes onto the screen. */
export class VisibleLeases {
  readonly #services: Services;
  readonly #onRead: () => void;
  /** `end` is undefined until the response has come, and if the read has failed. */
  #leases = new Map<bigint, { end?: LeaseEnd }>();
  #isReading = false;
  #waiting: bigint[] = [];

  constructor(services: Services, onRead: () => void) {
    this.#services = services;
    this.#onRead = onRead;
  }

  find(id: bigint): LeaseEnd | undefined {
    return this.#leases.get(id)?.end;
  }

  /** Reads the leases that are new, and forgets the leases that are not among `ids`. */
  show(ids: readonly bigint[]): void {
    const shown = [...new Set(ids)].filter((id) => id !== 0n);
    this.#waiting = shown.filter((id) => !this.#leases.has(id) || this.#waiting.includes(id));
    this.#leases = new Map(shown.map((id) => [id, this.#leases.get(id) ?? {}]));
    if (!this.#isReading) {
      void this.#readWaiting();
    }
  }

  /** One at a time, because the leader responds to each request. */
  async #readWaiting(): Promise<void> {
    const { client, signal } = this.#services;
    this.#isReading = true;
    for (let id = this.#waiting.shift(); id !== undefined && !signal.aborted; id = this.#waiting.shift()) {
      const lease = this.#leases.get(id) ?? {};
      const life = await client.lease.timeToLive({ id }, { signal }).catch(() => undefined);
      if (life !== undefined && life.grantedTTL > 0) {
        lease.end = { atMs: this.#services.nowMs() + life.ttl * secondMs, ttlMs: life.grantedTTL * secondMs };
        sharedTicks(this.#services).schedule(this.#onRead);
      }
    }
    this.#isReading = false;
  }
}
