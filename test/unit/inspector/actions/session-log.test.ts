import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import type { StepResult } from '../../../../source/actions/plans/run.js';
import { createRunningDialog } from '../../../../source/inspector/actions/dialog.js';
import { carryLog } from '../../../../source/inspector/actions/earlier-changes.js';
import { actionItems } from '../../../../source/inspector/actions/list.js';
import { reduceActions } from '../../../../source/inspector/actions/reduce.js';
import {
  type ActionsEvent,
  type ActionsState,
  initialActions,
} from '../../../../source/inspector/actions/state.js';
import { actionsPane } from '../../../../source/inspector/actions/view/pane.js';
import { reduceApp } from '../../../../source/inspector/app/reduce.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { clusterOf, membersOf, withStatus } from '../../../support/triage/cluster-evidence.js';
import { captureState } from '../app/sessions.js';

const evidence = clusterOf(membersOf(3));
const apply = (state: ActionsState, ...events: readonly ActionsEvent[]): ActionsState =>
  events.reduce((before, event) => reduceActions(before, event).state, state);

function runPut(
  state: ActionsState,
  key: string,
  outcome: StepResult['outcome'] = 'done',
  meanwhile: readonly ActionsEvent[] = [],
  more: Partial<StepResult> = {},
): ActionsState {
  const planned = planDefragment({ evidence, contextName: 'prod-a' }, 'all');
  assert.ok(planned.kind === 'plan');
  const plan = {
    ...planned.plan,
    title: key,
    steps: planned.plan.steps.slice(0, 1),
    undoCommands: [onExamined('undo', '7', 'put', key)],
    undoable: { change: 'put', key, revision: 7 },
  } as const;
  const written = outcome === 'done' && ({ write: { kind: 'written', revision: 8 } } as const);
  const steps = [{ outcome, message: '', sizes: [], durationMs: 1, ...written, ...more }];
  return apply(
    { ...state, dialog: createRunningDialog(plan) },
    { type: 'run-progressed', event: { type: 'step-started', step: 0, atMs: 1_000 } },
    ...meanwhile,
    { type: 'run-ended', result: { outcome, message: '', steps, auditPath: '/a' } },
    { type: 'dialog-left' },
  );
}

const selectNewest = (state: ActionsState): ActionsState => ({ ...state, cursor: actionItems.length });

const listUndone = (state: ActionsState) =>
  reduceActions(state, { type: 'change-undo-wanted' }).effects.map((each) => 'title' in each && each.title);

const reset: ActionsEvent = {
  type: 'history-reset',
  nowMs: 0,
  discontinuity: { kind: 'broken', seenRevision: 9, revision: 3 },
};

test('the undo is for the selected change, also after another change has been listed above it', () => {
  const first = runPut(initialActions, '/a');
  assert.deepEqual(listUndone(first), []);
  assert.deepEqual(listUndone(runPut(selectNewest(first), '/b')), ['/a']);
});

test('a failed write, and the past, offer no undo', () => {
  assert.deepEqual(listUndone(selectNewest(runPut(initialActions, '/a', 'failed'))), []);
  assert.deepEqual(listUndone({ ...selectNewest(runPut(initialActions, '/a')), isPast: true }), []);
});

test('a run that has only left out what its plan said is not listed as failed', () => {
  const keys = {
    changed: 1,
    skipped: 0,
    isComplete: true,
    isPartial: true,
    end: undefined,
    writes: [],
    deleted: [],
  };
  assert.equal(runPut(initialActions, '/a', 'failed', [], { keys }).past[0]?.outcome, 'partial');
  assert.equal(runPut(initialActions, '/a', 'failed').past[0]?.outcome, 'failed');
});

test('a reset of the history, after a change or during it, keeps its row and drops its undo', () => {
  for (const state of [
    apply(runPut(initialActions, '/a'), reset),
    runPut(initialActions, '/a', 'done', [reset]),
  ]) {
    assert.equal(state.past.length, 1);
    assert.deepEqual(listUndone(selectNewest(state)), []);
  }
});

