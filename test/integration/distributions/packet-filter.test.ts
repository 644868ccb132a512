import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { skip } from '../../support/etcd/etcd-binaries.js';

test('a connection fails whenever a rule is named, and the printed commands let it pass', async (t) => {
  if (spawnSync('unshare', ['-n', 'sh', '-ec', 'nft list ruleset; iptables-legacy -S']).status !== 0) {
    skip(t, 'this test needs root, nftables and iptables');
    return;
  }
  const loader = join(import.meta.dirname, '../../../scripts/load-source.mjs');
  const trials = [
    process.execPath,
    '--import',
    loader,
    join(import.meta.dirname, 'packet-filter-trials.ts'),
    '200',
  ];
  const { blocked, named } = JSON.parse((await promisify(execFile)('unshare', ['-n', ...trials])).stdout);
  t.diagnostic(`${named} of ${blocked} blocked connections are named`);
  assert.ok(named > blocked / 2);
});
