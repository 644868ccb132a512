import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RangeRequest, RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { fromBytes, prefixEnd, toBytes } from '../../../../source/base/bytes/byte-string.js';
import { findDirectory, readInDirectory } from '../../../../source/etcd/client/directory-range.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

/** Lists keys as pkg/server/list.go of kine 0.14 does. */
async function listAsKine(keys: readonly string[], { key, rangeEnd, limit }: Partial<RangeRequest>) {
  const end = fromBytes(rangeEnd ?? toBytes(''));
  const directory = (end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) - 1)).replace(
    /\/?$/u,
    '/',
  );
  const found = keys.filter((each) => each.startsWith(directory) && each >= fromBytes(key ?? toBytes('')));
  const kvs = found.slice(0, limit || undefined).map((each) => KeyValue.create({ key: toBytes(each) }));
  return RangeResponse.create({ kvs, count: found.length, more: kvs.length < found.length });
}

test('each range gives the keys and the count that etcd would give', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const draw = () => `/${Array.from({ length: random.below(5) }, () => random.pick([...'ab/_0'])).join('')}`;
  const keys = [...new Set(Array.from({ length: 200 }, draw))].toSorted();
  for (let round = 0; round < 2_000; round += 1) {
    const from = random.pick([draw(), draw(), `${draw()}\0`, '\0', 'a']);
    const to = random.pick([draw(), prefixEnd(from), '\0', 'z']);
    const request = {
      key: toBytes(from),
      rangeEnd: toBytes(to),
      limit: random.below(4),
      countOnly: random.chance(20),
    };
    const all = keys.filter((key) => key >= from && (to === '\0' || key < to));
    const wanted = request.countOnly ? [] : all.slice(0, request.limit || undefined);
    const { kvs, count, more } = await readInDirectory(request, (each) => listAsKine(keys, each));
    const name = `seed ${seed}: ${JSON.stringify([from, to])}`;
    assert.deepEqual([kvs.map(({ key }) => fromBytes(key)), count], [wanted, all.length], name);
    assert.equal(more, !request.countOnly && wanted.length < all.length, name);
    assert.ok(
      all.every((key) => key.startsWith(fromBytes(findDirectory(request).key))),
      name,
    );
  }
});
