/** Draws the dialogs that ask for a text before there is a plan. */

import { loadNames, loadSizes } from '../../../actions/plans/load/load-size.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { span } from '../../../base/text/rows.js';
import { findRespondingMembers } from '../../../triage/etcd/responding-members.js';
import type { DialogModel } from '../../components/pane-model.js';
import { labelledRows, paragraph } from '../../components/plan-rows.js';
import { noSnapshot, suggestRevisionsToKeep } from '../choose.js';
import type { ActionsDialog, MemberDialog } from '../dialog.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { cancel, createEnterBinding } from './bindings.js';

type FieldView = DialogModel<ActionsState, ActionsEvent>;

const plan = createEnterBinding('plan', 'check the cluster and show the plan');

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
  { text, problem }: Extract<ActionsDialog, { kind: 'target' }>,
  { evidence }: ActionsState,
  width: number,
): FieldView {
  const revisions =
    evidence === undefined ? [] : findRespondingMembers(evidence).map(({ status }) => status.revision);
  const newest = revisions.length === 0 ? undefined : Math.max(...revisions);
  return {
    title: [span('Compact')],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...paragraph(
        'Drops old revisions of every key up to a revision. The newest value of each key stays. Type how many of the newest revisions to keep readable, or how much time, or the revision up to which to drop.',
        width,
      ),
      [],
      ...labelledRows('Newest revision', [newest === undefined ? 'not known' : formatNumber(newest)], width),
      ...labelledRows('For example', [exampleText(newest, suggestRevisionsToKeep(evidence))], width, 'dim'),
      ...(problem === undefined ? [] : [[], ...paragraph(problem, width, 'warning')]),
    ],
    prompt: { label: 'Compact:', text },
    bindings: [plan, cancel],
  };
}

export function snapshotView(
  { text, problem }: Extract<ActionsDialog, { kind: 'snapshot' }>,
  width: number,
): FieldView {
  return {
    title: [span('Free space')],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...paragraph(
        'Saves a snapshot, drops old history, defragments the members one by one, and disarms NOSPACE. Steps that are not needed are left out, so this also resumes after an interruption.',
        width,
      ),
      [],
      ...paragraph(
        `Type the file for the snapshot, on this host and on a disk with enough space, or ${noSnapshot} to save no snapshot.`,
        width,
      ),
      ...(problem === undefined ? [] : [[], ...paragraph(problem, width, 'warning')]),
    ],
    prompt: { label: 'Snapshot:', text },
    bindings: [plan, cancel],
  };
}

const memberTexts = {
  add: {
    title: 'Add a member',
    text: 'It joins as a learner, is started on its host, and is promoted once it has all data. Type its name and its peer URL.',
    label: 'New member:',
  },
  replace: {
    title: 'Replace',
    text: 'The lost member is removed, and a new one is added, started on its host and promoted. Type the name and the peer URL of the new one. They may be the same as before.',
    label: 'New member:',
  },
  update: {
    title: 'Change the peer URL of',
    text: 'The other members reach it at this URL. Type the new one.',
    label: 'Peer URL:',
  },
} as const;

export function memberView({ change, name, text, problem }: MemberDialog, width: number): FieldView {
  const texts = memberTexts[change];
  return {
    title: [span(`${texts.title} ${name}`.trim())],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...paragraph(texts.text, width),
      ...(problem === undefined ? [] : [[], ...paragraph(problem, width, 'warning')]),
    ],
    prompt: { label: texts.label, text },
    bindings: [plan, cancel],
  };
}

/** How many nodes of Kubernetes each load stands for. */
const nodes = { s: 50, m: 250, l: 1_000, xl: 3_000 } as const;

export function loadView(
  { text, problem }: Extract<ActionsDialog, { kind: 'load' }>,
  width: number,
): FieldView {
  const loads = loadNames.map(
    (name) =>
      `${name.padEnd(2)}  ${formatNumber(loadSizes[name].perSecond)} writes a second: ${formatNumber(nodes[name])} Kubernetes nodes`,
  );
  return {
    title: [span('Load test')],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...paragraph(
        'Writes keys of its own for a while, measures that, and removes them. It then says whether the cluster is fast enough, what limits it, and what would help. Other clients wait longer meanwhile. Type the load, and for how long to write.',
        width,
      ),
      [],
      ...labelledRows('Loads', loads, width),
      ...(problem === undefined ? [] : [[], ...paragraph(problem, width, 'warning')]),
    ],
    prompt: { label: 'Load:', text },
    bindings: [plan, cancel],
  };
}

export function reportFileView(
  { text, problem }: Extract<ActionsDialog, { kind: 'report-file' }>,
  width: number,
): FieldView {
  return {
    title: [span('Report')],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...paragraph(
        'Writes all that somebody else needs to help: members, findings, metrics, sizes by kind, settings of this host, and what happened in the last hour. It holds no values, passwords or tokens. For the sizes, keys are counted and a few thousand values are read, for 5 s at most.',
        width,
      ),
      [],
      ...paragraph(
        'Type a file on this host. It becomes a page to read (.md) and the same for programs (.json); a name with one of these endings is written alone.',
        width,
      ),
      ...(problem === undefined ? [] : [[], ...paragraph(problem, width, 'warning')]),
    ],
    prompt: { label: 'File:', text },
    bindings: [createEnterBinding('write', 'write the report'), cancel],
  };
}
