import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { type EtcdVersion, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { Screen } from '../../support/inspector/harness.js';
import { runProgram } from '../../support/program/run-program.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';

type Keys = Readonly<Record<string, string>>;

async function openStage(t: TestContext, version: EtcdVersion, keys: Keys) {
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  const folder = await emptyFolder(t);
  const { kv, lease } = await connect(t, { endpoints: etcd.endpoints });
  const put = (key: string, value: string, id = 0n) =>
    kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease: id });
  const putAll = (all: Keys) => Promise.all(Object.entries(all).map(([key, value]) => put(key, value)));
  await putAll(keys);
  const env = { XDG_STATE_HOME: folder };
  const client = await connect(t, { endpoints: etcd.endpoints });
  const screen = await Screen.open({ client, writable: true, columns: 120, rows: 60, environment: env });
  t.after(() => screen.close());
  const state = () => screen.inspector.runtime.getState();
  const until = (what: string, isSo: () => boolean) =>
    eventually(what, async () => {
      await screen.advance(20);
      return isSo();
    }).catch((error: unknown) => assert.fail(`${error}\n${screen.frame}`));
  const see = (pattern: RegExp) => until(String(pattern), () => pattern.test(screen.frame));
  const listKeys = async () => (await kv.range({ key: Buffer.from('/'), rangeEnd: Buffer.from('0') })).kvs;
  await until('the tree is read', () => state().keys.tree.directories.get('')?.reading.kind === 'done');
  return {
    ...{ screen, state, see, until, put, putAll, folder, lease, listKeys },
    remove: (key: string) => kv.deleteRange({ key: Buffer.from(key) }),
    read: async () => toKeys(await listKeys(), 'utf8'),
    run: (args: readonly string[]) =>
      runProgram([...args, '--yes', '--endpoints', etcd.endpoints.join()], { env }),
    /** A path that ends with a slash is a directory. */
    async mark(row: string): Promise<void> {
      const event = { type: 'row-wanted', row: { path: row, isDirectory: row.endsWith('/') } } as const;
      screen.inspector.runtime.dispatch({ to: 'keys', event });
      await until(`${row} is selected`, () => {
        const { sought, lookUps } = state().keys;
        return sought === undefined && lookUps === 0;
      });
      await screen.press('space');
    },
    async answer(text: string): Promise<void> {
      await screen.type(text);
      await screen.press('return');
    },
    async confirm(): Promise<void> {
      await until('a plan is shown', () => state().actions.dialog?.kind === 'confirm');
      await screen.press('end');
      await screen.type('prod-a');
      await screen.press('return');
      await until('the run has ended', () => state().actions.dialog?.kind === 'ended');
    },
  };
}

type Pairs = readonly { readonly key: Uint8Array | string; readonly value: Uint8Array | string }[];

function toKeys(pairs: Pairs, encoding: 'utf8' | 'base64'): Keys {
  const decode = (bytes: Uint8Array | string) =>
    (typeof bytes === 'string' ? Buffer.from(bytes, encoding) : Buffer.from(bytes)).toString();
  return Object.fromEntries(pairs.map(({ key, value }) => [decode(key), decode(value)]));
}

const filterKeys = (keys: Keys, keeps: (key: string) => boolean): Keys =>
  Object.fromEntries(Object.entries(keys).filter(([key]) => keeps(key)));

/** Names that are prefixes of each other, and that sort on both sides of the separator. */
const names = ['a', 'a-', 'a0', 'ab', 'b'];

for (const version of oldestAndNewest) {
  test(`etcd ${version}: exactly the marked keys are exported, deleted and restored`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    t.diagnostic(`seed ${testSeed()}`);
    const random = seededRandom(testSeed());
    const stage = await openStage(t, version, { '/start': '' });
    const { screen } = stage;
    for (let round = 0; round < 4; round += 1) {
      const root = `/${round}/`;
      const directories = names.map((name) => `${root}${name}/`);
      const keys = [root, ...directories].flatMap((parent) =>
        names.filter((name) => name === 'a' || random.chance(60)).map((name) => parent + name),
      );
      const [gone, foreign] = [`${root}a1`, `${root}a2`];
      await stage.putAll(Object.fromEntries([...keys, gone].map((key) => [key, `value of ${key}`])));
      const { header } = await stage.put(foreign, 'deleted by another client');
      await stage.until('the tree has all keys', () => {
        const { feed } = stage.state().keys;
        return feed.kind === 'live' && feed.revision >= (header?.revision ?? 0);
      });
      const marks = [...new Set([1, 2, 3, 4].map(() => random.pick(keys))), random.pick(directories), gone];
      for (const mark of marks) {
        await stage.mark(mark);
      }
      const isMarked = (key: string) =>
        marks.some((mark) => (mark.endsWith('/') ? key.startsWith(mark) : key === mark));
      await stage.remove(gone);
      const before = await stage.read();

      const file = path.join(stage.folder, `${round}.json`);
      await screen.press('E', 'ctrl+u');
      await stage.answer(file);
      await stage.until('the export has ended', () => stage.state().actions.dialog === undefined);
      const exported = toKeys(JSON.parse(await readFile(file, 'utf8')).kvs, 'base64');
      assert.deepEqual(exported, filterKeys(before, isMarked));

      await screen.press('delete');
      await stage.see(/already gone: \/\d\/a1/u);
      await stage.remove(foreign);
      await stage.confirm();
      const wanted = filterKeys(before, (key) => key !== foreign);
      assert.deepEqual(
        await stage.read(),
        filterKeys(wanted, (key) => !isMarked(key)),
      );
      assert.deepEqual(stage.state().keys.marks, []);

      if (round % 2 === 0) {
        const log = await readFile(path.join(stage.folder, 'etcdscope/audit.log'), 'utf8');
        const { undo } = JSON.parse(log.trimEnd().split('\n').at(-1) ?? '');
        const { code, stdout, stderr } = await stage.run(undo.split(' ').slice(1));
        assert.equal(code, 0, stderr);
        assert.doesNotMatch(stdout + stderr, /another client/u);
      } else {
        await screen.press('u');
        await stage.confirm();
      }
      await screen.press('escape');
      assert.deepEqual(await stage.read(), wanted);
    }
  });
}

