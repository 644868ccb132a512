import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WatchMessage } from '../../../source/etcd/client/api.js';
import { bytes, connect, failure } from '../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';

for (const version of etcdVersions) {
  test(`etcd ${version}: a client that may go to other members does so while its endpoint is away`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3 });
    t.after(etcd.stop);
    const [own = ''] = etcd.endpoints;
    const client = connect(t, { endpoints: [own], otherMembers: [], dialTimeoutMs: 1_000 });
    const bound = connect(t, { endpoints: [own], dialTimeoutMs: 1_000 });
    const messages: WatchMessage[] = [];
    client.watch({ key: bytes('a') }, (message) => messages.push(message));
    const changes = () => messages.filter(({ kind }) => kind === 'events').length;
    await eventually('the watch is set up', () => messages.length > 0);
    for (const each of [client, bound]) {
      await each.cluster.memberList({ linearizable: false });
    }

    await etcd.kill(0);
    await eventually('another member is asked', () => {
      const { connection } = client;
      return connection.kind === 'ready' && connection.endpoint !== own;
    });
    await eventuallySucceeds('writes work', () => client.kv.put({ key: bytes('a') }));
    await eventually('the watch continues', () => changes() > 0);
    assert.equal(
      (await failure(bound.kv.range({ key: bytes('a'), serializable: true }))).kind,
      'unreachable',
    );
  });
}
