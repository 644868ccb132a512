import assert from 'node:assert/strict';
import {
  LeaseTimeToLiveResponse,
  RangeRequest,
  RangeResponse,
  type TxnRequest,
  TxnResponse,
} from '../../../../../proto/generated/etcdserverpb.js';
import type { WriteVolume } from '../../../../../source/actions/plans/effects/write-volume.js';
import type { CallOptions } from '../../../../../source/etcd/client/api.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsPlan, checkAsStep, refuseWith, type Scene, stepWith, writeOf } from './example-plans.js';

/** etcd reports a TTL of -1 for a lease that does not exist. */
function grantLeases(ttlOf: (id: bigint) => number) {
  const asked: bigint[] = [];
  const lease: NonNullable<Scene['lease']> = {
    timeToLive: async ({ id = 0n }) => {
      asked.push(id);
      return LeaseTimeToLiveResponse.create({ ttl: ttlOf(id) });
    },
  };
  return { asked, scene: { lease } };
}

const withLeases = (...leases: readonly bigint[]) => stepWith(writeOf({}, { leases }));

test('a write is refused if one of its leases has ended, but not in its last second', async () => {
  const { scene } = grantLeases((id) => (id === 0xabn ? -1 : 0));
  for (const check of [checkAsPlan, checkAsStep]) {
    assertObjections(await check(withLeases(1n, 0xabn, 2n), scene), [
      'failed',
      /lease 00000000000000ab does not exist, or has expired/u,
    ]);
    assertObjections(await check(withLeases(1n, 2n), scene));
  }
});

test('each lease is requested once, 0 is no lease, and at most 100 are requested', async () => {
  const { asked, scene } = grantLeases(() => 60);
  const many = Array.from({ length: 101 }, (_, index) => BigInt(index + 1));
  await checkAsPlan(withLeases(0n, 1n, ...many), scene);
  assert.deepEqual(asked, many.slice(0, 100));
});

/** etcd adds 18 bytes to a write before it applies the limit, and its gRPC server accepts 512 KiB more than the limit. */
const limitRequests = (maxRequestBytes: number): Scene => ({
  kv: {
    range: async (request, options?: CallOptions) => {
      assert.deepEqual([request.serializable, request.countOnly, options?.unexplained], [true, true, true]);
      return RangeRequest.encode(RangeRequest.create(request)).length > maxRequestBytes + 512 * 1024
        ? refuseWith('too-large', 'grpc: received message larger than max')()
        : RangeResponse.create();
    },
  },
});

const requestOf = (largestBytes: number, largestKey?: WriteVolume['largestKey']) =>
  stepWith(writeOf({ largestBytes, largestKey }));

test('a request is refused from the first byte above --max-request-bytes', async () => {
  assertObjections(await checkAsPlan(requestOf(100_000 - 18), limitRequests(100_000)));
  for (const bytes of [100_000 - 17, 100_000 - 17.5]) {
    assertObjections(await checkAsPlan(requestOf(bytes), limitRequests(100_000)), [
      'failed',
      /the request has 100 kB, and would exceed the member's --max-request-bytes/u,
    ]);
  }
});

test('the refusal of a large request names its key', async () => {
  for (const key of ['/big', Buffer.from('/big')]) {
    assertObjections(await checkAsPlan(requestOf(200_000, key), limitRequests(100_000)), [
      'failed',
      /the request for \/big has 200 kB/u,
    ]);
  }
});

test('the size is probed only for the plan, and only from 8 kB', async () => {
  assertObjections(await checkAsPlan(requestOf(7_999), limitRequests(1)));
  assertObjections(await checkAsPlan(requestOf(8_000), limitRequests(1)), ['failed', /--max-request-bytes/u]);
  assertObjections(await checkAsStep(requestOf(8_000), limitRequests(1)));
});

test("only the server's own refusal of the size counts", async () => {
  for (const range of [
    refuseWith('too-large', 'the request is larger than this client sends'),
    refuseWith('internal', 'grpc: the connection is closing'),
    refuseWith('permission-denied'),
  ]) {
    assertObjections(await checkAsPlan(requestOf(8_000), { kv: { range } }));
  }
});

test('a probe that is cancelled or breaks does not pass', async () => {
  assertObjections(await checkAsPlan(requestOf(8_000), { kv: { range: refuseWith('cancelled') } }), [
    'failed',
    /cancelled/u,
  ]);
  await assert.rejects(
    checkAsPlan(requestOf(8_000), { kv: { range: () => Promise.reject(new TypeError()) } }),
    TypeError,
  );
});

/** etcd counts the operations of a transaction before it refuses their empty keys. */
const limitOperations = (maxTxnOps: number): Scene => ({
  kv: {
    txn: ({ success = [], failure = [] }: Partial<TxnRequest>) => {
      const operations = [...success, ...failure];
      assert.ok(
        operations.every(({ requestRange }) => requestRange?.serializable),
        'the probe only reads',
      );
      const detail =
        operations.length > maxTxnOps ? 'too many operations in txn request' : 'key is not provided';
      return refuseWith('invalid-argument', `etcdserver: ${detail}`)();
    },
  },
});

const transactionOf = (operations: number) => stepWith(writeOf({}, { operations }));

test('a transaction is refused from the first operation above --max-txn-ops', async () => {
  assertObjections(await checkAsPlan(transactionOf(128), limitOperations(128)));
  assertObjections(await checkAsPlan(transactionOf(129), limitOperations(128)), [
    'failed',
    /129 operations would exceed the member's --max-txn-ops/u,
  ]);
});

test('the operations are probed only from 3, and a server that runs the probe has no limit', async () => {
  assertObjections(await checkAsPlan(stepWith(writeOf()), limitOperations(-1)));
  assertObjections(await checkAsPlan(transactionOf(2), limitOperations(1)));
  assertObjections(await checkAsPlan(transactionOf(3), limitOperations(1)), ['failed', /3 operations/u]);
  assertObjections(await checkAsPlan(transactionOf(3), { kv: { txn: async () => TxnResponse.create() } }));
});
