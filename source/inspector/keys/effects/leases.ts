import { secondMs } from '../../../base/text/quantities.js';
import { isDenied } from '../../../etcd/client/read-failure.js';
import { chooseCountdownMs } from '../../../keyspace/leases/read-lease.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import type { LeaseEnd } from '../value-line.js';

const retryMs = 10_000;
/** A lease can last for years, and a timer cannot. */
const waitMsMax = 600_000;

interface VisibleLease {
  /** Undefined until the response has come, and if the last read has failed. */
  end?: LeaseEnd | undefined;
  /** The time of the next read, in wall milliseconds. */
  dueMs: number;
}

/** Reads the time left of each lease on the screen, and reads it again to notice renewals. */
export class VisibleLeases {
  readonly #services: Services;
  readonly #onRead: () => void;
  #leases = new Map<bigint, VisibleLease>();
  #isReading = false;
  #cancelWait: (() => void) | undefined;

  constructor(services: Services, onRead: () => void) {
    this.#services = services;
    this.#onRead = onRead;
  }

  find(id: bigint): LeaseEnd | undefined {
    return this.#leases.get(id)?.end;
  }

  /** Reads the leases that are new, and forgets the leases that are not among `ids`. */
  show(ids: readonly bigint[]): void {
    const shown = ids.filter((id) => id !== 0n);
    this.#leases = new Map(shown.map((id) => [id, this.#leases.get(id) ?? { dueMs: 0 }]));
    this.#readNext();
  }

  /** One at a time, because the leader responds to each request. */
  #readNext(): void {
    this.#cancelWait?.();
    const [next] = [...this.#leases].sort(([, one], [, other]) => one.dueMs - other.dueMs);
    if (next === undefined || this.#isReading || this.#services.signal.aborted) {
      return;
    }
    const [id, lease] = next;
    const waitMs = lease.dueMs - this.#services.nowMs();
    if (waitMs > 0) {
      this.#cancelWait = this.#services.after(waitMs, () => void this.#read(id, lease));
    } else {
      void this.#read(id, lease);
    }
  }

  async #read(id: bigint, lease: VisibleLease): Promise<void> {
    const { client, signal } = this.#services;
    this.#isReading = true;
    try {
      const { ttl, grantedTTL } = await client.lease.timeToLive({ id }, { signal });
      const nowMs = this.#services.nowMs();
      lease.end = grantedTTL > 0 ? { atMs: nowMs + ttl * secondMs, ttlMs: grantedTTL * secondMs } : undefined;
      lease.dueMs = nowMs + (ttl < 0 ? retryMs : Math.min(waitMsMax, chooseCountdownMs(ttl)));
    } catch (error) {
      lease.end = undefined;
      lease.dueMs = this.#services.nowMs() + (isDenied(error) ? waitMsMax : retryMs);
    }
    this.#isReading = false;
    sharedTicks(this.#services).schedule(this.#onRead);
    this.#readNext();
  }
}
