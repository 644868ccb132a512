import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RangeResponse, type TxnRequest, TxnResponse } from '../../../../proto/generated/etcdserverpb.js';
import { createKeysStep } from '../../../../source/actions/keys/apply-changes.js';
import { compareWithTargets } from '../../../../source/actions/keys/put-tally.js';
import type { KeysPorts } from '../../../../source/actions/keys/read-keys.js';
import { noWrites } from '../../../../source/actions/plans/effects/write-volume.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';

const puts = ['/a', '/b'].map((key) => ({ put: { key, value: Buffer.from('1'), lease: 0n } }));

for (const [index, call] of ['a read of keys', 'the write', 'the final count'].entries()) {
  test(`a change of many keys survives an outage during ${call}`, async (t) => {
    const written: string[] = [];
    let calls = 0;
    const connect = () => {
      calls += 1;
      if (calls === index + 1) {
        throw new EtcdError('unreachable', 'refuses connections', '');
      }
    };
    const txn = async ({ success }: TxnRequest) => {
      connect();
      const responses = success.map(({ requestTxn }) => {
        written.push(...(requestTxn?.success ?? []).map((op) => `${Buffer.from(op.requestPut?.key ?? [])}`));
        return requestTxn
          ? { responseTxn: TxnResponse.create({ succeeded: true }) }
          : { responseRange: RangeResponse.create() };
      });
      return { responses };
    };
    const ports = {
      client: { kv: { txn } },
      reads: { budget: { waitForRequest: async () => undefined } },
      nowMs: () => 0,
      pause: async () => undefined,
    } as unknown as KeysPorts;
    const step = createKeysStep(
      {
        identity: { change: 'import', file: 'keys.json' },
        revision: 1,
        count: puts.length,
        volume: noWrites,
        leases: [],
        wayBack: 'none',
        async *list(running) {
          for await (const page of compareWithTargets(running, [puts], 0)) {
            yield page.map(({ change }) => change);
          }
        },
        countLeft: async () => {
          connect();
          return 0;
        },
      },
      ports,
    );
    const { outcome, message } = await step.perform({
      stop: t.signal,
      onProgress: () => undefined,
      checkBatch: async () => undefined,
      recordBatch: async () => undefined,
    });
    assert.equal(outcome, 'done', String(message));
    assert.deepEqual(written, ['/a', '/b']);
    assert.equal(calls, 4);
  });
}
