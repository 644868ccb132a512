import assert from 'node:assert/strict';
import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { makeOwnedDirectory } from '../../../../source/actions/rescue/ownership.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { skip } from '../../../support/etcd/etcd-binaries.js';

const etcdUser = { uid: 54_321, gid: 54_321, user: 'etcd', directoryMode: 0o700, fileMode: 0o600 };

test("new directories belong to etcd's user at once, and existing directories keep their owner", async (t) => {
  if (process.getuid?.() !== 0) {
    skip(t, 'only root can give a directory to another user');
    return;
  }
  const top = await emptyFolder(t);
  await mkdir(join(top, 'data'));
  await makeOwnedDirectory(join(top, 'data'), etcdUser);
  await makeOwnedDirectory(join(top, 'disk/wal'), etcdUser);
  const owners = ['', 'data', 'disk', 'disk/wal'].map(async (name) => (await stat(join(top, name))).uid);
  assert.deepEqual(await Promise.all(owners), [0, 0, etcdUser.uid, etcdUser.uid]);
});