test('after a switch, an undo needs the address, the id and the history of its change', () => {
  const at = (state: ActionsState, endpoint: string) => ({
    ...state,
    connection: { source: '', endpoints: [endpoint] },
  });
  const writes = [{ key: '/a', createRevision: 8, modRevision: 8, version: 1, checksum: 1, validUntil: 8 }];
  const switchTo = (state: ActionsState, endpoint: string) =>
    selectNewest(at(carryLog(state, writes), endpoint));
  const judged = {
    type: 'cluster-judged',
    judge: undefined,
    evidence,
    findings: [],
    chain: [],
    gaps: [],
  } as const;
  const checked = (provenRevision?: number): ActionsEvent => ({
    type: 'history-checked',
    writes,
    provenRevision,
  });
  const countChecks = (state: ActionsState, clusterId = evidence.clusterId) =>
    reduceActions(state, { ...judged, evidence: { ...evidence, clusterId } }).effects.length;

  const changed = runPut(at(initialActions, 'a:1'), '/a', 'done', [], {
    write: { kind: 'written', revision: 8 },
  });
  const onTwin = switchTo(changed, 'b:1');
  assert.deepEqual([onTwin.past.length, countChecks(onTwin), listUndone(onTwin)], [1, 0, []]);

  const back = switchTo(apply(onTwin, reset), 'a:1');
  assert.deepEqual([countChecks(back), countChecks(back, 99n)], [1, 0]);
  const checking = apply(back, judged);
  assert.deepEqual([countChecks(checking), countChecks(apply(checking, checked()))], [0, 1]);
  assert.deepEqual(listUndone(apply(checking, checked(8))), ['/a']);
  for (const events of [[], [checked(7)], [reset, checked(8)], [checked(8), reset]]) {
    assert.deepEqual(listUndone(apply(checking, ...events)), []);
  }
});

test('the space is measured when the pane is shown and after a reset, but not at rest', () => {
  const judged: ActionsEvent = {
    type: 'cluster-judged',
    judge: undefined,
    evidence,
    findings: [],
    chain: [],
    gaps: [],
  };
  const shown: ActionsEvent = {
    type: 'space-shown',
    isShown: true,
    currentKeys: { kind: 'measured', bytes: 9 },
  };
  const countMeasurements = (...events: readonly ActionsEvent[]): number =>
    events.flatMap(
      (event, index) => reduceActions(apply(initialActions, ...events.slice(0, index)), event).effects,
    ).length;
  assert.equal(countMeasurements(judged, judged), 0);
  assert.equal(countMeasurements(judged, shown, judged, judged, shown), 1);
  assert.equal(countMeasurements(judged, shown, reset, judged, judged), 2);
});

const drawRows = (state: ActionsState): readonly string[] =>
  actionsPane
    .view(state, { columns: 76, rows: 19 }, { nowMs: 0 })
    .lines.map(({ row }) => row.map(({ text }) => text).join(''));

test('the newest changes are in sight at 80x24 with three members', () => {
  const rows = drawRows(runPut(runPut({ ...initialActions, evidence }, '/a'), '/b'));
  assert.match(rows.slice(-3).join('\n'), /^This session.*\n.* \/b *\n.* \/a *$/u);
});

test('a few large revisions are not called little', () => {
  const draw = (bytes: number) =>
    drawRows({
      ...initialActions,
      evidence: clusterOf([withStatus(1, { dbSize: 20.4e6, dbSizeInUse: 20.4e6 })]),
      space: {
        ...initialActions.space,
        currentKeys: { kind: 'measured', bytes },
        forecast: { kind: 'little-history' },
      },
    }).join('\n');
  assert.match(draw(7.2e6), /overhead 13\.2 MB.*would keep 13\.2 MB.*drops at most 13\.2 MB/su);
  assert.match(draw(19e6), /little to free.*little history to drop/su);
});

test('the bars of a dialog above another pane have the current size of the keys', async () => {
  const old = { ...initialActions.space, currentKeys: { kind: 'measured', bytes: 6e6 } } as const;
  const fillers = [{ name: '/', path: '/', keys: 6, bytes: 7.2e6, isEstimate: false }];
  const usage = { kind: 'measured', fillers, isRestricted: false, staleSinceMs: undefined } as const;
  const app = await captureState({ '/a': '1' });
  const { state } = reduceApp(
    {
      ...app,
      ui: { ...app.ui, focus: 'overview' },
      actions: { ...app.actions, space: old, dialog: { kind: 'planning', action: 'reclaim' } },
      overview: { ...app.overview, usage: { kind: 'measuring' } },
    },
    { to: 'overview', event: { type: 'usage-changed', usage } },
  );
  assert.deepEqual(state.actions.space.currentKeys, { kind: 'measured', bytes: 7.2e6 });
});
