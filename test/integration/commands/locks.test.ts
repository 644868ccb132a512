import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { campaign, lock, observe } from '../../../source/etcd/concurrency/queue.js';
import { openSession, SessionExpiredError } from '../../../source/etcd/concurrency/session.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';

test("locks and elections share their queue with Go's clients", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const { signal } = t;
  const open = async (ttl?: number) => {
    const session = await openSession(client, ttl);
    t.after(session.close);
    return session;
  };
  const startEtcdctl = (...args: string[]) => {
    const child = spawn(findEtcd('3.6')?.etcdctl ?? '', [`--endpoints=${etcd.endpoints[0]}`, ...args]);
    t.after(() => child.kill('SIGKILL'));
    return { child, printed: once(child.stdout, 'data') };
  };
  const awaitQueue = (name: string, length: number) =>
    eventually(`${length} keys below ${name}`, async () => {
      const range = { key: bytes(`${name}/`), rangeEnd: bytes(`${name}0`) };
      return (await client.kv.range(range)).count === length;
    });

  await t.test('a lock goes to each in turn', async () => {
    const turns: string[] = [];
    const first = await lock(await open(), bytes('l'), signal);
    const second = startEtcdctl('lock', 'l');
    void second.printed.then(() => turns.push('etcdctl'));
    await awaitQueue('l', 2);
    const third = lock(await open(), bytes('l'), signal).then(() => turns.push('third'));
    await awaitQueue('l', 3);
    turns.push('release');
    await first.release();
    await second.printed;
    await awaitQueue('l', 2);
    turns.push('signal');
    second.child.kill('SIGTERM');
    await third;
    assert.deepEqual(turns, ['release', 'etcdctl', 'signal', 'third']);
  });

  await t.test('an observer sees each leader', async () => {
    const leaders = observe(client, bytes('e'), signal);
    const next = async () => text((await leaders.next()).value.kvs[0].value);
    const first = startEtcdctl('elect', 'e', 'go');
    assert.equal(await next(), 'go');
    const second = campaign(await open(), bytes('e'), bytes('ours'), signal);
    await awaitQueue('e', 2);
    await first.printed;
    first.child.kill('SIGTERM');
    await (await second).release();
    assert.equal(await next(), 'ours');
  });

  await t.test('a waiter whose lease is gone does not get the lock', async () => {
    await lock(await open(), bytes('x'), signal);
    const session = await open(2);
    const refused = assert.rejects(lock(session, bytes('x'), signal), SessionExpiredError);
    await awaitQueue('x', 2);
    await client.lease.revoke(session.lease);
    await refused;
  });
});
