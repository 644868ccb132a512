import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import {
  type RangeRequest,
  RangeResponse,
  ResponseHeader,
} from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../../../source/base/bytes/byte-string.js';
import { EtcdError, type EtcdErrorKind } from '../../../../source/etcd/client/errors.js';
import { spanOf } from '../../../../source/etcd/client/granted-keys.js';
import { KeyScan, type ScanStart } from '../../../../source/etcd/ranges/key-scan.js';
import { RangeBatch } from '../../../../source/etcd/ranges/range-batch.js';
import type { RangePorts } from '../../../../source/etcd/ranges/range-ports.js';
import { lowerBound, txnOf } from '../../../support/etcd/fake-range.js';
import { createKeys, layoutNames } from '../../../support/etcd/key-layouts.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const seed = testSeed();
const zeros = new Uint8Array(1_500_000);

/** Serves keys as etcd does, with responses that overtake each other, and records what they cost. */
class Server {
  readonly keys: readonly ByteString[];
  readonly #sizeOf: (index: number) => number;
  readonly #random = seededRandom(seed);
  revision = 7;
  compactedRevision = 0;
  /** Returns the failure of the next request, which has this many bytes of values. */
  fail: (bytes: number) => EtcdErrorKind | undefined = () => undefined;
  roundTripMs = 0;
  #nowMs = 0;
  #inFlight = 0;
  readonly cost = { requests: 0, counted: 0, loaded: 0, largestBytes: 0, mostInFlight: 0 };

  constructor(keys: readonly ByteString[], sizeOf: (index: number) => number = () => 200) {
    this.keys = keys;
    this.#sizeOf = sizeOf;
  }

