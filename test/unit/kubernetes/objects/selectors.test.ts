import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KindCatalog } from '../../../../source/kubernetes/objects/catalog.js';
import {
  parseFieldSelector,
  parseLabelSelector,
  SelectorError,
} from '../../../../source/kubernetes/objects/selectors.js';

const pods = new KindCatalog().find('pods');

test('labels are compared as numbers where that is asked for', () => {
  const selector = parseLabelSelector('size>9,size<100');
  const labelled = (size: string) =>
    new Map([['metadata', new Map([['labels', new Map([['size', size]])]])]]);
  assert.deepEqual(
    ['10', '9', '100', 'many'].map((size) => selector.matches(labelled(size))),
    [true, false, false, false],
  );
});

test('a selector that cannot be followed is refused in a sentence', () => {
  assert.ok(pods);
  assert.throws(() => parseLabelSelector('app=web,=x'), {
    name: 'SelectorError',
    message: /"=x" cannot be read$/u,
  });
  assert.throws(() => parseFieldSelector('status.phase', pods), SelectorError);
  assert.throws(() => parseFieldSelector('spec.replicas=1', pods), {
    name: 'SelectorError',
    message: /^field label not supported: spec\.replicas; the fields of pods are metadata\.name/u,
  });
});
