import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';

test('diff of a prefix counts a key as changed only if its value or its lease differs', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const { kv, lease } = connect(t, { endpoints: etcd.endpoints });
  const env = { ETCDSCOPE_ROOT: await emptyFolder(t) };
  const put = async (key: string, value: string, id = 0n) =>
    (await kv.put({ key: bytes(key), value: bytes(value), lease: id })).header?.revision ?? 0;
  const keys = Array.from({ length: 300 }, (_, index) => `/config/${100 + index}`);
  const putAll = async () => Math.max(...(await Promise.all(keys.map((key) => put(key, '30s')))));
  const from = await putAll();
  const diff = (...flags: readonly string[]) =>
    runProgram(
      ['diff', '/config/', '--prefix', `--from=${from}`, ...flags, `--endpoints=${etcd.endpoints[0]}`],
      { env },
    );

  await kv.deleteRange({ key: bytes('/config/100') });
  await putAll();
  const same = await diff();
  assert.deepEqual([same.code, same.stdout], [0, '']);
  assert.match(same.stderr, /0 changed, 300 the same/u);

  await put('/config/250', '1ms');
  await put('/config/399', '30s', (await lease.grant({ ttl: 600 })).id);
  const { code, stdout } = await diff('--json');
  const { changes, unchanged } = JSON.parse(stdout);
  assert.deepEqual(
    [code, changes.map(({ key }: { key: string }) => key), unchanged],
    [1, ['/config/250', '/config/399'], 298],
  );
});
