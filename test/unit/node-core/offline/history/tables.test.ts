import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChangeList } from '../../../../../node-core/offline/history/change-list.js';
import { NumberColumn } from '../../../../../node-core/offline/history/solver/column.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';

test('a column keeps its numbers when one of them needs more than 32 bits', () => {
  const small = [7, 0, -1, Number.POSITIVE_INFINITY, 2 ** 31 - 2, -(2 ** 31)];
  for (const large of [2 ** 31 - 1, 2 ** 31, 2 ** 53 - 1, -(2 ** 40), Number.NEGATIVE_INFINITY]) {
    const column = new NumberColumn(2);
    const numbers = [...small, large, ...small, ...small, ...small];
    for (const [row, number] of numbers.entries()) {
      column.set(row, number);
      assert.deepEqual(
        numbers.slice(0, row + 1).map((_, at) => column.get(at)),
        numbers.slice(0, row + 1),
      );
    }
    assert.deepEqual([column.get(-1), column.get(1_000)], [0, 0]);
  }
});

const put = (key: string, modRevision: number, valueBytes: number) =>
  KeyValue.create({
    key: new TextEncoder().encode(key),
    value: new Uint8Array(valueBytes).fill(modRevision % 251),
    createRevision: 2,
    modRevision,
    version: 3,
    lease: BigInt(modRevision % 3) << 40n,
  });

test('a list returns each change with the change before it, whatever the sizes of the values', () => {
  const list = new ChangeList();
  const sizes = [1, 30_000, 300_000, 32_768, 0, 32_769, 31_000];
  const puts = Array.from({ length: 40 }, (_, at) =>
    put(`/key${at % 2}`, 2 ** 31 - 20 + at, sizes[at % 7] ?? 0),
  );
  const rows = puts.map((kv) => list.add(kv, false));
  for (const [at, row] of rows.entries()) {
    assert.deepEqual(list.at(row), { isDeletion: false, kv: puts[at], previous: puts[at - 2] ?? 'unknown' });
  }
});

test('the change before a gap is not the previous state of a later change', () => {
  const list = new ChangeList();
  list.add(put('/a', 2, 1), false);
  list.addGap();
  const { isDeletion, previous } = list.at(list.add(put('/a', 9, 0), true));
  assert.deepEqual([isDeletion, previous], [true, 'unknown']);
});
