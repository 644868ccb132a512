import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drills } from '../../../../source/inspector/members/drills.js';
import { explainNoDrill } from '../../../../source/inspector/members/own-cluster.js';

function listAllowedDrills(count: number, isTemporary: boolean): readonly string[] {
  const members = Array.from(
    { length: count },
    (_, index) => ({ name: `local${index + 1}`, state: 'running', cutFrom: [] }) as const,
  );
  const own = { members, isTemporary, dialog: undefined, drill: undefined, changedMs: 0 };
  return drills.filter((drill) => explainNoDrill(own, drill) === undefined).map(({ id }) => id);
}

test('a drill fills the database or adds members only if the cluster is temporary', () => {
  const failures = ['lose-leader', 'lose-quorum', 'cut-off'];
  assert.deepEqual(listAllowedDrills(1, true), [...failures, 'fill-disk']);
  assert.deepEqual(listAllowedDrills(3, false), failures);
  assert.deepEqual(listAllowedDrills(2, false), []);
});
