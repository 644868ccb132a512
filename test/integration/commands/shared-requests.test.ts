/** Commands that read many small things take few requests. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { type EtcdVersion, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { randomFrom } from '../../support/etcd/fake-range.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { testSeed } from '../../support/seeded-random.js';

async function setUp(t: TestContext, version: EtcdVersion) {
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const countRequests = async (): Promise<number> => {
    const page = await (await fetch(`${etcd.endpoints[0]}/metrics`)).text();
    const counts = page.matchAll(/^grpc_server_started_total\{.*etcdserverpb\.KV.* (\d+)$/gmu);
    return counts.reduce((sum, [, count]) => sum + Number(count), 0);
  };
  const run = async <Result>(...args: string[]) => {
    const before = await countRequests();
    const { code, stdout, stderr } = await runProgram(
      [...args, '-w', 'json', `--endpoints=${etcd.endpoints[0]}`],
      {
        env: { HOME: etcd.directory },
      },
    );
    assert.equal(code, 0, stderr);
    return { ...(JSON.parse(stdout) as Result), requests: (await countRequests()) - before };
  };
  const putAll = async (keys: readonly string[], lease = 0n): Promise<void> => {
    for (let at = 0; at < keys.length; at += 100) {
      const puts = keys.slice(at, at + 100).map((key) => PutRequest.create({ key: bytes(key), lease }));
      await client.kv.txn({ success: puts.map((requestPut) => RequestOp.create({ requestPut })) });
    }
  };
  return { client, run, putAll };
}

interface Tree {
  readonly entries: readonly {
    readonly path: string;
    readonly keys?: number;
    readonly lock?: { readonly place: number };
    readonly children?: Tree;
  }[];
}

const listEntries = ({ entries }: Tree): Tree['entries'] =>
  entries.flatMap((entry) => [entry, ...(entry.children === undefined ? [] : listEntries(entry.children))]);

for (const version of oldestAndNewest) {
  test(`etcd ${version}: a deep tree has every directory, count and lock`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { client, run, putAll } = await setUp(t, version);
    const seed = testSeed();
    const random = randomFrom(seed);
    const pick = (names: number) => Math.floor(random() ** 3 * names);
    const name = (levels: number) => [pick(200), pick(20), pick(20), pick(20)].slice(0, levels).join('/');
    const names = Array.from({ length: 6_000 }, () => `/r/${name(4 - pick(4))}${random() < 0.02 ? '/' : ''}`);
    const plain = [...new Set(names)];
    await putAll(plain);
    const { id } = await client.lease.grant({ id: 0x7000_0000_0000_0001n, ttl: 3_600 });
    const holders = Array.from({ length: 300 }, (_, index) => `/r/locks/${index}/${id.toString(16)}`);
    await putAll(holders, id);

    const expected = new Map<string, number | undefined>();
    for (const key of [...plain, ...holders].toSorted()) {
      const parts = key.slice('/r/'.length).split('/');
      for (let level = 1; level <= Math.min(3, parts.length); level += 1) {
        const path = `/r/${parts.slice(0, level).join('/')}`;
        const [entry, count] =
          level < parts.length
            ? [`directory ${path}/`, (expected.get(`directory ${path}/`) ?? 0) + 1]
            : [path];
        expected.set(entry, count);
      }
    }
    const tree = await run<Tree>('tree', '/r/', '--depth=3');
    const entries = listEntries(tree);
    assert.deepEqual(
      entries.map(({ path, keys }) => [keys === undefined ? path : `directory ${path}`, keys]),
      [...expected],
      `seed ${seed}`,
    );
    assert.deepEqual(
      entries.filter(({ lock }) => lock?.place === 0).map(({ path }) => path),
      holders.toSorted(),
    );
    assert.ok(tree.requests <= 100, `${tree.requests} requests, seed ${seed}`);
  });

  test(`etcd ${version}: a long history is the same from etcd and from the WAL`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { client, run } = await setUp(t, version);
    const random = randomFrom(testSeed());
    const revisions: number[] = [];
    while (revisions.length < 1_500) {
      const key = random() < 0.5 ? '/hot' : '/other';
      const { header } = await client.kv.put({ key: bytes(key), value: bytes(`${revisions.length}`) });
      revisions.unshift(...(key === '/hot' ? [header?.revision ?? 0] : []));
    }
    type History = { revisions: { revision: number; version: number; change: string }[]; history?: unknown };
    const read = (limit: number) => run<History>('history', '/hot', `--limit=${limit}`);
    const listSteps = (history: History) =>
      history.revisions.map(({ revision, version, change }) => ({ revision, version, change }));
    const stored = await read(2_000);
    assert.deepEqual(
      stored.revisions.map(({ revision }) => revision),
      revisions,
    );
    assert.ok(stored.requests <= 100, `${stored.requests} requests`);

    await client.kv.compact({ revision: revisions[300] ?? 0 });
    const recent = await read(300);
    assert.deepEqual([recent.revisions, recent.history], [stored.revisions.slice(0, 300), undefined]);
    const logged = await read(2_000);
    assert.deepEqual(listSteps(logged), listSteps(stored));
    assert.ok(logged.requests <= 300, `${logged.requests} requests`);
  });
}
