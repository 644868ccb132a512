import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { findFlippedField, flipsMin } from '../../../keyspace/history/flipped-field.js';
import { decodeObject } from '../../../keyspace/history/object-changes.js';
import { countOldRevisions } from '../../../keyspace/history/old-revisions.js';
import { registryKey } from '../../../kubernetes/codec/registry-key.js';
import { findLastWriteMs, findWriter } from '../../../kubernetes/codec/writer.js';
import { type BusyKey, notableHistoryBytes } from '../../evidence/writes/evidence.js';

/** The replayed puts of a key since it was last created. */
export interface KeyPuts {
  readonly key: ByteString;
  /** The oldest first. */
  readonly all: readonly KeyValue[];
  readonly last: KeyValue;
  readonly bytes: number;
}

/** Enough values for twice `flipsMin` changes, because some writes change only other fields. */
const comparedValuesMax = 2 * flipsMin + 1;
const nameMax = 200;

export const nameWrittenKey = (key: ByteString): string =>
  `${keyText(toBytes(key.slice(0, nameMax)))}${key.length > nameMax ? '…' : ''}`;

/** `configmaps/settings -n shop`, or the key if it holds no Kubernetes object. */
export function nameObject({ key, last }: KeyPuts): string {
  const object = registryKey(key, last.value);
  if (object === undefined) {
    return nameWrittenKey(key);
  }
  const { resource, name, namespace } = object;
  return nameWrittenKey(`${resource}/${name}${namespace === undefined ? '' : ` -n ${namespace}`}`);
}

/** @throws EtcdError */
export async function examineBusyKey(
  puts: KeyPuts,
  client: EtcdClient,
  signal: AbortSignal,
): Promise<BusyKey> {
  const { key, last, bytes } = puts;
  const all = await addEarlierValues(puts.all, client, signal);
  // The oldest quarter of the puts is skipped, because they may be from a quiet period long before the others.
  const first = all[Math.floor(all.length / 4)] ?? last;
  const [old, now] = [first, last].map(({ value }) => decodeObject(value)?.tree);
  const [firstAtMs, lastAtMs] = [findLastWriteMs(old), findLastWriteMs(now)];
  const writer = old && now && findWriter(old, now);
  const values = all.slice(-comparedValuesMax).map(({ value }) => value);
  return {
    key,
    name: nameObject(puts),
    isObject: registryKey(key, last.value) !== undefined,
    hasLease: last.lease !== 0n,
    version: last.version,
    createRevision: last.createRevision,
    writes: puts.all.length,
    bytes,
    historyBytes: await estimateHistory(puts, client, signal),
    writer: writer && safeText(writer.slice(0, nameMax)),
    flip: findFlippedField(key, values),
    stamped:
      lastAtMs > firstAtMs
        ? { writes: last.version - first.version, ms: lastAtMs - firstAtMs, lastAtMs }
        : undefined,
  };
}

/**
 * Reads earlier values of the key, because in a busy cluster the replayed revisions hold only a few writes of each key.
 */
async function addEarlierValues(
  latest: readonly KeyValue[],
  client: EtcdClient,
  signal: AbortSignal,
): Promise<readonly KeyValue[]> {
  const [first] = latest;
  if (first === undefined || first.version <= 1 || latest.length >= comparedValuesMax) {
    return latest;
  }
  const request = { key: first.key, revision: first.modRevision - 1, serializable: true };
  const response = await client.kv
    .range(request, { signal })
    .catch((error) => (isCompacted(error) ? undefined : Promise.reject(error)));
  const earlier = response?.kvs[0];
  return earlier === undefined ? latest : addEarlierValues([earlier, ...latest], client, signal);
}

async function estimateHistory(
  { last, all, bytes }: KeyPuts,
  client: EtcdClient,
  signal: AbortSignal,
): Promise<number | undefined> {
  const meanBytes = bytes / all.length;
  if (last.version * meanBytes < notableHistoryBytes) {
    return undefined;
  }
  const oldest = await findOldestReadableRevision(client, last.modRevision, signal);
  const range: EtcdClient['kv']['range'] = (request, options) => client.kv.range(request, options);
  return meanBytes * (await countOldRevisions(last, oldest, range, signal));
}
