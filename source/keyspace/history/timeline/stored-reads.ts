import {
  type ByteString,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { readNewestRevision } from '../find-moment.js';
import type { DeletionPorts } from './incidents/read-deletions.js';
import type { RolloutPorts } from './rollouts.js';

const versionsMax = 100;

/** Reads from etcd the values that a history lacks. */
export function createStoredReads(
  client: EtcdClient,
  signal: AbortSignal,
): Pick<RolloutPorts, 'readLive'> & Pick<DeletionPorts, 'readStored'> {
  const readLive = async (prefix: ByteString) => {
    const range = { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) };
    return (await client.kv.range({ ...range, limit: versionsMax, serializable: true }, { signal })).kvs;
  };
  let compacted = 0;
  const readStored = async (key: ByteString, revision: number) => {
    const request = { key: toBytes(key), revision, serializable: true };
    try {
      return revision > compacted ? (await client.kv.range(request, { signal })).kvs[0] : undefined;
    } catch (error) {
      if (!isCompacted(error)) {
        throw error;
      }
      const newest = await readNewestRevision({ client, signal });
      compacted = (await findOldestReadableRevision(client, newest, signal)) - 1;
      return undefined;
    }
  };
  return { readLive, readStored };
}
