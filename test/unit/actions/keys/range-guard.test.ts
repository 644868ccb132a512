/** Runs on the bundled server. `test/integration/commands/range-guard.test.ts` has the cases that need etcd itself. */

import assert from 'node:assert/strict';
import type { TxnRequest } from '../../../../proto/generated/etcdserverpb.js';
import { selectPrefix } from '../../../../source/actions/edit/selection.js';
import { scaleRounds } from '../../../support/rounds.js';
import { testSeed } from '../../../support/seeded-random.js';
import {
  createPorts,
  listNumbered,
  performKeys,
  planKeys,
  playDeletions,
  putAll,
} from '../../../support/undo/play-deletion.js';
import { testOnBundledServer, type UndoStage } from '../../../support/undo/stage.js';

const countKeys = ({ success = [] }: Partial<TxnRequest>): number =>
  success.flatMap(({ requestTxn }) => requestTxn?.success ?? []).length;

/** Returns the number of keys in each transaction. */
async function deleteAll({ client }: UndoStage, prefix: string, afterPlan = async () => {}) {
  const sizes: number[] = [];
  const ports = createPorts(client, (request, send) => {
    sizes.push(countKeys(request));
    return send();
  });
  const plan = await planKeys(ports, selectPrefix(prefix));
  await afterPlan();
  await performKeys(plan);
  return sizes;
}

testOnBundledServer('a deletion guards ranges', {
  'generated deletions end as in the model': (stage) => playDeletions(stage, testSeed(), scaleRounds(20)),

  'the first and the last key of a range stay if they are written right after the plan': async (stage) => {
    for (const index of [100, 299]) {
      const keys = listNumbered(`/edge-${index}/`, 300);
      const edge = keys.slice(index, index + 1);
      await putAll(stage.client, keys);
      const sizes = await deleteAll(stage, `/edge-${index}/`, () => putAll(stage.client, edge));
      assert.deepEqual(
        [sizes, Object.keys(await stage.read(`/edge-${index}/`))],
        [[100, 200, 100, 100], edge],
      );
    }
  },

  'small values need few transactions, and each has enough keys for a seal': async (stage) => {
    await putAll(stage.client, listNumbered('/small/', 4_505));
    const sizes = await deleteAll(stage, '/small/');
    assert.deepEqual(await stage.read('/small/'), {});
    assert.ok(sizes.length <= 10 && sizes.every((size) => size >= 10 && size <= 1_000), sizes.join());
  },

  'large values go 100 at a time, also if they follow small values': async (stage) => {
    await putAll(stage.client, listNumbered('/mixed/a', 1_500));
    await putAll(stage.client, listNumbered('/mixed/b', 500), 'x'.repeat(20_000));
    const sizes = await deleteAll(stage, '/mixed/');
    assert.deepEqual(await stage.read('/mixed/'), {});
    assert.deepEqual(sizes.slice(-5), [100, 100, 100, 100, 100]);
  },

  'a range in which another client has created keys is not compared as a whole': async (stage) => {
    const keys = listNumbered('/flood/', 300);
    await putAll(stage.client, keys);
    const flood = listNumbered(`${keys[200]}/`, 50);
    const sizes = await deleteAll(stage, '/flood/', () => putAll(stage.client, flood));
    assert.deepEqual([sizes, Object.keys(await stage.read('/flood/'))], [[100, 100, 100], flood]);
  },

  'the undo of a copy keeps the older and the newer keys between its targets': async (stage) => {
    const { client, change, run, read, put } = stage;
    const kept = ['/to/10150!', '/to/10500', '/to/11100!'];
    await putAll(client, [...listNumbered('/from/', 2_400), '/to/10150!']);
    const undo = await change('cp /from/ /to/ --prefix --yes');
    await run(undo, {
      atPrompt: () => Promise.all([put('/to/10500', 'old'), put('/to/11100!', 'new')]),
    });
    assert.deepEqual(Object.keys(await read('/to/')), kept);
  },

  'undelete takes one deletion as one incident': async ({ client, run, read }) => {
    for (const count of [105, 305, 750]) {
      const keys = listNumbered(`/deep-${count}/`, count).map((key) => `${key}/value`);
      await putAll(client, keys);
      await run(`del /deep-${count}/ --prefix --yes --no-snapshot`);
      const said = await run(`undelete /deep-${count}/ --prefix --yes`);
      assert.equal(Object.keys(await read(`/deep-${count}/`)).length, count, said);
    }
  },
});
