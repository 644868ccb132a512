import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KeysOutcome, MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import { openUndo, settleUndo, withholdUndoCommands } from '../../../../source/actions/plans/settle-undo.js';
import type { StepOutcome } from '../../../../source/actions/plans/steps.js';
import { parseProof } from '../../../../source/actions/plans/undo-proof.js';
import { hostCommand, onExamined } from '../../../../source/messages/typed-command.js';
import { clusterOf, withStatus } from '../../../support/triage/cluster-evidence.js';

const evidence = clusterOf([
  withStatus(1, { term: 3, raftIndex: 70 }),
  withStatus(2, { term: 4, raftIndex: 60 }),
]);
const raft = { term: 4, index: 70 };

/** Only the fields that the undo reads. */
const planOf = (change: Partial<Record<keyof MaintenancePlan, unknown>> = {}) =>
  ({
    action: 'put',
    evidence,
    steps: [{ kind: 'write-key' }],
    undoable: { change: 'put', key: '/a', revision: 9 },
    undoCommands: [onExamined('undo', '9', 'put', '/a')],
    ...change,
  }) as MaintenancePlan;

const outcomeOf = (change: Partial<StepOutcome> = {}): StepOutcome => ({
  outcome: 'done',
  message: '',
  sizes: [],
  durationMs: 1,
  ...change,
});

function keysOf(writes: KeysOutcome['keys']['writes'], isEndKnown: boolean): StepOutcome {
  const end = isEndKnown ? { applied: writes.length, revision: 99 } : undefined;
  return outcomeOf({
    keys: { changed: writes.length, skipped: 0, isComplete: isEndKnown, end, writes, deleted: [] },
  });
}

/** Reads the proof from the printed command, as `undo` does. */
function readProof(plan: MaintenancePlan | undefined) {
  const flag = plan?.undoCommands?.[0]?.words.at(-1) ?? assert.fail('no undo is printed');
  return parseProof(flag.replace('--proof=', '')) ?? assert.fail(`${flag} is no proof`);
}

test('a confirmed write proves its revision, and the newest Raft position before it', () => {
  const settled = settleUndo(planOf(), [outcomeOf({ write: { kind: 'written', revision: 12 } })]);
  assert.deepEqual(readProof(settled), { raft, writes: [[12, 12]], isComplete: true, seal: undefined });
});

test('a write that may have been applied keeps its undo, with an incomplete proof', () => {
  const settled = settleUndo(planOf(), [outcomeOf({ outcome: 'failed', mayBeApplied: true })]);
  assert.deepEqual(readProof(settled), { raft, writes: [], isComplete: false, seal: undefined });
});

test('a write that was not applied has no undo', () => {
  const conflict = { kind: 'conflict', found: undefined, revision: 12 } as const;
  assert.equal(settleUndo(planOf(), [outcomeOf({ outcome: 'failed', mayBeApplied: false })]), undefined);
  assert.equal(settleUndo(planOf(), [outcomeOf({ outcome: 'failed', write: conflict })]), undefined);
});

test('a run that has not reached its last step has no undo', () => {
  assert.equal(settleUndo(planOf(), []), undefined);
  assert.equal(settleUndo(planOf({ steps: [] }), []), undefined);
  assert.equal(settleUndo(planOf({ undoCommands: undefined }), [outcomeOf()]), undefined);
});

test('the proof of many keys is complete only if no response was lost', () => {
  const writes = [10, 11, 14].map((revision) => ({ revision, isSealed: true }));
  const plan = planOf({ steps: [{ kind: 'change-keys', seal: 'ab' }] });
  const ranges = [
    [10, 11],
    [14, 14],
  ];
  assert.deepEqual(readProof(settleUndo(plan, [keysOf(writes, true)])), {
    raft,
    writes: ranges,
    isComplete: true,
    seal: undefined,
  });
  assert.deepEqual(readProof(settleUndo(plan, [keysOf(writes, false)])), {
    raft,
    writes: ranges,
    isComplete: false,
    seal: 'ab',
  });
});

test('a proof that is too long for a command names the revisions that the seal cannot show', () => {
  const writes = Array.from({ length: 500 }, (_, at) => ({ revision: 10 + 2 * at, isSealed: at !== 7 }));
  const plan = planOf({ steps: [{ kind: 'change-keys', seal: 'ab' }] });
  assert.deepEqual(readProof(settleUndo(plan, [keysOf(writes, true)])), {
    raft,
    writes: [
      [10, 10],
      [24, 24],
    ],
    isComplete: false,
    seal: 'ab',
  });
});

test('the undo of a run that has not ended is incomplete, and has no Raft position without a probe', () => {
  assert.deepEqual(readProof(openUndo(planOf({ evidence: undefined }))), {
    raft: { term: 0, index: 0 },
    writes: [],
    isComplete: false,
    seal: undefined,
  });
});

test('another undo than `undo` gets no proof, and is printed only after a success', () => {
  const plan = planOf({ undoable: undefined, undoCommands: [onExamined('user', 'delete', 'ann')] });
  assert.equal(settleUndo(plan, [outcomeOf()]), plan);
  assert.equal(settleUndo(plan, [outcomeOf({ outcome: 'failed' })]), undefined);
  assert.equal(openUndo(plan), plan);
  for (const undoCommands of [undefined, [hostCommand('true')]]) {
    assert.equal(openUndo(planOf({ undoCommands })).undoCommands, undoCommands);
  }
});

test('only a repair shows its undo before it runs', () => {
  assert.deepEqual(withholdUndoCommands(planOf()).undoCommands, []);
  assert.equal(withholdUndoCommands(planOf({ action: 'repair' })).undoCommands?.length, 1);
});
