import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { collect } from '../../../support/collect.js';
import { bytes, connect, failure } from '../../../support/etcd/connect.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startSubject } from '../../../support/wire/subjects.js';

/** The servers with this call: node-core, and the first etcd that has it. */
for (const name of ['node-core', '3.7'] as const) {
  test(`${name}: the chunks of a streamed range are its answer`, async (t) => {
    if (name !== 'node-core' && !haveEtcd(t, name)) {
      return;
    }
    const member = await startSubject(name, []);
    t.after(() => member.stop());
    const { kv } = connect(t, { endpoints: [`http://${member.address}`] });
    for (let start = 0; start < 200; start += 50) {
      await kv.txn({ success: Array.from({ length: 50 }, (_, index) => putOf(start + index)) });
    }
    for (const request of [
      { key: bytes('k'), rangeEnd: bytes('l') },
      { key: bytes('k'), rangeEnd: bytes('l'), limit: 120 },
      { key: bytes('k'), rangeEnd: bytes('l'), limit: 7, keysOnly: true, serializable: true },
      { key: bytes('x'), rangeEnd: bytes('y') },
    ]) {
      const chunks = await collect(kv.rangeStream(request));
      const kvs = chunks.flatMap((chunk) => chunk.kvs);
      assert.deepEqual({ ...chunks.at(-1), kvs }, { ...(await kv.range(request)) });
    }
    const controller = new AbortController();
    const all = { key: bytes('k'), rangeEnd: bytes('l') };
    const cancelled = failure(collect(kv.rangeStream(all, { signal: controller.signal })));
    controller.abort();
    assert.equal((await cancelled).kind, 'cancelled');
    const future = await failure(collect(kv.rangeStream({ key: bytes('k'), revision: 1_000_000 })));
    assert.equal(future.kind, 'future-revision');
  });
}

const putOf = (index: number): RequestOp =>
  RequestOp.create({
    requestPut: {
      key: bytes(`k${String(index).padStart(4, '0')}`),
      value: Buffer.alloc(20_000, 'v'),
      lease: 0n,
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    },
  });
