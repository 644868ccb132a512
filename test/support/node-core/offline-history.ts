import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';

const bytes = (text: string): Uint8Array => Buffer.from(text);

export const putOperation = (key: string, value: string): RequestOp =>
  RequestOp.create({ requestPut: PutRequest.create({ key: bytes(key), value: bytes(value) }) });

/**
 * Writes keys with a history: changed, deleted and created again, in transactions, with leases, and with values that
 * need pages of their own. @returns the revision that was compacted
 */
export async function writeHistory({ kv, lease }: EtcdClient): Promise<number> {
  const put = (key: string, value: string, leaseId = 0n) =>
    kv.put({ key: bytes(key), value: bytes(value), lease: leaseId });
  const { id } = await lease.grant({ ttl: 3_600 });
  await put('leased/1', 'x', id);
  await put('leased/2', 'x', id);
  for (let round = 0; round < 5; round += 1) {
    await put('often', `round ${round}`);
    await put(`once/${round}`, 'v'.repeat(10_000 * round));
    await kv.deleteRange({ key: bytes('once/1') });
  }
  const { header } = await put('before', 'the compaction');
  const compacted = header?.revision ?? 0;
  await kv.compact({ revision: compacted, physical: true });
  await kv.deleteRange({ key: bytes('once/'), rangeEnd: bytes('once/3') });
  await kv.txn({ success: [putOperation('often', 'in a transaction'), putOperation('txn/2', 'the other')] });
  await put('once/1', 'again');
  return compacted;
}
