import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import { RangeResponse, ResponseHeader } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, toBytes } from '../../../../source/base/bytes/byte-string.js';
import { ValuePages } from '../../../../source/kubernetes/objects/value-pages.js';
import { SimulatedEntropy } from '../../../support/ports/simulated-entropy.js';

/** Keys as etcd serves them. It counts the keys that it visits: all of a range, whatever the limit is. */
class FakeKeys {
  visited = 0;
  readonly #keys: readonly ByteString[];
  readonly #entropy: SimulatedEntropy;

  constructor(keys: readonly ByteString[], seed: number) {
    this.#keys = keys;
    this.#entropy = new SimulatedEntropy(seed);
  }

  async range({ key = new Uint8Array(), rangeEnd = new Uint8Array(), limit = 0 }: Partial<RangeRequest>) {
    const [from, to] = [fromBytes(key), fromBytes(rangeEnd)];
    const found = this.#keys.filter((each) => each >= from && each < to);
    this.visited += found.length;
    const shown = limit === 0 ? found : found.slice(0, limit);
    // Answers overtake each other.
    for (let turns = this.#entropy.drawBelow(6); turns > 0; turns -= 1) {
      await setImmediate();
    }
    return RangeResponse.create({
      header: ResponseHeader.create({ revision: 7 }),
      kvs: shown.map((each) => KeyValue.create({ key: toBytes(each), value: toBytes(each) })),
      more: shown.length < found.length,
      count: found.length,
    });
  }
}

function createKeys(namespaces: number, entropy: SimulatedEntropy): readonly ByteString[] {
  return Array.from({ length: namespaces }, (_, namespace) =>
    Array.from(
      { length: 1 + entropy.drawBelow(2 * Math.ceil(45_000 / namespaces)) },
      (__, name) => `/registry/pods/${1_000 + namespace}/${100_000 + name}`,
    ),
  ).flat();
}

const range = { from: '/registry/pods/', to: '/registry/pods0', revision: 0 };

describe('pages of the values of a large kind', () => {
  for (const namespaces of [1, 9, 400]) {
    test(`have each key once, in order, and do not count all keys each time: ${namespaces} namespaces`, async () => {
      for (let seed = 1; seed <= 4; seed += 1) {
        const keys = createKeys(namespaces, new SimulatedEntropy(seed));
        const etcd = new FakeKeys(keys, seed);
        const pages = new ValuePages(etcd, { ...range, limit: Number.POSITIVE_INFINITY });
        const read: ByteString[] = [];
        while (!pages.isDone) {
          const { kvs, total, revision } = await pages.read(new AbortController().signal);
          read.push(...kvs.map(({ key }) => fromBytes(key)));
          assert.deepEqual([total, revision], [keys.length, 7], `seed ${seed}`);
        }
        assert.deepEqual(read, keys, `seed ${seed}`);
        assert.ok(etcd.visited < 20 * keys.length, `seed ${seed}: ${etcd.visited} of ${keys.length} keys`);
      }
    });
  }

  test('end at the limit', async () => {
    const keys = createKeys(9, new SimulatedEntropy(5));
    const pages = new ValuePages(new FakeKeys(keys, 5), { ...range, limit: 1_234 });
    const read: ByteString[] = [];
    while (!pages.isDone) {
      read.push(...(await pages.read(new AbortController().signal)).kvs.map(({ key }) => fromBytes(key)));
    }
    assert.deepEqual(read, keys.slice(0, 1_234));
  });
});
