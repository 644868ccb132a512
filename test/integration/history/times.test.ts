import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytes } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { runProgram } from '../../support/program/run-program.js';
import { createMemberHost } from '../backups/member-host.js';
import { compactAll, put } from '../backups/writes.js';

/** Returns the arguments of the printed commands that contain a flag. */
const listCommands = (stderr: string, flag: string): string[][] =>
  [...stderr.matchAll(/^ {2}.*?etcdscope (.*)$/gmu)]
    .map(([, line = '']) => line.split(' '))
    .filter((words) => words.some((word) => word.startsWith(`${flag}=`)));

test('without a clock, a time gives an answer only if all its candidates agree', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  let client = await host.start();
  await put(client, '/steady', 'always');
  await put(client, '/back', 'a');
  await put(client, '/limit', 'good');
  // The start of a member is the last known time.
  await host.stop('SIGTERM');
  client = await host.start();
  await put(client, '/limit', 'better');
  await sleep(50);
  const time = new Date().toISOString();
  await sleep(50);
  await put(client, '/limit', 'bad');
  await put(client, '/back', 'b');
  await put(client, '/back', 'a');
  await put(client, '/brief', 'x');
  await client.kv.deleteRange({ key: bytes('/brief') });

  for (const isCompacted of [false, true]) {
    if (isCompacted) {
      await compactAll(client);
    }
    const get = (key: string) => host.run('get', key, `--at=${time}`, '--print-value-only');
    const steady = await get('/steady');
    assert.deepEqual([steady.code, steady.stdout], [0, 'always\n'], steady.stderr);
    for (const key of ['/back', '/brief']) {
      const { code, stdout } = await get(key);
      assert.deepEqual([code, stdout], [1, ''], key);
    }
    const values: string[] = [];
    for (const words of listCommands((await get('/limit')).stderr, '--rev')) {
      values.push((await host.run(...words)).stdout);
    }
    assert.deepEqual(values, ['good\n', 'better\n', 'bad\n']);
  }

  const file = join(host.temporary, 'before.db');
  for (const [line, flag] of [
    [`snapshot save ${file} --at`, '--rev'],
    ['tree / --at', '--rev'],
    ['undelete / --prefix --yes --at', '--rev'],
    ['diff /limit --from', '--from'],
    ['diff / --prefix --from=2 --to', '--to'],
  ] as const) {
    const { code, stdout, stderr } = await host.run(...line.split(' '), time);
    assert.ok(code !== 0 && stdout === '', line);
    assert.ok(listCommands(stderr, flag)[0]?.includes(`${flag}=4`), stderr);
  }
  assert.ok(!existsSync(file));
  assert.match((await host.run('watch', '/limit', '--since', time, '--max-events=1')).stdout, /better/u);

  await host.stop();
  const { code, stderr } = await host.run('rescue', '--at', time, '--yes');
  const [words = []] = listCommands(stderr, '--rev');
  assert.deepEqual([code, words], [1, ['rescue', '--rev=4']], stderr);
});

test('on another host, a time without a clock leads to a revision', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  const good = await put(client, '/app/limit', 'good');
  await put(client, '/app/limit', 'bad');
  const env = { ETCDSCOPE_ROOT: host.temporary, HOME: host.temporary };
  const run = (words: readonly string[]) => runProgram(words, { env });
  for (const [line, search] of [
    ['get /app/limit --at=1m', 'history /app/limit'],
    ['get /app/ --prefix --at=1m', 'watch /app/ --prefix'],
    ['diff /app/limit --from=1m', 'history /app/limit'],
    ['diff /app/limit --from=3 --to=1m', 'history /app/limit'],
  ] as const) {
    const { stderr } = await run([...line.split(' '), `--endpoints=${host.endpoint}`]);
    const commands = listCommands(stderr, '--endpoints');
    const [list = [], repeated = []] = commands.slice(-2);
    assert.ok(list.join(' ').startsWith(search), stderr);
    const listed = await run(list[0] === 'watch' ? [...list, '--max-events=1'] : list);
    assert.match(listed.stdout, new RegExp(`\\b${good}\\b`, 'u'), listed.stderr);
    const read = await run(repeated.map((word) => word.replace('REVISION', String(good))));
    assert.match(read.stdout, /good/u, read.stderr);
  }
});

test('with a Lease, a time is its last renewal, unless the Lease has long been silent', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  const startMs = Date.now() - 3_600_000;
  const timeAt = (seconds: number) => new Date(startMs + seconds * 1_000).toISOString();
  const renew = (seconds: number) => {
    const lease = { kind: 'Lease', metadata: { name: 'a' }, spec: { renewTime: timeAt(seconds) } };
    const value = JSON.stringify({ apiVersion: 'coordination.k8s.io/v1', ...lease });
    return put(client, '/registry/leases/kube-system/a', value);
  };
  await renew(0);
  await put(client, '/limit', 'good');
  const renewal = await renew(10);
  for (let count = 0; count < 20; count += 1) {
    await put(client, '/limit', 'bad');
  }
  await renew(20);
  await put(client, '/limit', 'during the outage');
  await renew(1_000);
  const get = (seconds: number) => host.run('get', '/limit', `--at=${timeAt(seconds)}`, '--print-value-only');
  for (const compacted of [0, renewal + 5]) {
    if (compacted > 0) {
      await client.kv.compact({ revision: compacted, physical: true });
    }
    const { code, stdout, stderr } = await get(19);
    assert.deepEqual([code, stdout], [0, 'good\n'], stderr);
    assert.match(stderr, new RegExp(`^as of rev ${renewal},`, 'mu'));
    assert.equal(listCommands((await get(500)).stderr, '--rev').length, 2);
  }
});
