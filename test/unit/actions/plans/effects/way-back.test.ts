import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { type RangeRequest, RangeResponse } from '../../../../../proto/generated/etcdserverpb.js';
import type { PromisedSnapshot } from '../../../../../source/actions/plans/effects/effect.js';
import type { PlanStep } from '../../../../../source/actions/plans/plan.js';
import type { CallOptions } from '../../../../../source/etcd/client/api.js';
import { EtcdError, type EtcdErrorKind } from '../../../../../source/etcd/client/errors.js';
import { emptyFolder } from '../../../../support/empty-folder.js';
import { writeDatabase } from '../../../../support/hosts/mirror-pods.js';
import { appendHash } from '../../../../support/node-core/databases.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsPlan, checkAsStep, planMember, refuseWith, stepWith, writeOf } from './example-plans.js';

/** Saves a snapshot that ends at revision 4: etcd's first write has revision 2. */
async function saveSnapshot(t: TestContext): Promise<string> {
  const path = `${await emptyFolder(t)}/before.db`;
  await writeDatabase(
    path,
    ['a', 'b', 'c'].map((key) => ({ key: Buffer.from(key), value: Buffer.from('1') })),
  );
  await appendHash(path);
  return path;
}

const deletion = (snapshot?: PromisedSnapshot): PlanStep =>
  stepWith(writeOf({}, { kind: 'deletes-keys', wayBack: { revision: 1_200, isOnlyCopy: false, snapshot } }));
const compaction = (snapshot?: PromisedSnapshot): PlanStep => ({
  kind: 'compact',
  revision: 3,
  members: [],
  snapshot,
});

for (const [name, stepOf] of Object.entries({ deletion, compaction })) {
  test(`a ${name} does not start if its snapshot lacks writes`, async (t) => {
    const path = await saveSnapshot(t);
    assertObjections(await checkAsStep(stepOf({ path, revision: 5 })), [
      'failed',
      /before\.db ends at rev 4, and lacks writes up to rev 5: name a new file/u,
    ]);
    assertObjections(await checkAsStep(stepOf({ path, revision: 4 })));
    assertObjections(await checkAsStep(stepOf({ path, revision: 3 })));
    assertObjections(await checkAsStep(stepOf()));
  });

  test(`a ${name} does not start if its snapshot is damaged or gone, but a plan may still save it`, async (t) => {
    const path = await saveSnapshot(t);
    const step = stepOf({ path, revision: 0 });
    await writeFile(path, 'no database');
    assertObjections(await checkAsStep(step), ['failed', /before\.db can no longer be read/u]);
    await rm(path);
    assertObjections(await checkAsStep(step), ['failed', /before\.db can no longer be read/u]);
    assertObjections(await checkAsPlan(step));
  });
}

/** A cluster that refuses a read at revision 1,200. */
const failingAtRevision = (kind: EtcdErrorKind) => ({
  kv: {
    range: async ({ revision }: Partial<RangeRequest>) =>
      revision === 1_200 ? refuseWith(kind)() : RangeResponse.create(),
  },
});

test('a change is refused once the revision of its undo is gone', async () => {
  for (const check of [checkAsPlan, checkAsStep]) {
    assertObjections(await check(deletion(), failingAtRevision('compacted')), [
      'failed',
      /rev 1,200 was compacted.*plan again/u,
    ]);
    assertObjections(await check(deletion(), failingAtRevision('future-revision')), [
      'failed',
      /went back before rev 1,200.*etcdscope triage/u,
    ]);
    assertObjections(await check(deletion(), failingAtRevision('timeout')), [
      'failed',
      /responded with timeout/u,
    ]);
  }
});

test('a change that promises no undo reads no history', async () => {
  assertObjections(await checkAsStep(stepWith(writeOf()), { kv: { range: refuseWith('compacted') } }));
});

test('the history is probed with a count of a key that the user may read', async () => {
  const own = Buffer.from('/team/');
  const grants = [{ key: own, rangeEnd: own, prefix: own, mayRead: true, mayWrite: true }];
  const range = async ({ key, revision, countOnly }: Partial<RangeRequest>) => {
    assert.equal(countOnly, true);
    if (key !== own) {
      throw new EtcdError('permission-denied', 'denied', '', undefined, grants);
    }
    return revision === 1_200 ? refuseWith('compacted')() : RangeResponse.create();
  };
  assertObjections(await checkAsStep(deletion(), { kv: { range } }), ['failed', /was compacted/u]);
});

async function saveFromM2(t: TestContext): Promise<PlanStep> {
  return { kind: 'save-snapshot', path: `${await emptyFolder(t)}/new.db`, bytes: 1, member: planMember(2) };
}

test('a snapshot that protects a change must come from a member that serves a linearizable read', async (t) => {
  const step = await saveFromM2(t);
  const cutOff = (ordinal: number) => ({
    range: async ({ serializable, countOnly }: Partial<RangeRequest>, options?: CallOptions) => {
      assert.equal(countOnly, true);
      const isRefused = options?.endpoint === planMember(ordinal).endpoint && serializable !== true;
      return isRefused ? refuseWith('timeout')() : RangeResponse.create();
    },
  });
  assertObjections(await checkAsStep(step, { kv: cutOff(2) }), [
    'failed',
    /m2 serves no linearizable read, so its snapshot may lack the newest keys/u,
  ]);
  assertObjections(await checkAsStep(step, { kv: cutOff(3) }));
  assertObjections(await checkAsStep(step, { kv: cutOff(2), action: 'snapshot' }));
});

test('a missing permission or an internal error is not blamed on the member', async (t) => {
  const step = await saveFromM2(t);
  assertObjections(await checkAsStep(step, { kv: { range: refuseWith('permission-denied') } }), [
    'failed',
    /responded with permission-denied/u,
  ]);
  await assert.rejects(
    checkAsStep(step, { kv: { range: () => Promise.reject(new TypeError()) } }),
    TypeError,
  );
});
