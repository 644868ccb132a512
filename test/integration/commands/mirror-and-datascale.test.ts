import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { startProgram } from '../../support/program/run-program.js';

async function read({ kv }: EtcdClient, prefix: string): Promise<string> {
  const { kvs } = await kv.range(prefixRange(bytes(prefix)));
  return kvs.map(({ key, value }) => `${String(key).slice(prefix.length)}=${value}`).join();
}

test('commands that write until they are interrupted', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [from, to] = await Promise.all([startEtcd({ version: '3.6' }), startEtcd({ version: '3.6' })]);
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-mirror-'));
  t.after(() => Promise.all([from.stop(), to.stop(), rm(directory, { recursive: true, force: true })]));
  const [source, target] = [
    connect(t, { endpoints: from.endpoints }),
    connect(t, { endpoints: to.endpoints }),
  ];
  const start = (line: string) =>
    startProgram([...line.split(' '), `--endpoints=${from.endpoints[0]}`], {
      env: { XDG_STATE_HOME: directory },
    });
  const put = async (key: string, value: string) =>
    (await source.kv.put({ key: bytes(key), value: bytes(value) })).header?.revision ?? 0;
  const see = (prefix: string, keys: string) =>
    eventually(keys, async () => (await read(target, prefix)) === keys);

  await t.test('make-mirror --rev repeats only later changes, and says where to continue', async () => {
    await put('/a/old', '0');
    const revision = await put('/a/x', '1');
    await put('/a/y', '2');
    const line = `make-mirror ${to.endpoints[0]} --prefix /a/`;
    assert.equal((await start(`${line} --rev ${revision}`).finished).code, 64, 'it asks first');
    assert.equal(await read(target, '/'), '');
    const first = start(`${line} --rev ${revision} --yes`);
    await see('/a/', 'x=1,y=2');
    first.signal('SIGINT');
    const [, next] = /--rev (\d+) continues/u.exec((await first.finished).stderr) ?? [];
    await source.kv.deleteRange({ key: bytes('/a/x') });
    const newest = await put('/a/z', '3');
    const second = start(`${line} --rev ${next} --yes`);
    await see('/a/', 'y=2,z=3');
    second.signal('SIGTERM');
    await second.finished;
    assert.equal((await target.kv.range({ key: bytes('/a/y') })).kvs[0]?.version, 1);
    assert.match(await readFile(join(directory, 'etcdscope/audit.log'), 'utf8'), /"copy-keys".*"done"/u);
    await source.kv.compact({ revision: newest });
    assert.match((await start(`${line} --rev ${revision} --yes`).finished).stderr, /has compacted revision/u);
  });

  await t.test('ctl make-mirror copies, follows, and ends at a signal', async () => {
    const mirror = start(`ctl make-mirror ${to.endpoints[0]} --prefix /a/ --dest-prefix /b/`);
    await see('/b/', 'old=0,y=2,z=3');
    await source.kv.deleteRange(prefixRange(bytes('/a/')));
    await put('/a/new', '4');
    await see('/b/', 'new=4');
    mirror.signal('SIGTERM');
    assert.equal((await mirror.finished).stderr, '');
  });

  for (const line of ['ctl check datascale', 'check datascale --yes']) {
    await t.test(`${line} deletes its own keys after a signal, and no others`, async () => {
      const range = prefixRange(bytes('/scale/'));
      await source.kv.deleteRange(range);
      const check = start(`${line} --load m --prefix /scale/`);
      await eventually(
        'it writes',
        async () => (await source.kv.range({ ...range, countOnly: true })).count > 0,
      );
      const [first] = (await source.kv.range({ ...range, limit: 1 })).kvs;
      assert.equal(first?.lease === 0n, line.startsWith('ctl'), 'only the drop-in writes without a lease');
      await put('/scale/0', 'of another client');
      check.signal('SIGINT');
      assert.notEqual((await check.finished).code, 0);
      assert.equal(await read(source, '/scale/'), '0=of another client');
      assert.equal((await source.lease.timeToLive({ id: first?.lease ?? 0n })).ttl, -1);
    });
  }
});
