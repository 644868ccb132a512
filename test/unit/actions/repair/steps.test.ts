/** Running, resuming and undoing steps, with ports in place of a host. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { needsClusterLock, takeClusterLock } from '../../../../source/actions/repair/cluster-lock.js';
import type { Condition, RemedyStep } from '../../../../source/actions/repair/remedy.js';
import {
  type CurrentState,
  explainStale,
  listRemainingSteps,
} from '../../../../source/actions/repair/resume.js';
import { type RepairPorts, runStep, waitUntil } from '../../../../source/actions/repair/run-step.js';
import { findUndo, predictProgress } from '../../../../source/actions/repair/undo.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { endProgram } from '../../../../source/etcd/distributions/steps/pods.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { hasRivalQuorum } from '../../../../source/triage/evidence/split-brain/rival-quorum.js';
import {
  apiServerOf,
  choosing,
  diagnosisOf,
  healthy,
  healthyAlone,
  journalOf,
  masterOf,
  quorumLost,
  withData,
} from '../../../support/repair/diagnoses.js';
import { outlineSteps } from '../../../support/repair/outline.js';
import { storedCommand } from '../../../support/repair/stored-command.js';
import { clusterId, memberId } from '../../../support/triage/cluster-evidence.js';
import { splitOf } from '../../../support/triage/split-evidence.js';
import { downWithQuorum } from '../../../support/triage/start-causes.js';

const stepOf = (line: string, change: Partial<RemedyStep> = {}): RemedyStep => ({
  text: line,
  command: storedCommand(...line.split(' ')),
  ...change,
});
const stop = stepOf('systemctl stop etcd', { etcd: 'stops', doneIf: { kind: 'etcd-stopped' } });
const edit = stepOf('edit /a', { changes: ['/a'] });
const start = stepOf('systemctl start etcd', { etcd: 'starts', doneIf: { kind: 'member-responds' } });
const rejoin: RemedyStep = { text: '', command: onExamined('rejoin') };
const holding = (...kinds: Condition['kind'][]) => ({
  holds: async ({ kind }: Condition) => kinds.includes(kind),
});

test('a stop is repeated only if etcd runs again, and files change before its start', async () => {
  const resume = (steps: readonly RemedyStep[], step: number, ...kinds: Condition['kind'][]) =>
    listRemainingSteps(journalOf(steps, { step }), holding(...kinds));
  assert.deepEqual(await resume([edit, stop, edit], 2), [stop, edit]);
  assert.deepEqual(await resume([stop, edit, edit, start], 2), [stop, edit, start]);
  assert.deepEqual(await resume([stop, edit], 1, 'etcd-stopped'), [edit]);
  assert.deepEqual(await resume([stop, start, edit], 1), [start, edit]);
  assert.deepEqual(await resume([stop, start, edit], 2), [edit]);
  assert.deepEqual(
    await resume([stop, stepOf('rescue')], 1),
    [stepOf('rescue')],
    'a program of the host replaces no data',
  );
});

test('a quorum is a rival if the data of this host does not belong to it', () => {
  const rivals = [
    withData(downWithQuorum, { clusterId: 5n, memberId: 6n }),
    withData(downWithQuorum, { clusterId, memberId: memberId(1), revision: 99_000_000 }),
    { ...quorumLost, split: splitOf() },
  ];
  assert.deepEqual(rivals.map(hasRivalQuorum), [true, true, true]);
  assert.deepEqual(
    [downWithQuorum, quorumLost, { ...quorumLost, split: splitOf({ hasQuorum: false }) }].map(hasRivalQuorum),
    [false, false, false],
  );
});

test('a healthy cluster gets only the harmless rest of a repair, and a rival prevents only a start on the old data', () => {
  const isStale = (remaining: readonly RemedyStep[], change: Partial<CurrentState>, step = 1) =>
    explainStale(journalOf([], { step }), remaining, {
      choices: noChoices,
      isHealthy: false,
      isServing: false,
      hasRival: false,
      nowMs: 0,
      ...change,
    }) !== undefined;
  const isHealthy = true;
  assert.deepEqual(
    [[start], [edit], [stop], [rejoin]].map((steps) => isStale(steps, { isHealthy })),
    [false, true, true, true],
  );
  assert.equal(isStale([start], { isHealthy }, 0), true);
  assert.deepEqual(
    [[start], [rejoin, start], [edit]].map((steps) => isStale(steps, { hasRival: true })),
    [true, false, false],
  );
});

const task = { stop: new AbortController().signal, onWait: () => undefined };

test('a step that is done runs no command, and only a start asks for an obstacle', async () => {
  const ran: RemedyStep[] = [];
  const run = (step: RemedyStep, message?: string) => {
    const ports: Partial<RepairPorts> = {
      ...holding('member-responds'),
      findStartObstacle: async () => 'it has no WAL',
      runCommand: async (each) => (ran.push(each) ? message : undefined),
      nowMs: () => 0,
    };
    return runStep(step, ports as RepairPorts, task);
  };
  assert.equal(await run(start), 'not needed');
  assert.match(await run({ ...start, until: { kind: 'member-responds' } }), /responds/u);
  assert.deepEqual(ran, []);
  assert.equal(await run(stop), 'done');
  assert.equal(await run({ ...edit, until: { kind: 'member-responds' } }, 'freed 2 MB'), 'freed 2 MB');
  assert.equal(ran.length, 2);
});

test('an interrupt ends a wait, and the examination that runs next to it', async () => {
  const interrupt = new AbortController();
  const examinations: AbortSignal[] = [];
  let nowMs = 0;
  const ports: Partial<RepairPorts> = {
    ...holding(),
    findWaitObstacle: (_condition, _sinceMs, signal) => {
      examinations.push(signal);
      interrupt.abort(new Error('interrupted'));
      return Promise.withResolvers<undefined>().promise;
    },
    nowMs: () => nowMs,
    pause: async (ms) => {
      nowMs += ms;
    },
  };
  await assert.rejects(
    waitUntil({ kind: 'member-serves' }, ports as RepairPorts, { ...task, stop: interrupt.signal }),
    /interrupted/u,
  );
  assert.deepEqual(
    examinations.map(({ aborted }) => aborted),
    [true],
  );
});

test('a restart waits for the other masters only if it stops a service, and the cluster can hold the lock', () => {
  const endApiServer = [endProgram('kube-apiserver')];
  const kubernetes = masterOf(apiServerOf('ready'));
  assert.equal(needsClusterLock(endApiServer, diagnosisOf(healthy, { kubernetes })), true);
  assert.equal(needsClusterLock([edit], diagnosisOf(healthy, { kubernetes })), false);
  assert.equal(
    needsClusterLock(endApiServer, diagnosisOf(healthy, { kubernetes: masterOf(apiServerOf('refused')) })),
    false,
  );
  assert.equal(needsClusterLock(endApiServer, diagnosisOf(quorumLost, { kubernetes })), false);
  assert.equal(needsClusterLock([stop], diagnosisOf(downWithQuorum)), false);
  assert.equal(needsClusterLock([stop], diagnosisOf(healthyAlone)), false);
  assert.equal(needsClusterLock([stop], diagnosisOf(healthy, choosing({ backup: '/b.db' }))), false);
});

test('the lease of the lock is revoked at its release, and if the lock was not taken', async () => {
  const revoked: bigint[] = [];
  const connect = (id: bigint, txn: () => Promise<object>) =>
    ({
      lease: { grant: async () => ({ id, ttl: 90 }), revoke: async (each: bigint) => revoked.push(each) },
      kv: { txn, range: async ({ keysOnly = false }) => ({ kvs: keysOnly ? [] : [{ createRevision: 2 }] }) },
    }) as unknown as EtcdClient;
  const release = await takeClusterLock(
    connect(1n, async () => ({ header: { revision: 2 } })),
    task.stop,
    task.onWait,
  );
  assert.equal(revoked.length, 0);
  await release();
  await assert.rejects(
    takeClusterLock(
      connect(2n, () => Promise.reject(new Error('no leader'))),
      task.stop,
      task.onWait,
    ),
    /no leader/u,
  );
  assert.deepEqual(revoked, [1n, 2n]);
});

function undo(steps: readonly RemedyStep[], kept: readonly string[], begunSteps = steps.length) {
  const journal = journalOf(steps, { kept });
  const found = findUndo(journal, { ...predictProgress(journal), begunSteps });
  return (
    found && {
      text: found.text,
      lines: outlineSteps(found.commands.map((command) => ({ command }) as RemedyStep)),
    }
  );
}

test('an undo restarts programs only if they have loaded an edited file, or etcd was stopped', () => {
  const [restart, restore] = [stepOf('pkill -x kube-apiserver'), 'cp -aT a a'];
  const endPod = stepOf('end-pod', { effects: [{ kind: 'ends-pod' }] });
  assert.deepEqual(undo([edit, restart, endPod], ['/a'])?.lines, [
    restore,
    'pkill kube-apiserver',
    'end-pod',
  ]);
  assert.deepEqual(undo([edit, restart], ['/a'], 1)?.lines, [restore]);
  assert.deepEqual(undo([edit, restart], [])?.lines, ['mv -bt repair a'], 'the file is new');
  assert.deepEqual(undo([stepOf('mv /a /b', { changes: ['/a', '/b'] }), restart], ['/a'])?.lines, [
    'mv -bt repair b',
    restore,
  ]);
  assert.deepEqual(undo([stop, start], [], 1)?.lines, ['systemctl start etcd']);
  assert.equal(undo([restart], []), undefined);
});

test('an undo says that it starts etcd, and that it leaves the member list', () => {
  const remove: RemedyStep = { text: '', command: onExamined('member', 'remove', '2') };
  assert.match(undo([remove, stop, start], [])?.text ?? '', /start etcd.*member list/u);
  assert.doesNotMatch(undo([edit], ['/a'])?.text ?? assert.fail(), /start etcd|member list/u);
});

test('the way back to the old data parks the manifest only if it is in place', () => {
  const park = stepOf('mv /m /p', { etcd: 'stops', changes: ['/m', '/p'] });
  const keptData = { data: '/d', wal: undefined, name: 'before', canReturn: true };
  const journal = journalOf([park, stop, rejoin, start], { kept: ['/m'], keptData });
  const list = (...files: string[]) =>
    findUndo(journal, { begunSteps: 4, isDataReplaced: true, files: new Set(files) })?.commands.map(
      ({ words }) => words.slice(0, 2).join(' '),
    );
  const rest = ['systemctl stop', 'sh -c', 'mv -bt', 'cp -aT', 'systemctl start'];
  assert.deepEqual(list('/m'), ['mv /m', ...rest]);
  assert.deepEqual(list('/p'), rest);
  assert.deepEqual(list(), rest.toSpliced(2, 1));
});

test('a stop that the runtime ignores between two runs is repeated until it lasts', async () => {
  let [nowMs, isStopped] = [0, false];
  const isBetweenRuns = () => nowMs % 1_000 < 600;
  const ports: RepairPorts = {
    holds: async () => isStopped || isBetweenRuns(),
    async runCommand() {
      isStopped ||= !isBetweenRuns();
      return undefined;
    },
    findStartObstacle: async () => undefined,
    findWaitObstacle: async () => undefined,
    record: async () => {},
    nowMs: () => nowMs,
    async pause(ms) {
      nowMs += ms;
    },
  };
  const step = stepOf('podman stop etcd', { isRepeated: true, until: { kind: 'etcd-stopped' } });
  await runStep(step, ports, { stop: new AbortController().signal, onWait() {} });
  assert.ok(isStopped);
});
