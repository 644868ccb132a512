/** The layout of every plan. It shows what changes, costs or is lost, and leaves the rest to a page of details. */

import { type FileEdit, formatEdit, labelEdit } from '../../../actions/plans/file-edit.js';
import type { MaintenancePlan, PlanCheck } from '../../../actions/plans/plan.js';
import { checkSigns, listUndoCommands } from '../../../actions/plans/plan-sections.js';
import { withholdUndoCommands } from '../../../actions/plans/settle-undo.js';
import { cellWidth, wrap } from '../../../base/text/cells.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { message, type Text } from '../../../messages/message.js';
import { isComment, renderScript, type Script } from '../../../messages/script.js';
import { doubtSign } from '../../../triage/result/repair-advice.js';
import type { DialogModel } from '../../components/pane-model.js';
import { diffRows, findDiffTone, messageRows, paragraph } from '../../components/plan-rows.js';
import { deletesOneRow, type KeysRequest } from '../keys-form.js';
import { findUndoable } from '../session-log.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { closeDetails, detailsKey } from './bindings.js';

/** A plan, with the request of the form that it comes from. */
interface RequestedPlan {
  readonly plan: MaintenancePlan;
  readonly request?: KeysRequest | undefined;
}

/** Joins the blocks that have rows, with a blank row between them. */
export const joinBlocks = (blocks: readonly (readonly Row[])[]): readonly Row[] =>
  blocks.flatMap((rows) => (rows.length === 0 ? [] : [[], ...rows])).slice(1);

/** Puts a mark before the first row, and indents the other rows by its width. */
const hangRows = (mark: Span, rows: readonly Row[]): readonly Row[] =>
  rows.map((row, index) => [index === 0 ? mark : span(' '.repeat(cellWidth(mark.text))), ...row]);

const checkTones = { passed: 'ok', caution: 'warning', failed: 'critical' } as const;

function checkRows(checks: readonly PlanCheck[], flags: CommandFlags, width: number): readonly Row[] {
  return checks.flatMap(({ result, doubt, text }) => {
    const sign = doubt === undefined ? checkSigns[result] : doubtSign;
    const tone = checkTones[result];
    return hangRows(span(`${sign} `, tone), messageRows(text, flags, width - 2, tone));
  });
}

const selectChecks = ({ checks }: MaintenancePlan, wanted: PlanCheck['result']): readonly PlanCheck[] =>
  checks.filter(({ result }) => result === wanted);

/** Draws the failed checks, and then the warnings and doubts. */
export const problemRows = (plan: MaintenancePlan, flags: CommandFlags, width: number): readonly Row[] =>
  checkRows([...selectChecks(plan, 'failed'), ...selectChecks(plan, 'caution')], flags, width);

/** A long line is wrapped, because its end may be all that changes. */
function editRows(edit: FileEdit, width: number): readonly Row[] {
  const rows = formatEdit(edit).flatMap((line) =>
    (cellWidth(line) <= width ? [line] : wrap(line, width)).map((part) => [span(part, findDiffTone(line))]),
  );
  return rows.length === 0 ? [] : [...paragraph(labelEdit(edit), width, 'dim'), ...rows];
}

const repeatedKeysMax = 3;

export const hasMasks = ({ preview = [] }: MaintenancePlan): boolean =>
  preview.some(({ revealed }) => revealed !== undefined);

const markValues = (rows: readonly Row[]): readonly Row[] => rows.map((row) => row.map(markValue));

function previewRows(
  { action, preview = [] }: MaintenancePlan,
  showsSecrets: boolean,
  width: number,
): readonly Row[] {
  return preview.flatMap(({ lines, isValue, revealed = lines }) => {
    // The Undelete dialog has just listed the keys, so the operator need not page through them again.
    if (action === 'undelete' && lines.length > repeatedKeysMax + 1) {
      return diffRows([...lines.slice(0, repeatedKeysMax), '… and the other keys that were found'], width);
    }
    const rows = diffRows(showsSecrets ? revealed : lines, width);
    return isValue ? markValues(rows) : rows;
  });
}

const commandsHint = (count: number): string => `${detailsKey} shows the command${count === 1 ? '' : 's'}.`;

