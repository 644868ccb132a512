import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ConnectionState, WatchMessage } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { bytes, connect, failure } from '../../../support/etcd/connect.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';

test('the state follows the server down and back, and listeners can leave', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  const client = connect(t, { endpoints: [endpoint] });
  const states: ConnectionState[] = [];
  let heardByAnother = 0;
  client.onConnection((state) => states.push(state));
  const leave = client.onConnection(() => {
    heardByAnother += 1;
  });
  assert.deepEqual(client.connection, { kind: 'connecting' });
  await eventually('ready', () => client.connection.kind === 'ready');
  leave();
  const startedMs = Date.now();
  await etcd.kill();
  const down = await eventually('down', () => client.connection.kind === 'down' && client.connection);
  assert.equal(down.error.kind, 'unreachable');
  assert.equal(down.error.endpoint, endpoint);
  assert.ok(down.sinceMs >= startedMs && down.sinceMs <= Date.now());
  assert.equal((await failure(client.kv.put({ key: bytes('a') }))).message, down.error.message);
  await etcd.restart();
  await eventually('back by itself', () => client.connection.kind === 'ready');
  await client.kv.put({ key: bytes('a') });
  assert.deepEqual(
    states.map((state) => state.kind),
    ['ready', 'connecting', 'down', 'ready'],
  );
  assert.equal(heardByAnother, 1);
  client.close();
  assert.equal(states.length, 4);
});

test('a stopped process that keeps its connections is noticed, and its return too', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const [pid = 0] = etcd.pids();
  const client = connect(t, { endpoints: etcd.endpoints, keepaliveTimeoutMs: 500, dialTimeoutMs: 500 });
  const messages: WatchMessage[] = [];
  client.watch({ key: bytes('a') }, (message) => messages.push(message));
  await eventually('set up', () => messages.length > 0);
  process.kill(pid, 'SIGSTOP');
  // The threads of the process stop one after another, so the last may still answer a call or two.
  const timeout = await eventually('silent', () =>
    client.maintenance.status({ timeoutMs: 300 }).then(
      () => false,
      (error: unknown) => error,
    ),
  );
  assert.ok(timeout instanceof EtcdError);
  assert.equal(timeout.kind, 'timeout');
  assert.match(timeout.message, /no response within 0\.3 s/u);
  await eventually('the watch is cut', () => messages.at(-1)?.kind === 'interrupted');
  const down = await eventually('down', () => client.connection.kind === 'down' && client.connection);
  assert.match(down.error.message, /stays silent/u);
  process.kill(pid, 'SIGCONT');
  await eventually('set up again', () => messages.at(-1)?.kind === 'created');
  await client.kv.put({ key: bytes('a') });
  await eventually('its event', () => messages.at(-1)?.kind === 'events');
  assert.deepEqual(
    messages.map((each) => each.kind),
    ['created', 'interrupted', 'created', 'events'],
  );
});

for (const isListed of [true, false]) {
  test(`a silent member costs one timeout, ${isListed ? 'among' : 'outside'} the endpoints`, async (t) => {
    if (!haveEtcd(t, '3.4')) {
      return;
    }
    const etcd = await startEtcd({ version: '3.4', members: 3 });
    t.after(etcd.stop);
    const [pid = 0] = etcd.pids();
    const [endpoint = '', ...others] = etcd.endpoints;
    process.kill(pid, 'SIGSTOP');
    await eventually('stopped', () => isStopped(pid));
    const client = connect(t, { endpoints: isListed ? etcd.endpoints : others, dialTimeoutMs: 300_000 });
    const ask = (timeoutMs: number, signal?: AbortSignal) =>
      failure(client.maintenance.status({ endpoint, timeoutMs, signal, anyCluster: true }));
    const waits = (call: Promise<unknown>) => Promise.race([call.then(() => false), nextTurn(true)]);

    const cancelled = await ask(60_000, AbortSignal.timeout(10));
    assert.equal(cancelled.kind, 'cancelled');
    const first = ask(200);
    assert.equal(await waits(first), true, 'a cancelled call proves nothing');
    assert.equal((await first).kind, 'unreachable');
    const second = ask(200);
    assert.equal(await waits(second), false);
    assert.equal((await second).message, (await first).message);
    const longer = ask(400);
    assert.equal(await waits(longer), true, 'a call with a longer timeout gives the member its time');
    await longer;

    process.kill(pid, 'SIGCONT');
    await eventually('connected', () => client.connectedSinceMs(endpoint));
    await eventuallySucceeds('its status', () => client.maintenance.status({ endpoint, timeoutMs: 400 }));
  });
}

/** The threads of a process stop one after another. */
const isStopped = (pid: number): boolean =>
  readdirSync(`/proc/${pid}/task`).every((id) =>
    readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8').includes(') T '),
  );
