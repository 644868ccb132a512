import { randomUUID } from 'node:crypto';
import {
  Compare,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes } from '../../support/etcd/connect.js';

/** Returns the revision. */
export const put = async (
  { kv }: EtcdClient,
  key: string,
  value: string | Uint8Array,
  lease = 0n,
): Promise<number> =>
  (await kv.put({ key: bytes(key), value: Buffer.from(value), lease })).header?.revision ?? 0;

export const compactAll = async (client: EtcdClient) =>
  client.kv.compact({ revision: await put(client, 'mark', randomUUID()), physical: true });

/** Writes as an API server does. Without a value, it deletes. With a stale revision, it loses a race. */
export async function writeObject(
  { kv }: EtcdClient,
  name: string,
  value?: Uint8Array,
  stale?: number,
): Promise<void> {
  const key = bytes(name);
  const modRevision = stale ?? (await kv.range({ key })).kvs[0]?.modRevision ?? 0;
  const operation =
    value === undefined
      ? { requestDeleteRange: DeleteRangeRequest.create({ key }) }
      : { requestPut: PutRequest.create({ key, value }) };
  await kv.txn({
    compare: [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision })],
    success: [RequestOp.create(operation)],
  });
}

/** The comparisons of a control plane's renewals give the entries of a log their revisions. */
export async function renewLease(client: EtcdClient): Promise<void> {
  for (let count = 0; count < 20; count += 1) {
    await writeObject(client, 'lease', bytes(randomUUID()));
  }
}