/** Says whether the plan can be undone, and with which shortcut. */
export function describeUndo({ plan, request }: RequestedPlan, when: 'now' | 'in the result'): Text {
  const { undo, undoCommands = [], steps } = plan;
  const isShown = when === 'now' || withholdUndoCommands(plan) === plan;
  const hint = isShown
    ? commandsHint(undoCommands.length)
    : `In the result, ${commandsHint(undoCommands.length)}`;
  if (deletesOneRow(request)) {
    const more = undoCommands.length > 1 ? ` ${hint}` : '';
    return message`Press u ${when}, or later in Keys. ${undo}${more}`;
  }
  if (steps.some((step) => step.kind === 'write' && step.before !== undefined)) {
    return message`${undo} u in Value undoes the key's last change, by any client.`;
  }
  if (findUndoable(plan) !== undefined) {
    return message`Press u ${when}, or later in Actions. ${undo}`;
  }
  return undoCommands.length === 0 ? undo : message`${undo} ${hint}`;
}

export function planRows(
  { plan, request, showsSecrets }: RequestedPlan & { readonly showsSecrets: boolean },
  flags: CommandFlags,
  width: number,
): readonly Row[] {
  const { found = [], background = [], backup, instead } = plan;
  const sections = [
    { label: 'Now', texts: found.filter((text) => !background.includes(text)) },
    { label: 'Steps', texts: plan.happens },
    ...(plan.salvage?.sections ?? []),
    { label: 'Undo', texts: [describeUndo({ plan, request }, 'in the result')] },
    { label: 'Backup', texts: backup === undefined ? [] : [message`${backup.text} ${commandsHint(1)}`] },
    { label: 'Instead', texts: instead === undefined ? [] : [instead] },
  ].filter(({ texts }) => texts.length > 0);
  const labelWidth = Math.max(...sections.map(({ label }) => label.length)) + 2;
  const passed = selectChecks(plan, 'passed').length;
  return joinBlocks([
    ...(plan.edits ?? []).map((edit) => editRows(edit, width)),
    previewRows(plan, showsSecrets, width),
    [
      ...sections.flatMap(({ label, texts }) =>
        hangRows(
          span(label.padEnd(labelWidth), 'dim'),
          texts.flatMap((text) => messageRows(text, flags, Math.max(10, width - labelWidth))),
        ),
      ),
      ...(passed === 0 ? [] : [[span('✔ ', 'ok'), span(`${formatCount(passed, 'check')} passed`, 'dim')]]),
    ],
  ]);
}

const headRows = (heading: string, rows: readonly Row[]): readonly Row[] =>
  rows.length === 0 ? [] : [[span(heading, 'dim')], ...rows];

const shellRows = (commands: readonly string[], width: number): readonly Row[] =>
  commands.flatMap((command) => wrapCommand(command, width)).map((line) => [span(line)]);

export const undoCommandRows = (plan: MaintenancePlan, flags: CommandFlags, width: number): readonly Row[] =>
  headRows('Undo in a shell', shellRows(listUndoCommands(plan, flags), width));

/** Draws all that `planRows` leaves out. */
export function detailRows({ plan }: RequestedPlan, flags: CommandFlags, width: number): readonly Row[] {
  const { background = [], backup, sameAs } = plan;
  const toRows = (commands: typeof sameAs) =>
    shellRows(
      commands.map((command) => commandText(command, flags)),
      width,
    );
  return joinBlocks([
    headRows(
      'Evidence',
      background.flatMap((text) => messageRows(text, flags, width)),
    ),
    headRows('Checked now', checkRows(selectChecks(plan, 'passed'), flags, width)),
    undoCommandRows(withholdUndoCommands(plan), flags, width),
    headRows('Save a backup first', toRows(backup === undefined ? [] : [backup.command])),
    // The command of a put contains the value.
    headRows('Same as', plan.action === 'put' ? markValues(toRows(sameAs)) : toRows(sameAs)),
  ]);
}

/** The details take the place of their dialog and have no prompt, so a plan is confirmed only while it is shown. */
export const detailsView = (
  title: string,
  lines: readonly Row[],
): DialogModel<ActionsState, ActionsEvent> => ({
  title: [span('Details', 'plain', true), span(` ─ ${title}`, 'dim')],
  tone: 'plain',
  lines,
  bindings: [closeDetails],
});

/** Draws commands as they are typed. Comments are dimmed. */
export const commandRows = (lines: Script, flags: CommandFlags, width: number): readonly Row[] =>
  lines.flatMap((line) => {
    const tone = isComment(line) ? 'dim' : 'accent';
    return renderScript([line], flags)
      .flatMap((text) => wrapCommand(text, width))
      .map((part) => [span(part, tone)]);
  });

/** Draws the lines to type after a plan, or in its place, and a blank row below them. */
export const nextRows = (
  { next = [] }: MaintenancePlan,
  flags: CommandFlags,
  width: number,
): readonly Row[] => (next.length === 0 ? [] : [...commandRows(next, flags, width), []]);
