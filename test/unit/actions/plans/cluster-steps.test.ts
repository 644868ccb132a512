import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HashKVResponse } from '../../../../proto/generated/etcdserverpb.js';
import { compareData } from '../../../../source/actions/plans/cluster-steps.js';
import type { CallOptions } from '../../../../source/etcd/client/api.js';
import { clusterOf, membersOf } from '../../../support/triage/cluster-evidence.js';
import { planMember } from './effects/example-plans.js';
import { fakePorts } from './fake-ports.js';

test('the comparison before a disarm of CORRUPT fails if one member of three has other data', async () => {
  const members = [1, 2, 3].map(planMember);
  const compareWith = async (lastHash: number) => {
    const { maintenance } = fakePorts({ probes: [clusterOf(membersOf(3))] }).client;
    const hashKv = async (_: number, options?: CallOptions) =>
      HashKVResponse.create({ hash: options?.endpoint === planMember(3).endpoint ? lastHash : 7 });
    const step = { kind: 'compare-data', revision: 5, members } as const;
    return (await compareData(step, { maintenance: { ...maintenance, hashKv } })).outcome;
  };
  assert.deepEqual([await compareWith(7), await compareWith(8)], ['done', 'failed']);
});
