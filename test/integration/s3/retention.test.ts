/** `--keep` with several writers and several clusters in one place. */

import assert from 'node:assert/strict';
import { readdir, stat, truncate } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Command } from '../../../source/commands/shared/command.js';
import { snapshotCommand } from '../../../source/commands/snapshot/snapshot.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { runProgram } from '../../support/program/run-program.js';
import { haveAge, makeKey } from '../../support/s3/age-program.js';
import { startFaultyProxy } from '../../support/s3/faulty-proxy.js';
import { s3Skip, startS3 } from '../../support/s3/start-s3.js';

const startMs = Math.floor(Date.now() / 1000) * 1000 - 86_400_000;
const hour = 3_600;

interface Saved {
  readonly code: number;
  readonly stderr: string;
  readonly path: string;
  readonly cluster: string;
  readonly removed: readonly string[];
  readonly problems: readonly string[];
}

/** A host with its own state, whose clock the test sets. */
function createHost(t: TestContext, etcd: RunningEtcd, variables: Readonly<Record<string, string>> = {}) {
  const home = temporaryDirectory(t);
  const env = { ...variables, HOME: home, XDG_STATE_HOME: home, ETCDSCOPE_ROOT: home };
  const save = async (second: number, ...flags: string[]): Promise<Saved> => {
    const now = () => startMs + second * 1000;
    const command: Command = {
      ...snapshotCommand,
      run: (call) => snapshotCommand.run({ ...call, io: { ...call.io, now } }),
    };
    const { code, stdout, stderr } = await runCommandWith(env, command, etcd, 'save', '-w', 'json', ...flags);
    return { code, stderr, ...JSON.parse(stdout) };
  };
  return { env, save };
}

/** All of these have one cluster id and the same keys. A single member never dials its peer URL. */
async function startTwin(t: TestContext, value: string): Promise<RunningEtcd> {
  const advertisePeer = async () => 'http://127.0.0.1:2380';
  const etcd = await startEtcd({ version: '3.6', advertisePeer, flags: ['--initial-cluster-token=twin'] });
  t.after(etcd.stop);
  for (const key of ['a', 'b', 'c', 'd']) {
    await etcd.etcdctl('put', key, value);
  }
  return etcd;
}

