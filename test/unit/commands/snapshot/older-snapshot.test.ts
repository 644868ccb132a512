import assert from 'node:assert/strict';
import { link, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyFolder } from '../../../support/empty-folder.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { runProgram } from '../../../support/program/run-program.js';
import { test } from '../../../support/untimed-test.js';

test('snapshot save replaces its file, but keeps the file from before a mass deletion', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const directory = await emptyFolder(t);
  const file = join(directory, 'etcd.db');
  const save = async () =>
    (await runProgram(['snapshot', 'save', file, `--endpoints=${etcd.endpoints[0]}`])).code;
  for (const key of ['a', 'b', 'c', 'd']) {
    await etcd.etcdctl('put', key, '1');
  }
  // As after `mktemp`.
  await writeFile(file, '');
  assert.equal(await save(), 0);
  await etcd.etcdctl('del', 'd');
  assert.equal(await save(), 0);
  assert.deepEqual(await readdir(directory), ['etcd.db']);

  const good = await readFile(file);
  await etcd.etcdctl('del', 'a', 'c');
  await writeFile(`${file}.rev6`, 'another file');
  // As after a run that has failed.
  await link(file, `${file}.rev6-2`);
  assert.deepEqual([await save(), await save()], [2, 0]);
  assert.deepEqual((await readdir(directory)).toSorted(), ['etcd.db', 'etcd.db.rev6', 'etcd.db.rev6-2']);
  assert.equal(await readFile(`${file}.rev6`, 'utf8'), 'another file');
  assert.deepEqual(await readFile(`${file}.rev6-2`), good);
  assert.equal((await runProgram(['get', '', '--prefix', '--file', file])).stdout, 'c\n1\n');

  await writeFile(file, good.subarray(0, 9_000));
  assert.equal(await save(), 2);
  assert.deepEqual(await readFile(`${file}.old`), good.subarray(0, 9_000));
});
