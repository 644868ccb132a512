import assert from 'node:assert/strict';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { undeleteCommand } from '../../../source/commands/change/undelete/command.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { type EtcdVersion, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { randomFrom } from '../../support/etcd/fake-range.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { encryptValue, testKey, writeConfiguration } from '../../support/kubernetes/encryption.js';
import { field, stored } from '../../support/kubernetes/wire-writer.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { testSeed } from '../../support/seeded-random.js';

interface Stage {
  readonly client: EtcdClient;
  readonly directory: string;
  put(key: string, value: string | Uint8Array, lease?: bigint): Promise<number>;
  /** Deletes a key or, with a `*` at the end, a prefix. */
  del(key: string): Promise<number>;
  /** All keys with their values. */
  read(): Promise<Readonly<Record<string, string>>>;
  undelete(
    ...argv: readonly string[]
  ): Promise<{ readonly code: number; readonly stdout: string; readonly stderr: string }>;
}

async function openStage(t: TestContext, version: EtcdVersion): Promise<Stage> {
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  const directory = await emptyFolder(t);
  const client = connect(t, { endpoints: etcd.endpoints });
  return {
    client,
    directory,
    put: async (key, value, lease = 0n) =>
      (await client.kv.put({ key: bytes(key), value: Buffer.from(value), lease })).header?.revision ?? 0,
    del: async (key) => {
      const prefix = key.endsWith('*') ? bytes(key.slice(0, -1)) : undefined;
      const end = prefix && Buffer.concat([prefix.subarray(0, -1), Buffer.of((prefix.at(-1) ?? 0) + 1)]);
      const request = prefix && end ? { key: prefix, rangeEnd: end } : { key: bytes(key) };
      return (await client.kv.deleteRange(request)).header?.revision ?? 0;
    },
    read: async () => {
      const { kvs } = await client.kv.range({ key: bytes('\0'), rangeEnd: bytes('\0') });
      return Object.fromEntries(kvs.map(({ key, value }) => [text(key), text(value)]));
    },
    // The host has no member, so only etcd's own history is read.
    undelete: (...argv) =>
      runCommandWith(
        { XDG_STATE_HOME: directory, ETCDSCOPE_ROOT: directory },
        undeleteCommand,
        etcd,
        ...argv,
      ),
  };
}

const object = (kind: string, metadata: object, spec?: object) =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata, spec });

const seed = Number(process.env['ETCDSCOPE_SEED'] ?? testSeed());

