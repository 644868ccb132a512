import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import type { KeysPorts } from './read-keys.js';

export interface LeasePorts extends Pick<KeysPorts, 'onProgress' | 'signal'> {
  readonly client: Pick<EtcdClient, 'kv' | 'lease'>;
  /** Paces the requests. */
  readonly reads?: Pick<KeysPorts['reads'], 'budget'>;
}

/** Up to this many leases are read one by one, because etcd's list has all its leases, and cannot be paged. */
const singleReadsMax = 1_000;
/** The leader responds from its memory, so these requests together count as one read of the budget. */
const readsAtOnce = 8;

/** Finds out which leases have ended. It decides once for each lease, so that a plan and its run agree. */
export class EndedLeases {
  readonly #ports: LeasePorts;
  readonly #hasEnded = new Map([[0n, false]]);
  #listed: Promise<ReadonlySet<bigint> | undefined> | undefined;

  constructor(ports: LeasePorts) {
    this.#ports = ports;
  }

  async has(id: bigint): Promise<boolean> {
    return this.#hasEnded.get(id) ?? (await this.select([id])).has(id);
  }

  /** @param ids leases that were granted before the first call @throws EtcdError */
  async select(ids: readonly bigint[]): Promise<ReadonlySet<bigint>> {
    const unknown = [...new Set(ids)].filter((id) => !this.#hasEnded.has(id));
    if (unknown.length > 0 && this.#hasEnded.size + unknown.length > singleReadsMax) {
      this.#listed ??= this.#list();
    }
    const listed = await this.#listed;
    if (listed === undefined) {
      await this.#readEach(unknown);
    } else {
      for (const id of unknown) {
        this.#hasEnded.set(id, !listed.has(id));
      }
    }
    return new Set(ids.filter((id) => this.#hasEnded.get(id)));
  }

  async #readEach(ids: readonly bigint[]): Promise<void> {
    const { client, reads, signal, onProgress } = this.#ports;
    const read = async (id: bigint) =>
      this.#hasEnded.set(id, (await client.lease.timeToLive({ id }, { signal })).ttl <= 0);
    for (let at = 0; at < ids.length; at += readsAtOnce) {
      await reads?.budget.waitForRequest(signal);
      await Promise.all(ids.slice(at, at + readsAtOnce).map(read));
      if (ids.length > singleReadsMax) {
        onProgress?.(`checked ${formatNumber(at)} of ${formatCount(ids.length, 'lease')}`);
      }
    }
  }

  /**
   * A member lists its own leases, and lacks the newest if it lags. So the list counts only if that member has just
   * served a linearizable read. Returns undefined otherwise, or if etcd refuses the list, as it may for a restricted user.
   */
  async #list(): Promise<ReadonlySet<bigint> | undefined> {
    const { client, signal } = this.#ports;
    try {
      const { key } = await findProbeKey(client, signal);
      const read = await client.kv.range({ key, countOnly: true }, { signal });
      const { header, leases } = await client.lease.list({ signal, unexplained: true });
      return header?.memberId === read.header?.memberId ? new Set(leases.map(({ id }) => id)) : undefined;
    } catch (error) {
      if (error instanceof EtcdError && error.kind !== 'cancelled') {
        return undefined;
      }
      throw error;
    }
  }
}
