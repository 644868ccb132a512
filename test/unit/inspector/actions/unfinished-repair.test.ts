import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reduceActions } from '../../../../source/inspector/actions/reduce.js';
import { type ActionsState, initialActions } from '../../../../source/inspector/actions/state.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { healthy, problemOf, withHost } from '../../../support/repair/diagnoses.js';
import { observed } from '../../../support/triage/cluster-evidence.js';

const repair = observed({ title: 'Restore', doneSteps: 1, steps: 4, nextStep: '', processId: undefined });
const flags = ['--from', '/b.db'];
const finding = problemOf('repair-unfinished', { rule: 'repair' });

function pressR(change: Partial<ActionsState>) {
  const state = { ...initialActions, evidence: withHost(healthy, { repair }), ...change };
  const { effects } = reduceActions(state, { type: 'repair-wanted', command: 'repair' });
  return effects.flatMap((effect) => (effect.type === 'plan-repair' ? [effect.flags] : []));
}

test('R repeats the flags of an unfinished repair only if triage or its open result advises them', () => {
  assert.deepEqual(pressR({}), [[]]);
  assert.deepEqual(pressR({ advice: { finding, flags, title: '', steps: [], doubts: [] } }), [flags]);
  const next = [{ text: '', runsHere: 'repair', commands: [onExamined('repair', ...flags)] }] as const;
  const dialog = { kind: 'repaired', outcome: { outcome: 'stopped', message: '', next }, steps: [] } as const;
  assert.deepEqual(pressR({ dialog }), [flags]);
  assert.deepEqual(pressR({ dialog, advice: { finding, reason: 'it is stale', options: [] } }), [[]]);
});
