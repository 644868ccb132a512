import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPatch } from '../../../source/actions/plans/file-edit.js';
import type { ClusterPlan } from '../../../source/actions/plans/plan.js';
import { cautionCheck, doubtCheck, passCheck } from '../../../source/actions/plans/plan-checks.js';
import { type PlanView, planText } from '../../../source/commands/change/plan-text.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { hostCommand } from '../../../source/messages/typed-command.js';

const editOf = (count: number) => ({
  path: '/etc/kubernetes/manifests/etcd.yaml',
  lines: Array.from({ length: count }, (_, at) => ({
    number: at + 1,
    sign: '+' as const,
    text: `- --f${at}`,
  })),
  hunks: [`@@ -1,${count} +0,0 @@`, ...Array.from({ length: count }, (_, at) => `-  - --f${at}`)],
});

const repair: ClusterPlan = {
  action: 'repair',
  title: 'The title',
  found: ['The finding.', 'evidence '.repeat(40)],
  happens: ['1. One.', '2. Two.', '3. Three.'],
  sameAs: [hostCommand('by-hand')],
  checks: [passCheck('passed')],
  undo: 'To put the files back:',
  undoCommands: [hostCommand('cp', 'x'.repeat(200))],
  confirmation: 'm1',
  clusterId: 1n,
  evidence: undefined,
  steps: [],
};

const print = (plan: Partial<ClusterPlan>, view: Partial<PlanView> = {}): string =>
  planText(
    { ...repair, ...plan },
    { flags: noCommandFlags, showsSecrets: false, isDryRun: false, columns: 80, rows: 24, ...view },
  );

test('at the prompt, a revert fits the screen and ends with its lines', () => {
  for (const count of [1, 4, 9, 12, 13, 300]) {
    const text = print({ edits: [editOf(count)] });
    const lines = text.trimEnd().split('\n');
    assert.ok(lines.reduce((sum, { length }) => sum + Math.ceil(length / 80), 0) <= 22, text);
    const shown = lines.filter((line) => /^ +- {2}- --f/u.test(line)).length;
    const last = shown === count ? `--f${count - 1}$` : `and ${count - shown} more lines: --dry-run`;
    assert.match(lines.at(-1) ?? '', new RegExp(last, 'u'));
    assert.match(text, /^The title \(m1, cluster 0*1\)\n.*The finding.*3\. Three.*passed/su);
  }
});

test('a dry run has everything, and a run that asks nothing has every line', () => {
  const edits = [editOf(300)];
  assert.match(print({ edits }, { isDryRun: true }), /evidence.*by-hand.*Undo.*--f299\n$/su);
  assert.match(print({ edits }, { rows: undefined }), /Undo.*evidence.*--f299\n$/su);
});

test('the commands that undo a repair come first, and the lack of a way back stays next to the question', () => {
  assert.match(print({}), /^The title \(m1, cluster 0*1\)\n {2}Undo\n.*passed\n$/su);
  assert.doesNotMatch(print({}), /by-hand/u);
  assert.match(print({ undo: 'No way back.', undoCommands: [] }), /No way back\.\n$/u);
});

test('a warning that stops --yes has its own sign, and says so', () => {
  const text = print({ action: 'rescue', checks: [cautionCheck('passes'), doubtCheck('clock', 'stops')] });
  assert.match(text, /▲ passes\n +◆ --yes is not enough: stops\n/u);
});

test('the diff of the JSON has a minus for the line that is removed, as released', () => {
  const lines = [
    { number: 2, sign: '-', text: 'worked' },
    { number: 2, sign: '+', text: 'fails' },
  ] as const;
  assert.deepEqual(formatPatch({ path: '/a.yaml', lines }), ['a.yaml:2 - fails', 'a.yaml:2 + worked']);
});

test('a repair from a journal without hunks still shows its lines', () => {
  const { path, lines } = editOf(1);
  assert.match(print({ edits: [{ path, lines }] }), /etcd\.yaml:1 - - --f0\n$/u);
});
