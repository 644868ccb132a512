import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJson } from '../../../../source/kubernetes/codec/json.js';
import { JsonPathError, parseJsonPath } from '../../../../source/kubernetes/objects/json-path.js';

const tree = parseJson(
  JSON.stringify({
    metadata: { name: 'web', labels: { 'app.kubernetes.io/name': 'shop' } },
    ports: [
      { name: 'http', port: 80 },
      { name: 'https', port: 443 },
      { name: 'odd ")" name', port: 9 },
    ],
    ready: true,
  }),
);

test('paths find what kubectl finds by them', () => {
  const expected: readonly (readonly [string, unknown])[] = [
    ['.metadata.name', ['web']],
    ['metadata.name', ['web']],
    ['{.metadata.name}', ['web']],
    ['{$.ready}', [true]],
    ['.metadata.labels.app\\.kubernetes\\.io/name', ['shop']],
    [".metadata.labels['app.kubernetes.io/name']", ['shop']],
    ['.ports[0].port', [80]],
    ['.ports[-1].port', [9]],
    ['.ports[*].port', [80, 443, 9]],
    ['.ports[0:2].name', ['http', 'https']],
    ['.ports[0,2].port', [80, 9]],
    ['.ports[?(@.name=="https")].port', [443]],
    ["{.ports[?(@.name == 'https')].port}", [443]],
    ['.ports[?(@.port>=80)].name', ['http', 'https']],
    ['.ports[?(@.name=="odd \\")\\" name")].port', [9]],
    ['..port', [80, 443, 9]],
    ['.metadata.nothing.below', []],
  ];
  assert.deepEqual(
    expected.map(([path]) => [path, parseJsonPath(path)(tree)]),
    expected,
  );
});

test('what is no path is refused with the place where it ends to be one', () => {
  assert.throws(
    () => parseJsonPath('.ports[0'),
    new JsonPathError('".ports[0" is not a path such as .spec.ports[0].port: "[0" cannot be read'),
  );
  assert.throws(() => parseJsonPath('.ports[x]'), JsonPathError);
});
