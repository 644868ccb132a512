import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import {
  mergeSelections,
  onlyKeys,
  selectFields,
} from '../../../../source/kubernetes/codec/field-selection.js';
import { isMap, type KubeTree, listAt, valueAt } from '../../../../source/kubernetes/codec/tree.js';
import { encodeObject } from '../../../support/kubernetes/encode-object.js';
import { field, stored } from '../../../support/kubernetes/wire-writer.js';

const pod = encodeObject('v1', 'Pod', {
  metadata: { name: 'web', namespace: 'shop', labels: { app: 'web' } },
  spec: {
    volumes: [{ name: 'settings', configMap: { name: 'web' } }],
    containers: [
      { name: 'server', image: 'nginx' },
      { name: 'proxy', image: 'envoy' },
    ],
    nodeName: 'worker-1',
  },
  status: {
    phase: 'Running',
    containerStatuses: [
      { name: 'server', ready: true, image: 'nginx' },
      { name: 'proxy', ready: false, image: 'envoy' },
    ],
  },
});

function treeOf(value: Uint8Array, paths?: readonly string[]): KubeTree {
  const described = describeValue(value, paths && selectFields(paths));
  assert.equal(described.kind, 'object');
  return described.kind === 'object' ? described.tree : null;
}

test('a selection has the selected fields as a whole reading has them, and no others', () => {
  const whole = treeOf(pod);
  const part = treeOf(pod, [
    'metadata.name',
    'status.containerStatuses.ready',
    'spec.nodeName',
    'spec.volumes',
  ]);
  assert.deepEqual(isMap(part) && [...part.keys()], ['apiVersion', 'kind', 'metadata', 'spec', 'status']);
  assert.deepEqual(valueAt(part, 'spec', 'volumes'), valueAt(whole, 'spec', 'volumes'));
  assert.equal(valueAt(part, 'metadata', 'name'), valueAt(whole, 'metadata', 'name'));
  assert.deepEqual(
    listAt(part, 'status', 'containerStatuses'),
    listAt(whole, 'status', 'containerStatuses').map(
      (status) => new Map([['ready', valueAt(status, 'ready') ?? false]]),
    ),
  );
  assert.equal(valueAt(part, 'spec', 'nodeName'), 'worker-1');
  assert.equal(listAt(part, 'spec', 'volumes').length, 1);
  assert.equal(listAt(part, 'status', 'containerStatuses').length, 2);
  assert.equal(valueAt(part, 'spec', 'containers'), undefined);
});

test('more fields are read of the objects that need them, and a merged selection keeps that', () => {
  const decode = (isNeeded: boolean): KubeTree => {
    const more = { selection: selectFields(['spec.nodeName']), isNeeded: () => isNeeded };
    const selection = mergeSelections(
      { ...selectFields(['status.phase']), more },
      selectFields(['metadata.name']),
    );
    const described = describeValue(pod, selection);
    return described.kind === 'object' ? described.tree : null;
  };
  const whole = treeOf(pod);
  for (const isNeeded of [true, false]) {
    const part = decode(isNeeded);
    assert.equal(valueAt(part, 'metadata', 'name'), valueAt(whole, 'metadata', 'name'));
    assert.equal(valueAt(part, 'status', 'phase'), valueAt(whole, 'status', 'phase'));
    const expected = isNeeded ? valueAt(whole, 'spec', 'nodeName') : undefined;
    assert.equal(valueAt(part, 'spec', 'nodeName'), expected);
  }
});

test('a step into a map selects the entries whose keys begin with it', () => {
  const labels = { 'app.kubernetes.io/name': 'web', app: 'web', zone: 'a', 'kubernetes.io/os': 'linux' };
  const value = encodeObject('v1', 'Node', { metadata: { name: 'a', labels } });
  const selected = (...paths: readonly string[]) => valueAt(treeOf(value, paths), 'metadata', 'labels');
  assert.deepEqual(
    selected('metadata.labels.app', 'metadata.labels.kubernetes.io/os'),
    new Map([
      ['app.kubernetes.io/name', 'web'],
      ['app', 'web'],
      ['kubernetes.io/os', 'linux'],
    ]),
  );
  assert.deepEqual(selected('metadata.labels.app', 'metadata.labels'), new Map(Object.entries(labels)));
});

test('the bytes after the last selected field are checked only for a reader who wants that', () => {
  const cutOff = Buffer.from([0x2a, 0x7f]);
  const value = stored('v1', 'Pod', field(3, field(1, 'Running'), cutOff));
  const selection = selectFields(['status.phase']);
  const problemsOf = (checksRest: boolean) => {
    const described = describeValue(value, { ...selection, checksRest });
    assert.equal(described.kind === 'object' && valueAt(described.tree, 'status', 'phase'), 'Running');
    return described.kind === 'object' ? described.problems.length : undefined;
  };
  assert.equal(problemsOf(false), 0);
  assert.equal(problemsOf(true), 1);
});

test('the keys of a map are read without its values, unless another path wants one', () => {
  const map = encodeObject('v1', 'ConfigMap', { metadata: { name: 'web' }, data: { a: 'one', b: 'two' } });
  const dataOf = (...more: string[]) => valueAt(treeOf(map, [`data.${onlyKeys}`, ...more]), 'data');
  assert.deepEqual(dataOf(), new Map(Object.entries({ a: '', b: '' })));
  for (const path of ['data', 'data.a']) {
    assert.deepEqual(dataOf(path), new Map(Object.entries({ a: 'one', b: 'two' })));
  }
});
