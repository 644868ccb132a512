import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually, eventuallySucceeds } from '../eventually.js';
import { makeDirectory, start, typeAdvice } from './advice.js';
import { problemsIn, type TriageResult, triage } from './run-triage.js';

/** Members that change to another release of etcd, one after the other. */

/** Waits until triage reports one problem with this code. */
async function see(endpoints: readonly string[], code: string): Promise<TriageResult> {
  const result = await eventually(code, async () => {
    const now = await triage(endpoints);
    return problemsIn(now).includes(`${code} cluster`) && now;
  });
  assert.deepEqual(problemsIn(result), [`${code} cluster`]);
  return result;
}

const seeNothing = (endpoints: readonly string[]): Promise<boolean> =>
  eventually('triage finds nothing', async () => (await triage(endpoints)).code === 0);

export async function upgradeOneByOne(t: TestContext): Promise<void> {
  const etcd = await start(t, '3.6', 3);
  for (const index of [0, 1, 2]) {
    await etcd.terminate(index);
    await etcd.restart(undefined, '3.7');
    if (index < 2) {
      await see(etcd.endpoints, 'upgrade-unfinished');
    }
  }
  await seeNothing(etcd.endpoints);
}

/**
 * Starts the older release as soon as triage says that it may be started, not before. After the first member
 * it goes back, and cancels as triage says. Then it goes the whole way.
 */
export async function downgradeOneByOne(t: TestContext): Promise<void> {
  const etcd = await start(t, '3.7', 3);
  const { endpoints } = etcd;
  await etcd.etcdctl('put', 'k', 'v');
  const change = async (index: number, version: '3.6' | '3.7') => {
    await etcd.terminate(index);
    await etcd.restart(undefined, version);
  };

  await etcd.etcdctl('downgrade', 'enable', '3.6');
  await see(endpoints, 'downgrade-unfinished');
  await change(0, '3.6');
  const begun = await see(endpoints, 'downgrade-unfinished');
  await change(0, '3.7');
  const [cancel = ''] = begun.findings[0]?.commands ?? [];
  await typeAdvice(cancel, '3.7', await makeDirectory(t));
  await seeNothing(endpoints);

  await eventuallySucceeds('etcd enables the downgrade again', () =>
    etcd.etcdctl('downgrade', 'enable', '3.6').catch((error: unknown) => {
      // An attempt that failed may have enabled it.
      assert.match(String(error), /downgrade job in progress/u);
    }),
  );
  await see(endpoints, 'downgrade-unfinished');
  for (const index of [0, 1, 2]) {
    await change(index, '3.6');
  }
  await seeNothing(endpoints);
  assert.equal(await etcd.etcdctl('get', 'k', '--print-value-only'), 'v\n');
}
