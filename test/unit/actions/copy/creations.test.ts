import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Creations } from '../../../../source/actions/copy/creations.js';

test('no key seems older than it is, in memory or in a small mark', () => {
  const revisions = Array.from({ length: 2_000 }, (_, at) => ((at * 7) % 2_000) + 1);
  const creations = new Creations();
  for (const revision of revisions) {
    creations.note(`key${revision}`, revision);
  }
  assert.ok(creations.format().length < 300);
  for (const each of [creations, Creations.parse(creations.format())]) {
    assert.ok(each !== undefined);
    assert.equal(each.find('key2000'), 2_000);
    assert.equal(each.find('key1'), undefined);
    assert.ok(revisions.every((revision) => (each.find(`key${revision}`) ?? each.floor) >= revision));
  }
});
