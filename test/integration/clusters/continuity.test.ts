import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { WatchMessage } from '../../../source/etcd/client/api.js';
import type { ConnectOptions } from '../../../source/etcd/connect/options.js';
import { bytes, connect, failure, text } from '../../support/etcd/connect.js';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdOptions, startEtcd } from '../../support/etcd/start-etcd.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { eventually } from '../../support/eventually.js';
import { startProxy } from '../../support/network/tcp-proxy.js';

/** Watches /app/. `takeAnswers` returns the resets since its last call, once the watch runs again. */
async function follow(t: TestContext, endpoint: string, options: Partial<ConnectOptions> = {}) {
  const client = connect(t, { endpoints: [endpoint], ...options });
  const { mock } = t.mock.method(client.kv, 'range');
  const messages: WatchMessage[] = [];
  const values: string[] = [];
  client.watch({ key: bytes('/app/'), rangeEnd: bytes('/app0') }, (message) => {
    messages.push(message);
    values.push(
      ...(message.kind === 'events' ? message.events : []).map(({ kv }) => text(kv?.value ?? bytes(''))),
    );
  });
  const takeAnswers = async () => {
    await eventually('the watch runs', () => messages.some(({ kind }) => kind === 'created'));
    return messages.splice(0).flatMap((message) => (message.kind === 'reset' ? message.discontinuity : []));
  };
  await takeAnswers();
  const see = (value: string) => eventually(`the watch has "${value}"`, () => values.includes(value));
  return { client, mock, values, takeAnswers, see };
}

/** A cluster with a snapshot of revision 2, behind a tunnel. */
async function start(t: TestContext, options: EtcdOptions) {
  const etcd = await startEtcd({ flags: ['--heartbeat-interval=50', '--election-timeout=500'], ...options });
  t.after(etcd.stop);
  const tunnel = await startProxy(etcd.endpoints[0] ?? '');
  t.after(tunnel.stop);
  const put = async (...values: string[]) => {
    for (const value of values) {
      await etcd.etcdctl('put', '/app/db', value);
    }
  };
  await put('old');
  const snapshot = join(etcd.directory, 'backup.db');
  if (options.members === undefined) {
    await etcd.etcdctl('snapshot', 'save', snapshot);
  }
  const whileCut = async (work: () => Promise<unknown>) => {
    await tunnel.cut();
    await work();
    await tunnel.restore();
  };
  return { etcd, tunnel, put, whileCut, restore: (...flags: string[]) => etcd.restore(snapshot, flags) };
}

function testOn(version: EtcdVersion, name: string, run: (t: TestContext) => Promise<void>): void {
  test(`etcd ${version}: ${name}`, (t) => (haveEtcd(t, version) ? run(t) : undefined));
}

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  testOn(version, 'a restart continues the history, and each restore breaks it', async (t) => {
    const { etcd, tunnel, put, whileCut, restore } = await start(t, { version });
    const { takeAnswers, see, values } = await follow(t, tunnel.endpoint);
    await put('a');
    await see('a');
    await whileCut(() =>
      etcd
        .terminate()
        .then(() => etcd.restart())
        .then(() => put('b')),
    );
    assert.deepEqual(await takeAnswers(), []);
    await see('b');

    await restore();
    assert.deepEqual(await takeAnswers(), [{ kind: 'broken', seenRevision: 4, revision: 2 }]);
    await put('c');
    await see('c');

    await whileCut(() => restore().then(() => put('same key and revision', 'later')));
    assert.deepEqual(await takeAnswers(), [{ kind: 'broken', seenRevision: 3, revision: 4 }]);
    await etcd.etcdctl('del', '/app/db');
    await see('');

    await whileCut(() => restore().then(() => put('c', 'later', 'not deleted')));
    assert.deepEqual(await takeAnswers(), [{ kind: 'broken', seenRevision: 5, revision: 5 }]);
    assert.deepEqual(values, ['a', 'b', 'c', '']);
  });

  testOn(version, 'a compaction hides the answer only if the last write is gone', async (t) => {
    const { etcd, tunnel, put, whileCut } = await start(t, { version });
    const { takeAnswers, see } = await follow(t, tunnel.endpoint);
    await put('a');
    await see('a');
    await whileCut(() => etcd.etcdctl('put', '/other', 'x').then(() => etcd.etcdctl('compact', '4')));
    assert.deepEqual(await takeAnswers(), []);
    await whileCut(() => put('b', 'c').then(() => etcd.etcdctl('compact', '6')));
    assert.deepEqual(await takeAnswers(), [
      { kind: 'unknown', reason: 'compacted', seenRevision: 4, revision: 6 },
    ]);
  });

  testOn(version, 'a member that lags is no break', async (t) => {
    const { etcd, tunnel, put } = await start(t, { version, members: 3, flags: [] });
    const { takeAnswers, see, client } = await follow(t, tunnel.endpoint);
    await etcd.terminate(2);
    await put('a', 'b');
    await see('b');
    client.onDiscontinuity(() => assert.fail('The history continues.'));
    tunnel.pointTo(etcd.endpoints[2] ?? '');
    await etcd.restart();
    assert.deepEqual(await takeAnswers(), []);
  });

  testOn(version, 'a user with one prefix learns of a restore', async (t) => {
    const { etcd, tunnel, put, restore } = await start(t, { version, auth: { rootPassword: 'pw' } });
    for (const line of [
      'role add app',
      'role grant-permission app --prefix read /app/',
      'user add app:pw',
      'user grant-role app app',
      `snapshot save ${etcd.directory}/backup.db`,
    ]) {
      await etcd.etcdctl(...line.split(' '));
    }
    await put('a');
    const { takeAnswers } = await follow(t, tunnel.endpoint, { user: { name: 'app', password: 'pw' } });
    await restore();
    assert.deepEqual(await takeAnswers(), [{ kind: 'broken', seenRevision: 3, revision: 2 }]);
  });
}

