import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { truncate } from 'node:fs/promises';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { addLargestFiles } from '../../../../../source/triage/collect/disk/largest-files.js';
import { describeFreeSpace } from '../../../../../source/triage/evidence/disk/disk-space.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { tree } from '../../../../support/hosts/searching.js';
import { dataMountInfo } from '../../../../support/triage/kernel-files.js';
import { test } from '../../../../support/untimed-test.js';

test('a full disk names its largest files, but no file of etcd and no sparse file', async (t) => {
  // A file system may compress a repeated byte.
  const fill = (megabytes: number): string => randomBytes(megabytes * 750_000).toString('base64');
  const { root } = await tree(t, {
    '/proc/1/mountinfo': dataMountInfo,
    '/var/lib/etcd/member/snap/db': fill(16),
    '/var/lib/etcd/a.log': fill(14),
    '/var/lib/etcd/backups/\u001b[2Jold.db': fill(18),
    '/var/lib/etcd/sparse': '',
    '/var/log/elsewhere': fill(16),
  });
  await truncate(`${root}/var/lib/etcd/sparse`, 1e9);
  const disk = { directory: '/var/lib/etcd', holds: 'both', freeBytes: 64e6, reservedBytes: 0 } as const;
  const explained = await addLargestFiles(machineHostFiles(root), { ...disk, device: 1, inodes: undefined });
  const evidence = describeFreeSpace(explained, 'bytes');
  assert.match(
    formatFacts(evidence),
    /^64\.0 MB free.*128 MB.*: \/var\/lib\/etcd\/backups\/\S+old\.db \(.*\) and \/var\/lib\/etcd\/a\.log \([^)]*\)$/u,
  );
  assert.ok(!formatFacts(evidence).includes('\u001b'));
});
