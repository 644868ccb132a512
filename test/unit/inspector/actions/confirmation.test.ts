import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { planWrite, type WriteFacts, type WriteRequest } from '../../../../source/actions/edit/write-plan.js';
import type { ClusterPlan, MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../../../../source/actions/plans/plan-checks.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { createConfirmation } from '../../../../source/inspector/actions/dialog.js';
import { initialActions } from '../../../../source/inspector/actions/state.js';
import { submitText } from '../../../../source/inspector/actions/submit.js';
import { dialogView } from '../../../../source/inspector/actions/view/dialog.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { Screen } from '../../../support/inspector/harness.js';
import { assertPlanFits, drawPlan } from '../../../support/inspector/plan-dialog.js';
import { clusterOf, memberId, membersOf, withStatus } from '../../../support/triage/cluster-evidence.js';

const key = Buffer.from('/config/limit');
const stored = KeyValue.create({ key, value: Buffer.from('100'), modRevision: 7, version: 1 });
const leased = { current: { ...stored, lease: 9n } };

function planOf(request: Partial<WriteRequest> = {}, facts: Partial<WriteFacts> = {}): ClusterPlan {
  const write = { key, value: Buffer.from('200'), expected: undefined, bypasses: false };
  const planned = planWrite(
    { ...write, change: 'put', lease: 'keep', ...request },
    { evidence: clusterOf(membersOf(3)), current: stored, revision: 8, contextName: 'yak', ...facts },
  );
  assert.ok(planned.kind === 'plan' && planned.plan.planAgain === undefined);
  return planned.plan;
}

function starts(plan: MaintenancePlan, typed: string, isWritable = true): boolean {
  const dialog = { ...createConfirmation(plan), typed };
  return submitText({ ...initialActions, isWritable, dialog }).state.dialog?.kind === 'running';
}

const deletion = { change: 'delete', value: undefined } as const;
const alarms = [{ memberId: memberId(1), alarm: 'NOSPACE' }];

for (const [name, plan, isYesEnough] of [
  ['a new value', planOf(), true],
  ['a new key with a TTL', planOf({ ttlSeconds: 60 }, { current: undefined }), true],
  ['a deletion', planOf(deletion), true],
  ['a new value that keeps its lease', planOf({}, leased), true],
  ['the deletion of a key with a lease', planOf(deletion, leased), false],
  ['the loss of a lease', planOf({ lease: 0n }, leased), false],
  ['an edit that still has its lease', planOf({ formerLease: 9n }, leased), true],
  ['an edit of a key that has expired', planOf({ formerLease: 9n }, { current: undefined }), false],
  ['an edit of a key that is back without its lease', planOf({ formerLease: 9n }), false],
  ['an edit of a key that is back with another lease', planOf({ formerLease: 8n }, leased), false],
  ['a TTL for an existing key', planOf({ ttlSeconds: 60 }), false],
  ['a bypass', planOf({ bypasses: true }), false],
  ['a key of Kubernetes', planOf({ bypasses: true }, { isKept: true }), false],
  ['a warning', { ...planOf(), checks: [cautionCheck('the quota may fill')] }, false],
  [
    'a deletion in a full cluster',
    planOf(deletion, { evidence: clusterOf([withStatus(1, { alarms })]) }),
    false,
  ],
  ['two writes', { ...planOf(), steps: [...planOf().steps, ...planOf().steps] }, false],
] as const) {
  test(`${name} starts with the cluster's name, and ${isYesEnough ? 'also' : 'not'} with y`, () => {
    assert.deepEqual(
      ['yak', 'y', 'ya', ''].map((typed) => starts(plan, typed)),
      [true, isYesEnough, false, false],
    );
    assert.equal(starts(plan, 'y', false), false);
  });
}

test('the prompt says that the name of a member stands for the cluster', () => {
  const draw = (name: string, isMistyped = false) => {
    const plan = planOf(deletion, leased);
    const members = plan.evidence?.members.map((member, at) => (at === 0 ? { ...member, name } : member));
    const named = { ...plan, confirmation: name, evidence: clusterOf(members ?? []) };
    const dialog = { ...createConfirmation(named), isMistyped };
    const view = dialogView(
      { ...initialActions, isWritable: true, dialog },
      { columns: 74, rows: 18 },
      { nowMs: 0 },
    );
    return `${rowText(view?.lines.at(-1) ?? [])}\n${view?.prompt?.label}`;
  };
  assert.match(draw('infra1'), /\nThe cluster's name is infra1\. Type infra1 to confirm:$/u);
  assert.match(draw('infra1', true), /\nNot started: the cluster's name is infra1:$/u);
  const long = 'ip-10-0-1-23.eu-west-1.compute.internal';
  assert.equal(draw(long), `The cluster's name is ${long}.\nType ${long} to confirm:`);
});

test('the plan for one key fits 80×24, without its shell commands', () => {
  const text = assertPlanFits(planOf());
  assert.match(text, /-100\n\+200.*Can be undone/su);
  assert.doesNotMatch(text, /etcdctl|etcdscope undo/u);
});

test('a plan shows each failed check, warning, doubt and loss, and folds only its evidence', () => {
  const doubt = { ...cautionCheck('unsure'), doubt: 'clock' };
  const { text } = drawPlan({
    ...planOf(),
    checks: [passCheck('fine'), cautionCheck('risky'), doubt, failCheck('broken')],
    found: ['a log line', 'the backup is old'],
    background: ['a log line'],
    salvage: { sections: [{ label: 'Lost keys', texts: ['/a'] }], json: null },
  });
  assert.match(text, /✖ broken\n▲ risky\n◆ unsure.*the backup is old.*Lost keys +\/a.*1 check passed/su);
  assert.doesNotMatch(text, /fine|a log line/u);
});

async function open(t: TestContext) {
  const client = new FakeClient(demoCluster).up();
  const screen = await Screen.open({
    client,
    writable: true,
    environment: { XDG_STATE_HOME: await emptyFolder(t) },
  });
  t.after(() => screen.close());
  await screen.advance(1_000);
  return screen;
}

test('text that arrives before the plan is drawn confirms nothing, nor does Enter on its details', async (t) => {
  const screen = await open(t);
  const { runtime } = screen.inspector;
  runtime.dispatch({ to: 'actions', event: { type: 'confirm-plan', plan: planOf() } });
  await screen.type('y\ryak\r');
  assert.match(screen.frame, /Type y to confirm: ▏/u);
  await screen.type('y');
  await screen.press('ctrl+o', 'return');
  assert.match(screen.frame, /Details ─ Write/u);
  await screen.press('escape');
  assert.match(screen.frame, /Type y to confirm: y▏/u);
});

test('the panes are dimmed behind a dialog, and the state of the cluster is not', async (t) => {
  const screen = await open(t);
  const readLooks = () => [screen.look(screen.lines[1]?.indexOf('Keys') ?? 0, 1), screen.look(1, 0)];
  const [tab, name] = readLooks();
  screen.inspector.runtime.dispatch({ to: 'actions', event: { type: 'confirm-plan', plan: planOf() } });
  await screen.settle();
  assert.deepEqual(readLooks(), [
    { ...tab, dim: true, bold: false, inverse: false, underline: false, colour: undefined },
    name,
  ]);
  await screen.press('escape');
  assert.deepEqual(readLooks(), [tab, name]);
  await screen.resize(120, 40);
  await screen.press('?');
  assert.equal(screen.look(2, 2).dim, true, 'the title of the pane next to the help');
});
