import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import type { Demo } from '../../../source/local/demo/run.js';
import { fillDemo, hasRoomForDemo } from '../../../source/local/demo/run.js';
import type { Script } from '../../../source/local/demo/script.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { startNodeCluster } from '../../support/etcd/node-cluster.js';

const startMs = Date.UTC(2026, 10, 21);

async function startMember(t: TestContext): Promise<EtcdClient> {
  const cluster = await startNodeCluster(1);
  t.after(() => cluster.stop());
  return connect(t, { endpoints: cluster.members.map(({ address }) => `http://${address}`) });
}

async function listRollout(client: EtcdClient): Promise<string[]> {
  const { kvs } = await client.kv.range({ key: bytes('/registry/'), rangeEnd: bytes('/registry0') });
  return kvs.map(({ key }) => text(key)).filter((key) => /^\/registry\/(?:pods|replicasets)\//u.test(key));
}

/** Ends in the middle of the first rollout, when a new pod exists. */
async function beginRollout(client: EtcdClient, { scripts: [rollout] }: Demo): Promise<void> {
  for (const step of rollout ?? []) {
    if ('put' in step) {
      await client.kv.put({ key: bytes(step.put.key), value: bytes(step.put.value) });
      if (step.put.key.startsWith('/registry/pods/')) {
        return;
      }
    }
  }
}

test('a demo in kept data removes the earlier rollout, and no key of the user, also if the clock went back', async (t) => {
  const client = await startMember(t);
  const demo = await fillDemo(client, () => startMs);
  const atFirst = await listRollout(client);
  await beginRollout(client, demo);
  assert.equal((await listRollout(client)).length, atFirst.length + 2);
  const pod = await client.kv.range({ key: bytes(atFirst.find((key) => key.includes('/shop/web-')) ?? '') });
  const own = new Map([
    ['/registry/pods/shop/web-copy', text(pod.kvs[0]?.value ?? bytes(''))],
    ['/registry/replicasets/shop/web-notes', 'mine'],
  ]);
  for (const [key, value] of own) {
    await client.kv.put({ key: bytes(key), value: bytes(value) });
  }

  await fillDemo(client, () => startMs - 86_400_000);
  assert.deepEqual(await listRollout(client), [...atFirst, ...own.keys()].toSorted());
});

test('a demo that was interrupted after its first key starts again', async (t) => {
  const client = await startMember(t);
  const writes: Promise<unknown>[] = [];
  const put: EtcdClient['kv']['put'] = (request) => {
    const write = writes.length === 0 ? client.kv.put(request) : Promise.reject(new Error('interrupted'));
    writes.push(write);
    return write;
  };
  const kv = Object.assign(Object.create(client.kv), { put });
  await assert.rejects(
    fillDemo({ ...client, kv }, () => startMs),
    /interrupted/u,
  );
  await writes[0];
  assert.equal(await hasRoomForDemo(client), true);
});

const listWrittenKeys = (script: Script): string[] =>
  [...script.take(200)].flatMap((step) => ('put' in step ? step.put.key : []));

test("a demo in kept data leaves the user's values at its own keys, and renews the others", async (t) => {
  const client = await startMember(t);
  const first = await fillDemo(client, () => startMs);
  const keys = [
    ...['coupons', 'cart', 'web'].map((name) => `/registry/deployments/shop/${name}`),
    '/config/features/new-checkout',
    '/locks/leader-election/scheduler',
  ];
  for (const key of keys) {
    await client.kv.put({ key: bytes(key), value: bytes('mine') });
  }
  await client.kv.put({ key: bytes('/config/gateway/rate-limit'), value: bytes('260') });

  const second = await fillDemo(client, () => startMs + 60_000);
  const read = async (key: string) =>
    (await client.kv.range({ key: bytes(key) })).kvs.map(({ value }) => text(value)).join();
  assert.deepEqual(
    await Promise.all(keys.map(read)),
    keys.map(() => 'mine'),
  );
  const listLasting = ({ scripts }: Demo) =>
    scripts.flatMap(listWrittenKeys).filter((key) => !key.includes('/events/'));
  const renewed = listLasting(second);
  assert.deepEqual(
    new Set(listLasting(first).filter((key) => !renewed.includes(key))),
    new Set(['/registry/deployments/shop/web']),
  );
});
