import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import { doubtCheck } from '../../../../source/actions/plans/plan-checks.js';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { chooseRemedy } from '../../../../source/actions/repair/choose-remedy.js';
import type { FindRemedy, RemedyContext } from '../../../../source/actions/repair/remedy.js';
import { explainUnconfirmed } from '../../../../source/actions/repair/repair-plan.js';
import type { Installation } from '../../../../source/etcd/distributions/installation.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';
import type { Finding, FindingCode, RuleId } from '../../../../source/triage/result/finding.js';
import type { LinkId } from '../../../../source/triage/result/links.js';
import { toFinding } from '../../../../source/triage/rules/rule.js';
import { clusterOf, hostOf, membersOf } from '../../../support/triage/cluster-evidence.js';

const problem = (id: RuleId, code: FindingCode, severity: 'critical' | 'warning', link: LinkId): Finding =>
  toFinding({ id }, { code, severity, subject: 'm1', title: code, why: '', evidence: '', next: '' }, link);

const alarm = problem('alarms', 'nospace-alarm', 'critical', 'consensus');
const kubelet = problem('supervisor', 'supervisor-down', 'warning', 'host');

const split = problem('split-brain', 'second-cluster', 'critical', 'membership');

const fixing =
  (...codes: string[]): FindRemedy =>
  (finding) =>
    codes.includes(finding?.code ?? '')
      ? { title: finding?.code ?? '', steps: [{ text: '', command: hostCommand('true') }] }
      : undefined;

async function choose(findings: readonly Finding[], find: FindRemedy, change: Partial<RemedyContext> = {}) {
  const etcd = clusterOf(membersOf(3), { host: hostOf() });
  const host = machineHostFiles('/nonexistent');
  const diagnosis = {
    etcd,
    kubernetes: undefined,
    findings,
    choices: noChoices,
    host,
    environment: {},
    directory: '',
  };
  const { finding, proposal } = await chooseRemedy({ ...diagnosis, ...change }, [find]);
  return [finding?.code, proposal !== undefined];
}

test('the first broken link is repaired first, also if a later problem is worse', async () => {
  assert.deepEqual(await choose([alarm, kubelet], fixing(alarm.code, kubelet.code)), [kubelet.code, true]);
});

test('a warning without a remedy hides nothing, and a critical problem hides all later links', async () => {
  assert.deepEqual(await choose([alarm, kubelet], fixing(alarm.code)), [alarm.code, true]);
  assert.deepEqual(await choose([split, alarm], fixing(alarm.code)), [split.code, false]);
});

test('no kubelet is started while etcd may have the wrong data', async () => {
  const empty = problem('same-cluster', 'cluster-reinitialized', 'critical', 'membership');
  assert.deepEqual(await choose([empty, kubelet], fixing(kubelet.code)), [empty.code, false]);
});

test('a remedy that would not use the backup does not answer --from', async () => {
  const choices = { ...noChoices, backup: '/b.db' };
  assert.deepEqual(await choose([kubelet], fixing(kubelet.code), { choices }), [kubelet.code, false]);
});

test('nothing is repaired where a distribution manages etcd, or from another host', async () => {
  const installations: readonly Installation[] = [{ kind: 'k3s' }, { kind: 'talos' }, { kind: 'kops' }];
  const hosts = [
    ...installations.map((installation) => hostOf({ installation })),
    { ...hostOf(), isSource: false },
  ];
  for (const host of hosts) {
    const etcd = clusterOf(membersOf(3), { host });
    assert.deepEqual(await choose([alarm], fixing(alarm.code), { etcd }), [alarm.code, false]);
  }
});

test('a step may not lose more than the confirmed plan, nor change another cluster', () => {
  const planOf = (keysAtRisk?: number, clusterId = 1n) =>
    ({
      clusterId,
      checks: [],
      salvage: { sections: [], json: null, keysAtRisk },
    }) as unknown as MaintenancePlan;
  const exceeds = (plan: MaintenancePlan, confirmed?: MaintenancePlan) =>
    explainUnconfirmed(plan, confirmed && { kind: 'plan', plan: confirmed }) !== undefined;
  assert.deepEqual(
    [exceeds(planOf(), planOf()), exceeds(planOf(3), planOf(3)), exceeds(planOf())],
    [false, false, false],
  );
  assert.deepEqual(
    [
      exceeds(planOf(0), planOf()),
      exceeds(planOf(4), planOf(3)),
      exceeds(planOf(0)),
      exceeds(planOf(undefined, 2n), planOf()),
    ],
    [true, true, true, true],
  );
  const doubtful = { ...planOf(), checks: [doubtCheck('other-operator', 'kubeadm runs')] };
  assert.deepEqual([exceeds(doubtful, doubtful), exceeds(doubtful, planOf())], [false, true]);
});
