import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  packChanges,
  packRange,
  unpackChanges,
  unpackRange,
} from '../../../../../../node-core/offline/history/thread/packing.js';
import { keyRange } from '../../../../../../node-core/storage/mvcc/key-range.js';
import { RangeResponse } from '../../../../../../proto/generated/etcdserverpb.js';
import { seededRandom, testSeed } from '../../../../../support/seeded-random.js';

test('packed pages arrive on another thread as a plain clone does', (t) => {
  const seed = testSeed();
  t.diagnostic(`seed ${seed}`);
  const random = seededRandom(seed);
  const drawList = <T>(draw: () => T) => Array.from({ length: random.below(5) }, draw);
  const drawBytes = () => Uint8Array.from(drawList(() => random.below(256)));
  const drawNumber = () => random.pick([0, 1, random.below(1_000), Number.MAX_SAFE_INTEGER]);
  const drawKeyValue = () => ({
    key: drawBytes(),
    createRevision: drawNumber(),
    modRevision: drawNumber(),
    version: drawNumber(),
    value: drawBytes(),
    lease: random.pick([0n, -1n, 2n ** 63n - 1n]),
  });
  const drawRevision = () => ({
    revision: drawNumber(),
    index: drawNumber(),
    user: random.pick(['', 'ann', '管理员']),
    isLeaseEnd: random.chance(50),
    isComplete: random.chance(50),
    changes: drawList(() => ({
      isDeletion: random.chance(50),
      kv: drawKeyValue(),
      previous: random.pick(['absent', 'unknown', drawKeyValue()] as const),
    })),
    ...(random.chance(30) && { blindRange: keyRange(drawBytes(), drawBytes()) }),
  });
  for (let round = 0; round < 200; round += 1) {
    const holes = drawList(() => ({ fromRevision: drawNumber(), toRevision: drawNumber() }));
    const page = { revisions: drawList(drawRevision), holes, nextRevision: drawNumber(), isPartial: true };
    assert.deepEqual(unpackChanges(structuredClone(packChanges(page))), structuredClone(page));
    const range = RangeResponse.create({ kvs: drawList(drawKeyValue), count: drawNumber(), more: true });
    assert.deepEqual(unpackRange(structuredClone(packRange(range))), structuredClone(range));
  }
});
