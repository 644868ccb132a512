import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseByLease, type DroppedLeases } from '../../../../source/actions/keys/former-leases.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { renderPlain } from '../../../../source/messages/render.js';

const [live, ended] = [0x694da2b70230575bn, 0x694da2b702305763n];
const released = `/lock/${live.toString(16)}`;
const leases = { '/back': ended, '/gone': ended, '/leader': live, [released]: live, '/plain': 0n };

const client = {
  lease: { timeToLive: async ({ id }: { id: bigint }) => ({ ttl: id === live ? 60 : -1 }) },
  kv: { range: async () => ({ count: 0 }) },
} as unknown as EtcdClient;

async function choose(drops: DroppedLeases, keys: Readonly<Record<string, bigint>> = leases) {
  const all = Object.entries(keys).map(([key, lease]) => ({ key, lease, value: new Uint8Array() }));
  const findLeased = async () => new Set(['/back']);
  const { puts, leftOut = '' } = await chooseByLease({ client }, all, {
    drops,
    override: 'FLAG',
    findLeased,
  });
  return { written: puts.map(({ key, lease }) => [key, lease]), hint: renderPlain(leftOut) };
}

test('only --drop-leases writes a key without its live lease, or over a live lease', async () => {
  const living = Object.entries({ '/leader': live, '/plain': 0n });
  assert.deepEqual((await choose('none')).written, living);
  assert.deepEqual((await choose('ended')).written, [['/gone', 0n], ...living]);
  assert.deepEqual(
    (await choose('all')).written,
    Object.keys(leases).map((key) => [key, 0n]),
  );
});

test('the flag is suggested only if it would write a further key', async () => {
  assert.match((await choose('none')).hint, /\/gone; FLAG/u);
  assert.doesNotMatch((await choose('ended')).hint, /FLAG/u);
  assert.doesNotMatch((await choose('none', { '/back': ended, [released]: live })).hint, /FLAG/u);
});
