import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';
import type { PlanDraft, PlanResult } from '../../../../source/actions/plans/plan.js';
import { failCheck, passCheck } from '../../../../source/actions/plans/plan-checks.js';
import { clusterLockName } from '../../../../source/actions/repair/cluster-lock.js';
import type { Journal } from '../../../../source/actions/repair/journal.js';
import type { RemedyStep } from '../../../../source/actions/repair/remedy.js';
import {
  addKeptData,
  findPreviewedStep,
  planRepair,
  type Repair,
} from '../../../../source/actions/repair/repair-plan.js';
import type { RepairPorts } from '../../../../source/actions/repair/run-step.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { hostCommand, onExamined } from '../../../../source/messages/typed-command.js';
import { printScript } from '../../../support/printed-plans.js';
import {
  choosing,
  diagnosisOf,
  healthy,
  journalOf,
  problemOf,
  withEtcd,
} from '../../../support/repair/diagnoses.js';
import { clusterId } from '../../../support/triage/cluster-evidence.js';
import { aloneAndDown } from '../../../support/triage/start-causes.js';

const stop: RemedyStep = { text: 'Stop', command: hostCommand('stop'), etcd: 'stops' };
const rescue: RemedyStep = { text: 'Rescue', command: onExamined('rescue') };
const start: RemedyStep = { text: 'Start', command: hostCommand('start'), etcd: 'starts' };
const reclaim: RemedyStep = { text: 'Reclaim', command: onExamined('reclaim') };
const restore = journalOf([stop, rescue, start]);

const previewOf = (change: Partial<PlanDraft>, step = rescue) => ({
  step,
  planned: { kind: 'plan', plan: { checks: [], happens: [], steps: [], ...change } } as PlanResult,
});

const plan = (
  journal: Journal,
  change: Partial<Repair> = {},
  diagnosis = diagnosisOf(aloneAndDown),
  ports = {},
) =>
  planRepair(
    { journal, isResumed: false, steps: journal.remedy.steps, preview: undefined, ...change },
    diagnosis,
    [],
    ports as RepairPorts,
  );
const listResults = ({ checks }: PlanDraft) => checks.map(({ result }) => result);

test('a salvage that lacks writes fails the plan unless the operator has chosen it', () => {
  const salvage = { sections: [], json: null, keysAtRisk: 0 };
  const preview = previewOf({ salvage });
  assert.deepEqual(listResults(plan(restore, { preview })), ['failed']);
  const chosen = plan({ ...restore, ...choosing({ isNewCluster: true }) }, { preview });
  assert.deepEqual([listResults(chosen), chosen.salvage, chosen.host?.hasChoice], [[], salvage, true]);
  assert.deepEqual(
    listResults(plan(restore, { preview: previewOf({ salvage: { sections: [], json: null } }) })),
    [],
  );
});

test('the plan has the checks of the nested command, except the request for a stop that the repair makes', () => {
  const preview = previewOf({
    checks: [{ ...failCheck('stop etcd'), asksForStop: true }, passCheck('space')],
  });
  assert.deepEqual(listResults(plan(restore, { preview })), ['passed']);
  assert.deepEqual(listResults(plan(restore, { preview, steps: [rescue, start] })), ['failed', 'passed']);
  for (const [kind, result] of [
    ['refused', 'failed'],
    ['needless', 'passed'],
  ] as const) {
    assert.deepEqual(
      listResults(plan(restore, { preview: { step: rescue, planned: { kind, reason: '' } } })),
      [result],
    );
  }
  const journal = { ...restore, remedy: { ...restore.remedy, cautions: ['writes are lost'] } };
  const repair = { journal, isResumed: false, steps: [], preview: undefined };
  assert.deepEqual(
    listResults(planRepair(repair, diagnosisOf(healthy), [failCheck('no root')], {} as RepairPorts)),
    ['failed', 'caution'],
  );
});

test('a restore previews its rescue and not the removals before it, and nothing after a start or a wait', () => {
  const remove: RemedyStep = { text: '', command: onExamined('member', 'remove', '2') };
  assert.equal(findPreviewedStep([remove, stop, rescue]), rescue);
  assert.equal(findPreviewedStep([start, reclaim]), undefined);
  assert.equal(findPreviewedStep([{ ...stop, until: { kind: 'member-serves' } }, reclaim]), undefined);
});

test('the journal learns the place of the old data from the preview, and keeps it when it resumes', () => {
  const kept = { data: '/d', wal: undefined, name: 'before', canReturn: true };
  const steps = [
    { kind: 'test-write', members: [] },
    { kind: 'replace-data', kept },
  ] as unknown as PlanDraft['steps'];
  const journal = addKeptData(restore, previewOf({ steps }));
  assert.equal(journal.keptData, kept);
  assert.equal(addKeptData(journal, undefined).keptData, kept);
  assert.equal(
    addKeptData(journal, { step: rescue, planned: { kind: 'needless', reason: '' } }).keptData,
    kept,
  );
});

