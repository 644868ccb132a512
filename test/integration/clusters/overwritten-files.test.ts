/** Commands that write a file under a name that the operator gives, where something valuable has that name. */
import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';
import { haveAge, makeKey } from '../../support/s3/age-program.js';

test('snapshot save keeps a snapshot that is ahead of the cluster', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const directory = temporaryDirectory(t);
  const file = join(directory, 'etcd.db');
  const save = (path: string) => runProgram(['snapshot', 'save', path, `--endpoints=${etcd.endpoints[0]}`]);
  await etcd.etcdctl('put', 'a', '1');
  await etcd.etcdctl('snapshot', 'save', file);
  const good = await readFile(file);
  await etcd.kill();
  await etcd.removeData(0);
  await etcd.restart();
  const first = await save(file);
  assert.equal(first.code, 2);
  assert.match(first.stderr, /is kept as .*etcd\.db\.rev2/u);
  const again = await save(file);
  assert.deepEqual([again.code, again.stderr], [0, '']);
  assert.deepEqual((await readdir(directory)).toSorted(), ['etcd.db', 'etcd.db.rev2']);
  assert.deepEqual(await readFile(`${file}.rev2`), good);
});

for (const isEncrypted of [false, true]) {
  test(`snapshot save keeps ${isEncrypted ? 'an encrypted' : 'a plain'} snapshot of another history`, async (t) => {
    if (!haveEtcd(t, '3.6') || !haveAge(t)) {
      return;
    }
    const etcd = await startEtcd({ version: '3.6' });
    t.after(etcd.stop);
    const file = join(temporaryDirectory(t), 'etcd.db');
    const flags = [
      `--endpoints=${etcd.endpoints[0]}`,
      ...(isEncrypted ? ['--encrypt-to', makeKey(t).recipient] : []),
    ];
    const save = async () => (await runProgram(['snapshot', 'save', file, ...flags])).code;
    await etcd.etcdctl('put', 'a', 'lost');
    assert.equal(await save(), 0);
    const lost = await readFile(file);
    await etcd.kill();
    await etcd.removeData(0);
    await etcd.restart();
    for (const key of ['a', 'b', 'c']) {
      await etcd.etcdctl('put', key, 'new');
    }
    assert.deepEqual([await save(), await save()], [2, 0]);
    const full = await readFile(file);
    await etcd.etcdctl('del', 'a', 'c');
    assert.deepEqual([await save(), await save()], [2, 0]);
    assert.deepEqual([await readFile(`${file}.rev2`), await readFile(`${file}.rev4`)], [lost, full]);
  });
}

test("kube serve leaves the operator's kubeconfig alone", async (t) => {
  const file = join(temporaryDirectory(t), 'config');
  for (const text of ['apiVersion: v1\nkind: Config\n', '{"clusters":[{"name":"prod"}]}']) {
    await writeFile(file, text);
    const { code, stderr } = await runProgram([
      'kube',
      'serve',
      '--kubeconfig',
      file,
      '--file',
      `${file}.db`,
    ]);
    assert.equal(code, 64);
    assert.match(stderr, /would replace and then delete it/u);
    assert.equal(await readFile(file, 'utf8'), text);
  }
});
