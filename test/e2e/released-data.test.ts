import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { AuthService, KVService, MaintenanceService } from '../../proto/generated/etcdserverpb.js';
import { startNodeCore } from '../conformance/subjects.js';
import { WireClient } from '../conformance/wire-client.js';
import { temporaryDirectory } from '../node-core/backend/temporary-backend.js';
import { openServed } from '../node-core/offline/served-file.js';

const run = promisify(execFile);
/** Data that released versions have stored. It is not part of the repository. */
const released = fileURLToPath(new URL('../../../shared/fixtures/released/', import.meta.url));
const versions = existsSync(released)
  ? readdirSync(released, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  : [];

test('data directories of released versions open whole', async (t) => {
  if (versions.length === 0) {
    t.skip(`no released data in ${released}`);
    return;
  }
  for (const { name } of versions) {
    const directory = temporaryDirectory(t);
    await run('tar', ['-xzf', join(released, name, 'data.tar.gz'), '-C', directory]);
    const expectedHash = Number(await readFile(join(released, name, 'hashkv'), 'utf8'));
    const opened = await openServed(t, join(directory, 'data'));
    assert.equal((await opened.client.maintenance.hashKv(0)).hash, expectedHash);
    const member = await startNodeCore([`--data-dir=${join(directory, 'data')}`]);
    const client = new WireClient(member.address);
    try {
      const login = await client.call(AuthService.authenticate, { name: 'root', password: 'rootpw' });
      assert.ok('response' in login);
      const metadata = { token: login.response.token };
      const hash = await client.call(MaintenanceService.hashKV, {}, metadata);
      assert.ok('response' in hash);
      assert.equal(hash.response.hash, expectedHash);
      const all = await client.call(
        KVService.range,
        { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) },
        metadata,
      );
      assert.ok('response' in all);
      const stored = all.response.kvs.map(({ key, value }) => [toBase64(key), toBase64(value)]);
      const expected = JSON.parse(await readFile(join(released, name, 'keys.json'), 'utf8'));
      assert.deepEqual(
        stored,
        expected.kvs.map((kv: { key: string; value?: string }) => [kv.key, kv.value ?? '']),
      );
    } finally {
      client.close();
      await member.stop();
    }
  }
});

function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