testOn('3.6', 'a restore that raises the revision is a break', async (t) => {
  const { tunnel, put, restore } = await start(t, { version: '3.6' });
  const { takeAnswers, see } = await follow(t, tunnel.endpoint);
  await put('a');
  await see('a');
  await restore('--bump-revision=1000', '--mark-compacted');
  assert.deepEqual(await takeAnswers(), [{ kind: 'broken', seenRevision: 3, revision: 1_002 }]);
});

testOn('3.6', 'a restore behind a gRPC proxy is found, although the connection stays', async (t) => {
  const { etcd, put, restore } = await start(t, { version: '3.6' });
  const proxy = await startGrpcProxy('3.6', etcd.endpoints);
  t.after(() => proxy.end('SIGKILL'));
  const first = await follow(t, proxy.endpoint);
  await put('a', 'b', 'c');
  await first.see('c');
  // The proxy adds this watch to the first, and confirms it with revision 6.
  const { takeAnswers, see } = await follow(t, proxy.endpoint);
  await restore();
  assert.deepEqual(await takeAnswers(), [{ kind: 'broken', seenRevision: 5, revision: 2 }]);
  await put('d');
  await see('d');
});

testOn('3.6', 'behind a gRPC proxy, a shared watch finds a restore that has caught up', async (t) => {
  const { tunnel, put, restore, whileCut } = await start(t, { version: '3.6' });
  const proxy = await startGrpcProxy('3.6', [tunnel.endpoint]);
  t.after(() => proxy.end('SIGKILL'));
  const first = await follow(t, proxy.endpoint);
  await put('a');
  await first.see('a');
  const { client, takeAnswers } = await follow(t, proxy.endpoint);
  await client.kv.range({ key: bytes('/app/db') });
  await whileCut(() => restore().then(() => put('b', 'c')));
  assert.deepEqual(
    (await takeAnswers()).map(({ kind }) => kind),
    ['broken'],
  );
});

testOn('3.6', 'a watch that has seen no write finds its own evidence', async (t) => {
  const { tunnel, whileCut, put } = await start(t, { version: '3.6' });
  const { mock, takeAnswers } = await follow(t, tunnel.endpoint);
  await eventually('the sample', () => mock.calls.find((call) => call.arguments[0].keysOnly)?.result);
  await whileCut(() => put('a'));
  assert.deepEqual(await takeAnswers(), []);
});

testOn('3.6', 'a change that waits for the connection does not reach another history', async (t) => {
  const { etcd, tunnel, put, whileCut, restore } = await start(t, { version: '3.6' });
  const client = connect(t, { endpoints: [tunnel.endpoint] });
  const key = bytes('/app/db');
  await put('staging');
  await client.kv.range({ key });
  await whileCut(() => restore().then(() => put('production')));
  await eventually('the client is back', () => client.connection.kind === 'ready');
  client.onDiscontinuity(() => {});
  assert.equal((await failure(client.kv.deleteRange({ key }))).kind, 'other-cluster');
  assert.match(await etcd.etcdctl('get', '/app/db'), /production/u);
});

testOn('3.6', 'the client of the drop-in checks nothing', async (t) => {
  const { tunnel, put, restore } = await start(t, { version: '3.6' });
  await put('a');
  const { takeAnswers } = await follow(t, tunnel.endpoint, { isVerbatim: true });
  await restore();
  assert.deepEqual(await takeAnswers(), []);
});
