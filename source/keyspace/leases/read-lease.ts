import { duration, secondMs } from '../../base/text/quantities.js';
import type { LeaseApi } from '../../etcd/client/api.js';
import { isDenied } from '../../etcd/client/read-failure.js';

/** One of etcd's leases. Kubernetes' objects of the kind Lease are something else. */
export interface Lease {
  readonly id: bigint;
  /** The TTL that each renewal restores. */
  readonly ttlSeconds: number;
  readonly remainingSeconds: number;
  /** Undefined when the user may not read all of its keys: etcd then names none. */
  readonly keyCount: number | undefined;
  /** The first keys, in key order. */
  readonly keys: readonly Uint8Array[];
}

/** Returns undefined for a lease that has expired, or never existed. @throws EtcdError */
export async function readLease(
  api: LeaseApi,
  id: bigint,
  keysMax: number,
  signal: AbortSignal | undefined,
): Promise<Lease | undefined> {
  const withKeys = await api
    .timeToLive({ id, keys: true }, { signal, unexplained: true })
    .catch((error: unknown) => (isDenied(error) ? undefined : Promise.reject(error)));
  const { ttl, grantedTTL, keys } = withKeys ?? (await api.timeToLive({ id }, { signal }));
  if (grantedTTL <= 0) {
    return undefined;
  }
  return {
    id,
    ttlSeconds: grantedTTL,
    // An expired lease stays until the leader has revoked it.
    remainingSeconds: Math.max(0, ttl),
    keyCount: withKeys?.keys.length,
    // Copied, because a view would keep the whole response in memory.
    keys: keys
      .sort(Buffer.compare)
      .slice(0, keysMax)
      .map((key) => Uint8Array.from(key)),
  };
}

/** The leader responds to each of these requests. */
const inFlightMax = 8;

/** Reads leases a few at a time, and leaves out leases that have expired meanwhile. @throws EtcdError */
export async function readLeases(
  api: LeaseApi,
  ids: readonly bigint[],
  keysMax: number,
  signal: AbortSignal | undefined,
): Promise<readonly Lease[]> {
  const leases: Lease[] = [];
  for (let from = 0; from < ids.length; from += inFlightMax) {
    const some = ids.slice(from, from + inFlightMax).map((id) => readLease(api, id, keysMax, signal));
    leases.push(...(await Promise.all(some)).filter((lease) => lease !== undefined));
  }
  return leases;
}

/**
 * Sorts the ids, because etcd's order changes with each renewal. Recent releases of etcd, such as 3.6.16, refuse the
 * whole list unless the user may read the keys of every lease.
 * @throws EtcdError
 */
export async function listLeaseIds(
  api: LeaseApi,
  signal: AbortSignal | undefined,
  timeoutMs?: number,
): Promise<readonly bigint[]> {
  const { leases } = await api.list({ signal, ...(timeoutMs && { timeoutMs }) });
  return leases.map(({ id }) => id).sort((one, other) => (one < other ? -1 : 1));
}

/** etcd counts the time of a lease in whole seconds. */
export const formatSeconds = (seconds: number): string =>
  seconds < 60 ? `${seconds} s` : duration(seconds * secondMs);

/**
 * Returns how long a lease's time left may be counted down before it is read again. etcd reports no renewal, so
 * this limits the error of the countdown to a sixth, or to one second.
 */
export const chooseCountdownMs = (remainingSeconds: number): number =>
  Math.max(1, remainingSeconds / 6) * secondMs;
