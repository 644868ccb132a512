/** A control plane of systemd units. The lines of the journals have the form of systemd 252 and Kubernetes 1.34. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { findUnitRemedy } from '../../../../source/actions/repair/remedies/units.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { readApiServerLog } from '../../../../source/triage/collect/kubernetes/host/api-server/log.js';
import { readKubernetesHost } from '../../../../source/triage/collect/kubernetes/host/read-host.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { KubernetesEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { findHostLog } from '../../../../source/triage/result/finding-targets.js';
import type { KubernetesCheck } from '../../../../source/triage/result/kubernetes-check.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { tree } from '../../../support/hosts/searching.js';
import { refused } from '../../../support/kubernetes/example-faults.js';
import { lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith, nowMs } from '../../../support/kubernetes/objects.js';
import { diagnosisOf, healthy } from '../../../support/repair/diagnoses.js';
import { outline } from '../../../support/repair/outline.js';
import { installJournal } from '../../../support/triage/logs/host-logs.js';
import { test } from '../../../support/untimed-test.js';

const units = '/etc/systemd/system';
const [api, scheduler] = ['kube-apiserver', 'kube-scheduler'];
const enabled = (unit: string) => ({ [`${units}/multi-user.target.wants/${unit}.service`]: '' });
const active = (unit: string) => ({ [`/run/systemd/units/invocation:${unit}.service`]: '' });

const installed = {
  '/run/systemd/system/.keep': '',
  '/proc/sys/kernel/hostname': 'master-1\n',
  ...active('etcd'),
  [`${units}/etcd.service`]: '[Service]\nExecStart=/bin/etcd --listen-client-urls http://127.0.0.1:2379\n',
  [`${units}/${api}.service`]:
    '[Service]\nEnvironmentFile=/opt/api.conf\nExecStart=/bin/kube-apiserver $FLAGS\n',
  '/opt/api.conf': 'FLAGS="--etcd-servers=http://127.0.0.1:2379"\n',
  [`${units}/${scheduler}.service`]: '[Service]\nExecStart=/bin/kube-scheduler\n',
};
const inUse = { ...installed, ...enabled(api), ...enabled(scheduler) };

const stopped = (unit: string) => [
  `systemd: Stopping ${unit}.service...`,
  `systemd: Stopped ${unit}.service.`,
];
const failed = (unit: string, line: string) => [
  line,
  `systemd: ${unit}.service: Main process exited, code=exited, status=1/FAILURE`,
];

async function readHost(
  t: TestContext,
  files: Record<string, string>,
  journals: Record<string, string[]> = {},
) {
  const disk = await tree(t, files);
  const runs = Object.entries(journals).map(([unit, lines]) => [unit, [{ atMs: nowMs - 9_000, lines }]]);
  await installJournal(t, disk, Object.fromEntries(runs));
  const host = machineHostFiles(disk.root);
  return { host, evidence: (await readKubernetesHost(host))?.evidence };
}

/** Returns the first problem, its advice, its log, and the commands of its remedy. */
async function diagnose(
  { host, evidence }: Awaited<ReturnType<typeof readHost>>,
  { isApiDown = true, apiServers = ['10.0.0.1'], unread = undefined as string | undefined } = {},
) {
  const hostApiServer = {
    address: undefined,
    hostAddresses: ['127.0.0.1', '10.0.0.1'],
    readiness: isApiDown ? refused : ({ kind: 'ready' } as const),
    log: await readApiServerLog(host, { unit: api }, nowMs),
  };
  const components = [{ program: 'kube-scheduler', state: 'down', observation: '', startedAtMs: 0 }] as const;
  const more = { host: evidence ?? assert.fail(), apiServers, observed: { hostApiServer, components } };
  const kubernetes: KubernetesEvidence = { ...(await lookAtFake(kubernetesWith([], more), nowMs)), unread };
  const findings = judgeKubernetes(kubernetes).filter(({ severity }) => isProblem(severity));
  const finding = findings[0] ?? assert.fail();
  const remedy = await findUnitRemedy(finding, diagnosisOf(healthy, { kubernetes, findings }));
  return {
    ...finding,
    advice: nextText(finding, noCommandFlags),
    log: findHostLog(finding, healthy, { kind: 'judged', evidence: kubernetes } as KubernetesCheck)?.source,
    remedy: remedy && outline(remedy),
  };
}

