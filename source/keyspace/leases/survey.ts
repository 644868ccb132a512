import type { CallOptions, EtcdClient, LeaseApi } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { fillsDatabase, type LeaseCount, leaseBytes, notableLeases } from './pile.js';
import { readLeases } from './read-lease.js';

const sampleSize = 48;
/** A lease with a shorter TTL belongs to a live session, or expires soon. */
export const longTtlSeconds = 300;

/** etcd sorts all leases before it responds, so the timeout grows with the number that its database can hold. */
export const chooseListTimeout = (usualMs: number, usedBytes: number): number =>
  usualMs + Math.min(15_000, Math.round(usedBytes / leaseBytes.min / 10));

/**
 * Counts the leases, and reads a sample if they are many. etcd has no metric for their number, and cannot page their
 * list, which has 12 bytes for each lease.
 * @throws EtcdError
 */
export async function countLeases(api: LeaseApi, options: CallOptions): Promise<LeaseCount> {
  const { leases } = await api.list({ ...options, unexplained: true });
  const count = leases.length;
  const stride = Math.ceil(count / sampleSize);
  const ids =
    count < notableLeases ? [] : leases.filter((_, index) => index % stride === 0).map(({ id }) => id);
  const sample = await readLeases(api, ids, 0, options.signal);
  const unused = sample.filter(({ keyCount, ttlSeconds }) => keyCount === 0 && ttlSeconds >= longTtlSeconds);
  return { count, unused: Math.round((count * unused.length) / Math.max(1, ids.length)) };
}

/**
 * Returns the leases if they are a large part of the database, and undefined if they are not. It sends no request
 * if the keys explain the size. A failed read returns its error.
 */
export async function readFillingLeases(
  client: EtcdClient,
  { usedBytes, keyBytes }: { readonly usedBytes: number; readonly keyBytes: number },
  signal: AbortSignal | undefined,
): Promise<LeaseCount | EtcdError | undefined> {
  if (usedBytes < Math.max(2 * keyBytes, notableLeases * leaseBytes.min)) {
    return undefined;
  }
  const timeoutMs = chooseListTimeout(client.commandTimeoutMs, usedBytes);
  return countLeases(client.lease, { signal, timeoutMs }).then(
    (leases) => (fillsDatabase(leases, usedBytes) ? leases : undefined),
    (error: unknown) => (error instanceof EtcdError ? error : Promise.reject(error)),
  );
}
