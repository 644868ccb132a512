import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  arrangeRows,
  plainArrangement,
  rearrangeRows,
} from '../../../../source/inspector/objects/arrange.js';
import { chooseColumns, growWidths, headingWidths } from '../../../../source/inspector/objects/columns.js';
import { createRowReader } from '../../../../source/inspector/objects/effects/row-reader.js';
import type { ObjectsQuery } from '../../../../source/inspector/objects/query.js';
import { createFilter, type ObjectRow } from '../../../../source/inspector/objects/row.js';
import { applyRowChanges, judgeAgain } from '../../../../source/inspector/objects/rows.js';
import { KindCatalog } from '../../../../source/kubernetes/objects/catalog.js';
import { tableOf } from '../../../../source/kubernetes/objects/tables/table.js';
import { startMs } from '../../../support/inspector/harness.js';
import { type PodOptions, pod } from './objects-cluster.js';

const kind = new KindCatalog().find('pods');
assert.ok(kind !== undefined);
const table = tableOf(kind);
const query: ObjectsQuery = { root: '/registry/', kind, namespaces: [], belonging: undefined };

function rowOf(
  name: string,
  revision: number,
  options: PodOptions = {},
  from = query,
): ObjectRow | undefined {
  const value = Buffer.from(pod('shop', name, options));
  return createRowReader(from, table).toRow(
    { key: `/registry/pods/shop/${name}`, namespace: 'shop', name, revision, value },
    startMs,
  );
}

const listRows = (...rows: readonly (ObjectRow | undefined)[]): readonly ObjectRow[] =>
  rows.filter((row) => row !== undefined);

const namesOf = (rows: readonly ObjectRow[]): readonly string[] => rows.map(({ name }) => name);

const rows = listRows(
  rowOf('api', 5, { restarts: 2, minutes: 9 }),
  rowOf('db', 6, { restarts: 12, minutes: 90 }),
  rowOf('web', 7, { waiting: 'CrashLoopBackOff', minutes: 3 }),
);

const columnOf = (name: string): number => table.columns.findIndex((column) => column.name === name);

describe('rows of a table', () => {
  test('take the newest version of an object, in whatever order reads and changes arrive', () => {
    const written = listRows(
      rowOf('api', 4, { restarts: 1 }),
      rowOf('db', 8, { restarts: 13 }),
      rowOf('cache', 9),
    );
    const deleted = new Map([
      ['/registry/pods/shop/web', 6],
      ['/registry/pods/shop/gone', 9],
    ]);
    const applied = applyRowChanges(rows, { written, deleted }, table, startMs);
    assert.deepEqual(namesOf(applied.rows), ['api', 'cache', 'db', 'web']);
    assert.deepEqual(
      applied.rows.map(({ revision }) => revision),
      [5, 9, 8, 7],
    );
    const [, , changed] = applied.rows;
    assert.deepEqual(changed?.changedCells, [columnOf('Restarts')]);
    const gone = new Map([['/registry/pods/shop/web', 8]]);
    assert.deepEqual(namesOf(applyRowChanges(rows, { written: [], deleted: gone }, table, startMs).rows), [
      'api',
      'db',
    ]);
  });

  test('keep their order when a few of them change, as if all were sorted again', () => {
    for (const column of ['Name', 'Restarts', 'Age', 'Status'].map(columnOf)) {
      for (const isReversed of [false, true]) {
        const arrangement = { ...plainArrangement, sort: { column, isReversed } };
        const shown = arrangeRows(rows, table, arrangement);
        const written = listRows(rowOf('api', 9, { restarts: 40, minutes: 1 }), rowOf('new', 10));
        const applied = applyRowChanges(rows, { written, deleted: new Map() }, table, startMs);
        assert.deepEqual(
          namesOf(rearrangeRows(shown, applied, table, arrangement)),
          namesOf(arrangeRows(applied.rows, table, arrangement)),
        );
      }
    }
  });

  test('are sorted with the most restarts and the newest object first', () => {
    const sortBy = (name: string): readonly string[] =>
      namesOf(
        arrangeRows(rows, table, {
          ...plainArrangement,
          sort: { column: columnOf(name), isReversed: false },
        }),
      );
    assert.deepEqual(sortBy('Restarts'), ['db', 'api', 'web']);
    assert.deepEqual(sortBy('Age'), ['web', 'api', 'db']);
  });

  test('are filtered by words, and by words that they must not have', () => {
    const filter = (text: string): readonly string[] =>
      namesOf(arrangeRows(rows, table, { ...plainArrangement, filter: text }));
    assert.deepEqual(filter('SHOP running'), ['api', 'db']);
    assert.deepEqual(filter('shop -running'), ['web']);
    assert.deepEqual(filter('-'), ['api', 'db', 'web']);
  });

  test('become unwell by waiting', () => {
    const [starting] = listRows(rowOf('slow', 3, { waiting: 'ContainerCreating', minutes: 1 }));
    assert.ok(starting !== undefined);
    assert.equal(starting.isHealthy, true);
    assert.equal(judgeAgain([starting], table, startMs + 1_000).touched.size, 0);
    assert.equal(judgeAgain([starting], table, startMs + 600_000).rows[0]?.isHealthy, false);
  });

  test('are only those that a search looks for', () => {
    const search = { ...query, search: { filter: '', onlyUnhealthy: true } };
    assert.equal(rowOf('api', 1, {}, search), undefined);
    assert.equal(rowOf('web', 1, { waiting: 'CrashLoopBackOff' }, search)?.name, 'web');
  });
});

