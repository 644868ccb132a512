import assert from 'node:assert/strict';
import { readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startLocalCluster } from '../../../source/local/cluster/start.js';
import { emptyFolder } from '../../support/empty-folder.js';

test('an unreadable list of members founds no new cluster in their directory', async (t) => {
  const directory = await emptyFolder(t);
  await symlink('members.json', join(directory, 'members.json'));
  const starting = startLocalCluster({ count: 3, directory }).then((cluster) => cluster.close());
  await assert.rejects(starting, /Cannot read \S+members\.json \(ELOOP\)/u);
  assert.deepEqual(await readdir(directory), ['members.json']);
});