const newest = oldestAndNewest.at(-1) ?? '3.6';

test('a marked object of Kubernetes refuses the whole deletion, until it is bypassed', async (t) => {
  if (!haveEtcd(t, newest)) {
    return;
  }
  const pod = JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'default' },
  });
  const stage = await openStage(t, newest, { '/a': '1', '/b': '2', '/registry/pods/default/web': pod });
  await stage.mark('/a');
  await stage.mark('/registry/pods/default/web');
  await stage.screen.press('delete');
  await stage.see(/Kubernetes manages keys here[\s\S]*:bypass-delete-marked/u);
  await stage.screen.press('escape');
  await stage.screen.type(':bypass-delete-marked\r');
  await stage.confirm();
  assert.deepEqual(await stage.read(), { '/b': '2' });
});

test('two directories are compared by relative names, and a private key stays masked', async (t) => {
  if (!haveEtcd(t, newest)) {
    return;
  }
  const pem = (body: string) =>
    `-----BEGIN PRIVATE KEY-----\n${'A'.repeat(64)}\n${body}\n-----END PRIVATE KEY-----\n`;
  const { screen, mark, see } = await openStage(t, newest, {
    ...{ '/prod/db/pool': '20', '/prod/host': 'db', '/prod/pager': 'on', '/prod/tls': pem('c2VjcmV0MQ==') },
    ...{
      '/stage/db/pool': '5',
      '/stage/host': 'db',
      '/stage/debug': 'on',
      '/stage/tls': pem('c2VjcmV0Mg=='),
    },
    '/stage0': 'outside',
  });
  await mark('/prod/');
  await mark('/stage/');
  await screen.type(':diff\r');
  await see(/2 with another value, 1 key the same/u);
  assert.match(screen.frame, /~ db\/pool +20 → 5 .*\n.*\+ debug .*\n.*- pager .*\n.*~ tls +masked/u);
  assert.doesNotMatch(screen.frame, /c2VjcmV0/u);
  await screen.press('x');
  assert.match(screen.frame, /-c2VjcmV0MQ==.*\n.*\+c2VjcmV0Mg==/u);
  await screen.press('escape', 'escape');
  await mark('/prod/host');
  await mark('/stage/host');
  await screen.press('d');
  await see(/The values are the same/u);
});

test('an import asks about a key whose lease has ended, and finishes with either answer', async (t) => {
  if (!haveEtcd(t, newest)) {
    return;
  }
  const stage = await openStage(t, newest, { '/app/plain': '1' });
  const [ended, living] = [await stage.lease.grant({ ttl: 600 }), await stage.lease.grant({ ttl: 600 })];
  await stage.put('/app/ended', '2', ended.id);
  await stage.put('/app/living', '3', living.id);
  const file = path.join(stage.folder, 'app.json');
  await stage.mark('/app/');
  await stage.screen.press('E', 'ctrl+u');
  await stage.answer(file);
  await stage.see(/exported 3 keys/u);
  await stage.lease.revoke(ended.id);
  await stage.remove('/app/plain');
  const leasesAfter = { skip: [living.id, 0n], write: [0n, living.id, 0n] };
  for (const [answer, leases] of Object.entries(leasesAfter)) {
    await stage.screen.press('I');
    await stage.answer(file);
    await stage.see(/lacks the lease: 1 key, such as \/app\/ended/u);
    await stage.answer(answer);
    await stage.confirm();
    assert.match(stage.screen.frame, /─ done [\s\S]*✔ 1 key imported/u);
    assert.deepEqual(
      (await stage.listKeys()).map(({ lease }) => lease),
      leases,
    );
    await stage.screen.press('escape');
  }
});
