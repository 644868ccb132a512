import assert from 'node:assert/strict';
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { DeleteRangeRequest, PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import { hasBackupName, listStoredDirectory } from '../../../source/etcd/backup-store/list-backups.js';
import { openStore } from '../../../source/etcd/backup-store/open-store.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { startAt } from '../../../source/etcd/client/watch-start.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { encodeDelta, nameOfPart, pack, suffixes } from '../../support/etcd/gardener.js';
import { eventually } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { openServed, readAll } from '../../support/node-core/served-file.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';
import { startFaultyProxy } from '../../support/s3/faulty-proxy.js';
import { s3Skip, startS3 } from '../../support/s3/start-s3.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';
import { startHost } from '../clusters/rescue-host.js';

const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const seed = testSeed();
const compacted = 5;
const fullSeconds = Date.parse('2026-01-01T00:00:00Z') / 1000;
const deltaSeconds = 20;
const leaseSeconds = 3600;

async function writeRandomly({ kv, lease }: EtcdClient, random: SeededRandom, steps: number): Promise<void> {
  const leases = (await lease.list()).leases.map(({ id }) => id);
  const pickKey = (prefix = random.pick(['/a/', '/b/\xff'])) => bytes(`${prefix}${random.below(8)}`);
  const createPut = (key: Uint8Array) => ({
    key,
    value: Buffer.alloc(random.pick([0, 3, 40, 5000]), random.below(256)),
    lease: random.pick([0n, 0n, ...leases.slice(-3)]),
  });
  const put = () => kv.put(createPut(pickKey()));
  const actions = [
    ...[put, put, put, () => kv.deleteRange({ key: pickKey() })],
    () =>
      kv.txn({
        success: [
          RequestOp.create({ requestPut: PutRequest.create(createPut(pickKey('/z/'))) }),
          RequestOp.create({
            requestDeleteRange: DeleteRangeRequest.create({ key: pickKey('/a/'), rangeEnd: bytes('/b') }),
          }),
          RequestOp.create({ requestPut: PutRequest.create(createPut(pickKey('/c/'))) }),
        ],
      }),
    async () => leases.push((await lease.grant({ ttl: leaseSeconds })).id),
    () => Promise.all(leases.splice(random.below(6), 1).map((id) => lease.revoke(id))),
  ];
  for (let step = 0; step < steps; step += 1) {
    await random.pick<() => Promise<unknown>>(actions)();
  }
}

const readRevision = async ({ kv }: EtcdClient) =>
  (await kv.range({ key: bytes('x') })).header?.revision ?? 0;

/** Writes to the cluster, and backs it up into `PREFIX/v2` as Gardener does. */
async function backUp(client: EtcdClient, saveSnapshot: (path: string) => Promise<unknown>, prefix: string) {
  const random = seededRandom(seed);
  const directory = join(prefix, 'v2');
  await mkdir(directory, { recursive: true });
  await writeRandomly(client, random, 40);
  await client.kv.compact({ revision: compacted, physical: true });
  // Gardener reads the revision for the name first, so the snapshot has some of the first delta.
  const named = await readRevision(client);
  await client.kv.put({ key: bytes('/meanwhile') });
  const full = join(directory, nameOfPart('Full', 0, named, fullSeconds, '.gz.final'));
  await saveSnapshot(full);
  await writeFile(full, pack(await readFile(full), '.gz'));
  await writeRandomly(client, random, 120);
  await client.lease.grant({ id: 2n ** 63n - 3n, ttl: leaseSeconds });
  await client.kv.put({ key: bytes('/leased'), lease: 2n ** 63n - 3n });
  const newest = await readRevision(client);
  const events: Event[] = [];
  const watch = client.watch({ ...everything, startRevision: startAt(named + 1) }, (message) =>
    events.push(...(message.kind === 'events' ? message.events : [])),
  );
  await eventually('the watch is at the end', () => events.at(-1)?.kv?.modRevision === newest);
  watch.cancel();
  const deltas: { name: string; first: number; last: number }[] = [];
  for (let first = named + 1; first <= newest;) {
    const last = Math.min(newest, first + 2 + random.below(3));
    const suffix = suffixes[deltas.length % suffixes.length] ?? '';
    const seconds = fullSeconds + (deltas.length + 1) * deltaSeconds;
    // After a change of leader, the new one may begin earlier.
    const from = deltas.length === 7 ? first - 2 : first;
    const name = nameOfPart('Incr', from, last, seconds, suffix);
    const own = events.filter(
      ({ kv }) => kv !== undefined && kv.modRevision >= from && kv.modRevision <= last,
    );
    await writeFile(join(directory, name), pack(encodeDelta(own, seconds), suffix));
    deltas.push({ name, first, last });
    first = last + 1;
  }
  const deltaAt = (index: number) => deltas.at(index) ?? assert.fail('too few deltas');
  return { full, newest, deltas, deltaAt };
}

/** Leases without keys leave no trace in deltas. */
async function readState(client: EtcdClient) {
  const state = await readAll(client, compacted);
  return { ...state, attached: state.attached.filter(({ keys }) => keys.length > 0) };
}

async function restoreAndStart(t: TestContext, backup: string, env: Readonly<Record<string, string>>) {
  const data = join(temporaryDirectory(t), 'data');
  const restored = await runProgram(
    ['snapshot', 'restore', backup, '--data-dir', data, '--bump-revision=0'],
    { env },
  );
  assert.equal(restored.code, 0, restored.stderr);
  const [url = '', peerUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const etcd = await spawnEtcd(findEtcd('3.5')?.etcd ?? '', [
    ...[`--data-dir=${data}`, `--listen-peer-urls=${peerUrl}`, '--unsafe-no-fsync'],
    ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`],
  ]);
  t.after(() => etcd.end('SIGKILL'));
  return connect(t, { endpoints: [url] });
}

async function upload(t: TestContext, prefix: string) {
  const s3 = await startS3();
  t.after(s3.stop);
  const bucket = await s3.createBucket();
  await s3.rclone('copy', prefix, `s3:${bucket}/etcd-main`);
  return { s3, bucket };
}

test(`Gardener's full snapshot with its deltas is one history (TEST_SEED=${seed})`, async (t) => {
  if (!haveEtcd(t, '3.5')) {
    return;
  }
  const host = await startHost(t, '3.5', 1);
  const { run } = host;
  const prefix = join(temporaryDirectory(t), 'etcd-main');
  const save = (path: string) => host.etcd.etcdctl('snapshot', 'save', path);
  const { full, newest, deltas, deltaAt } = await backUp(host.client, save, prefix);
  // SeaweedFS takes its first write only after some seconds, in which the other tests run.
  const uploaded = s3Skip === false ? upload(t, prefix) : undefined;
  uploaded?.catch(() => undefined);
  const live = await readState(host.client);
  const copyPrefix = async (): Promise<string> => {
    const copy = temporaryDirectory(t);
    await cp(prefix, copy, { recursive: true });
    return copy;
  };
  const readStatus = async (backup: string, env: Readonly<Record<string, string>> = {}) => {
    const { stdout, stderr, code } = await runProgram(['snapshot', 'status', backup, '-w', 'json'], { env });
    assert.equal(code, 0, stderr);
    return { revision: JSON.parse(stdout).revision, stderr };
  };

  await t.test('every revision reads as on the cluster, from the files and after a restore', async (t) => {
    const merged = join(temporaryDirectory(t), 'merged.db');
    const saved = await run('snapshot', 'save', merged, '--file', prefix);
    assert.match(
      saved.stderr,
      new RegExp(`merged Full-\\S+ and ${deltas.length} deltas: up to revision ${newest},`, 'u'),
    );
    assert.deepEqual(await readState((await openServed(t, merged)).client), live);
    const client = await restoreAndStart(t, join(prefix, 'v2'), host.env);
    assert.deepEqual(await readState(client), live);
    // etcd crashes here if the key's lease does not exist.
    await client.kv.put({ key: bytes('/leased'), ignoreLease: true });
  });

  await t.test(
    'a named delta is the end, a named full snapshot has no deltas, and v1 continues in v2',
    async () => {
      const copy = await copyPrefix();
      const old = join(copy, 'v1', `Backup-${fullSeconds}`);
      await mkdir(old, { recursive: true });
      for (const name of [basename(full), deltaAt(0).name]) {
        await rename(join(copy, 'v2', name), join(old, name));
      }
      const chunks = join(copy, 'v2', nameOfPart('Full', 0, newest, fullSeconds + 9000));
      await mkdir(chunks);
      await writeFile(join(chunks, '0000000001'), 'a chunk');
      const [whole, partial, alone] = await Promise.all(
        [copy, join(copy, 'v2', deltaAt(3).name), full].map((backup) => readStatus(backup)),
      );
      assert.deepEqual([whole?.revision, partial?.revision], [newest, deltaAt(3).last]);
      assert.deepEqual(alone, { revision: deltaAt(0).first, stderr: '' });
    },
  );

  await t.test(
    'a gap, a disagreement or a damaged delta is a warning to readers, and stops a restore',
    async (t) => {
      // The fifth delta is not compressed.
      const [good, bad] = [deltaAt(3), deltaAt(4)];
      const foreign = Array.from({ length: bad.last - bad.first + 1 }, (_, index) =>
        Event.create({
          type: 1,
          kv: KeyValue.create({ key: bytes('/foreign'), modRevision: bad.first + index }),
        }),
      );
      const faults: readonly (readonly [string, string, (path: string) => Promise<void>])[] = [
        ['restore', `revisions ${bad.first} to ${bad.last} are missing`, (path) => rm(path)],
        [
          'verify',
          `and ${good.name} disagree about revision ${good.last}`,
          async (path) => {
            const earlier = Event.create({
              kv: KeyValue.create({ key: bytes('/x'), modRevision: good.last }),
            });
            await rm(path);
            await writeFile(
              path.replace(/Incr-\d+/u, `Incr-${good.last}`),
              encodeDelta([earlier, ...foreign]),
            );
          },
        ],
        ['verify', 'it is empty', (path) => writeFile(path, '')],
        [
          'drill',
          'does not match the SHA-256',
          async (path) =>
            writeFile(path, (await readFile(path, 'latin1')).replace('2026-', '2027-'), 'latin1'),
        ],
        ['verify', 'may be of another cluster', (path) => writeFile(path, encodeDelta(foreign))],
      ];
      const { kvs } = await host.client.kv.range({ ...everything, revision: good.last });
      const check = async ([action, reason, damage]: (typeof faults)[number]) => {
        const copy = await copyPrefix();
        await damage(join(copy, 'v2', bad.name));
        const read = await run('get', '/', '--prefix', '--file', copy, '-w', 'json');
        assert.deepEqual(
          JSON.parse(read.stdout).kvs.map(({ modRevision }: KeyValue) => modRevision),
          kvs.map(({ modRevision }) => modRevision),
        );
        assert.match(
          read.stderr,
          new RegExp(`^warning: .*${reason}.* ends at revision ${good.last}, not at ${newest}$`, 'mu'),
        );
        const target = temporaryDirectory(t);
        const refused = await run(
          'snapshot',
          action,
          copy,
          ...(action === 'restore' ? ['--data-dir', target] : []),
        );
        assert.equal(refused.code, 1);
        assert.match(refused.stderr, new RegExp(`${reason}.* name ${copy}/v2/${good.name}$`, 'mu'));
        assert.deepEqual(await readdir(target), []);
      };
      await Promise.all(faults.map(check));
    },
  );

  await t.test(
    'a damaged full snapshot gets no new hash, and two histories are not passed over',
    async () => {
      const [damaged, reset] = [await copyPrefix(), await copyPrefix()];
      const snapshot = gunzipSync(await readFile(full));
      await writeFile(join(damaged, 'v2', basename(full)), pack(snapshot.fill(1, 200, 201), '.gz'));
      assert.match((await run('snapshot', 'status', damaged)).stderr, /Full-\S+ is damaged: .* SHA-256/u);
      const later = join(reset, 'v2', nameOfPart('Full', 0, 2, fullSeconds + 90_000));
      await writeFile(later, '');
      assert.match(
        (await run('snapshot', 'verify', reset)).stderr,
        new RegExp(`two histories; .* ${later};`, 'u'),
      );
    },
  );

  await t.test(
    'a full snapshot without its hash is read, and restored only with --skip-hash-check',
    async () => {
      const copy = await copyPrefix();
      const snapshot = gunzipSync(await readFile(full));
      const cutTo = (end: number) =>
        writeFile(join(copy, 'v2', basename(full)), pack(snapshot.subarray(0, end), '.gz'));
      await cutTo(-32);
      const restore = ['snapshot', 'restore', copy, '--data-dir', join(temporaryDirectory(t), 'data')];
      const [read, refused] = await Promise.all([run('get', '/leased', '--file', copy), run(...restore)]);
      assert.match(read.stdout, /^\/leased$/mu);
      assert.match(read.stderr, /^Full-\S+ has no SHA-256/mu);
      assert.match(refused.stderr, /has no SHA-256 .* --skip-hash-check/u);
      assert.equal((await runProgram([...restore, '--skip-hash-check'], { env: host.env })).code, 0);
      await cutTo(20_000);
      assert.match(
        (await run('get', '/leased', '--file', copy)).stderr,
        /^etcdscope: \S+Full-\S+ is damaged/u,
      );
    },
  );

  await t.test('--at goes by the times of the deltas, and not beyond their end', async () => {
    const readAt = (count: number) =>
      run('get', '/meanwhile', '--file', prefix, '--at', `@${fullSeconds + count * deltaSeconds}`);
    const [within, beyond] = await Promise.all([readAt(3), readAt(deltas.length + 1)]);
    assert.match(within.stderr, new RegExp(`^as of rev ${deltaAt(2).last}\\b`, 'mu'));
    assert.match(beyond.stderr, /The backup ends at 2026-01-01 00:/u);
  });

  await t.test('rescue refuses a gap, and takes the delta that it names', async () => {
    const copy = await copyPrefix();
    await rm(join(copy, 'v2', deltaAt(-2).name));
    const { kvs } = await host.client.kv.range({ ...everything, revision: deltaAt(-3).last });
    await host.powerOff();
    const refused = await run('rescue', copy, '--yes');
    const named = /cannot be restored: .* name (\S+)$/mu.exec(refused.stderr)?.[1];
    assert.ok(refused.code !== 0 && named !== undefined, refused.stderr);
    const advice = await run(
      'rescue',
      '--backups',
      prefix,
      '--data-dir',
      temporaryDirectory(t),
      '--name=m1',
      '--initial-advertise-peer-urls=http://127.0.0.1:1',
      '--dry-run',
    );
    assert.ok(advice.stderr.includes(`rescue ${join(prefix, 'v2', deltaAt(-1).name)}`), advice.stderr);
    const rescued = await run('rescue', named, '--yes');
    assert.equal(rescued.code, 0, rescued.stderr);
    await host.start();
    assert.deepEqual((await connect(t, { endpoints: host.etcd.endpoints }).kv.range(everything)).kvs, kvs);
  });

  await t.test('the same from S3, without the objects that are tagged', { skip: s3Skip }, async (t) => {
    const { s3, bucket } = (await uploaded) ?? assert.fail('no S3 server');
    const url = `s3://${bucket}/etcd-main`;
    const env = { ...host.env, ...s3.environment };
    const client = await restoreAndStart(t, url, env);
    assert.deepEqual(await readState(client), live);

    const lastUrl = `${url}/v2/${deltaAt(-1).name}`;
    const lastMs = (fullSeconds + deltas.length * deltaSeconds) * 1000;
    for (const [place, last] of [
      [url, lastUrl],
      [prefix, join(prefix, 'v2', deltaAt(-1).name)],
    ] as const) {
      const { files } = JSON.parse(
        (await runProgram(['snapshot', 'list', place, '-w', 'json'], { env })).stdout,
      );
      assert.deepEqual(
        files.map((file: Record<string, unknown>) =>
          ['path', 'revision', 'deltas', 'savedAt'].map((name) => file[name]),
        ),
        [[last, newest, deltas.length, new Date(lastMs).toISOString()]],
      );
    }
    const store = await openStore(url, { environment: s3.environment, signal: t.signal });
    const stored = (await listStoredDirectory(store.bucket, store.key)).files.filter(hasBackupName);
    assert.deepEqual(
      stored.map(({ savedAtMs }) => savedAtMs),
      [lastMs],
    );

    const tagged = join(temporaryDirectory(t), nameOfPart('Incr', newest + 1, newest + 1, lastMs / 1000 + 1));
    const put = KeyValue.create({
      key: bytes('/bad'),
      createRevision: newest + 1,
      modRevision: newest + 1,
      version: 1,
    });
    await writeFile(tagged, encodeDelta([Event.create({ kv: put })]));
    await s3.rclone(
      'copy',
      tagged,
      `s3:${bucket}/etcd-main/v2`,
      '--header-upload=x-amz-tagging: x-etcd-snapshot-exclude=true',
    );
    const without = await readStatus(`${url}/v2/`, env);
    assert.equal(without.revision, newest);
    assert.match(
      without.stderr,
      new RegExp(`left out for the tag x-etcd-snapshot-exclude: ${basename(tagged)}`, 'u'),
    );

    const asksTags = (request = '') => request.includes('?tagging');
    const proxy = await startFaultyProxy(s3, ({ url }) =>
      asksTags(url) ? { status: 403, code: 'AccessDenied' } : undefined,
    );
    t.after(proxy.stop);
    const unchecked = await readStatus(url, { ...env, ...proxy.environment });
    assert.equal(unchecked.revision, newest + 1);
    assert.match(unchecked.stderr, /x-etcd-snapshot-exclude was not checked/u);
    assert.ok(proxy.requests.filter(asksTags).length < deltas.length);
  });
});
