import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import type { WatchMessage } from '../../../source/etcd/client/api.js';
import { startAt } from '../../../source/etcd/client/watch-start.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventuallySucceeds } from '../../support/eventually.js';

/** Longer than the client's rest between two costly reads, so that each read meets the frozen member. */
const frozenMs = 700;

test('a watch goes without previous values while reads of etcd 3.4 are costly, and misses no change', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(() => etcd.stop());
  const pid = etcd.pids()[0] ?? assert.fail('etcd does not run');
  const client = connect(t, { endpoints: etcd.endpoints });
  const key = bytes('/limit');
  const read = () => client.kv.range({ key, serializable: true });
  async function readSlowly(): Promise<void> {
    process.kill(pid, 'SIGSTOP');
    await Promise.all([read(), pause(frozenMs).then(() => process.kill(pid, 'SIGCONT'))]);
  }
  const messages: WatchMessage[] = [];
  const listChanges = () =>
    messages
      .flatMap((message) => (message.kind === 'events' ? message.events : []))
      .map(({ kv, prevKv }) => `${prevKv ? text(prevKv.value) : '?'}→${kv && text(kv.value)}`);
  async function change(value: string, expected: readonly string[]): Promise<void> {
    await client.kv.put({ key, value: bytes(value) });
    await eventuallySucceeds('the change arrives', async () => assert.deepEqual(listChanges(), expected));
  }

  await client.kv.put({ key, value: bytes('1') });
  client.watch({ key, prevKv: 'unless-costly', startRevision: startAt(3) }, (message) =>
    messages.push(message),
  );
  await change('2', ['1→2']);
  for (let count = 0; count < 10; count += 1) {
    await client.cluster.memberList({});
  }
  await client.maintenance.status();
  for (let count = 0; count < 6; count += 1) {
    await readSlowly();
  }
  assert.ok(!client.areReadsCostly(), 'a small database has no large buffer');
  for (let megabyte = 0; megabyte < 11; megabyte += 1) {
    await client.kv.put({ key: bytes('/filler'), value: new Uint8Array(1 << 20) });
  }
  await eventuallySucceeds('reads are costly', async () => {
    await client.maintenance.status();
    await readSlowly();
    assert.ok(client.areReadsCostly());
  });
  await change('3', ['1→2', '?→3']);
  await eventuallySucceeds('reads are cheap again', async () => {
    await read();
    assert.ok(!client.areReadsCostly());
  });
  await change('4', ['1→2', '?→3', '3→4']);
  const others = messages.filter(({ kind }) => kind !== 'events' && kind !== 'progress');
  assert.deepEqual(
    others.map(({ kind }) => kind),
    ['created'],
  );
});
