import assert from 'node:assert/strict';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { collectGaps } from '../../../../source/host/probe-budget.js';
import { compareLocalData } from '../../../../source/triage/collect/data-directories/compare-local.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { composeHost } from '../../../support/triage/local-containers.js';
import { test } from '../../../support/untimed-test.js';

test('a running member whose database gives no sample leaves a gap, so that no start counts on the comparison', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  const torn = 'x'.repeat(16_384);
  await tree.write({ '/volumes/m1/member/snap/db': torn, '/volumes/m3/member/snap/db': torn });
  const evidence = composeHost({}, {}, { state: 'stopped' });
  const { gaps } = await collectGaps(() => compareLocalData(machineHostFiles(tree.root), evidence));
  assert.deepEqual(
    gaps.map(({ probe }) => probe),
    ['the comparison of /volumes/m1'],
  );
});
