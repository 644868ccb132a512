import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TxnRequest } from '../../../../proto/generated/etcdserverpb.js';
import { chooseByLease, type DroppedLeases } from '../../../../source/actions/keys/former-leases.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type { Budget } from '../../../../source/keyspace/tree/budget.js';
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

/** Each key has its own lease, and is named after it. Each third lease has ended, and each fifth key is absent. */
async function chooseMany(list: () => Promise<object>) {
  const ids = Array.from({ length: 3_000 }, (_, index) => BigInt(index + 1));
  const calls = { timeToLive: 0, txn: 0, paced: 0 };
  const countKey = (key: Uint8Array) => Number(BigInt(`0x${Buffer.from(key.subarray(3))}`) % 5n !== 0n);
  const many = {
    lease: {
      list: async () => ({
        leases: ids.filter((id) => id % 3n !== 0n).map((id) => ({ id })),
        ...(await list()),
      }),
      timeToLive: async ({ id }: { id: bigint }) => {
        calls.timeToLive += 1;
        return { ttl: id % 3n === 0n ? -1 : 60 };
      },
    },
    kv: {
      range: async () => ({ header: { memberId: 1n } }),
      txn: async ({ success }: TxnRequest) => {
        calls.txn += 1;
        const counts = success.map(({ requestRange }) => countKey(requestRange?.key ?? new Uint8Array()));
        return { responses: counts.map((count) => ({ responseRange: { count } })) };
      },
    },
  } as unknown as EtcdClient;
  const budget = {
    waitForRequest: async () => {
      calls.paced += 1;
    },
  } as unknown as Budget;
  const all = ids.map((lease) => ({ key: `/s/${lease.toString(16)}`, lease }));
  const { puts } = await chooseByLease({ client: many, reads: { budget } }, all, { drops: 'none' });
  assert.deepEqual(
    puts.map(({ lease }) => lease),
    ids.filter((id) => id % 3n !== 0n && id % 5n !== 0n),
  );
  return calls;
}

test('many leases take one list, and many locks take a few transactions', async () => {
  const calls = await chooseMany(async () => ({ header: { memberId: 1n } }));
  assert.deepEqual(calls, { timeToLive: 0, txn: 16, paced: 16 });
});

test('a list that is refused, or comes from a member that may lag, decides nothing', async () => {
  const refuse = () => Promise.reject(new EtcdError('permission-denied', 'denied', ''));
  for (const list of [refuse, async () => ({ header: { memberId: 2n }, leases: [] })]) {
    assert.deepEqual(await chooseMany(list), { timeToLive: 3_000, txn: 16, paced: 3_000 / 8 + 16 });
  }
});
