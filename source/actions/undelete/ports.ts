import type { ByteString } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { RangeBatch } from '../../etcd/ranges/range-batch.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import type { OpenKeyring } from '../../kubernetes/encryption/keyring.js';

/** The ports of the search for deleted keys. They only read. */
export interface UndeletePorts {
  readonly client: EtcdClient;
  /** Delivers stored bytes. A replay needs no values, so it must not wait for a KMS. */
  readonly watch: EtcdClient['watch'];
  readonly reads: ListingPorts;
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
  /** Set if `client` and `reads` continue past the compaction. */
  readonly log?: LoggedDeletions;
}

/** Knows the deletions that etcd has compacted. */
export interface LoggedDeletions {
  /** The oldest revision that etcd itself had when the WAL was opened. */
  readonly oldestStored: number;
  /** Reads the whole WAL. `deletions` has the revision of each key's last deletion after `since`. */
  findDeletions(ranges: KeyRanges): Promise<{
    readonly deletions: ReadonlyMap<ByteString, number>;
    readonly since: number;
  }>;
}

/** Makes `client` and `reads` decrypt. The reads keep their budget. */
export function createUndeletePorts(
  stored: Omit<UndeletePorts, 'watch'>,
  openKeyring: OpenKeyring | undefined,
): UndeletePorts {
  const client = createDecryptingClient(stored.client, openKeyring);
  const reads: ListingPorts = {
    ...stored.reads,
    range: (request, options) => client.kv.range(request, options),
    batch: new RangeBatch(client.kv),
  };
  return { ...stored, client, reads, watch: (options, listener) => stored.client.watch(options, listener) };
}
