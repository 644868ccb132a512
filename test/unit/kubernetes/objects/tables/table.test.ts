import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseJson } from '../../../../../source/kubernetes/codec/json.js';
import { isMap, type KubeMap } from '../../../../../source/kubernetes/codec/tree.js';
import { KindCatalog } from '../../../../../source/kubernetes/objects/catalog.js';
import {
  type Cell,
  type TableColumn,
  tableOf,
} from '../../../../../source/kubernetes/objects/tables/table.js';

const nowMs = Date.parse('2026-03-01T12:00:00Z');
const secondsAgo = (seconds: number): string => new Date(nowMs - seconds * 1_000).toISOString();

function toTree(object: unknown): KubeMap {
  const tree = parseJson(JSON.stringify(object));
  assert.ok(isMap(tree));
  return tree;
}

interface Row {
  readonly cells: readonly Cell[];
  readonly titles: readonly TableColumn['name'][];
  readonly isHealthy: boolean;
}

function readRow(kindName: string, object: unknown, definitions: readonly KubeMap[] = []): Row {
  const kind = new KindCatalog(definitions).find(kindName);
  assert.ok(kind);
  const table = tableOf(kind);
  const tree = toTree(object);
  return {
    cells: table.cells(tree, nowMs),
    titles: table.columns.map(({ name }) => name),
    isHealthy: table.isHealthy(tree, nowMs),
  };
}

describe('a pod', () => {
  const running = { ready: true, restartCount: 0, state: { running: {} } };
  const waiting = (reason: string, restartCount = 0) => ({ restartCount, state: { waiting: { reason } } });
  const ended = (exitCode: number, reason?: string) => ({ state: { terminated: { exitCode, reason } } });
  const podOf = (status: object, spec: object = {}, metadata: object = {}) => ({
    metadata: { name: 'web', creationTimestamp: secondsAgo(86_400), ...metadata },
    spec: { containers: [{ name: 'a' }, { name: 'b' }], ...spec },
    status,
  });
  // The cells that kubectl shows, by the rules of Kubernetes' printer.
  const cases: readonly (readonly [object, string, boolean])[] = [
    [podOf({ phase: 'Running', containerStatuses: [running, running] }), '2/2 Running 0', true],
    [
      podOf({ phase: 'Running', containerStatuses: [running, waiting('CrashLoopBackOff', 7)] }),
      '1/2 CrashLoopBackOff 7',
      false,
    ],
    [
      podOf({ phase: 'Running', containerStatuses: [ended(0, 'Completed'), running] }),
      '1/2 NotReady 0',
      false,
    ],
    [podOf({ phase: 'Failed', reason: 'Evicted' }), '0/2 Evicted 0', false],
    [podOf({ phase: 'Succeeded', containerStatuses: [ended(0, 'Completed')] }), '0/2 Completed 0', true],
    [podOf({ phase: 'Failed', containerStatuses: [ended(137)] }), '0/2 ExitCode:137 0', false],
    [
      podOf({ phase: 'Pending', initContainerStatuses: [ended(0), running] }, { initContainers: [{}, {}] }),
      '0/2 Init:1/2 0',
      false,
    ],
    [
      podOf(
        { phase: 'Pending', containerStatuses: [waiting('ContainerCreating')] },
        {},
        {
          creationTimestamp: secondsAgo(5),
        },
      ),
      '0/2 ContainerCreating 0',
      true,
    ],
    [
      podOf(
        { phase: 'Running', containerStatuses: [running, running] },
        {},
        { deletionTimestamp: secondsAgo(5) },
      ),
      '2/2 Terminating 0',
      true,
    ],
    [
      podOf({ phase: 'Running', containerStatuses: [running] }, {}, { deletionTimestamp: secondsAgo(900) }),
      '1/2 Terminating 0',
      false,
    ],
  ];
  for (const [pod, expected, isHealthy] of cases) {
    test(`${expected} is ${isHealthy ? '' : 'not '}well`, () => {
      const row = readRow('pods', pod);
      assert.deepEqual([row.cells.slice(1, 4).join(' '), row.isHealthy], [expected, isHealthy]);
    });
  }
});

test('a custom resource has the columns of its definition, in v1 and v1beta1', () => {
  const names = { plural: 'widgets', kind: 'Widget' };
  const size = { name: 'Size', type: 'integer' };
  const ready = { name: 'Ready', type: 'string' };
  const readyPath = '.status.conditions[?(@.type=="Ready")].status';
  const v1 = {
    group: 'acme.io',
    names,
    versions: [
      {
        name: 'v1',
        served: true,
        additionalPrinterColumns: [
          { ...size, jsonPath: '.spec.size' },
          { ...ready, jsonPath: readyPath },
        ],
      },
    ],
  };
  const v1beta1 = {
    group: 'acme.io',
    names,
    versions: [{ name: 'v1', served: true }],
    additionalPrinterColumns: [
      { ...size, JSONPath: '.spec.size' },
      { ...ready, JSONPath: readyPath },
    ],
  };
  const widget = {
    metadata: { name: 'one', creationTimestamp: secondsAgo(60) },
    spec: { size: 3 },
    status: {
      conditions: [
        { type: 'Synced', status: 'True' },
        { type: 'Ready', status: 'False' },
      ],
    },
  };
  for (const spec of [v1, v1beta1]) {
    const row = readRow('widgets', widget, [toTree({ spec })]);
    assert.deepEqual(row.titles, ['Name', 'Size', 'Ready']);
    assert.deepEqual(row.cells, ['one', 3, 'False']);
    assert.equal(row.isHealthy, false);
  }
  const plain = readRow('widgets', widget, [
    toTree({ spec: { ...v1, versions: [{ name: 'v1', served: true }] } }),
  ]);
  assert.deepEqual(plain.titles, ['Name', 'Age']);
  assert.deepEqual(plain.cells, ['one', '60s']);
});
