/** States of kine's database that a new k3s does not have. They are made with SQL while kine is stopped. */
import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { haveKine, startKine } from '../../support/etcd/start-kine.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

/** Starts kine on the table of its releases before 2026, with one Lease that was written this often. */
async function startUpgraded(t: TestContext, writes: number, damage?: (file: string) => Promise<void>) {
  const directory = temporaryDirectory(t);
  await mkdir(join(directory, 'db'));
  const database = new DatabaseSync(join(directory, 'db', 'state.db'));
  database.exec(`
    CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name INTEGER, created INTEGER, deleted INTEGER,
      create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB);
    WITH RECURSIVE counter(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < ${writes})
    INSERT INTO kine SELECT n, '/registry/leases/a/b', n = 1, 0, n > 1, n - 1, 0, zeroblob(100), zeroblob(100) FROM counter`);
  database.exec(
    `INSERT INTO kine VALUES (${writes + 1}, 'compact_rev_key_apiserver', 1, 0, 0, 0, 0, CAST('1|0' AS BLOB), NULL)`,
  );
  database.close();
  let kine = await startKine(directory);
  if (damage !== undefined) {
    await kine.end('SIGKILL');
    const checkpoint = new DatabaseSync(kine.database);
    checkpoint.exec('PRAGMA wal_checkpoint(TRUNCATE)');
    checkpoint.close();
    await damage(kine.database);
    kine = await startKine(directory);
  }
  t.after(() => kine.end('SIGKILL'));
  const env = { HOME: directory, ETCDSCOPE_ROOT: directory };
  return (...args: string[]) => runProgram([...args, `--endpoints=${kine.endpoint}`], { env });
}

test('a bound that looks like a number selects the same keys as in etcd, and no key is listed twice', async (t) => {
  if (!haveKine(t)) {
    return;
  }
  const run = await startUpgraded(t, 2);
  const list = async (...args: string[]) => (await run('get', ...args, '--keys-only')).stdout.split(/\n+/u);
  assert.deepEqual(await list('/', '--prefix'), ['/registry/health', '/registry/leases/a/b', '']);
  assert.deepEqual(await list('0', '--from-key'), ['compact_rev_key', 'compact_rev_key_apiserver', '']);
});

test('a history that was never compacted is explained, and never loaded whole', async (t) => {
  if (!haveKine(t)) {
    return;
  }
  const run = await startUpgraded(t, 30_000);
  assert.match(
    (await run('du')).stderr,
    /keeps 30,002 revisions of history.*The last 1,000 wrote .*: 100 % leases/u,
  );
  const { code, stderr } = await run('watch', '/registry/', '--rev=2');
  assert.equal(code, 1);
  assert.match(stderr, /kine would load over 25,000 revisions into memory/u);
});

test('a damaged page is critical, although small reads work', async (t) => {
  if (!haveKine(t)) {
    return;
  }
  const run = await startUpgraded(t, 2, async (file) => {
    const database = new DatabaseSync(file);
    database.exec(`
      WITH RECURSIVE counter(n) AS (SELECT 100 UNION ALL SELECT n + 1 FROM counter WHERE n < 400)
      INSERT INTO kine SELECT n, '/registry/pods/a/' || n, 1, 0, 0, 0, 0, CAST('pod-' || n AS BLOB), zeroblob(900) FROM counter`);
    database.close();
    const bytes = await readFile(file);
    const page = bytes.indexOf('pod-250') & ~4095;
    await writeFile(file, bytes.fill(0, page, page + 4096));
  });
  assert.equal((await run('get', '/registry/health')).code, 0);
  const { code, stdout } = await run('triage');
  assert.match(stdout, /✖ kine cannot read its database.*malformed/su);
  assert.equal(code, 2);
});
