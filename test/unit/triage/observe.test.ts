import assert from 'node:assert/strict';
import { test } from 'node:test';
import { observe } from '../../../source/host/observe.js';
import { collectGaps } from '../../../source/host/probe-budget.js';
import { addHostReport } from '../../../source/triage/collect/host/host-report.js';
import { buildEtcdChain, judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { clusterOf, membersOf } from '../../support/triage/cluster-evidence.js';

const gap = { probe: 'reading the journal', hides: 'host' } as const;
const fail = (code: string) => Promise.reject(Object.assign(new Error(code), { code }));

test('something that is absent is a value, and a late read is none', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const absent = await collectGaps(() => observe(gap, Promise.resolve(undefined)), 1);
  assert.deepEqual(absent, { value: { known: true, value: undefined }, gaps: [] });

  const waiting = collectGaps(() => observe(gap, new Promise(() => undefined), 2_000), 1);
  t.mock.timers.tick(2_000);
  const { value, gaps } = await waiting;
  assert.deepEqual([value.known || value.why.reason, gaps], ['timeout', [gap]]);
});

test('a read that this user may not make says to run as root', async () => {
  const result = await observe(gap, fail('EACCES'));
  assert.match(result.known ? '' : result.why.message, /reading the journal.*as root/u);
});

test('a host whose files cannot be read is not taken for a host without a member', async () => {
  const { value, gaps } = await collectGaps(() =>
    addHostReport(clusterOf(membersOf(3)), undefined, () => fail('EIO')),
  );
  const [host] = buildEtcdChain(value, judgeCluster(value));
  assert.deepEqual([host?.state, gaps.length], ['unchecked', 1]);
  assert.match(host?.detail ?? '', /EIO/u);
});
