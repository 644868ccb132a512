import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';
import { sourceFlags } from '../support/program/source-flags.js';

/** Saves a snapshot with a few changes, deletions and a lease. */
async function saveSnapshot(t: TestContext, version: EtcdVersion): Promise<string> {
  const etcd = await startEtcd({ version });
  t.after(() => etcd.stop());
  for (const [index, name] of ['a', 'b', 'c', 'b', 'a/b'].entries()) {
    await etcd.etcdctl('put', `/registry/${name}`, `value ${index}`);
  }
  await etcd.etcdctl('del', '/registry/c');
  await etcd.etcdctl('lease', 'grant', '600');
  const path = join(temporaryDirectory(t), 'snapshot.db');
  await etcd.etcdctl('snapshot', 'save', path);
  return path;
}

/** @returns the number of changes that the check has found */
async function changeEachByte(check: 'verify' | 'survey', path: string): Promise<number> {
  const program = fileURLToPath(new URL('change-each-byte.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [...sourceFlags, program, check, path]);
  return Number(stdout);
}

test('verify finds a change of any byte of a snapshot', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const path = await saveSnapshot(t, '3.6');
  assert.equal(await changeEachByte('verify', path), (await stat(path)).size);
});

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  test(`without the SHA-256 of a snapshot of etcd ${version}, no change of a byte hides or moves an entry`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const found = await changeEachByte('survey', await saveSnapshot(t, version));
    assert.ok(found > 500, `only ${found} changes were found`);
  });
}
