import assert from 'node:assert/strict';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { createHistoryOpener } from '../../../source/commands/shared/history/opener.js';
import type { LogPlace } from '../../../source/commands/shared/history/sources.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import type { OpenedHistory } from '../../../source/keyspace/history/log/open-history.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventuallySucceeds } from '../../support/eventually.js';

async function start(t: TestContext, version: EtcdVersion, members = 1) {
  const etcd = await startEtcd({ version, members });
  t.after(() => etcd.stop());
  return { etcd, client: connect(t, { endpoints: etcd.endpoints }) };
}

/** @param root of the host; without it, this machine's processes are seen */
function createOpener(t: TestContext, home: string, root?: string, place: LogPlace = { kind: 'host' }) {
  const stream = new PassThrough();
  const env = { XDG_STATE_HOME: home, ETCDSCOPE_ROOT: root };
  const io = { stdin: stream, stdout: stream, stderr: stream, env, signal: t.signal, now: Date.now };
  const open = createHistoryOpener(place, { flags: new Map(), io });
  t.after(() => open.close?.());
  return open;
}

/** Makes a host whose unit names a copy of a data directory. */
async function makeHostWith(t: TestContext, dataDirectory: string): Promise<string> {
  const root = await emptyFolder(t);
  const unit = join(root, 'etc/systemd/system/etcd.service');
  await mkdir(dirname(unit), { recursive: true });
  const flags = '--data-dir=/data --wal-dir=/fast/wal --listen-client-urls=http://127.0.0.1:1';
  await writeFile(unit, `[Service]\nExecStart=/usr/bin/etcd ${flags}\n`);
  await cp(join(dataDirectory, 'member/wal'), join(root, 'fast/wal'), {
    recursive: true,
    filter: (path) => !path.endsWith('.tmp'),
  });
  return root;
}

/** Puts values, and compacts them away. @returns the revision of the first */
async function putAndCompact({ kv }: EtcdClient, ...values: readonly string[]): Promise<number> {
  let revision = 0;
  for (const value of values) {
    revision = (await kv.put({ key: bytes('k'), value: bytes(value) })).header?.revision ?? 0;
  }
  await kv.compact({ revision, physical: true });
  return revision + 1 - values.length;
}

async function readAt(history: OpenedHistory | { reason: string }, revision: number): Promise<string> {
  if ('reason' in history) {
    return history.reason;
  }
  const past = await history.range({ key: bytes('k'), revision });
  return past?.response.kvs.map(({ value }) => text(value)).join() ?? 'beyond the reach';
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`the log of a running etcd ${version} is found without any file, and followed`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, client } = await start(t, version);
    const first = await putAndCompact(client, 'a', 'b');
    const history = await createOpener(t, etcd.directory)(client);
    assert.equal(await readAt(history, first), 'a');
    assert.ok(!('reason' in history));
    assert.equal(history.walDirectory, join(etcd.directory, 'm1/member/wal'));
    assert.equal(await readAt(history, await putAndCompact(client, 'c', 'd')), 'c');
    const last = (await client.kv.put({ key: bytes('k'), value: bytes('quiet') })).header?.revision ?? 0;
    assert.equal(await readAt(history, last), 'quiet');
    const marks = await history.marks(0);
    assert.deepEqual(
      marks.flatMap((mark) =>
        mark.kind === 'start' ? mark.name : mark.kind === 'election' ? mark.term : [],
      ),
      [2, 'm1'],
    );
  });
}

test('a directory from before a new start under the same cluster id gives no past', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, client } = await start(t, '3.6');
  const first = await putAndCompact(client, 'old', 'old 2', 'old 3', 'old 4');
  const root = await makeHostWith(t, join(etcd.directory, 'm1'));
  const kept = await createOpener(t, root)(client);
  assert.equal(await readAt(kept, first), 'old');
  assert.equal(await readAt(await createOpener(t, root, root)(client), first), 'old');

  await etcd.secede(0);
  const again = connect(t, { endpoints: etcd.endpoints });
  const stale = createOpener(t, root, root);
  await putAndCompact(again, 'new', 'new 2');
  assert.match(await readAt(await stale(again), first), /from before a restore.*--file /u);
  await putAndCompact(again, 'new 3', 'new 4', 'new 5');
  assert.match(await readAt(await stale(again), first), /no member keeps it up to date.*--file /u);
  await eventuallySucceeds('the new log is read', async () => assert.equal(await readAt(kept, first), 'new'));

  const other = await start(t, '3.6');
  assert.match(
    await readAt(await stale(other.client), first),
    /^No write-ahead log of this cluster .*--file/u,
  );
});

test('of two clusters with one id and at one entry, neither gives its past to the other', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, client } = await start(t, '3.6');
  const writeUpTo = async ({ kv, maintenance }: EtcdClient, index: number) => {
    while ((await maintenance.status()).raftIndex < index) {
      await kv.put({ key: bytes('k'), value: bytes('same') });
    }
  };
  const first = await putAndCompact(client, 'twin', 'same');
  await writeUpTo(client, 20);
  const [twin, own] = [join(etcd.directory, 'twin'), join(etcd.directory, 'm1')];
  await cp(own, twin, { recursive: true, filter: (path) => !path.endsWith('.tmp') });
  await etcd.secede(0);
  const again = connect(t, { endpoints: etcd.endpoints });
  await putAndCompact(again, 'own', 'same');
  await writeUpTo(again, 20);
  const open = createOpener(t, etcd.directory, undefined, { kind: 'own', dataDirectories: [twin, own] });
  assert.match(await readAt(await open(again), first), /two clusters with the same id.*after a write/u);
  await writeUpTo(again, 21);
  assert.equal(await readAt(await open(again), first), 'own');
});

test('the log of another member takes over when the first one stops', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, client } = await start(t, '3.6', 3);
  const history = await createOpener(t, etcd.directory)(client);
  assert.ok(!('reason' in history));
  const used = Number(/m(\d)\/member\/wal$/u.exec(history.walDirectory ?? '')?.[1]) - 1;
  await etcd.terminate(used);
  const revision = await eventuallySucceeds('a leader', () => putAndCompact(client, 'a', 'b'));
  await eventuallySucceeds('another log is read', async () =>
    assert.equal(await readAt(history, revision), 'a'),
  );
});
