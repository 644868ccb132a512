/** Tables declare the fields that they read, and only those are decoded. Rows must not differ for it. */
import assert from 'node:assert/strict';
import { describeValue } from '../../../source/kubernetes/codec/describe.js';
import type { FieldSelection } from '../../../source/kubernetes/codec/field-selection.js';
import { mergeSelections, selectFields } from '../../../source/kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../../source/kubernetes/codec/tree.js';
import type { ObjectKind } from '../../../source/kubernetes/objects/kind.js';
import { podHealthFields, podTable } from '../../../source/kubernetes/objects/tables/pods.js';
import { tableOf } from '../../../source/kubernetes/objects/tables/table.js';

const nowMs = Date.parse('2026-03-01T12:00:00Z');

function decode(value: Uint8Array, selection?: FieldSelection): KubeMap {
  const described = describeValue(value, selection);
  assert.ok(described.kind === 'object');
  assert.deepEqual(described.problems, []);
  return described.tree;
}

export function checkRow(kind: ObjectKind, value: Uint8Array, name: string): void {
  const table = tableOf(kind);
  const [whole, part] = [decode(value), decode(value, table.selection)];
  assert.deepEqual(table.cells(part, nowMs), table.cells(whole, nowMs), name);
  assert.equal(table.isHealthy(part, nowMs), table.isHealthy(whole, nowMs), name);
  const narrow = decode(value, table.narrowSelection);
  const isNarrow = (_cell: unknown, column: number): boolean => table.columns[column]?.priority === 0;
  assert.deepEqual(
    table.cells(narrow, nowMs).filter(isNarrow),
    table.cells(whole, nowMs).filter(isNarrow),
    `${name}, narrow`,
  );
  // The census of pods reads no more than this.
  const more = selectFields(table === podTable ? podHealthFields : []);
  const counted = decode(value, mergeSelections(table.narrowSelection, more));
  assert.equal(table.isHealthy(counted, nowMs), table.isHealthy(whole, nowMs), `${name}, narrow`);
}
