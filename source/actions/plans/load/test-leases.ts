/** Makes sure that the keys of a load test go away, however it ends. */

import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { LoadStep } from '../plan.js';

/**
 * Keys that belong to one lease. A member removes them in one go, and serves no request meanwhile: that takes about
 * ten milliseconds for this many.
 */
const keysOfLease = 1_000;
/** How long the keys last at least after the test. */
const marginMs = 30_000;
const grantsAtOnce = 20;
const revokeTries = 5;
const revokePauseMs = 1_000;

/** The time after which etcd has removed all keys of a test that was killed at its start, in milliseconds. */
export const keysLastMs = (durationMs: number): number => 2 * durationMs + marginMs;

/** The leases of all keys of a load test. They end one after the other, because many at once would be a load, too. */
export class TestLeases {
  readonly #ids: readonly bigint[];
  readonly #endsAtMs: number;
  #left: readonly bigint[];

  private constructor(ids: readonly bigint[], lastsMs: number) {
    this.#ids = ids;
    this.#left = ids;
    this.#endsAtMs = performance.now() + lastsMs;
  }

  /** @throws EtcdError */
  static async grant(
    { lease }: Pick<EtcdClient, 'lease'>,
    { perSecond, durationMs }: Pick<LoadStep, 'perSecond' | 'durationMs'>,
  ): Promise<TestLeases> {
    const count = Math.max(1, Math.ceil((perSecond * durationMs) / 1_000 / keysOfLease));
    const ids: bigint[] = [];
    while (ids.length < count) {
      const first = ids.length;
      const granted = await Promise.all(
        Array.from({ length: Math.min(grantsAtOnce, count - first) }, (_, index) => {
          const beginsMs = (durationMs * (first + index)) / count;
          return lease.grant({ ttl: Math.ceil((durationMs + marginMs + beginsMs) / 1_000) });
        }),
      );
      ids.push(...granted.map(({ id }) => id));
    }
    return new TestLeases(ids, keysLastMs(durationMs));
  }

  /** The lease of the n-th key. */
  leaseOf(index: number): bigint {
    return this.#ids[Math.min(this.#ids.length - 1, Math.floor(index / keysOfLease))] ?? 0n;
  }

  /** How long etcd takes at most to remove the keys that are left, in milliseconds. 0 when none are. */
  get leftForMs(): number {
    return this.#left.length === 0 ? 0 : Math.max(0, this.#endsAtMs - performance.now());
  }

  /** Removes the keys, one lease after the other. Gives up when no member responds: etcd removes the rest itself. */
  async revoke({
    client,
    pause,
  }: {
    readonly client: Pick<EtcdClient, 'lease'>;
    pause(ms: number): Promise<void>;
  }): Promise<void> {
    for (let tries = 0; this.#left.length > 0 && tries < revokeTries;) {
      const [id = 0n, ...others] = this.#left;
      try {
        await client.lease.revoke(id);
        this.#left = others;
      } catch (error) {
        if (!(error instanceof EtcdError)) {
          throw error;
        }
        if (error.kind === 'not-found') {
          this.#left = others;
          continue;
        }
        tries += 1;
        await pause(revokePauseMs);
      }
    }
  }
}