for (const version of etcdVersions) {
  describe(`etcd ${version}: undelete`, () => {
    test('writes one key back byte for byte, without its dead lease, and leaves an audit line', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { client, directory, put, del, undelete } = await openStage(t, version);
      const { id } = await client.lease.grant({ ttl: 600 });
      const value = Buffer.from([0, 255, 10, 13]);
      await put('/app/a', 'first');
      await put('/app/a', value, id);
      await client.lease.revoke(id);
      for (let count = 0; count < 40; count += 1) {
        await put('/other', String(count));
      }
      const dry = await undelete('/app/a', '--drop-leases', '--dry-run');
      assert.match(dry.stdout, /Restore \/app\/a/u);
      await assert.rejects(undelete('/app/a', '--yes'), /--drop-ended-leases/u);
      assert.equal((await client.kv.range({ key: bytes('/app/a') })).kvs.length, 0);
      await undelete('/app/a', '--drop-leases', '--yes');
      const [kv] = (await client.kv.range({ key: bytes('/app/a') })).kvs;
      assert.deepEqual([kv && Buffer.from(kv.value), kv?.lease], [value, 0n]);
      const log = (await readFile(join(directory, 'etcdscope', 'audit.log'), 'utf8')).trimEnd().split('\n');
      const last = JSON.parse(log.at(-2) ?? '') as Readonly<Record<string, unknown>>;
      assert.deepEqual([last['action'], last['outcome'], last['keys']], ['restore-keys', 'done', '/app/a']);
      await assert.rejects(undelete('/app/a', '--yes'), /\/app\/a exists/u);
      await del('/app/a');
    });

    test('finds the last value of each key below a prefix, and leaves those that exist again', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { put, del, read, undelete } = await openStage(t, version);
      for (let count = 0; count < 150; count += 1) {
        await put(`/app/${count}`, 'old');
      }
      await put('/apple', 'not below');
      const then = await put('/app/7', 'seven');
      await del('/app/7');
      await put('/app/8', 'eight');
      await del('/app/1*');
      await del('/app/8');
      await del('/apple');
      await put('/app/1', 'again');
      const before = await read();
      const listed = await undelete('--prefix', '/app/', '--incident=all', '--dry-run');
      assert.match(listed.stdout, /it exists again: 1 key\./u);
      await undelete('--prefix', '/app/', '--incident=all', '--yes');
      const expected: Record<string, string> = { ...before, '/app/7': 'seven', '/app/8': 'eight' };
      for (let count = 10; count < 150; count += 1) {
        expected[`/app/${count}`] = 'old';
      }
      assert.deepEqual(await read(), Object.fromEntries(Object.entries(expected).toSorted(byName)));
      // The same at a moment: values are those of then.
      await del('/app/8');
      await undelete('--prefix', '/app/', '--rev', String(then), '--yes');
      assert.equal((await read())['/app/8'], 'old');
    });

    test(`finds the last value of every deleted key, however short its life (seed ${seed})`, async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { client, put, del, read, undelete } = await openStage(t, version);
      const random = randomFrom(seed);
      const expected: Record<string, string> = {};
      const live = async (key: string, value: string) => {
        await put(key, value);
        await del(key);
        expected[key] = value;
      };
      const fill = (count: number) =>
        Promise.all(Array.from({ length: count }, (_, index) => put('/app/busy', String(index))));
      await put('/app/compacted', 'gone');
      await client.kv.compact({ revision: await del('/app/compacted') });
      await live('/app/first', 'right after the compaction');
      await put('/twice', 'a long life');
      // etcd sends a thousand revisions at a time.
      for (let round = 0; round < 30; round += 1) {
        await fill(40 + Math.floor(random() * 40));
        await live(`/app/${Math.floor(random() * 20)}`, `round ${round}`);
        if (round === 10 || round === 17) {
          await live('/twice', `round ${round}`);
        }
      }
      await live('/apple', 'not below');
      await fill(Math.floor(random() * 3));
      await undelete('/twice', '--yes');
      await undelete('--prefix', '/app/', '--incident=all', '--yes');
      const { '/app/busy': _busy, ...restored } = await read();
      const { '/apple': _apple, ...below } = expected;
      assert.deepEqual(restored, below);
      await assert.rejects(undelete('/never', '--yes'), /no earlier value of \/never is left/u);
    });

    test('takes an object from before its finalizers were removed', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { put, del, undelete } = await openStage(t, version);
      const key = '/registry/configmaps/shop/a';
      const metadata = { name: 'a', namespace: 'shop', finalizers: ['acme.io/one', 'acme.io/two'] };
      const marked = { ...metadata, deletionTimestamp: '2026-03-01T12:00:00Z' };
      for (const each of [metadata, marked, { ...marked, finalizers: ['acme.io/two'] }]) {
        await put(key, object('ConfigMap', each));
      }
      await del(key);
      assert.match((await undelete(key)).stdout, /acme.io\/one\n.*acme.io\/two/u);
    });

    test('decrypts a Secret only for those who ask, and writes back the stored bytes', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { client, directory, put, del, undelete } = await openStage(t, version);
      const key = '/registry/secrets/shop/password';
      const metadata = field(1, field(1, 'password'), field(3, 'shop'));
      const secret = stored('v1', 'Secret', metadata, field(2, field(1, 'word'), field(2, 'horse')));
      const sealed = encryptValue(testKey('aesgcm'), key, secret);
      const flag = await writeConfiguration(join(directory, 'keys.json'), { secrets: [testKey('aesgcm')] });
      await put(key, sealed);
      await del(key);
      const piped = await undelete(key, flag);
      assert.deepEqual([piped.code, piped.stdout], [1, '']);
      assert.match(piped.stderr, /Not printed: 1 Secret.*--save FILE or --show-secrets/u);
      assert.match((await undelete(key, flag, '--show-secrets')).stdout, /word: aG9yc2U=/u);
      const written = await undelete(key, flag, '--keys', '--yes');
      assert.match(written.stdout + written.stderr, /must still have the keys of 1 encrypted value/u);
      const [kv] = (await client.kv.range({ key: bytes(key) })).kvs;
      assert.deepEqual(kv && Buffer.from(kv.value), sealed);
      const log = await readFile(join(directory, 'etcdscope', 'audit.log'), 'utf8');
      assert.doesNotMatch(piped.stderr + written.stdout + written.stderr + log, /horse|aG9yc2U/u);
    });

    test('restores only what one revision deleted', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { put, del, read, undelete } = await openStage(t, version);
      await put('/a/1', 'one');
      await put('/a/2', 'two');
      await put('/b', 'b');
      await del('/b');
      const deletedAt = await del('/a/*');
      await put('/a/2', 'new');
      await undelete('--deleted-at', String(deletedAt), '--yes');
      assert.deepEqual(await read(), { '/a/1': 'one', '/a/2': 'new' });
    });

    test('says how far back it can look after a compaction', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { client, put, del, undelete } = await openStage(t, version);
      const first = await put('/a/1', 'one');
      await del('/a/1');
      const newest = await put('/a/2', 'two');
      await client.kv.compact({ revision: newest, physical: true });
      await assert.rejects(undelete('/a/1', '--yes'), /no earlier value of \/a\/1 .*snapshot/u);
      await assert.rejects(undelete('/a/', '--yes'), /for the keys below it, add --prefix/u);
      await assert.rejects(
        undelete('--prefix', '/a/', '--rev', String(first), '--yes'),
        new RegExp(`revision ${first} is compacted: the oldest .* is ${newest};.*snapshot`, 'u'),
      );
      const none = await undelete('--prefix', '/a/', '--dry-run');
      assert.match(none.stderr, new RegExp(`kept since rev ${newest};`, 'u'));
    });

    test('saves Kubernetes objects as YAML that only their owner can read', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { directory, put, del, read, undelete } = await openStage(t, version);
      const metadata = field(1, field(1, 'password'), field(3, 'shop'), field(5, 'uid'));
      const entry = field(2, field(1, 'word'), field(2, 'horse'));
      await put('/registry/secrets/shop/password', stored('v1', 'Secret', metadata, entry));
      await del('/registry/secrets/shop/password');
      const file = join(directory, 'secret.yaml');
      const { stderr } = await undelete('/registry/secrets/shop/password', '--save', file);
      assert.match(stderr, /1 secret; create them again with: kubectl apply -f /u);
      assert.doesNotMatch(stderr, /horse|aG9yc2U=/u);
      assert.equal((await stat(file)).mode & 0o777, 0o600);
      assert.match(await readFile(file, 'utf8'), /word: aG9yc2U=/u);
      await assert.rejects(
        undelete('/registry/secrets/shop/password', '--save', file),
        /it exists already; name a new file/u,
      );
      assert.deepEqual(await read(), {});
      await undelete('/registry/secrets/shop/password', '--keys', '--yes');
      assert.deepEqual(Object.keys(await read()), ['/registry/secrets/shop/password']);
    });

    test('saves all of a namespace that is still being deleted, and says to wait for its end', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { put, del, undelete } = await openStage(t, version);
      const web = { name: 'web', namespace: 'shop', uid: 'uid-of-web' };
      const ownerReferences = [{ apiVersion: 'v1', kind: 'Service', name: web.name, uid: web.uid }];
      await put('/registry/namespaces/shop', object('Namespace', { name: 'shop' }));
      await put('/registry/services/specs/shop/web', object('Service', web, { clusterIP: '10.96.0.7' }));
      await put(
        '/registry/configmaps/shop/a',
        object('ConfigMap', { name: 'a', namespace: 'shop', ownerReferences }),
      );
      await put(
        '/registry/namespaces/shop',
        object('Namespace', { name: 'shop', deletionTimestamp: '2026-03-01T12:00:00Z' }),
      );
      await del('/registry/configmaps/shop/a');
      const early = await undelete('-n', 'shop', '--all');
      assert.match(
        early.stdout,
        /kind: Namespace.*kind: ConfigMap.*kind: Service.*clusterIP: 10\.96\.0\.7/su,
      );
      assert.match(early.stderr, /namespace shop is still being deleted/u);
      assert.match((await undelete('/registry/configmaps/shop/a', '--all')).stderr, /still being deleted/u);
      await assert.rejects(
        undelete('-n', 'shop', '--all', '--keys', '--yes'),
        /shop is still being deleted/u,
      );
      await del('/registry/services/specs/shop/web');
      await del('/registry/namespaces/shop');
      const late = await undelete('-n', 'shop', '--all');
      const dropTimes = (yaml: string) => yaml.replaceAll(/^# deleted at .*\n/gmu, '');
      assert.equal(dropTimes(early.stdout), dropTimes(late.stdout));
      assert.doesNotMatch(late.stderr, /still being deleted/u);
    });

    test('says how to keep a volume that would be deleted with its claim', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { put, undelete } = await openStage(t, version);
      await put('/registry/namespaces/shop', object('Namespace', { name: 'shop' }));
      for (const persistentVolumeReclaimPolicy of ['Delete', 'Retain']) {
        const name = persistentVolumeReclaimPolicy.toLowerCase();
        await put(
          `/registry/persistentvolumes/${name}`,
          object('PersistentVolume', { name }, { persistentVolumeReclaimPolicy }),
        );
        await put(
          `/registry/persistentvolumeclaims/shop/${name}`,
          object('PersistentVolumeClaim', { name, namespace: 'shop' }, { volumeName: name }),
        );
      }
      await put(
        '/registry/namespaces/shop',
        object('Namespace', { name: 'shop', deletionTimestamp: '2026-03-01T12:00:00Z' }),
      );
      const { stderr } = await undelete('-n', 'shop');
      assert.match(stderr, /delete loses its data .*kubectl patch pv delete .*"Retain"/u);
      assert.doesNotMatch(stderr, /retain loses its data/u);
    });

    test('writes back what has no YAML, such as an encrypted Secret, but only when asked', async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const { put, del, read, undelete } = await openStage(t, version);
      const sealed = 'k8s:enc:aescbc:v1:one:0123456789';
      await put('/registry/secrets/shop/password', sealed);
      await del('/registry/secrets/shop/password');
      assert.equal((await undelete('-n', 'shop', '--dry-run')).code, 1);
      const { code, stdout, stderr } = await undelete('/registry/secrets/shop/password');
      assert.deepEqual([code, stdout], [1, '']);
      assert.match(stderr, /1 object could not be read.*encrypted at rest with aescbc, key one.*--keys/su);
      await undelete('/registry/secrets/shop/password', '--keys', '--yes');
      assert.deepEqual(await read(), { '/registry/secrets/shop/password': sealed });
    });
  });
}

const byName = ([one]: readonly [string, string], [other]: readonly [string, string]): number =>
  one < other ? -1 : 1;
