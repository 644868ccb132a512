/** Triage decides whether a change is the cause, and which risks going back has. These tests give the remedy its verdict. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { omitNeedlessRestarts } from '../../../../source/actions/repair/judge-journal.js';
import { findChangeRemedy } from '../../../../source/actions/repair/remedies/changes.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import type { ManifestChange, StaticPod } from '../../../../source/triage/evidence/changes/evidence.js';
import type { FindingChange } from '../../../../source/triage/result/finding.js';
import {
  allDown,
  apiServerOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthyAlone,
  journalOf,
  manifests,
  masterOf,
  problemOf,
  staticPod,
  withEtcd,
} from '../../../support/repair/diagnoses.js';
import {
  classify,
  listEffects,
  listOptions,
  outline,
  toRefusal,
  toRemedy,
} from '../../../support/repair/outline.js';
import { aloneAndDown, downWithQuorum } from '../../../support/triage/start-causes.js';

const changeOf = (part: StaticPod, change: Partial<ManifestChange> = {}): ManifestChange => ({
  kind: 'manifest',
  part,
  path: `${manifests}/${part}.yaml`,
  changedAtMs: 1,
  lines: [
    { number: 2, sign: '-', text: '- --v=1' },
    { number: 2, sign: '+', text: '- --w=1' },
  ],
  text: 'command:\n- --w=1\n',
  restored: 'command:\n- --v=1\n',
  isRebuilt: false,
  state: 'failed',
  risks: [],
  ...change,
});

const blame = ({ path, part }: { path: string; part: string }, basis: FindingChange['basis']) =>
  problemOf(`${part}-down`, { change: { path, program: part, basis, changedAtMs: 1, lines: [] } });

async function ask(
  changes: readonly ManifestChange[],
  given: Partial<RemedyContext> = {},
  basis: FindingChange['basis'] = 'cause',
) {
  const findings = changes.map((each) => blame(each, basis));
  return findChangeRemedy(findings[0], diagnosisOf(aloneAndDown, { findings, changes, ...given }));
}

const scheduler = changeOf('kube-scheduler');
const risky = changeOf('kube-apiserver', { risks: ['encrypted data stays unreadable'] });
const data = { earlier: '/var/lib/etcd', present: '/var/lib/restored' };
const finished = { text: 'command:\n- --w=1\nvolumes:\n', dataDirectory: data.present };
const [revert, finish] = [choosing({ change: 'revert' }), choosing({ change: 'finish-change' })];
const copy = (part: string) => `cp ${part}.yaml ${part}.yaml`;

test('a revert writes the working text from a staged file, and keeps the edited manifest', async () => {
  const remedy = toRemedy(await ask([scheduler]));
  const [{ command, writes, changes } = assert.fail(), ...others] = remedy.steps;
  assert.deepEqual(command.words, ['cp', '/repair/kube-scheduler.yaml', scheduler.path]);
  assert.deepEqual([writes?.path, writes?.text], [command.words[1], scheduler.restored]);
  assert.ok(writes?.sameAs.words.includes('2d'));
  assert.deepEqual([changes, others, remedy.cautions, listEffects(remedy)], [[scheduler.path], [], [], []]);
  assert.deepEqual(remedy.edits, [
    { path: scheduler.path, lines: scheduler.lines, hunks: ['@@ -2 +2 @@', '-- --w=1', '+- --v=1'] },
  ]);
  assert.doesNotMatch(`${remedy.title} ${remedy.steps[0]?.text}`, /Rebuild/u);
});

test('a lost manifest is rebuilt in a new directory, with cautions', async () => {
  const lost = changeOf('kube-scheduler', { text: '', isRebuilt: true, changedAtMs: undefined });
  const remedy = toRemedy(await ask([lost], { host: filesOf() }));
  assert.deepEqual(outline(remedy), ['mkdir -p manifests', copy('kube-scheduler')]);
  assert.equal(remedy.cautions?.length, 2);
  assert.equal(remedy.steps[1]?.writes?.sameAs.program, 'shell');
  assert.match(`${remedy.title}\n${remedy.steps[1]?.text}`, /^Rebuild.*\nRebuild/u);
});

test('a change with a risk, or a version that became ready, goes back only with --revert', async () => {
  for (const change of [risky, changeOf('kube-apiserver', { state: 'became-ready' })]) {
    assert.deepEqual(listOptions(await ask([change])), ['etcdscope repair --revert']);
    const remedy = toRemedy(await ask([change], revert));
    assert.deepEqual([outline(remedy)[0], remedy.cautions], [copy('kube-apiserver'), change.risks]);
  }
  const others = [changeOf('kube-controller-manager'), risky];
  assert.deepEqual(outline(await ask([scheduler, ...others])), [
    copy('kube-scheduler'),
    copy('kube-controller-manager'),
  ]);
});

test('a change that is only near in time, or that no finding names, is not reverted by itself', async () => {
  assert.equal(await ask([scheduler], {}, 'correlation'), undefined);
  assert.equal(classify(await ask([scheduler], revert, 'correlation')), 'remedy');
  assert.equal(await ask([scheduler], { changes: [risky] }), undefined);
  assert.equal(
    await ask([scheduler], { changes: [{ ...scheduler, kind: 'file', isCause: true }] }),
    undefined,
  );
  assert.deepEqual(
    toRefusal(await ask([scheduler], { ...revert, findings: [problemOf('other')] })).options,
    [],
  );
  assert.equal(await ask([scheduler], choosing({ backup: '/b.db' })), undefined);
});

test('while etcd starts on other data, the operator chooses the data', async () => {
  const switching = changeOf('etcd', { state: 'starting', data, finished });
  const askWith = (change: Partial<ManifestChange>, given = {}) =>
    ask([{ ...switching, ...change }], given, 'correlation');
  assert.deepEqual(listOptions(await askWith({})), [
    'etcdscope repair --finish-change',
    'etcdscope repair --revert',
  ]);
  assert.equal(await askWith({ state: 'failed' }), undefined);
  assert.equal(await askWith({ data: { earlier: data.earlier } }), undefined);
  assert.equal(await askWith({}, choosing({ isNewCluster: true })), undefined);
});

test('either choice of data is checked against the other directory, and restarts the control plane', async () => {
  const change = changeOf('etcd', { data, finished });
  const etcd = withEtcd(aloneAndDown, { ...staticPod, settings: new Map([['data-dir', data.present]]) });
  const kubernetes = masterOf(apiServerOf('ready'));
  for (const [choice, text, directory] of [
    [finish, finished.text, data.present],
    [revert, change.restored, data.earlier],
  ] as const) {
    const remedy = toRemedy(await ask([change], { ...choice, etcd, kubernetes }));
    assert.deepEqual(outline(remedy), [
      copy('etcd'),
      'pkill etcd',
      'pkill kube-apiserver',
      'pkill kube-controller',
      'pkill kube-scheduler',
      'systemctl restart kubelet, until member-serves',
    ]);
    assert.equal(remedy.steps[0]?.writes?.text, text);
    assert.deepEqual(remedy.steps[0]?.effects, [
      { kind: 'starts-on-data', manifest: change.path, directory, declined: [data.earlier, data.present] },
    ]);
  }
  assert.deepEqual(toRefusal(await ask([changeOf('etcd', { data })], finish)).options, []);
});

test('a revert of etcd counts as a restart if others need the member, and waits for reads only with a quorum', async () => {
  const change = changeOf('etcd', { data: { earlier: data.earlier } });
  const start = { kind: 'starts-on-data', manifest: change.path, directory: data.earlier, declined: [] };
  const restart = { kind: 'restarts-member' };
  for (const [given, effects, until] of [
    [{}, [start], 'member-serves'],
    [{ kubernetes: masterOf(apiServerOf('ready')) }, [restart, start], 'member-serves'],
    [{ etcd: downWithQuorum }, [restart, start], 'member-serves'],
    [{ etcd: allDown }, [restart, start], 'etcd-runs'],
  ] as const) {
    const remedy = toRemedy(await ask([change], given));
    assert.deepEqual(remedy.steps[0]?.effects, effects);
    assert.deepEqual(outline(remedy), [
      copy('etcd'),
      'pkill kube-apiserver',
      `systemctl restart kubelet, until ${until}`,
    ]);
  }
});

test('a revert of the API server ends it, and waits until it is ready', async () => {
  const remedy = toRemedy(await ask([changeOf('kube-apiserver')], { etcd: downWithQuorum }));
  assert.deepEqual(outline(remedy).slice(1), [
    'pkill kube-apiserver',
    'systemctl restart kubelet, until api-server-ready',
  ]);
  assert.deepEqual(remedy.steps[0]?.effects, [{ kind: 'restarts-api-server' }]);
});

test('only the programs that have not loaded their files are restarted', async () => {
  const findings = [
    ...['kube-scheduler', 'kubelet'].map((part) => blame({ path: '/x', part }, 'not-loaded')),
    blame(risky, 'correlation'),
  ];
  const remedy = await findChangeRemedy(findings[0], diagnosisOf(aloneAndDown, { findings }));
  assert.deepEqual(outline(remedy), ['pkill kube-scheduler', 'systemctl restart kubelet']);
});

test('a resumed revert ends no API server that has recovered, unless it has cached other data', async () => {
  const resume = async (change: ManifestChange, step: number, kind: 'ready' | 'refused') => {
    const { steps } = toRemedy(await ask([change], revert));
    const diagnosis = diagnosisOf(healthyAlone, {
      kubernetes: masterOf(apiServerOf(kind)),
    });
    const left = await omitNeedlessRestarts(journalOf(steps, { step }), steps.slice(step), diagnosis, 1);
    return left.map(({ command }) => command.words[0]);
  };
  for (const change of [changeOf('etcd'), changeOf('kube-apiserver')]) {
    assert.deepEqual(await resume(change, 1, 'ready'), []);
    assert.deepEqual(await resume(change, 1, 'refused'), ['pkill', 'systemctl']);
    assert.deepEqual(await resume(change, 0, 'ready'), ['cp', 'pkill', 'systemctl']);
  }
  assert.deepEqual(await resume(changeOf('etcd', { data }), 1, 'ready'), [
    'pkill',
    'pkill',
    'pkill',
    'systemctl',
  ]);
});
