import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Child, noChildren } from '../../../../source/inspector/keys/children.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const names = Array.from({ length: 3_000 }, (_, index) => `/data/${10_000 + index}`);

const createChild = (name: string, modRevision: number): Child => ({
  name,
  leaf: { key: name, modRevision, version: 1, lease: BigInt(modRevision % 3), changedMs: modRevision },
  directory: undefined,
});

test('short and long series of changes give the children of a map, and leave the earlier list as it was', () => {
  const random = seededRandom(testSeed());
  const model = new Map<string, Child>();
  const listModel = () => names.flatMap((name) => model.get(name) ?? []);
  let children = noChildren;
  for (let round = 1; round <= 60; round += 1) {
    const before = listModel();
    const draft = children.draft();
    const [length, removalPercent] = [random.pick([3, 20, 300, 2_000]), random.pick([0, 0, 50, 100])];
    const start = random.below(names.length - length);
    for (let step = 0; step < length; step += 1) {
      const name = names[start + random.below(length)] ?? '';
      if (random.chance(removalPercent)) {
        draft.remove(name);
        model.delete(name);
      } else {
        draft.set(createChild(name, round));
        model.set(name, createChild(name, round));
      }
    }
    assert.deepEqual([...children], before);
    children = draft.finish();
    assert.deepEqual([...children], listModel());
  }
});
