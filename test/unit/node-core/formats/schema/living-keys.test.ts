import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LivingKeys } from '../../../../../node-core/formats/schema/living-keys.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';

const seed = testSeed();

test(`living keys are counted as by a set of their names (TEST_SEED=${seed})`, () => {
  const random = seededRandom(seed);
  const living = new LivingKeys();
  const names = new Set<string>();
  for (let change = 0; change < 300_000; change += 1) {
    const name = `/registry/${random.below(9)}/${random.below(40_000)}`;
    const isAlive = random.below(3) > 0;
    const bytes = Buffer.from(`<${name}>`);
    living.change(bytes, 1, bytes.length - 1, isAlive);
    if (isAlive) {
      names.add(name);
    } else {
      names.delete(name);
    }
  }
  assert.equal(living.count, names.size);
});

test('names that differ in one bit are two', () => {
  const living = new LivingKeys();
  const name = Buffer.alloc(100);
  for (let bit = 0; bit < 8 * name.length; bit += 1) {
    const changed = Buffer.from(name);
    changed[bit >>> 3] = 1 << (bit & 7);
    living.change(changed, 0, changed.length, true);
  }
  assert.equal(living.count, 8 * name.length);
});
