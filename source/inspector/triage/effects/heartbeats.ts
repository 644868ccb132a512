import type { Event } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';

/** Controllers renew their leases every 2 s. */
const silenceMinMs = 5_000;
const gapsKept = 8;

interface Changes {
  /** True if an API server has got its master lease, or lost it. */
  readonly hasOtherServers: boolean;
  /** True if every event renews a lease that existed before. */
  readonly hasOnlyRenewals: boolean;
}

/** Notices when the leases of a registry fall silent, and when its API servers change. */
export class Heartbeats {
  readonly #root: ByteString;
  #renewedAtMs: number;
  #gapsMs: readonly number[] = [];

  constructor(root: ByteString, nowMs: number) {
    [this.#root, this.#renewedAtMs] = [root, nowMs];
  }

  /** True if no lease was renewed for longer than is usual in this cluster. */
  isSilent(nowMs: number): boolean {
    return nowMs - this.#renewedAtMs > Math.max(silenceMinMs, 1.5 * Math.max(0, ...this.#gapsMs));
  }

  take(events: readonly Event[], nowMs: number): Changes {
    const [leases, masterLeases] = [`${this.#root}leases/`, `${this.#root}masterleases/`];
    let [isRenewed, hasOtherServers, hasOnlyRenewals] = [false, false, true];
    for (const { kv } of events) {
      const key = fromBytes(kv?.key ?? new Uint8Array());
      const [isLease, isMasterLease] = [key.startsWith(leases), key.startsWith(masterLeases)];
      // A key has version 1 when it is created, and 0 when it is deleted.
      const isUpdate = (kv?.version ?? 0) > 1;
      isRenewed ||= isLease;
      hasOtherServers ||= isMasterLease && !isUpdate;
      hasOnlyRenewals &&= (isLease || isMasterLease) && isUpdate;
    }
    if (isRenewed) {
      this.#gapsMs = [...this.#gapsMs, nowMs - this.#renewedAtMs].slice(-gapsKept);
      this.#renewedAtMs = nowMs;
    }
    return { hasOtherServers, hasOnlyRenewals };
  }
}