const start = (names: string) => [`systemctl reset-failed ${names}`, `systemctl restart --no-block ${names}`];

test('a stopped API server gets its unit, its journal and a start', async (t) => {
  const found = await diagnose(
    await readHost(t, { ...inUse, ...active(scheduler) }, { [api]: stopped(api) }),
  );
  assert.equal(found.code, 'api-server-unhealthy');
  assert.equal(found.severity, 'critical');
  assert.match(formatFacts(found.evidence), /kube-apiserver\.service.*stopped on request/u);
  assert.match(found.advice, /systemctl restart kube-apiserver/u);
  assert.deepEqual(found.log, { kind: 'journal', unit: api });
  assert.deepEqual(found.remedy, start(api));
});

test('no API server is started on an etcd without objects', async (t) => {
  const host = await readHost(t, inUse, { [api]: stopped(api) });
  const { code, remedy } = await diagnose(host, { unread: 'etcd has no objects of Kubernetes' });
  assert.deepEqual([code, remedy], ['api-server-unhealthy', undefined]);
});

test('a scheduler that gave up without the API server is started with it', async (t) => {
  const lost = failed(scheduler, 'F1121 10:41:57.000000 1 server.go:310] "Leaderelection lost"');
  const found = await diagnose(await readHost(t, inUse, { [api]: stopped(api), [scheduler]: lost }));
  assert.deepEqual(found.remedy, start(`${api} ${scheduler}`));
});

test('a crash gets its cause from the journal, and no start', async (t) => {
  const journals = { [api]: failed(api, 'Error: unknown flag: --insecure-port') };
  const found = await diagnose(await readHost(t, inUse, journals));
  assert.equal(found.code, 'api-server-bad-flag');
  assert.match(found.advice, /--insecure-port .*\/opt\/api\.conf.*daemon-reload.*restart kube-apiserver/su);
  assert.doesNotMatch(found.advice, /manifest|pods/u);
  assert.equal(found.remedy, undefined);
});

test('a stopped scheduler that held the lease is an outage', async (t) => {
  const host = await readHost(t, { ...inUse, ...active(api) }, { [scheduler]: stopped(scheduler) });
  const { code, severity, log, remedy } = await diagnose(host, { isApiDown: false });
  assert.deepEqual([code, severity], ['scheduler-down', 'critical']);
  assert.deepEqual(log, { kind: 'journal', unit: scheduler });
  assert.deepEqual(remedy, start(scheduler));
});

test('only an outage enables a disabled unit', async (t) => {
  const host = await readHost(t, installed, { [api]: stopped(api) });
  assert.deepEqual((await diagnose(host)).remedy, [`systemctl enable ${api}`, ...start(api)]);
  const { severity, remedy } = await diagnose(host, { apiServers: ['10.0.0.2'] });
  assert.deepEqual([severity, remedy], ['warning', undefined]);
});

test('a unit that never ran, is masked, or was replaced by kubeadm is no control plane', async (t) => {
  const manifest = 'spec: {containers: [{command: [kube-apiserver]}]}';
  for (const [files, journals] of [
    [installed, {}],
    [{ ...inUse, [`${units}/${api}.service`]: '' }, {}],
    [{ ...inUse, '/etc/kubernetes/manifests/kube-apiserver.yaml': manifest }, {}],
    [{ ...installed, '/etc/kubernetes/controller-manager.conf': '' }, { [api]: stopped(api) }],
  ] as const) {
    assert.equal((await readHost(t, files, journals)).evidence?.units, undefined);
  }
});

test('the member knows the stopped units that use it, and not the units of another etcd', async (t) => {
  const listUnits = async (files: Record<string, string>) =>
    (await findMember((await readHost(t, files)).host))?.controlPlaneUnits;
  assert.deepEqual(await listUnits(inUse), [api, scheduler]);
  assert.deepEqual(await listUnits({ ...installed, ...active(api) }), [api]);
  assert.equal(
    await listUnits({ ...inUse, '/opt/api.conf': 'FLAGS=--etcd-servers=http://127.0.0.1:4001' }),
    undefined,
  );
});
