import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import type { Journal } from '../../../../source/actions/repair/journal.js';
import { omitNeedlessRestarts } from '../../../../source/actions/repair/judge-journal.js';
import type { Condition, RemedyStep } from '../../../../source/actions/repair/remedy.js';
import { findPreviewedStep } from '../../../../source/actions/repair/repair-plan.js';
import {
  type CurrentState,
  explainStale,
  isEtcdLeftStopped,
  listRemainingSteps,
} from '../../../../source/actions/repair/resume.js';
import { type RepairPorts, runStep } from '../../../../source/actions/repair/run-step.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { apiServerOf, diagnosisOf, healthy, journalOf, masterOf } from '../../../support/repair/diagnoses.js';

const hourMs = 3_600_000;
const etcd: HostEtcd = {
  installation: { kind: 'service', unit: 'etcd' },
  name: 'm1',
  peerUrls: [],
  clientUrls: [],
  metricsUrls: [],
  quotaBytes: undefined,
};
const restore: RemedyStep = {
  text: 'Restore',
  command: onExamined('rescue', '/b.db'),
  doneIf: { kind: 'data-replaced', clusterId: '1', memberId: '2' },
};
const steps = [...supervisorOf(etcd).stop(), restore, ...supervisorOf(etcd).start({ kind: 'member-serves' })];
const fromBackup = { ...noChoices, backup: '/b.db' };

const journalAt = (step: number): Journal => ({
  remedy: { title: 'Restore m1', steps },
  finding: undefined,
  choices: fromBackup,
  directory: '/repair',
  kept: [],
  step,
  hasFailed: false,
  updatedAtMs: 0,
});

const holding = (...kinds: Condition['kind'][]) => ({
  holds: async ({ kind }: Condition) => kinds.includes(kind),
});
const nameSteps = (list: readonly RemedyStep[]) =>
  list.map(({ command }) => command.words.slice(0, 2).join(' '));

test('etcd is stopped again before its data is replaced, because a reboot may have started it', async () => {
  assert.deepEqual(nameSteps(await listRemainingSteps(journalAt(1), holding())), [
    'systemctl stop',
    'rescue /b.db',
    'systemctl reset-failed',
    'systemctl restart',
  ]);
});

test('data that was replaced right before a kill is not replaced again, and etcd is not stopped for it', async () => {
  assert.deepEqual(nameSteps(await listRemainingSteps(journalAt(1), holding('data-replaced'))), [
    'systemctl reset-failed',
    'systemctl restart',
  ]);
});

test('a step is left while the state that it waits for is missing', async () => {
  assert.equal((await listRemainingSteps(journalAt(3), holding('member-responds'))).length, 1);
  assert.deepEqual(await listRemainingSteps(journalAt(3), holding('member-responds', 'member-serves')), []);
});

test('etcd counts as stopped from the step that stops it until a step has started it', () => {
  assert.deepEqual(
    [0, 1, 2, 3, 4].map((step) => isEtcdLeftStopped(journalAt(step))),
    [true, true, true, true, false],
  );
});

test('a restore continues only with the same flag, and only while the member does not serve', () => {
  const present: CurrentState = {
    choices: fromBackup,
    isHealthy: false,
    isServing: false,
    hasRival: false,
    nowMs: 1,
  };
  const isStale = (step: number, change: Partial<CurrentState>) =>
    explainStale(journalAt(step), steps.slice(step), { ...present, ...change }) !== undefined;
  assert.equal(isStale(1, {}), false);
  assert.equal(isStale(1, { isServing: true }), true, 'fixed by hand');
  assert.equal(isStale(1, { choices: noChoices }), true, '--yes alone does not choose a backup');
  assert.equal(isStale(2, { hasRival: true }), true, 'the old cluster has come back after the rescue');
  assert.equal(isStale(1, { nowMs: 25 * hourMs }), true);
  assert.equal(isStale(1, { nowMs: -25 * hourMs }), true, 'the clock was set back');
  assert.equal(isStale(2, { choices: noChoices }), false, 'the rest loses nothing');
  assert.equal(isStale(2, { choices: { ...noChoices, backup: '/other.db' } }), true);
  assert.equal(
    isStale(4, { isHealthy: true, isServing: true }),
    false,
    'the same command must not restore twice',
  );
  assert.equal(isStale(2, { isHealthy: true, isServing: true, nowMs: 2 * hourMs }), true);
});

test('only a command whose plan does not depend on earlier steps is previewed', () => {
  const promote = { text: 'Promote', command: onExamined('member', 'promote', 'm1') };
  assert.equal(findPreviewedStep([...steps, promote]), restore);
  assert.equal(findPreviewedStep([...steps.slice(2), promote]), undefined);
  assert.equal(findPreviewedStep([promote]), promote);
});

function createPorts(change: Partial<RepairPorts>) {
  const ran: RemedyStep[] = [];
  let nowMs = 0;
  const ports: RepairPorts = {
    ...holding(),
    findStartObstacle: async () => undefined,
    findWaitObstacle: async () => undefined,
    runCommand: async (step) => void ran.push(step),
    record: async () => undefined,
    nowMs: () => nowMs,
    pause: async (ms) => {
      nowMs += ms;
    },
    ...change,
  };
  return { ports, ran };
}

const task = { stop: new AbortController().signal, onWait: () => undefined };
const start = steps.at(-1) ?? assert.fail();

test('a member without its data is never started', async () => {
  const { ports, ran } = createPorts({ findStartObstacle: async () => 'it has no WAL' });
  await assert.rejects(runStep(start, ports, task), /it has no WAL/u);
  assert.deepEqual(ran, []);
});

test('a wait says what it waits for, and ends', async () => {
  const { ports, ran } = createPorts({});
  const shown: string[] = [];
  await assert.rejects(runStep(start, ports, { ...task, onWait: (text) => shown.push(text) }), /gave up/u);
  assert.deepEqual(ran, [start]);
  assert.match(shown[0] ?? '', /etcd serves/u);
});

test('after a restore, a ready API server is spared only if it has started since, and a parked manifest goes back', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  // Field 22 is the start in ticks of 10 ms: the process has started 100 s after the boot.
  await tree.write({
    '/proc/uptime': '200.00 0.00\n',
    '/proc/7/comm': 'kube-apiserver\n',
    '/proc/7/stat': `7 (kube-apiserver) S ${'0 '.repeat(18)}10000 0 0\n`,
  });
  const kubernetes = masterOf(apiServerOf('ready'));
  const diagnosis = diagnosisOf(healthy, { kubernetes, host: machineHostFiles(tree.root) });
  const resume = async (member: HostEtcd, updatedAtMs: number) => {
    const rest = supervisorOf(member).startWithPods(['kube-apiserver'], { kind: 'member-serves' });
    const journal = journalOf([restore, ...rest], { step: 1, updatedAtMs });
    return nameSteps(await omitNeedlessRestarts(journal, rest, diagnosis, 200_000));
  };
  const all = await resume(etcd, 150_000);
  assert.equal(all[0], 'pkill -KILL');
  assert.deepEqual(await resume(etcd, 50_000), all.slice(1));
  const installation = { kind: 'kubeadm', manifest: '/etc/kubernetes/manifests/etcd.yaml' } as const;
  assert.ok((await resume({ ...etcd, installation }, 50_000)).includes('mv -n'));
});
