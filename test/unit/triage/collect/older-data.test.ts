import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { test } from 'node:test';
import { findOlderData } from '../../../../source/etcd/snapshots/older-data.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { writeDatabase } from '../../../support/hosts/mirror-pods.js';

test('the directory that k3s or RKE2 sets aside for a removed member is found', async (t) => {
  for (const kind of ['k3s', 'rke2']) {
    const root = await emptyFolder(t);
    const path = `/var/lib/rancher/${kind}/server/db/etcd-backup-1700000000`;
    await mkdir(`${root}${path}/member/snap`, { recursive: true });
    await writeDatabase(`${root}${path}/member/snap/db`, [
      { key: Buffer.from('k'), value: Buffer.from('v') },
    ]);
    assert.equal((await findOlderData(machineHostFiles(root), 1))[0]?.path, path);
  }
});
