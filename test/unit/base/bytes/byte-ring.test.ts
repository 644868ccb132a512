import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteRing } from '../../../../source/base/bytes/byte-ring.js';

test('a ring returns its newest bytes, also across its end', () => {
  const ring = new ByteRing(10);
  const written: { start: number; bytes: number[] }[] = [];
  for (let number = 1; number <= 40; number += 1) {
    const bytes = Array.from({ length: number % 6 }, () => number);
    written.push({ start: ring.next, bytes });
    ring.add(Uint8Array.from(bytes));
    // Two neighbours never take more than ten bytes.
    for (const each of written.slice(-2)) {
      assert.deepEqual([...ring.read(each.start, each.bytes.length)], each.bytes);
    }
  }
});

test('a ring takes as many bytes as it has room for', () => {
  const ring = new ByteRing(4);
  ring.add(Uint8Array.of(9));
  const { next } = ring;
  ring.add(Uint8Array.of(1, 2, 3, 4));
  assert.deepEqual([...ring.read(next, 4)], [1, 2, 3, 4]);
});

test('a ring of several megabytes keeps its newest bytes from its start on, and round after round', () => {
  const ring = new ByteRing(3_000_000);
  const added: { start: number; bytes: Uint8Array }[] = [];
  for (let count = 1; count <= 20; count += 1) {
    const bytes = new Uint8Array(400_001).fill(count);
    added.push({ start: ring.next, bytes });
    ring.add(bytes);
    for (const kept of added.slice(-7)) {
      assert.equal(Buffer.compare(ring.read(kept.start, kept.bytes.length), kept.bytes), 0);
    }
  }
});
