import type { RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import { allKeys, fromBytes } from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { type KeyAt, readStoredKeys, readStoredMap } from '../past-keys.js';
import { createUndeletePorts, type UndeletePorts } from '../ports.js';

const witnesses = { wanted: 8, searchedMax: 5_000, pageKeys: 2_000 };

/**
 * Returns the revision of the backup's newest write that the cluster still has, or 0. A restore uses revisions a second
 * time, so later writes may be of the history that it discarded. Undefined if the cluster has other values there.
 */
export async function findSharedRevision(
  backup: EtcdClient,
  cluster: EtcdClient,
  ports: UndeletePorts,
): Promise<number | undefined> {
  const { signal } = ports;
  const readsOf = (client: EtcdClient) => createUndeletePorts({ ...ports, client }, undefined).reads;
  const newest = await listNewest(backup, signal);
  const revisions = new Map(newest.map(({ key, modRevision }) => [key, modRevision]));
  const kept: KeyAt[] = [];
  for await (const page of readStoredKeys(newest, readsOf(cluster), signal, { keysOnly: true })) {
    const same = page.filter(({ key, modRevision }) => revisions.get(key) === modRevision);
    kept.push(...same.map(({ key }) => ({ key, revision: 0 })));
    if (kept.splice(witnesses.wanted).length > 0) {
      break;
    }
  }
  const saved = await readStoredMap(kept, readsOf(backup), signal);
  const live = [...(await readStoredMap(kept, readsOf(cluster), signal)).values()].filter(
    ({ key, modRevision }) => revisions.get(key) === modRevision,
  );
  const agrees = live.every(({ key, createRevision, value }) => {
    const other = saved.get(key);
    return other?.createRevision === createRevision && Buffer.compare(other.value, value) === 0;
  });
  return agrees ? (live[0]?.modRevision ?? 0) : undefined;
}

/** Lists the keys that were written last, newest first. */
async function listNewest({ kv }: EtcdClient, signal: AbortSignal) {
  let newest: (KeyAt & { readonly modRevision: number })[] = [];
  for (let from: Uint8Array | undefined = allKeys.key; from !== undefined; ) {
    const request = { ...allKeys, key: from, limit: witnesses.pageKeys, keysOnly: true };
    const { kvs, more }: RangeResponse = await kv.range(request, { signal });
    newest = [
      ...newest,
      ...kvs.map(({ key, modRevision }) => ({ key: fromBytes(key), revision: 0, modRevision })),
    ]
      .sort((one, other) => other.modRevision - one.modRevision)
      .slice(0, witnesses.searchedMax);
    const last = more ? kvs.at(-1) : undefined;
    from = last && Buffer.concat([last.key, Uint8Array.of(0)]);
  }
  return newest;
}
