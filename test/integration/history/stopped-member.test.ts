import assert from 'node:assert/strict';
import { truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { backUp, createMemberHost, fillLogFile } from '../backups/member-host.js';
import { compactAll, put } from '../backups/writes.js';

test('a moment behind a damaged file of the log is refused with the name of that file', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  await put(client, 'k', 'old');
  const base = await backUp(host, client, 'base.db');
  const firstFile = await fillLogFile(host, client);
  const revision = await put(client, 'k', 'new');
  await compactAll(client);
  await host.stop();
  await truncate(firstFile, 3_000_000);
  for (const command of [
    ['snapshot', 'save', join(host.root, 'moment.db'), `--file=${host.data}`],
    ['rescue', '--dry-run'],
  ]) {
    const { code, stderr } = await host.run(...command, `--rev=${revision}`, `--backups=${base}`);
    assert.equal(code, 1, stderr);
    assert.match(stderr, /cannot be rebuilt.*0-0+\.wal .* Try another member's log/u);
    assert.doesNotMatch(stderr, /database is damaged|no entry is missing/u);
  }
});
