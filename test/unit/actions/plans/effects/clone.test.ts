import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkClone } from '../../../../../source/actions/plans/effects/clone.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { clusterOf, memberOf, silentMember } from '../../../../support/triage/cluster-evidence.js';
import { assertChecks } from './assert-checks.js';
import { planMember, planOf, stepWith } from './example-plans.js';

const found = {
  ...noCommandFlags,
  implied: ['--endpoints=https://127.0.0.1:2379', '--cacert=/pki/my ca.crt'],
};
const onClone = { ...found, mayBeClone: true } as const;
const host = { files: machineHostFiles('/nonexistent'), environment: {}, etcd: undefined };
const evidence = clusterOf([silentMember(1), memberOf(2), memberOf(3)]);
const change = stepWith({ kind: 'proposes' });

test('a change on a host that may be a clone is refused with the flags that name the cluster', () => {
  assertChecks(checkClone(planOf([change], { evidence }), onClone), [
    'failed',
    /may be a clone.* --endpoints=https:\/\/10\.0\.0\.242:2379 .*'.*my ca\.crt'$/u,
  ]);
  assertChecks(checkClone(planOf([change], { evidence: undefined }), onClone), [
    'failed',
    /--endpoints=URL /u,
  ]);
  assert.deepEqual(checkClone(planOf([change]), found), []);
  assert.deepEqual(checkClone(planOf([change]), undefined), []);
});

test('such a host may bring its member back', () => {
  const update = {
    kind: 'update-member',
    member: planMember(1),
    peerUrls: ['https://10.0.0.9:2380'],
  } as const;
  assert.deepEqual(checkClone(planOf([update]), onClone), []);
  assert.deepEqual(checkClone(planOf([change], { host }), onClone), []);
  assert.equal(checkClone(planOf([update, change]), onClone).length, 1);
});
