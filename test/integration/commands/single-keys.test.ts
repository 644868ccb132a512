import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { measureKeyUsage } from '../../../source/keyspace/history/key-usage.js';
import { planKeyUsage } from '../../../source/keyspace/history/key-usage-plan.js';
import { planReplay } from '../../../source/keyspace/history/replay/plan-replay.js';
import { Budget, defaultRates } from '../../../source/keyspace/tree/budget.js';
import { bytes, clientOf } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { runProgram } from '../../support/program/run-program.js';
import { triage } from '../../support/triage/run-triage.js';

for (const version of chooseVersions(oldestAndNewest)) {
  const start = async (t: TestContext, quotaBytes: number) => {
    const etcd = await startEtcd({ version, flags: [`--quota-backend-bytes=${quotaBytes}`] });
    const [endpoint = ''] = etcd.endpoints;
    const client = clientOf(endpoint);
    t.after(() => client.close());
    t.after(etcd.stop);
    const put = (key: string, value: Uint8Array) => client.kv.put({ key: bytes(key), value });
    const run = (...words: readonly string[]) => runProgram([...words, '--endpoints', endpoint]);
    return { etcd, client, put, run };
  };

  test(`etcd ${version}: du --by key counts old revisions, also of a deleted key and with NOSPACE`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, client, put, run } = await start(t, 25_000_000);
    const rewrite = async (key: string, times: number) => {
      for (let index = 0; index < times; index += 1) {
        await put(key, Buffer.alloc(100_000 - key.length));
      }
    };
    await rewrite('/app/kept', 5);
    await client.kv.compact({ revision: 6 });
    await rewrite('/app/kept', 30);
    await rewrite('/app/gone', 150);
    await client.kv.deleteRange({ key: bytes('/app/gone') });
    await Promise.all(Array.from({ length: 100 }, (_, index) => put(`/app/small/${index}`, bytes('x'))));
    assert.match((await run('du')).stderr, /etcdscope du --by key/u);

    const budget = new Budget(defaultRates, { nowMs: Date.now, sleep: (ms) => sleep(ms) });
    const ports = {
      client,
      budget,
      range: client.kv.range.bind(client.kv),
      signal: t.signal,
      nowMs: Date.now,
    };
    const plan = await planKeyUsage('', false, ports);
    const { newest } = plan.replay;
    const replay = await planReplay('largest-keys', { after: newest - 110, newest }, ports);
    const bounded = await measureKeyUsage({ ...plan, replay }, ports, () => {});
    assert.deepEqual(
      bounded.largest.slice(0, 2).map(({ key, revisions, isEstimate }) => [key, revisions, isEstimate]),
      [
        ['/app/gone', 150, true],
        ['/app/kept', 31, true],
      ],
    );

    await assert.rejects(rewrite('/filler', 120), { kind: 'no-space' });
    const file = join(etcd.directory, 'full.db');
    await etcd.etcdctl('snapshot', 'save', file);
    const json = ['du', '/app/', '--by', 'key', '-w', 'json'];
    for (const { code, stdout, stderr } of [
      await run(...json),
      await runProgram([...json, '--file', file]),
    ]) {
      assert.equal(code, 0, stderr);
      const { largest, keys } = JSON.parse(stdout);
      assert.equal(keys, 102);
      assert.deepEqual(largest.slice(0, 2), [
        // The deletion stores the key once more.
        {
          key: '/app/gone',
          bytes: 15_000_009,
          currentBytes: 0,
          revisions: 150,
          deleted: true,
          estimated: false,
        },
        {
          key: '/app/kept',
          bytes: 3_100_000,
          currentBytes: 100_000,
          revisions: 31,
          deleted: false,
          estimated: false,
        },
      ]);
    }
    assert.equal((await run('du', '--by', 'key', '--rev', '7')).code, 64);
  });

  test(`etcd ${version}: triage and du --by key do not make etcd load a mass deletion`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, client, put, run } = await start(t, 2e9);
    const countSentEvents = async () => {
      const page = await (await fetch(`${etcd.endpoints[0]}/metrics`)).text();
      return Number(/^etcd_debugging_mvcc_events_total (.+)$/mu.exec(page)?.[1]);
    };
    const writeState = () => Promise.all(Array.from({ length: 130 }, () => put('/app/state', bytes('x'))));
    for (let batch = 0; batch < 200; batch += 1) {
      const success = Array.from({ length: 125 }, (_, index) =>
        RequestOp.create({ requestPut: PutRequest.create({ key: bytes(`/events/${batch}/${index}`) }) }),
      );
      await client.kv.txn({ success });
    }
    await writeState();
    await client.kv.deleteRange({ key: bytes('/events/'), rangeEnd: bytes('/events0') });
    await put('/app/state', bytes('x'));

    const skipped = (await triage(etcd.endpoints)).findings.find(({ rule }) => rule === 'hot-keys');
    assert.deepEqual([skipped?.severity, skipped?.title], ['ok', 'hot keys were not checked']);
    const du = await run('du', '--by', 'key');
    assert.match(du.stdout, /\/app\/state/u);
    assert.match(du.stderr, /Older history is left out/u);
    const exact = await run('du', '--by', 'key', '--exact');
    assert.notEqual(exact.code, 0);
    assert.match(exact.stderr, /at least 2\d,\d+ keys, and writes wait/u);
    assert.equal(await countSentEvents(), 0);

    // The revisions after the deletion are replayed.
    await writeState();
    await triage(etcd.endpoints);
    const events = await countSentEvents();
    assert.ok(events >= 125 && events < 1_000, `${events} events`);
  });

  test(`etcd ${version}: triage names a fight that has just ended, and its report does not`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, put, run } = await start(t, 2e9);
    const startMs = Date.now() - 20_000;
    for (let index = 0; index < 120; index += 1) {
      const [manager, mode] = index % 2 === 0 ? ['argocd', 'blue'] : ['shop-operator', 'green'];
      const time = `${new Date(startMs + index * 160).toISOString().slice(0, 19)}Z`;
      const metadata = {
        name: 'settings',
        namespace: 'shop',
        managedFields: [{ manager, operation: 'Update', time }],
      };
      await put(
        '/registry/configmaps/shop/settings',
        encodeObject('v1', 'ConfigMap', { metadata, data: { mode } }),
      );
      await put('/registry/leases/kube-system/scheduler', bytes(String(index % 2)));
    }
    const report = join(etcd.directory, 'help');
    const { findings } = await triage(etcd.endpoints, ['--report', report]);
    const [fight, ...others] = findings.filter(({ rule }) => rule === 'hot-keys');
    assert.deepEqual([fight?.code, fight?.severity, others], ['fighting-writers', 'warning', []]);
    assert.match(
      fight?.title ?? '',
      /argocd and shop-operator .* data\.mode of configmaps\/settings -n shop/u,
    );
    assert.match(fight?.evidence ?? '', /"blue" \(set by argocd\)/u);
    const saved = await readFile(`${report}.json`, 'utf8');
    assert.match(saved, /fighting-writers/u);
    assert.doesNotMatch(saved, /settings -n|shop\/settings|blue|data\.mode/u);
    assert.match((await run('du')).stderr, /below \/registry\/:\n.*KIND\n.*configmaps\n/u);
  });

  test(`etcd ${version}: triage names the key that fills the database`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, put } = await start(t, 300_000_000);
    const end = new AbortController();
    const write = () => put('/app/state', Buffer.alloc(100_000));
    for (let index = 0; index < 120; index += 1) {
      await write();
    }
    const writing = (async () => {
      while (!end.signal.aborted) {
        await Promise.all([write(), sleep(50)]);
      }
    })();
    const { findings } = await triage(etcd.endpoints).finally(() => end.abort());
    await writing;
    for (const code of ['quota-full-soon', 'hot-key']) {
      const finding = findings.find((each) => each.code === code);
      assert.equal(finding?.severity, 'warning', code);
      assert.match(`${finding?.title} ${finding?.evidence}`, /\/app\/state/u);
    }
  });
}
