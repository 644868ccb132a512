import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdir, readFile, realpath, rm, truncate, utimes, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { TestContext } from 'node:test';
import { createRescuedClusterId } from '../../../../../node-core/formats/membership/rescued-cluster.js';
import { dayMs, hexId } from '../../../../../source/base/text/quantities.js';
import { LocalEvidence } from '../../../../../source/triage/collect/backups/local-evidence.js';
import {
  listSavedSnapshots,
  rememberSnapshot,
} from '../../../../../source/triage/collect/backups/saved-snapshots.js';
import type { ClusterEvidence } from '../../../../../source/triage/evidence/cluster/evidence.js';
import { assumeRescue } from '../../../../../source/triage/evidence/data-directories/earlier-data.js';
import { judgeBackups } from '../../../../../source/triage/rules/backups/backups.js';
import { emptyFolder } from '../../../../support/empty-folder.js';
import { clusterId, clusterOf, memberOf, probedAtMs } from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';

const whole = clusterOf([memberOf(1), memberOf(2), memberOf(3)]);
/** It has revision 14. */
const sample = new URL(
  '../../../../fixtures/released/b99f5dc/backups/etcdscope-48276a8f75b6a87-20270102T055022Z-rev14.db',
  import.meta.url,
);

async function prepareHome(t: TestContext) {
  const home = await realpath(await emptyFolder(t));
  const environment = { XDG_STATE_HOME: home, ETCDSCOPE_ROOT: home };
  const write = async (name: string, ageMs = 0, bytes?: Uint8Array): Promise<string> => {
    const path = join(home, name);
    await writeFile(path, bytes ?? (await readFile(sample)));
    await utimes(path, 0, Math.floor((probedAtMs - ageMs) / 1000));
    return path;
  };
  const save = async (name: string, ageMs = 0, id = clusterId): Promise<string> => {
    const path = await write(name, ageMs);
    await rememberSnapshot(environment, id, relative('.', path));
    return path;
  };
  const list = async (id: bigint | undefined, peerUrls: readonly string[] = []) => {
    const owner = { cluster: { clusterId: id }, rescues: assumeRescue(id, clusterId), client: undefined };
    return (await listSavedSnapshots(environment, { owner, peerUrls })).map(({ path }) => path);
  };
  const start = (backups?: string) => new LocalEvidence({ environment, endpoints: [], backups });
  return { home, write, save, list, start };
}

test('a running session knows a snapshot at once, and so does a later run', async (t) => {
  const { save, start } = await prepareHome(t);
  const session = start();
  assert.equal((await session.add(whole)).lastSnapshot, undefined);
  const path = await save('a.db');
  assert.equal((await session.add(whole)).lastSnapshot?.path, path);
  assert.equal((await start().add(whole)).lastSnapshot?.path, path);
});

test('a file that is gone, truncated or replaced gives way to the snapshot before it', async (t) => {
  const { write, save, list } = await prepareHome(t);
  const older = await save('older.db', dayMs);
  const other = await readFile(sample);
  other.writeUInt8(other.readUInt8(other.length - 1) ^ 1, other.length - 1);
  const changes = [
    (path: string) => rm(path),
    (path: string) => truncate(path, 8192),
    () => write('a.db', 1000),
    // A copy that keeps the time.
    () => write('a.db', 0, other),
  ];
  for (const change of changes) {
    const path = await save('a.db');
    assert.deepEqual(await list(clusterId), [path, older]);
    await change(path);
    assert.deepEqual(await list(clusterId), [older]);
  }
});

test('a snapshot counts only for its cluster, and for a rescue that has its writes', async (t) => {
  const { save, list } = await prepareHome(t);
  const path = await save('a.db');
  assert.deepEqual(await list(clusterId + 1n), []);
  assert.deepEqual(await list(undefined, ['https://10.0.0.1:2380']), []);
  assert.deepEqual(await list(createRescuedClusterId(14, 1)), [path]);
  assert.deepEqual(await list(createRescuedClusterId(13, 1)), []);
  await save('a.db', 1000, clusterId + 1n);
  assert.deepEqual(await list(clusterId), [], 'another cluster was saved under its name');
});

test('the snapshot that version 0.4.0 has remembered stays known', async (t) => {
  const { home, write, save, list } = await prepareHome(t);
  const path = await write('old.db', dayMs);
  const json = JSON.stringify({ path, savedAtMs: Math.floor((probedAtMs - dayMs) / 1000) * 1000 });
  const checksum = createHash('sha256').update(json).digest('hex').slice(0, 16);
  await mkdir(join(home, 'etcdscope/stores'), { recursive: true });
  await writeFile(join(home, `etcdscope/stores/${hexId(clusterId)}.upload.file`), `${json}\n${checksum}\n`);
  assert.deepEqual(await list(clusterId), [path]);
  const newer = await save('new.db');
  assert.deepEqual(await list(clusterId), [newer, path]);
});

const listCodes = (evidence: ClusterEvidence) =>
  judgeBackups(evidence).map(({ code, severity }) => code ?? severity);

test('a single snapshot neither raises a warning about a backup job, nor ends one', async (t) => {
  const { home, write, save, start } = await prepareHome(t);
  const job = join(home, 'job');
  await mkdir(job);
  await save('old.db', 30 * dayMs);
  assert.deepEqual(listCodes(await start().add(whole)), []);
  await save('new.db');
  assert.deepEqual(listCodes(await start().add(whole)), ['ok']);
  assert.deepEqual(listCodes(await start(job).add(whole)), ['no-good-backup']);
  await write('job/etcd-1.db', 20 * dayMs);
  assert.deepEqual(listCodes(await start(job).add(whole)), ['backup-too-old']);
  await write('job/etcd-2.db', dayMs);
  assert.match(judgeBackups(await start(job).add(whole))[0]?.why ?? '', /new\.db/u);
});
