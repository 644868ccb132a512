import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readTxn } from '../../../source/etcd/txn-text/read-txn.js';

test('an endless part reaches the limit without being parsed', async () => {
  async function* generate() {
    yield Buffer.from(`\n${'put a b\n'.repeat(10_000)}`);
    for (const chunk = Buffer.from('nonsense\n'.repeat(7_000)); ; ) {
      yield chunk;
    }
  }
  await assert.rejects(readTxn(generate()), /larger than 64 MiB/u);
});

test('a long transaction ends at its third empty line, wherever its chunks are cut', async () => {
  const text = Buffer.from(`\n${`put a ${'b'.repeat(700)}\r\n`.repeat(100)} \r\nget a\n\n`);
  async function* generate(size: number) {
    for (let at = 0; at < text.length; at += size) {
      yield text.subarray(at, at + size);
    }
    assert.fail('Nothing after the third part is awaited.');
  }
  for (const size of [1, 7, 708, 65_536]) {
    const { success, failure } = await readTxn(generate(size));
    assert.deepEqual([success.length, success[99]?.requestPut?.value.length, failure.length], [100, 700, 1]);
  }
});
