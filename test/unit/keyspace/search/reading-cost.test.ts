import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RangeFunction } from '../../../../source/etcd/ranges/range-ports.js';
import { describeReadingCost } from '../../../../source/keyspace/search/describe-usage.js';
import { measureExtent } from '../../../../source/keyspace/search/key-search.js';
import { FakeRange, portsOf } from '../../../support/etcd/fake-range.js';

const listKeys = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}${String(index).padStart(4, '0')}`);
const keys = new FakeRange([...listKeys('/big/', 20), ...listKeys('/small/', 3_000)]);
const [large, small] = [Buffer.alloc(500_000), Buffer.alloc(1_000)];

/** The values take 13 MB. */
const range: RangeFunction = async (request, options) => {
  const response = await keys.range({ ...request, keysOnly: true }, options);
  const kvs = response.kvs.map((kv) => ({
    ...kv,
    value: Buffer.from(kv.key).includes('big') ? large : small,
  }));
  return request.keysOnly === true ? response : { ...response, kvs };
};

async function describeCost(readDatabaseBytes: () => Promise<number>): Promise<string> {
  const ports = { ...portsOf(range), readDatabaseBytes };
  const all = { mode: 'fuzzy', pattern: '', value: Buffer.alloc(0), kept: 0 } as const;
  const extent = await measureExtent({ ...all, prefix: '', revision: undefined }, ports);
  return describeReadingCost(extent.keys, extent, ports.budget);
}

test('a few large values in one directory do not inflate the cost of the other directories', async () => {
  assert.match(await describeCost(async () => 74e6), /^3,020 keys, an estimated 13\.\d MB/u);
});

test('a cost never exceeds the space in use', async () => {
  assert.match(await describeCost(async () => 13.1e6), /^3,020 keys, up to 13\.1 MB/u);
});

test('a cost is estimated if the user may not read the status', async () => {
  assert.match(await describeCost(() => Promise.reject(new Error('denied'))), /an estimated 13\.\d MB/u);
});