  #read({ key = zeros, rangeEnd = zeros, limit, revision, countOnly }: Partial<RangeRequest>): RangeResponse {
    if (revision && revision < this.compactedRevision) {
      throw new EtcdError('compacted', 'compacted', '');
    }
    const { from, to } = spanOf({ key, rangeEnd });
    const start = lowerBound(this.keys, from);
    const count = Math.max(0, lowerBound(this.keys, to) - start);
    const kvs = this.keys
      .slice(start, start + (countOnly ? 0 : Math.min(count, limit || count)))
      .map((each, at) =>
        KeyValue.create({ key: toBytes(each), value: zeros.subarray(0, this.#sizeOf(start + at)) }),
      );
    this.cost.counted += count;
    this.cost.loaded += kvs.length;
    const header = ResponseHeader.create({ revision: this.revision });
    return RangeResponse.create({ header, kvs, count, more: kvs.length < count });
  }

  async #respond<Response>(read: () => Promise<Response>, listRanges: (of: Response) => RangeResponse[]) {
    const { cost } = this;
    cost.requests += 1;
    this.#inFlight += 1;
    cost.mostInFlight = Math.max(cost.mostInFlight, this.#inFlight);
    for (let turns = this.#random.below(4); turns >= 0; turns -= 1) {
      await setImmediate();
    }
    this.#inFlight -= 1;
    this.#nowMs += this.roundTripMs;
    const response = await read();
    const kvs = listRanges(response).flatMap((each) => each.kvs);
    const bytes = kvs.reduce((sum, { value }) => sum + value.length, 0);
    cost.largestBytes = Math.max(cost.largestBytes, bytes);
    const kind = this.fail(bytes);
    if (kind !== undefined) {
      throw new EtcdError(kind, kind, '');
    }
    return response;
  }

  createPorts(hasBatches = true): RangePorts {
    const read = async (request: Partial<RangeRequest>) => this.#read(request);
    const range = (request: Partial<RangeRequest>) =>
      this.#respond(
        () => read(request),
        (response) => [response],
      );
    const batch = new RangeBatch({
      range,
      txn: (request) =>
        this.#respond(
          () => txnOf(read, request),
          ({ responses }) => responses.flatMap(({ responseRange }) => responseRange ?? []),
        ),
    });
    return { range, batch: hasBatches ? batch : undefined, nowMs: () => this.#nowMs };
  }
}

const everything = { prefix: '/data/', withValues: true } satisfies ScanStart;

async function readKeys(scan: KeyScan, afterPage = (): void => {}): Promise<readonly ByteString[]> {
  const keys: ByteString[] = [];
  while (!scan.done) {
    const page = await scan
      .next()
      .catch((error: EtcdError) => (error.kind === 'timeout' ? [] : Promise.reject(error)));
    keys.push(...page.map(({ key }) => key));
    afterPage();
  }
  return keys;
}

const createNumbered = (count: number) => createKeys('/data/', ['padded numbers'], count, seededRandom(seed));

// A cut sees no deeper than its sample, so hundreds of nested prefixes cost a count each.
for (const layout of layoutNames.filter((name) => name !== 'prefixes of each other')) {
  test(`${layout}: etcd loads each value about once, for few requests (seed ${seed})`, async () => {
    const server = new Server(createKeys('/data/', [layout], 15_000, seededRandom(seed)));
    assert.deepEqual(await readKeys(new KeyScan(everything, server.createPorts())), server.keys);
    const [{ length }, { loaded, counted, requests, mostInFlight }] = [server.keys, server.cost];
    assert.ok(loaded < 1.1 * length, `${loaded} values were loaded for ${length} keys`);
    assert.ok(counted < 15 * length, `${counted} keys were counted for ${length} keys`);
    assert.ok(requests < length / 150, `${requests} requests read ${length} keys`);
    // The third request measures the round trip.
    assert.ok(mostInFlight <= 3);
  });
}

test(`any range, limit and sizes give each key once and in order, through failures (seed ${seed})`, async () => {
  const random = seededRandom(seed);
  for (let round = 0; round < 60; round += 1) {
    const layouts = [random.pick(layoutNames), random.pick(layoutNames)];
    const keys = createKeys('/', layouts, random.pick([0, 1, 33, 161, 700, 6_000]), random);
    const sizes = random.pick([[0], [200], [10, 10, 10, 90_000], [20_000]]);
    const server = new Server(keys, (index) => sizes[index % sizes.length] ?? 0);
    const failurePercent = random.pick([0, 20]);
    server.fail = () => (random.chance(failurePercent) ? 'timeout' : undefined);
    const [from = '', to = '\uffff'] = random.chance(50)
      ? []
      : [1, 2].map(() => random.pick(['/', ...keys])).sort();
    const limit = random.chance(30) ? 1 + random.below(3_000) : undefined;
    const start = {
      prefix: '',
      from,
      to,
      limit,
      withValues: random.chance(70),
      isOnDemand: random.chance(20),
    };
    const read = await readKeys(new KeyScan(start, server.createPorts(random.chance(70))));
    assert.deepEqual(read, keys.filter((key) => key >= from && key < to).slice(0, limit), `round ${round}`);
  }
});

test('a run of huge values after many small values is not requested at once', async () => {
  for (const first of [3_000, 3_050, 3_099]) {
    const server = new Server(createNumbered(9_000), (index) =>
      index >= first && index < first + 500 ? 1_500_000 : 100,
    );
    assert.deepEqual(await readKeys(new KeyScan(everything, server.createPorts())), server.keys);
    assert.ok(server.cost.largestBytes <= 30_000_000, `${server.cost.largestBytes} bytes`);
  }
});

test('values of one size come in responses of about a megabyte', async () => {
  const server = new Server(createNumbered(5_000), () => 20_000);
  await readKeys(new KeyScan(everything, server.createPorts()));
  assert.ok(server.cost.largestBytes <= 1_100_000, `${server.cost.largestBytes} bytes`);
});

test('a response that is too large is read in smaller pages, unless it has one value', async () => {
  const server = new Server(createNumbered(3_000), (index) => (index % 100 < 50 ? 10 : 40_000));
  server.fail = (bytes) => (bytes > 100_000 ? 'too-large' : undefined);
  assert.deepEqual(await readKeys(new KeyScan(everything, server.createPorts())), server.keys);
  server.fail = (bytes) => (bytes > 30_000 ? 'too-large' : undefined);
  await assert.rejects(readKeys(new KeyScan(everything, server.createPorts())), { kind: 'too-large' });
});

test('a caller that stops, or has a limit, makes etcd load only a few more pages', async () => {
  const server = new Server(createNumbered(60_000));
  const scan = new KeyScan(everything, server.createPorts());
  await scan.next();
  for (let turn = 0; turn < 500; turn += 1) {
    await setImmediate();
  }
  assert.ok(server.cost.loaded < 12_000, `${server.cost.loaded} values were loaded`);
  server.cost.loaded = 0;
  await readKeys(new KeyScan({ ...everything, limit: 50 }, server.createPorts()));
  assert.equal(server.cost.loaded, 50);
  server.cost.loaded = 0;
  const first = await new KeyScan({ ...everything, isOnDemand: true }, server.createPorts()).next();
  await setImmediate();
  assert.equal(server.cost.loaded, first.length);
});

test('a distant member gets more requests at once', async () => {
  const server = new Server(createNumbered(60_000));
  server.roundTripMs = 100;
  assert.deepEqual(await readKeys(new KeyScan(everything, server.createPorts())), server.keys);
  assert.ok(server.cost.mostInFlight > 8 && server.cost.mostInFlight <= 17);
});

test('after a compaction a scan continues at the new revision, and a scan of the past fails', async () => {
  const server = new Server(createNumbered(30_000));
  const compact = () => Object.assign(server, { revision: 9, compactedRevision: 9 });
  const scan = new KeyScan(everything, server.createPorts());
  assert.deepEqual(await readKeys(scan, compact), server.keys);
  assert.deepEqual([scan.revision, scan.shifts.map(({ fromRevision }) => fromRevision)], [9, [7]]);

  Object.assign(server, { revision: 7, compactedRevision: 0 });
  const past = new KeyScan({ ...everything, isPast: true }, server.createPorts());
  await assert.rejects(readKeys(past, compact), { kind: 'compacted' });
});
