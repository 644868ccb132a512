import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { duration, formatCount } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { createLeaseId } from './lease-id.js';
import type { Retrier, RetrierPorts } from './retrier.js';

/** A key's name without the prefix, with its lease on the source. 0 for a permanent or a deleted key. */
export interface LeasedName {
  readonly name: ByteString;
  readonly sourceLease: bigint;
}

/** A key of the target that nothing renews once the copy has ended. `expiresAtMs` is wall time. */
export interface ExpiringKey {
  readonly key: ByteString;
  readonly expiresAtMs: number;
}

/** Attaches keys of the target to another lease. Returns the names that it has moved. */
export type MoveKeys = (names: readonly ByteString[], lease: bigint) => Promise<readonly ByteString[]>;

interface Sides {
  readonly source: { readonly client: Pick<EtcdClient, 'lease' | 'readCapabilities'> };
  readonly target: { readonly client: Pick<EtcdClient, 'lease'>; readonly prefix: ByteString };
}

type Ports = Pick<RetrierPorts, 'nowMs' | 'pause'>;

interface Lease {
  readonly id: bigint;
  readonly sourceLease: bigint;
  readonly names: Set<ByteString>;
  /** Both are 0 until a lease of an earlier run has been renewed. */
  ttlMs: number;
  expiresAtMs: number;
  /** True once it has its final time. It is no longer renewed then. */
  isSettled?: boolean;
}

const checkEveryMs = 200;
const callsAtOnce = 64;
/** A renewal leaves a silent member before the shortest lease expires. */
const renewalTimeoutMs = 2_000;
/** Long leases are renewed late, so that most still have the source's time at the end. */
const marginMaxMs = 10 * 60_000;
/** While the copy runs, a lease must survive a hiccup. Many leases get more time, which bounds the renewals a second. */
const ttlMin = { seconds: 5, secondsPerLease: 0.01 };
/** etcd reports whole seconds. */
const toleranceSeconds = 2;

/**
 * The leases of a copy on its target, one for each lease of the source. A lease is renewed for as long as it has keys.
 * So only the source's deletion of these keys ends it, and a source that does not respond ends nothing.
 */
export class TargetLeases {
  readonly #sides: Sides;
  readonly #ports: Ports;
  readonly #retrier: Retrier;
  /** The leases that have keys, and are not known to have expired. */
  readonly #live = new Set<Lease>();
  /** The lease that further keys get. */
  readonly #bySource = new Map<bigint, Lease>();
  readonly #byName = new Map<ByteString, Lease>();
  readonly #unused: Lease[] = [];
  readonly #expired = new Set<ByteString>();
  #renewing: Promise<void> | undefined;
  #isClosed = false;

  constructor(sides: Sides, ports: Ports, retrier: Retrier) {
    this.#sides = sides;
    this.#ports = ports;
    this.#retrier = retrier;
  }

  /** True if a lease has run out on the target while it had keys. */
  get hasExpiredKeys(): boolean {
    return this.#expired.size > 0;
  }

