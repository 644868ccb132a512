import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KeysStep } from '../../../../source/actions/plans/plan.js';
import { planUndelete, type UndeleteFacts } from '../../../../source/actions/plans/undelete-plan.js';
import { clusterOf, membersOf } from '../../../support/triage/cluster-evidence.js';
import { assertRefusals } from '../plans/assert-refusals.js';

const key = '/registry/secrets/shop/database';

function check(change: Partial<UndeleteFacts>) {
  const planned = planUndelete(
    {
      evidence: clusterOf(membersOf(3)),
      contextName: 'prod',
      keys: [{ key, value: Buffer.from('value'), lease: 0n, deletedAt: 9 }],
      leaseChecks: [],
      revision: 8,
      objects: 1,
      marked: [],
      encrypted: { unchecked: [], unreadable: [] },
      terminating: [],
      again: 0,
      doubtful: 0,
      ...change,
    },
    {} as KeysStep,
  );
  assert.ok(planned.kind === 'plan', planned.kind);
  return planned.plan.checks;
}

test('an object that was marked for deletion is not restored', () => {
  assertRefusals(check({ marked: [key] }), /Terminating.*\/shop\/database/u);
  assertRefusals(check({ terminating: ['shop'] }), /shop is still being deleted/u);
  assertRefusals(check({}));
});

test('a value that the API server cannot decrypt is not restored', () => {
  assertRefusals(
    check({ encrypted: { unchecked: [], unreadable: [key] } }),
    /not decrypt .*\/shop\/database/u,
  );
  assertRefusals(check({ encrypted: { unchecked: [key], unreadable: [] } }));
});