describe('columns of a table', () => {
  /** No pod has a nominated node or a readiness gate. */
  const filledNames = ['', 'Name', 'Ready', 'Status', 'Restarts', 'Age', 'IP', 'Node'];
  const namesAt = (room: number, skipped = 0) => {
    const widths = growWidths(headingWidths(table), rows);
    const choice = chooseColumns({ table, widths, showsNamespace: true, skipped, room });
    assert.ok(choice.columns.reduce((sum, { width }) => sum + width + 2, -2) <= room);
    return {
      names: choice.columns.map(({ id }) => (id === 'namespace' ? '' : table.columns[id]?.name)),
      choice,
    };
  };

  test('are those of kubectl get where there is little room, and the wide ones where there is more', () => {
    assert.deepEqual(namesAt(72).names, ['', 'Name', 'Ready', 'Status', 'Restarts', 'Age']);
    assert.deepEqual(namesAt(200).names, filledNames);
  });

  test('without a text give way to the others', () => {
    const requestKind = new KindCatalog().find('certificatesigningrequests');
    assert.ok(requestKind !== undefined && rows[0] !== undefined);
    const requests = tableOf(requestKind);
    const cells = [
      'csr-8vnps',
      '9m',
      'kubernetes.io/kubelet-serving',
      'system:node:worker-1',
      '<none>',
      'Approved,Issued',
    ];
    const widths = growWidths(headingWidths(requests), [{ ...rows[0], namespace: '', cells }]);
    const namesIn = (room: number) =>
      chooseColumns({ table: requests, widths, showsNamespace: false, skipped: 0, room }).columns.map(
        ({ id }) => requests.columns[Number(id)]?.name,
      );
    assert.deepEqual(namesIn(74), ['Name', 'Age', 'SignerName', 'Requestor', 'Condition']);
    assert.deepEqual(namesIn(116), [
      'Name',
      'Age',
      'SignerName',
      'Requestor',
      'RequestedDuration',
      'Condition',
    ]);
  });

  test('come in turn, until each was shown', () => {
    const seen = new Set<string | undefined>();
    let skipped = 0;
    do {
      const { names, choice } = namesAt(60, skipped);
      for (const name of names) {
        seen.add(name);
      }
      skipped = choice.nextSkipped;
    } while (skipped !== 0);
    assert.deepEqual([...seen].toSorted(), filledNames.toSorted());
  });
});

test('a filter does not match inside an age', () => {
  const cells = ['3 (2m21s ago)', '3m27s'];
  const aged = rows.map((row, at) => ({ ...row, cells: [...cells, at === 0 ? 'm2' : 'm1'] }));
  assert.deepEqual(aged.filter(createFilter({ filter: 'm2', onlyUnhealthy: false })), aged.slice(0, 1));
});