  /** Returns the names of the keys that have expired on the target. The caller must copy them again. */
  takeExpired(): readonly ByteString[] {
    const names = [...this.#expired];
    for (const name of names) {
      this.#attach(name, undefined);
    }
    return names;
  }

  /**
   * Renews the lease that a key has from an earlier write.
   * @param id must pass `isLeaseCopy`
   * @returns false if the key must move, because the other keys of its source lease have another lease
   */
  adopt({ name, sourceLease }: LeasedName, id: bigint): boolean {
    const lease = this.#bySource.get(sourceLease) ?? this.#add({ id, sourceLease, ttlMs: 0, expiresAtMs: 0 });
    if (lease.id === id) {
      this.#attach(name, lease);
    }
    return lease.id === id;
  }

  /** Grants the leases that the keys need, and calls `commit` with the target's id for each key. @throws EtcdError */
  async write(keys: readonly LeasedName[], commit: (ids: readonly bigint[]) => Promise<void>): Promise<void> {
    const needed = [...new Set(keys.map(({ sourceLease }) => sourceLease))].filter((id) => id !== 0n);
    const leases = new Map<bigint, Lease>();
    await forEachLimited(needed, async (sourceLease) => {
      leases.set(sourceLease, this.#bySource.get(sourceLease) ?? (await this.#grantFor(sourceLease)));
    });
    try {
      await commit(keys.map(({ sourceLease }) => leases.get(sourceLease)?.id ?? 0n));
    } catch (error) {
      if (isLeaseGone(error) && (await this.#findExpired([...leases.values()]))) {
        return this.write(keys, commit);
      }
      throw error;
    }
    const former = keys.map(({ name, sourceLease }) => this.#attach(name, leases.get(sourceLease)));
    this.#release(former);
  }

  /** True if the key has expired on the target. @throws EtcdError */
  async hasExpired(name: ByteString): Promise<boolean> {
    const lease = this.#byName.get(name);
    return lease !== undefined && (!this.#live.has(lease) || this.#findExpired([lease]));
  }

  /**
   * Gives each lease the time that the source's lease has left, and stops renewing it.
   * @returns false if a lease turns out to have expired too early
   * @throws EtcdError
   */
  async settle(move: MoveKeys): Promise<boolean> {
    const expired = this.#expired.size;
    let moving: Promise<unknown> = Promise.resolve();
    // The longest leases come first, so that the shortest do not run out while the copy still works.
    const leases = [...this.#live].sort((one, other) => other.ttlMs - one.ttlMs);
    await forEachLimited(leases, async (lease) => {
      const wanted = await this.#readTimeLeft(lease.sourceLease);
      if (!(await this.#settleInPlace(lease, wanted))) {
        const next = await this.#grant(lease.sourceLease, wanted);
        // Each transaction depends on the one before it.
        const moved = moving.then(() => move([...lease.names], next.id));
        moving = moved;
        this.#release([...(await moved).map((name) => this.#attach(name, next)), next]);
        next.isSettled = true;
      }
    });
    return this.#expired.size <= expired;
  }

  /** Returns false if the keys need another lease to expire in `seconds`. */
  async #settleInPlace(lease: Lease, seconds: number): Promise<boolean> {
    const { client } = this.#sides.target;
    const isClose = (ttl: number): boolean => Math.abs(ttl - seconds) <= toleranceSeconds;
    lease.isSettled = true;
    const { ttl } = await this.#retrier.call(() => client.lease.timeToLive({ id: lease.id }));
    if (isClose(ttl)) {
      lease.expiresAtMs = this.#ports.nowMs() + ttl * 1_000;
      return true;
    }
    lease.isSettled = (await this.#findExpired([lease])) || isClose(lease.ttlMs / 1_000);
    return lease.isSettled;
  }

  /** Ends the renewals, and returns the keys in the order in which they expire. */
  async close(): Promise<readonly ExpiringKey[]> {
    this.#isClosed = true;
    await this.#renewing;
    await this.#revokeUnused();
    this.takeExpired();
    const { prefix } = this.#sides.target;
    return Array.from(this.#byName, ([name, { expiresAtMs }]) => ({
      key: prefix + name,
      expiresAtMs: expiresAtMs || this.#ports.nowMs(),
    })).sort((one, other) => one.expiresAtMs - other.expiresAtMs);
  }

  /** Returns the lease that the key had before. */
  #attach(name: ByteString, lease: Lease | undefined): Lease | undefined {
    const former = this.#byName.get(name);
    former?.names.delete(name);
    this.#expired.delete(name);
    if (lease === undefined) {
      this.#byName.delete(name);
      return former;
    }
    lease.names.add(name);
    this.#byName.set(name, lease);
    if (!this.#live.has(lease)) {
      this.#expired.add(name);
    }
    return former;
  }

  #release(leases: readonly (Lease | undefined)[]): void {
    for (const lease of leases) {
      if (lease?.names.size === 0 && this.#forget(lease)) {
        this.#unused.push(lease);
      }
    }
  }

  #add(fields: Omit<Lease, 'names'>): Lease {
    const lease = { ...fields, names: new Set<ByteString>() };
    this.#live.add(lease);
    this.#bySource.set(lease.sourceLease, lease);
    this.#renewing ??= this.#keepAlive();
    return lease;
  }

  #forget(lease: Lease): boolean {
    if (this.#bySource.get(lease.sourceLease) === lease) {
      this.#bySource.delete(lease.sourceLease);
    }
    return this.#live.delete(lease);
  }

  /** In seconds. 0 if the lease has ended: the deletion of its keys is then among the source's next changes. */
  async #readTimeLeft(id: bigint): Promise<number> {
    const { client } = this.#sides.source;
    // kine has no leases. It stores a key's TTL as the id, and does not tell how much of it is left.
    if (!(await this.#retrier.call(() => client.readCapabilities())).hasRaft) {
      return Number(id);
    }
    return Math.max(0, (await this.#retrier.call(() => client.lease.timeToLive({ id }))).ttl);
  }

  async #grantFor(sourceLease: bigint): Promise<Lease> {
    const left = await this.#readTimeLeft(sourceLease);
    const least = ttlMin.seconds + Math.floor(this.#live.size * ttlMin.secondsPerLease);
    return this.#grant(sourceLease, Math.max(left, least));
  }

  #grant(sourceLease: bigint, seconds: number): Promise<Lease> {
    const { client, prefix } = this.#sides.target;
    // A retry takes a new id. If the first attempt was applied, its lease expires without keys.
    return this.#retrier.call(async () => {
      const sentMs = this.#ports.nowMs();
      const { id, ttl } = await client.lease.grant({
        id: createLeaseId(sourceLease, prefix),
        ttl: Math.max(1, seconds),
      });
      return this.#add({ id, sourceLease, ttlMs: ttl * 1_000, expiresAtMs: sentMs + ttl * 1_000 });
    });
  }

