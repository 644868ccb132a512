import { test } from 'node:test';
import { HashKVResponse } from '../../../../../proto/generated/etcdserverpb.js';
import { checkPlan } from '../../../../../source/actions/plans/effects/check-plan.js';
import { clusterOf, membersOf } from '../../../../support/triage/cluster-evidence.js';
import { assertObjections } from './assert-checks.js';
import { learnerOf, planMember, planOf, portsOf, refuseWith } from './example-plans.js';

async function checkPromotion(hashKv: () => Promise<HashKVResponse>) {
  const evidence = clusterOf([...membersOf(3), learnerOf(4)]);
  const { client, ...ports } = portsOf({ evidence });
  const plan = planOf([{ kind: 'promote-member', member: planMember(4) }], { evidence });
  const maintenance = { ...client.maintenance, hashKv };
  return (await checkPlan(plan, { ...ports, client: { ...client, maintenance } })).checks;
}

test('a change of members is refused in the plan if etcd refuses the login or its role', async () => {
  for (const kind of ['unauthenticated', 'permission-denied'] as const) {
    assertObjections(await checkPromotion(refuseWith(kind)), ['failed', /needs the role root/u]);
  }
});

test('no other result of the probe refuses a plan', async () => {
  assertObjections(await checkPromotion(refuseWith('future-revision')));
  assertObjections(await checkPromotion(refuseWith('timeout')), ['caution', /unknown whether/u]);
  assertObjections(await checkPromotion(async () => HashKVResponse.create()));
});
