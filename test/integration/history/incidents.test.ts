import assert from 'node:assert/strict';
import { cp, mkdir, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { bytes, text } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { runProgram } from '../../support/program/run-program.js';
import { backUp, createMemberHost } from '../backups/member-host.js';
import { compactAll, put } from '../backups/writes.js';

test('undelete lists the same incidents from etcd and from the WAL, and restores only the keys of one', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  for (const name of ['retired', 'a', 'b', 'c']) {
    await put(client, `/app/${name}`, 'old');
  }
  await client.kv.deleteRange({ key: bytes('/app/retired') });
  const before = await put(client, '/app/a', 'new');
  await client.kv.deleteRange({ key: bytes('/app/a'), rangeEnd: bytes('/app/c') });
  await client.kv.deleteRange({ key: bytes('/app/c') });
  const list = async (finished: Promise<{ readonly stdout: string }>) => {
    const json = JSON.parse((await finished).stdout);
    const reference = new JsonReference();
    reference.validate('undelete without arguments', json);
    assert.deepEqual([...reference.violations], []);
    return json.incidents.map(({ fromRevision }: { fromRevision: number }) => fromRevision);
  };
  const remote = runProgram(['undelete', '--json', `--endpoints=${host.endpoint}`], {
    env: { ETCDSCOPE_ROOT: host.temporary, HOME: host.temporary },
  });
  const expected = [before + 2, before + 1, before - 1];
  assert.deepEqual(await list(remote), expected);
  await compactAll(client);
  assert.deepEqual(await list(host.run('undelete', '--json')), expected);

  const refused = await host.run('undelete', `--incident=${before}`, '--yes');
  const { code, stderr } = await host.run('undelete', `--incident=${before + 1}`, '--yes');
  const { kvs } = await client.kv.range({ key: bytes('/app/'), rangeEnd: bytes('/app0') });
  assert.deepEqual(
    [refused.code, code, kvs.map(({ key, value }) => `${text(key)}=${text(value)}`)],
    [1, 0, ['/app/a=new', '/app/b=old']],
    stderr,
  );
});

test('undelete accepts an incident of timeline that is routine in the longer history of etcd', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  let client = await host.start();
  const runJob = async (name: string) => {
    await put(client, `/queue/${name}`, name);
    await client.kv.deleteRange({ key: bytes(`/queue/${name}`) });
  };
  for (let job = 0; job < 12; job += 1) {
    await runJob(String(job));
  }
  // As after a rejoin, the database has the history and the WAL does not.
  client = await host.restore(await backUp(host, client, 'backup.db'));
  await runJob('last');

  const { stdout: story } = await host.run('timeline');
  const incident = /etcdscope undelete (--incident=\d+)/u.exec(story)?.[1] ?? assert.fail(story);
  const { code, stderr } = await host.run('undelete', incident, '--yes');
  const { kvs } = await client.kv.range({ key: bytes('/queue/'), rangeEnd: bytes('/queue0') });
  assert.deepEqual([code, kvs.map(({ value }) => text(value))], [0, ['last']], stderr);
});

test('timeline suggests the data from before a rejoin unless it has lost its database and its WAL', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  await put(await host.start(), '/old', 'value');
  await host.stop('SIGTERM');
  for (const [day, lost] of [['wal', 'snap/db'], ['wal'], ['snap/db']].entries()) {
    const kept = join(host.data, `before-rejoin-2026010${day + 1}T000000Z`);
    await mkdir(kept);
    await cp(join(host.data, 'member'), join(kept, 'member'), { recursive: true });
    await Promise.all(lost.map((path) => rm(join(kept, 'member', path), { recursive: true })));
  }
  await host.start();

  const { stdout: story } = await host.run('timeline');
  const paths = [...story.matchAll(/etcdscope timeline --file (\S+)/gu)].map(([, path = '']) => path);
  assert.equal(story.match(/member rejoined/gu)?.length, 3, story);
  assert.equal(paths.length, 2, story);
  for (const path of paths) {
    const { stdout, stderr } = await host.run('timeline', '--file', path);
    assert.match(stdout, /1 change/u, stderr);
  }
});

test('timeline does not take old data that it cannot read for missing', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  await put(await host.start(), '/new', 'value');
  const kept = join(host.data, 'before-rejoin-20260101T000000Z');
  await mkdir(kept);
  // Root may read every directory, but cannot follow a loop.
  await symlink('member', join(kept, 'member'));
  assert.match((await host.run('timeline')).stdout, /timeline --file \S+before-rejoin/u);
});
