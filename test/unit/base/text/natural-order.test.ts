import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareHostNames } from '../../../../source/base/text/natural-order.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

test('host names have the order of the numeric collator', () => {
  const random = seededRandom(testSeed());
  const { compare } = new Intl.Collator('en', { numeric: true });
  const makeName = () =>
    Array.from({ length: random.below(6) }, () => random.pick([...'00129az--.B_'])).join('');
  for (let round = 0; round < 5_000; round++) {
    const prefix = makeName();
    const [one, other] = [prefix + makeName(), prefix + makeName()];
    assert.equal(compareHostNames(one, other), compare(one, other), `${one} and ${other}`);
  }
});
