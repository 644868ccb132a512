import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyNames } from '../../../../../node-core/offline/salvage/key-names.js';
import { seededRandom } from '../../../../support/seeded-random.js';

test('equal keys share an id, a lookup adds none, and ids sort as their bytes do', () => {
  const random = seededRandom(1);
  const names = new KeyNames();
  const ids = new Map([['', 0]]);
  for (let count = 0; count < 20_000; count += 1) {
    const rest = Array.from({ length: random.below(12) }, () => random.pick(['\0', '\0', 'a', '\xff']));
    const key = random.pick(['', '/registry/pods/']) + rest.join('');
    assert.equal(names.find(Buffer.from(key, 'latin1')), ids.get(key));
    assert.equal(names.find(Buffer.from(`${key}never`, 'latin1')), undefined);
    const id = names.idOf(Buffer.from(`<${key}>`, 'latin1'), 1, key.length + 1);
    assert.equal(id, ids.get(key) ?? ids.size);
    ids.set(key, id);
  }
  assert.deepEqual(
    Array.from(names.sort(), (id) => names.at(id)),
    [...ids.keys()].sort(),
  );
});