test('retention in a shared place', { skip: s3Skip }, async (t) => {
  if (!haveEtcd(t, '3.6') || !haveAge(t)) {
    return;
  }
  const s3 = await startS3();
  t.after(s3.stop);
  const [bucket, dns, pg] = await Promise.all([s3.createBucket(), startTwin(t, 'dns'), startTwin(t, 'pg')]);
  const listPlaces = () => [temporaryDirectory(t), `s3://${bucket}/${basename(temporaryDirectory(t))}`];
  const encryptions = [[], ['--encrypt-to', makeKey(t).recipient]];
  const listJobs = () =>
    encryptions.flatMap((flags) => listPlaces().map((place) => ['--dir', place, ...flags]));

  await t.test(
    "a twin's backups are neither removed nor counted, without any state on the host",
    async () => {
      for (const job of listJobs()) {
        const save = (etcd: RunningEtcd, hours: number) =>
          createHost(t, etcd, s3.environment).save(hours * hour, ...job, '--keep', '2');
        const [own, twin, second, third] = [
          await save(pg, 1),
          await save(dns, 2),
          await save(pg, 3),
          await save(pg, 4),
        ];
        assert.equal(twin.cluster, own.cluster);
        assert.deepEqual([twin.removed, second.removed, third.removed], [[], [], [own.path]], job.join(' '));
        assert.ok(
          third.problems.join().includes(`${twin.path}: it is of another cluster`),
          third.problems.join(),
        );
      }
    },
  );

  await t.test('a backup that has lost a page is reported, and pushes out no intact backup', async () => {
    for (const job of listJobs()) {
      const host = createHost(t, pg, s3.environment);
      await host.save(0, ...job);
      const { path } = await host.save(hour, ...job);
      const [stored, copy] = [path.replace('s3://', 's3:'), join(temporaryDirectory(t), 'copy')];
      await s3.rclone('copyto', stored, copy);
      await truncate(copy, (await stat(copy)).size - 4096);
      await s3.rclone('copyto', copy, stored);
      const { code, removed, problems } = await host.save(2 * hour, ...job, '--keep', '2');
      assert.deepEqual([code, removed], [2, []], path);
      assert.ok(problems.join().includes(`truncated backup, such as ${path}`), problems.join());
    }
  });

  await t.test("a twin's snapshot is no way back from a deletion", async () => {
    const path = join(temporaryDirectory(t), 'before.db');
    await dns.etcdctl('snapshot', 'save', path);
    const flags = ['a', '--prefix', '--snapshot', path, '--yes', `--endpoints=${pg.endpoints[0]}`];
    assert.match((await runProgram(['del', ...flags], createHost(t, pg))).stderr, /another cluster/u);
    assert.equal(await pg.etcdctl('get', 'a'), 'a\npg\n');
  });

  await t.test('two masters in one second both keep their backup', async () => {
    for (const job of listJobs()) {
      const save = () => createHost(t, pg, s3.environment).save(hour, ...job, '--keep', '1');
      const [one, other] = [await save(), await save()];
      assert.notEqual(one.path, other.path);
      assert.deepEqual([one.code, other.code, other.removed], [0, 0, []]);
    }
  });

  await t.test('a master that overtakes another leaves its upload, and both succeed', async () => {
    const job = ['--dir', `s3://${bucket}/overtaken`, '--keep', '1'];
    const fast = createHost(t, pg, s3.environment);
    const old = await fast.save(0, ...job);
    let overtaking: Promise<Saved> | undefined;
    const proxy = await startFaultyProxy(s3, async ({ method }) => {
      if (method === 'HEAD') {
        overtaking ??= pg.etcdctl('put', 'e', '1').then(() => fast.save(hour + 1, ...job));
        await overtaking;
      }
      return undefined;
    });
    t.after(proxy.stop);
    const [slow, second] = [await createHost(t, pg, proxy.environment).save(hour, ...job), await overtaking];
    assert.deepEqual(
      [slow.problems, slow.removed, second?.problems, second?.removed],
      [[], [], [], [old.path]],
    );
    assert.deepEqual((await fast.save(2 * hour, ...job)).removed, [second?.path, slow.path]);
  });

  await t.test(
    '--keep 6m saves, removes nothing and fails, and both spellings of its message work',
    async () => {
      for (const place of listPlaces()) {
        const host = createHost(t, pg, s3.environment);
        const save = (day: number, age: string) =>
          host.save((day - 6) * 24 * hour, '--dir', place, '--keep', age);
        for (const day of [0, 1, 2, 3, 4]) {
          const { code, removed, problems } = await save(day, '6m');
          assert.deepEqual([code, removed], [2, []]);
          assert.match(problems.join(), /--keep 6mo .* --keep 6min /u);
        }
        const [months, minutes] = [await save(5, '6mo'), await save(6, '6min')];
        assert.deepEqual(
          [months.code, months.removed.length, minutes.code, minutes.removed.length],
          [0, 0, 0, 4],
        );
      }
    },
  );

  await t.test(
    'after all values were replaced and compacted, only the host that saved a backup removes it',
    async () => {
      const host = createHost(t, dns);
      const job = ['--dir', temporaryDirectory(t), '--keep', '1'];
      const old = await host.save(0, ...job);
      for (const key of ['a', 'b', 'c', 'd']) {
        await dns.etcdctl('put', key, 'new');
      }
      await dns.etcdctl('compact', '--physical', '9');
      const unsure = await createHost(t, dns).save(hour, ...job);
      assert.deepEqual([unsure.code, unsure.removed], [2, []]);
      assert.match(unsure.problems.join(), /nothing proves that it is of this cluster/u);
      assert.deepEqual((await host.save(2 * hour, ...job)).removed, [unsure.path, old.path]);
    },
  );
});

test('retention and the list follow a rescue, and keep the writes that it dropped', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const [directory, host] = [temporaryDirectory(t), createHost(t, etcd)];
  await etcd.etcdctl('put', 'a', '1');
  const source = await host.save(0, '--dir', directory);
  await etcd.etcdctl('put', 'dropped', '1');
  const ahead = await host.save(hour, '--dir', directory);
  await etcd.terminate();
  const flags = ['--data-dir', join(etcd.directory, 'm1'), `--endpoints=${etcd.endpoints[0]}`, '--yes'];
  const rescue = await runProgram(['rescue', source.path, ...flags], host);
  assert.equal(rescue.code, 0, rescue.stderr);
  await etcd.restart();
  await etcd.etcdctl('put', 'b', '1');

  const stranger = createHost(t, etcd);
  const first = await stranger.save(2 * hour, '--dir', directory, '--keep', '1');
  assert.deepEqual(first.removed, [], 'on another host it may be a copy for staging');
  for (const each of [host, stranger]) {
    const { stdout } = await runProgram(['snapshot', 'list', directory], each);
    assert.match(stdout, /checked\n.*has writes that a rescue dropped\n.*from before a rescue\n/u);
  }
  const last = await host.save(3 * hour, '--dir', directory, '--keep', '1');
  assert.deepEqual(
    new Set(await readdir(directory)),
    new Set([ahead, last].map(({ path }) => basename(path))),
  );
  assert.match(last.problems.join(), /has writes that this cluster lacks/u);
});
