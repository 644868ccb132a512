import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { lockFile } from '../../../../node-core/shared/file-lock.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { writeFileAt } from '../../../support/node-core/databases.js';
import { etcdBuckets } from '../../../support/node-core/etcd-buckets.js';
import { runInProcess } from '../../../support/program/run-in-process.js';
import { test } from '../../../support/untimed-test.js';

test('defrag --data-dir is refused while a process holds the database', async (t) => {
  const root = await emptyFolder(t);
  const database = `${root}/etcd/member/snap/db`;
  await mkdir(`${root}/etcd/member/snap`, { recursive: true });
  await writeFileAt(database, etcdBuckets([]));
  const environment = { ETCDSCOPE_ROOT: root, HOME: root, XDG_STATE_HOME: `${root}/state` };
  const plan = () => runInProcess(['defrag', `--data-dir=${root}/etcd`, '--dry-run'], { ...environment }, '');

  const lock = await lockFile(database);
  const refused = await plan().finally(() => lock.release());
  assert.equal(refused.code, 1, refused.stderr);
  assert.match(refused.stderr, new RegExp(`process ${process.pid} holds the database`, 'u'));

  const passed = await plan();
  assert.equal(passed.code, 0, passed.stderr);
});