test('a step is recorded after its command, and neither a failure nor a repeated stop moves the journal', async () => {
  const events: unknown[] = [];
  const ports: Partial<RepairPorts> = {
    runCommand: async (step) => (step === start ? assert.fail('no start') : void events.push(step.text)),
    record: async ({ step, hasFailed, updatedAtMs }) => void events.push([step, hasFailed, updatedAtMs]),
    findStartObstacle: async () => undefined,
    nowMs: () => 7,
  };
  const { steps } = plan({ ...restore, step: 1, hasFailed: true }, {}, undefined, ports);
  const [first, second, third] = steps.map((step) =>
    step.kind === 'host-command'
      ? () => step.perform(new AbortController().signal, () => undefined)
      : assert.fail(),
  );
  await first?.();
  await second?.();
  await assert.rejects(async () => third?.(), /no start/u);
  assert.deepEqual(events, ['Stop', [1, false, 7], 'Rescue', [2, false, 7]]);
});

test('the plan names the headline and the repaired finding, and a resumed plan says how far it has come', () => {
  const finding = problemOf('down', { evidence: 'its log' });
  const list = (headline: string, change: Partial<Repair> = {}) =>
    plan({ ...restore, finding }, change, diagnosisOf(aloneAndDown, { findings: [problemOf(headline)] }))
      .found;
  assert.deepEqual(list('down'), ['down. [down]', 'its log']);
  assert.deepEqual(list('other'), ['other. [other]', 'down. [down]', 'its log']);
  assert.deepEqual(list('down', { preview: previewOf({ found: ['revision 5'] }) }), [
    'down. [down]',
    'revision 5',
  ]);
  assert.match(
    list('other', { isResumed: true, steps: [rescue, start] })
      ?.map(renderPlain)
      ?.join('\n') ?? '',
    /^Before.*\[down\]\n.*1 of 3\.$/u,
  );
  assert.match(
    list('other', { isResumed: true, steps: [start] })
      ?.map(renderPlain)
      ?.join('\n') ?? '',
    /2 of 3\.\n.*already replaced\.$/u,
  );
  assert.deepEqual(plan(journalOf([start])).found, []);
  assert.equal(plan(restore).title, restore.remedy.title);
  assert.match(plan(restore, { isResumed: true }).title, /^Continue/u);
});

test('the plan lists the lock if it is needed, and the effects of the nested command below its step', () => {
  const { happens } = plan(restore, { preview: previewOf({ happens: ['swap'] }) });
  assert.deepEqual(happens.slice(0, 4), ['1. Stop.', '2. Rescue.', '- swap', '3. Start.']);
  assert.ok(plan(restore, {}, diagnosisOf(healthy)).happens.map(renderPlain)[0]?.includes(clusterLockName));
});

test('the commands to type create the directory and the staged file first, and name each wait', () => {
  const list = (step: RemedyStep) => plan(journalOf([step])).sameAs.map((each) => formatForRoot(each));
  assert.deepEqual(list(start), ['start']);
  const writes = { path: '/repair/a', text: '', sameAs: hostCommand('stage') };
  assert.deepEqual(
    list({
      text: '',
      command: hostCommand('cp', '/repair/a', '/a'),
      writes,
      until: { kind: 'file-exists', path: '/a' },
    }),
    ['mkdir -p -m 700 /repair', 'stage', 'cp /repair/a /a', '# wait until /a exists'],
  );
  const afterwards = [{ text: 'On m2', commands: [hostCommand('join')] }];
  assert.equal(
    printScript(plan({ ...restore, remedy: { ...restore.remedy, afterwards } }).start).at(-1),
    'join',
  );
  assert.equal(plan({ ...restore, remedy: { ...restore.remedy, afterwards: [] } }).start, undefined);
});

test('the undo of a nested command is shown only if the repair replaces no data', () => {
  const preview = previewOf({ undo: 'Use the snapshot.' });
  assert.equal(plan(journalOf([reclaim]), { preview }).undo, 'Use the snapshot.');
  assert.match(renderPlain(plan(restore, { preview }).undo), /^The old data .*\.$/u);
  assert.match(renderPlain(plan(journalOf([start])).undo), /^No file/u);
  const edited = plan(journalOf([{ ...start, changes: ['/a'] }], { kept: ['/a'] }));
  assert.match(renderPlain(edited.undo), /copied.*:$/u);
  assert.deepEqual(
    edited.undoCommands?.map(({ words }) => words),
    [['cp', '-aT', '/repair/files/a', '/a']],
  );
});

test('the operator confirms with the name of the member or the host, for the cluster that is known', () => {
  assert.equal(plan(restore).confirmation, 'm1');
  assert.equal(
    plan(restore, {}, diagnosisOf(withEtcd(healthy, { name: 'default' }))).confirmation,
    hostname(),
  );
  const [preview, unknown] = [
    previewOf({ clusterId: 5n }),
    diagnosisOf({ ...aloneAndDown, clusterId: undefined }),
  ];
  assert.deepEqual(
    [plan(restore, { preview }), plan(restore, { preview }, unknown), plan(restore, {}, unknown)].map(
      (each) => each.clusterId,
    ),
    [clusterId, 5n, 0n],
  );
});
