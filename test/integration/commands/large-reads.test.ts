/** Compares the reader of large ranges with etcdctl, on random key layouts. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, toBytes } from '../../../source/base/bytes/byte-string.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { KeyScan } from '../../../source/etcd/ranges/key-scan.js';
import type { RangePorts } from '../../../source/etcd/ranges/range-ports.js';
import { createPacedReads } from '../../../source/keyspace/paced-reads.js';
import { limitPorts, measureReadableExtent } from '../../../source/keyspace/search/readable-extent.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { createKeys, layoutNames } from '../../support/etcd/key-layouts.js';
import { type EtcdOptions, type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';

const seed = testSeed();
const rootPassword = 'hush';
const root = { name: 'root', password: rootPassword };

/** The fields of `etcdctl get -w json`, which leaves out an empty value. */
interface Entry {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: number;
}

const toBase64 = (bytes: Uint8Array = new Uint8Array()): string => Buffer.from(bytes).toString('base64');
const toRow = ({ key, value = '', mod_revision }: Entry): string => `${key} ${mod_revision} ${value}`;
const parseRows = (json: string): readonly string[] => (JSON.parse(json).kvs ?? []).map(toRow);

const askEtcdctl = async (etcd: RunningEtcd, prefix: string): Promise<readonly string[]> =>
  parseRows(await etcd.etcdctl('get', prefix, '--prefix', '-w', 'json'));

async function fill(client: EtcdClient, prefix: ByteString, count: number, random: SeededRandom) {
  const keys = createKeys(prefix, [random.pick(layoutNames), random.pick(layoutNames)], count, random);
  const puts = keys.map((key, index) => {
    const value = Buffer.alloc(random.below(400) === 0 ? 50_000 : random.below(300), String(index));
    return RequestOp.create({ requestPut: PutRequest.create({ key: toBytes(key), value }) });
  });
  while (puts.length > 0) {
    await client.kv.txn({ success: puts.splice(0, 128) });
  }
}

async function start(t: TestContext, options: EtcdOptions) {
  const etcd = await startEtcd(options);
  t.after(() => etcd.stop());
  return { etcd, client: connect(t, { endpoints: etcd.endpoints, user: options.auth && root }) };
}

/** Calls `interrupt` once, after the first thousand keys. A failed page is read again. */
async function scanRows(scan: KeyScan, interrupt?: () => Promise<unknown>): Promise<readonly string[]> {
  const rows: string[] = [];
  let pending = interrupt;
  while (!scan.done) {
    for (const { key, value, modRevision } of await eventuallySucceeds('a page is read', () =>
      scan.nextPage(),
    )) {
      rows.push(toRow({ key: toBase64(key), value: toBase64(value), mod_revision: modRevision }));
    }
    if (rows.length > 1_000) {
      await pending?.();
      pending = undefined;
    }
  }
  assert.equal(pending, undefined, 'the scan was not interrupted');
  return rows;
}

const scanData = (ports: RangePorts) => new KeyScan({ prefix: '/data/', withValues: true }, ports);

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  const name = (text: string): string => `etcd ${version}: ${text} (seed ${seed})`;

  test(name('get, export and search agree with etcdctl'), async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, client } = await start(t, { version });
    const [random, folder] = [seededRandom(seed), await emptyFolder(t)];
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await runProgram([...args, '--endpoints', etcd.endpoints.join()]);
      assert.equal(code, 0, stderr);
      return stdout;
    };
    for (const [round, count] of [1, 40, 300, 3_000, 9_000].entries()) {
      const [prefix, file] = [`/round-${round}/`, join(folder, `${round}.json`)];
      await fill(client, prefix, count, random);
      const expected = await askEtcdctl(etcd, prefix);
      await run('export', prefix, file);
      assert.deepEqual(parseRows(await readFile(file, 'utf8')), expected);

      const limit = String(1 + random.below(count));
      for (const flags of [[], ['--limit', limit]]) {
        const args = ['get', prefix, '--prefix', '--print-value-only', ...flags];
        assert.equal(await run(...args), await etcd.etcdctl(...args));
      }
      const text = String(random.below(expected.length));
      const matches = expected.filter((row) => Buffer.from(row.split(' ')[2] ?? '', 'base64').includes(text));
      const { stdout } = await runProgram([
        'search',
        '',
        prefix,
        '--value',
        text,
        '-w',
        'json',
        '--yes',
        '--endpoints',
        etcd.endpoints.join(),
      ]);
      assert.equal(JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '').matches, matches.length);
    }
  });

  test(name('a compaction or the loss of the member in the middle loses no key'), async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, client } = await start(t, { version, members: 3 });
    await fill(client, '/data/', 30_000, seededRandom(seed));
    const expected = await askEtcdctl(etcd, '/data/');
    // A serializable read of a follower may lag behind the last write.
    await Promise.all(etcd.endpoints.map((endpoint) => client.kv.range({ key: toBytes('a') }, { endpoint })));
    const ports = createPacedReads(client, { now: Date.now });

    const paged = scanData({ ...ports, stream: undefined });
    const compact = async () => {
      const { header } = await client.kv.put({ key: toBytes('/other') });
      await client.kv.compact({ revision: header?.revision ?? 0, physical: true });
    };
    assert.deepEqual(await scanRows(paged, compact), expected);
    assert.deepEqual(await scanRows(scanData(ports), compact), expected);

    const failing = scanData(ports);
    const killMember = async () => {
      const statuses = etcd.endpoints.map((endpoint) => client.maintenance.status({ endpoint }));
      const ids = (await Promise.all(statuses)).map(({ header }) => header?.memberId);
      await etcd.kill(ids.indexOf(failing.first?.header?.memberId));
    };
    assert.deepEqual(await scanRows(failing, killMember), expected);
    assert.deepEqual(failing.shifts, []);
  });

  test(name('a user with limited permissions reads exactly the keys that the roles allow'), async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, client } = await start(t, { version, auth: { rootPassword } });
    const random = seededRandom(seed);
    const allowed = ['/data/b/', '/data/d/'];
    for (const prefix of ['/data/a/', '/data/c/', ...allowed]) {
      await fill(client, prefix, 5_000, random);
    }
    await etcd.etcdctl('role', 'add', 'app');
    await etcd.etcdctl('user', 'add', 'ann:secret');
    await etcd.etcdctl('user', 'grant-role', 'ann', 'app');
    for (const prefix of allowed) {
      await etcd.etcdctl('role', 'grant-permission', 'app', 'read', prefix, '--prefix');
    }
    const expected = await Promise.all(allowed.map((prefix) => askEtcdctl(etcd, prefix)));
    const ann = connect(t, { endpoints: etcd.endpoints, user: { name: 'ann', password: 'secret' } });
    const ports = createPacedReads(ann, { now: Date.now });
    assert.deepEqual(
      await scanRows(new KeyScan({ prefix: '/data/b/', withValues: true }, ports)),
      expected[0],
    );

    await assert.rejects(scanData(ports).next(), { kind: 'permission-denied' });
    const search = {
      prefix: '/data/',
      mode: 'exact',
      pattern: '',
      value: undefined,
      revision: undefined,
      kept: 1,
    } as const;
    const extent = await measureReadableExtent(search, ports, t.signal);
    assert.deepEqual(await scanRows(scanData(limitPorts(ports, extent))), expected.flat());
  });
}
