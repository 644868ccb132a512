import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createViewSearch } from '../../../../source/base/bytes/view-search.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

test(`agrees with a search of each view, for views of any buffers in any order (seed ${testSeed()})`, () => {
  const random = seededRandom(testSeed());
  const draw = (length: number) => Uint8Array.from({ length }, () => random.below(3));
  for (let round = 0; round < 300; round += 1) {
    const [text, buffers] = [draw(1 + random.below(4)), [draw(60), draw(60)]];
    const contains = createViewSearch(text);
    for (let left = 30; left > 0; left -= 1) {
      const start = random.below(61);
      const view = random.pick(buffers).subarray(start, start + random.below(12));
      assert.equal(contains(view), Buffer.from(view).includes(Buffer.from(text)));
    }
  }
});
