import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import type { StepResult } from '../../../../source/actions/plans/run.js';
import { createRunningDialog } from '../../../../source/inspector/actions/dialog.js';
import { actionItems } from '../../../../source/inspector/actions/list.js';
import { reduceActions } from '../../../../source/inspector/actions/reduce.js';
import {
  type ActionsEvent,
  type ActionsState,
  initialActions,
} from '../../../../source/inspector/actions/state.js';
import { clusterOf, membersOf } from '../../../support/triage/cluster-evidence.js';

const evidence = clusterOf(membersOf(3));
const apply = (state: ActionsState, ...events: readonly ActionsEvent[]): ActionsState =>
  events.reduce((before, event) => reduceActions(before, event).state, state);

function runPut(
  state: ActionsState,
  key: string,
  outcome: StepResult['outcome'] = 'done',
  meanwhile: readonly ActionsEvent[] = [],
): ActionsState {
  const planned = planDefragment({ evidence, contextName: 'prod-a' }, 'all');
  assert.ok(planned.kind === 'plan');
  const plan = { ...planned.plan, title: key, undoable: { change: 'put', key, revision: 7 } } as const;
  const steps = [{ outcome, message: '', sizes: [], durationMs: 1 }];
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

test('a reset of the history, after a change or during it, keeps its row and drops its undo', () => {
  for (const state of [
    apply(runPut(initialActions, '/a'), reset),
    runPut(initialActions, '/a', 'done', [reset]),
  ]) {
    assert.equal(state.past.length, 1);
    assert.deepEqual(listUndone(selectNewest(state)), []);
  }
});

test('the space is measured when the pane is shown and after a reset, but not at rest', () => {
  const judged: ActionsEvent = { type: 'cluster-judged', evidence, findings: [], chain: [], gaps: [] };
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
