import { loadNames, loadSizes } from '../../../actions/plans/load/load-size.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { findRespondingMembers } from '../../../triage/evidence/cluster/responding-members.js';
import type { DialogModel } from '../../components/pane-model.js';
import { labelledRows, paragraph } from '../../components/plan-rows.js';
import { noSnapshot, suggestRevisionsToKeep } from '../choose.js';
import type { ActionsDialog, MemberDialog } from '../dialog.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { cancel, createEnterBinding } from './bindings.js';

type FieldView = DialogModel<ActionsState, ActionsEvent>;

const plan = createEnterBinding('plan', 'check the cluster and show the plan');

/** @param lines explain what to type */
export function fieldView(
  title: string,
  label: string,
  { text, problem }: { readonly text: string; readonly problem?: string | undefined },
  lines: readonly Row[],
  width: number,
): FieldView {
  return {
    title: [span(title)],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [...lines, ...(problem === undefined ? [] : [[], ...paragraph(problem, width, 'warning')])],
    prompt: { label, text },
    bindings: [plan, cancel],
  };
}

/** Draws paragraphs with a blank row between them. */
const paragraphs = (texts: readonly string[], width: number): readonly Row[] =>
  texts.flatMap((text) => [[], ...paragraph(text, width)]).slice(1);

/**
 * Returns examples of what to type. The newest revision is not one of them: an operator who copied it would
 * drop all history.
 */
function exampleText(newest: number | undefined, kept: number): string {
  const keep = `keep ${formatNumber(kept)}   keep 1h   or a revision`;
  const isOlder = newest !== undefined && newest > kept;
  return isOlder ? `${keep}, such as ${formatNumber(newest - kept)}` : keep;
}

export function targetView(
  dialog: Extract<ActionsDialog, { kind: 'target' }>,
  state: ActionsState,
  width: number,
): FieldView {
  const { evidence } = state;
  const revisions =
    evidence === undefined ? [] : findRespondingMembers(evidence).map(({ status }) => status.revision);
  const newest = revisions.length === 0 ? undefined : Math.max(...revisions);
  const lines = [
    ...paragraph(
      'Drops the old revisions of all keys. The newest value of each key stays. Type how many revisions or how much time to keep, or the revision up to which to drop.',
      width,
    ),
    [],
    ...labelledRows('Newest revision', [newest === undefined ? 'not known' : formatNumber(newest)], width),
    ...labelledRows('For example', [exampleText(newest, suggestRevisionsToKeep(state))], width, 'dim'),
  ];
  return fieldView('Compact', 'Compact:', dialog, lines, width);
}

const reclaimTexts = [
  'Saves a snapshot, drops old history, defragments the members one by one, and disarms NOSPACE. Steps that are not needed are left out, so this also resumes after an interruption.',
  `Type the file for the snapshot, on this host and on a disk with enough space, or ${noSnapshot} to save no snapshot.`,
];

const snapshotTexts = [
  'Saves all data of the cluster, including secrets, in a file that only you can read. The cluster is not changed.',
  'Type a new file on this host. The overview then shows the newest backup in its directory.',
];

export function snapshotView(dialog: Extract<ActionsDialog, { kind: 'snapshot' }>, width: number): FieldView {
  const [title, texts] =
    dialog.action === 'snapshot' ? ['Save a snapshot', snapshotTexts] : ['Free space', reclaimTexts];
  return fieldView(title, 'Snapshot:', dialog, paragraphs(texts, width), width);
}

const memberTexts = {
  add: {
    title: 'Add a member',
    text: 'It joins as a learner, is started on its host, and is promoted once it has all data. Type its name and its peer URL.',
    label: 'New member:',
  },
  replace: {
    title: 'Replace',
    text: 'The lost member is removed, and a new member is added, started on its host and promoted. Type the name and the peer URL of the new member. They may be the same as before.',
    label: 'New member:',
  },
  update: {
    title: 'Change the peer URL of',
    text: 'Type the new URL at which the other members reach this member.',
    label: 'Peer URL:',
  },
} as const;

const ownMemberText =
  'Press ⏎ to start another member on this host, on a free port. You can also type its name and its peer URL.';

export function memberView(dialog: MemberDialog, canGrow: boolean, width: number): FieldView {
  const { title, text, label } = memberTexts[dialog.change];
  return fieldView(
    `${title} ${dialog.name}`.trim(),
    label,
    dialog,
    paragraph(canGrow && dialog.change === 'add' ? ownMemberText : text, width),
    width,
  );
}

/** How many nodes of Kubernetes each load stands for. */
const nodes = { s: 50, m: 250, l: 1_000, xl: 3_000 } as const;

export function loadView(dialog: Extract<ActionsDialog, { kind: 'load' }>, width: number): FieldView {
  const loads = loadNames.map(
    (name) =>
      `${name.padEnd(2)}  ${formatNumber(loadSizes[name].perSecond)} writes a second: ${formatNumber(nodes[name])} Kubernetes nodes`,
  );
  const text =
    'Writes test keys for a while, measures the writes, and removes the keys. It then says whether the cluster is fast enough, what limits it, and what would help. Other clients are slower during the test. Type the load and the duration.';
  const lines = [...paragraph(text, width), [], ...labelledRows('Loads', loads, width)];
  return fieldView('Load test', 'Load:', dialog, lines, width);
}

const reportTexts = [
  'Writes a report for a support request: members, findings, metrics, sizes by kind, settings of this host, and what happened in the last hour. It holds no values, passwords or tokens. For the sizes, keys are counted and a few thousand values are read, for 5 s at most.',
  'Type a file on this host. The report is written as Markdown (.md) and as JSON (.json). Add one of these extensions to get only that format.',
];

export const reportFileView = (
  dialog: Extract<ActionsDialog, { kind: 'report-file' }>,
  width: number,
): FieldView => ({
  ...fieldView('Report', 'File:', dialog, paragraphs(reportTexts, width), width),
  bindings: [createEnterBinding('write', 'write the report'), cancel],
});
