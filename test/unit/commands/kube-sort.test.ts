import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readObject } from '../../../source/commands/kube/read-objects.js';
import { sortObjects } from '../../../source/commands/kube/sort-objects.js';
import { textAt } from '../../../source/kubernetes/codec/tree.js';
import { KindCatalog } from '../../../source/kubernetes/objects/catalog.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';

function sortNames(names: readonly string[]) {
  const kind = new KindCatalog().find('configmaps') ?? assert.fail('no such kind');
  const objects = names.map((name) => {
    const value = encodeObject('v1', 'ConfigMap', { metadata: { name } });
    return readObject(kind, { key: name, namespace: 'shop', name, revision: 1, value }, undefined);
  });
  return sortObjects(objects, (tree) => [textAt(tree, 'metadata', 'name')]).map(({ stored }) => stored.name);
}

// The orders are those of `isLess` in kubectl 1.34.
for (const [what, sorted] of Object.entries({
  'text by its characters, also digits and case': ['Web', 'queue-22vkg', 'queue-7k9sg', 'web-1', 'web.0'],
  'amounts by their size': ['900n', '2u', '100m', '.5', '9', '10', '1e3', '1Ki', '2k', '1G', '1Gi'],
})) {
  test(`--sort-by orders ${what}`, () => {
    assert.deepEqual(sortNames(sorted.toReversed()), sorted);
  });
}
