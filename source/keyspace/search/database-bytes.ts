import type { EtcdClient } from '../../etcd/client/api.js';
import type { ListingPorts } from '../tree/listing.js';

export interface ReadingSize {
  readonly bytes: number;
  /** True if `bytes` is the database's space in use, because the estimate was higher. */
  readonly isUpperBound?: boolean;
}

export async function readDatabaseBytes(
  client: EtcdClient,
  signal: AbortSignal | undefined,
): Promise<number> {
  const { dbSize, dbSizeInUse } = await client.maintenance.status({ signal });
  return dbSizeInUse || dbSize;
}

/** Returns infinity if the size is unknown: a user who may read keys can lack the permission for the member's status. */
export async function findBytesBound(ports: ListingPorts, signal: AbortSignal | undefined): Promise<number> {
  return (await ports.readDatabaseBytes?.(signal).catch(() => undefined)) || Number.POSITIVE_INFINITY;
}

/** Limits an estimate to the space in use, because a few large values in a sample can inflate it without limit. */
export async function limitEstimate(
  bytes: number,
  ports: ListingPorts,
  signal: AbortSignal | undefined,
): Promise<ReadingSize> {
  const bound = await findBytesBound(ports, signal);
  return bytes < bound ? { bytes } : { bytes: bound, isUpperBound: true };
}