  async #keepAlive(): Promise<void> {
    const { nowMs, pause } = this.#ports;
    for (await pause(checkEveryMs); !this.#isClosed; await pause(checkEveryMs)) {
      const atMs = nowMs();
      const due = [...this.#live]
        .filter(({ ttlMs, expiresAtMs }) => expiresAtMs - atMs <= Math.min(0.75 * ttlMs, marginMaxMs))
        .sort((one, other) => one.expiresAtMs - other.expiresAtMs);
      // A failed renewal is due again in the next round.
      await forEachLimited(due, async (lease) => {
        if (!this.#isClosed && this.#live.has(lease) && lease.isSettled !== true) {
          await this.#renew(lease).catch(ignoreEtcdError);
        }
      });
      await this.#revokeUnused(callsAtOnce);
    }
  }

  async #renew(lease: Lease): Promise<void> {
    const sentMs = this.#ports.nowMs();
    const { ttl } = await this.#sides.target.client.lease.keepAliveOnce(lease.id, {
      timeoutMs: renewalTimeoutMs,
    });
    if (ttl > 0) {
      [lease.ttlMs, lease.expiresAtMs] = [ttl * 1_000, sentMs + ttl * 1_000];
    } else if (this.#forget(lease)) {
      for (const name of lease.names) {
        this.#expired.add(name);
      }
    }
  }

  /** Renews the leases, and returns true if one of them has expired. */
  async #findExpired(leases: readonly Lease[]): Promise<boolean> {
    await forEachLimited(leases, (lease) => this.#retrier.call(() => this.#renew(lease)));
    return leases.some((lease) => !this.#live.has(lease));
  }

  /** Keeps empty leases from piling up. A lease that has got another client's key, or cannot be revoked, expires by itself. */
  async #revokeUnused(count = this.#unused.length): Promise<void> {
    const { lease } = this.#sides.target.client;
    const options = { timeoutMs: renewalTimeoutMs };
    await forEachLimited(this.#unused.splice(0, count), async ({ id }) => {
      const { keys, grantedTTL } = await lease.timeToLive({ id, keys: true }, options);
      if (grantedTTL > 0 && keys.length === 0) {
        await lease.revoke(id, options);
      }
    }).catch(ignoreEtcdError);
  }
}

const isLeaseGone = (error: unknown): boolean => error instanceof EtcdError && error.kind === 'not-found';

export const ignoreEtcdError = (error: unknown) =>
  error instanceof EtcdError ? undefined : Promise.reject(error);

/** Starts no further item after a failure, and rejects once the running items have ended. */
async function forEachLimited<Item>(
  items: readonly Item[],
  run: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const errors: unknown[] = [];
  const work = async (): Promise<void> => {
    for (let next = queue.next(); !next.done && errors.length === 0; next = queue.next()) {
      await run(next.value).catch((error: unknown) => errors.push(error));
    }
  };
  await Promise.all(Array.from({ length: Math.min(items.length, callsAtOnce) }, work));
  if (errors.length > 0) {
    throw errors[0];
  }
}

function formatTimeLeft({ expiresAtMs }: ExpiringKey, nowMs: number): string {
  const seconds = Math.max(1, Math.round((expiresAtMs - nowMs) / 1_000));
  return seconds < 60 ? `${seconds} s` : duration(seconds * 1_000);
}

/** Says when the keys expire. @param keys in the order of their expiry */
export function describeExpiry(keys: readonly ExpiringKey[], nowMs: number): string {
  const times = new Set([keys[0], keys.at(-1)].flatMap((key) => (key ? formatTimeLeft(key, nowMs) : [])));
  return `${formatCount(keys.length, 'key with a lease expires', 'keys with a lease expire')} on the target in ${[...times].join(' to ')}`;
}

const listedMax = 20;

/** Lists the keys that expire first. */
export function listExpiring(keys: readonly ExpiringKey[], nowMs: number): readonly string[] {
  if (keys.length === 0) {
    return [];
  }
  const more = keys.length - listedMax;
  return [
    `  ${describeExpiry(keys, nowMs)}, because nothing renews the leases there:`,
    ...keys
      .slice(0, listedMax)
      .map((each) => `    ${keyText(toBytes(each.key))} in ${formatTimeLeft(each, nowMs)}`),
    ...(more > 0 ? [`    … ${formatCount(more, 'more key')}, which --json lists`] : []),
  ];
}
