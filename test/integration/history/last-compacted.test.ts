import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { bytes } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { createMemberHost } from '../backups/member-host.js';

test('a deletion at the compacted revision comes from the log, with the values of a large transaction', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMemberHost(t, '3.4');
  const { kv } = await host.start();
  const values = Array.from({ length: 100 }, (_, at) => `${at};`.repeat(at % 5));
  const success = values.map((value, at) =>
    RequestOp.create({ requestPut: PutRequest.create({ key: bytes(`/${100 + at}`), value: bytes(value) }) }),
  );
  await kv.txn({ success });
  await kv.deleteRange({ key: bytes('/'), rangeEnd: bytes('0') });
  await kv.compact({ revision: 3, physical: true });
  const check = async (...flags: string[]) => {
    const { stdout, stderr } = await host.run('watch', '--rev=3', '--max-events=100', '-w', 'json', ...flags);
    const lines = stdout.trimEnd().split('\n');
    const deletions = lines.map((line) => JSON.parse(line)).filter(({ type }) => type === 'delete');
    assert.deepEqual(
      deletions.map(({ previous }) => previous.value),
      values,
      stderr,
    );
    assert.match((await host.run('top', '--since=2', ...flags)).stdout, /100 changes/u);
  };
  await check();
  await kv.deleteRange({ key: bytes('commits the entries before it') });
  await host.stop();
  await check(`--file=${host.data}`);
});
