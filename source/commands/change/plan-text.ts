/** The text of a plan. */

import { formatEdit } from '../../actions/plans/file-edit.js';
import type { MaintenancePlan, PlanPreview } from '../../actions/plans/plan.js';
import { listPlanSections, nameCluster, type PlanSection } from '../../actions/plans/plan-sections.js';
import { openUndo, withholdUndoCommands } from '../../actions/plans/settle-undo.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { message, type Text } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { wrapText } from '../../messages/wrap-text.js';
import { countRows, indent } from '../shared/output/indent.js';
import { linesText } from '../shared/output/write.js';

export interface PlanView {
  readonly flags: CommandFlags;
  readonly showsSecrets: boolean;
  readonly isDryRun: boolean;
  /** True if no question follows the plan. */
  readonly isConfirmed?: boolean;
  readonly columns: number | undefined;
  /** The rows of the terminal, if a question follows the plan. */
  readonly rows: number | undefined;
}

/** The command and the question take a row each. */
const promptRows = 2;
const editLinesMin = 3;

const isUndo = ({ label }: PlanSection): boolean => label === 'Undo';

export function planText(plan: MaintenancePlan, view: PlanView): string {
  if (plan.action !== 'repair') {
    return formatPlan(plan, listSectionsBeforeRun(plan, view), view);
  }
  if (view.isDryRun) {
    return formatPlan(plan, listPlanSections(plan, view.flags), view);
  }
  // The commands that undo a repair are long, so they must not push its steps and checks off the screen.
  const isEarly = (section: PlanSection): boolean => isUndo(section) && Boolean(plan.undoCommands?.length);
  const sections = listPlanSections({ ...plan, sameAs: [] }, view.flags);
  let text = formatPlan(
    plan,
    [...sections.filter(isEarly), ...sections.filter((each) => !isEarly(each))],
    view,
  );
  const longest = Math.max(0, ...(plan.edits ?? []).map((edit) => formatEdit(edit).length));
  const shorten = (found: MaintenancePlan['found'], linesMax: number): string => {
    const left = listPlanSections({ ...plan, sameAs: [], ...(found && { found }) }, view.flags, linesMax);
    return formatPlan(
      plan,
      left.filter((each) => !isEarly(each)),
      view,
    );
  };
  const fits = (): boolean =>
    countRows([text.trimEnd()], view.columns) <= (view.rows ?? Infinity) - promptRows;
  if (plan.edits === undefined || fits()) {
    return text;
  }
  // The undo goes first, then the evidence, and then the end of the diff.
  text = shorten(plan.found, longest);
  const start = Math.max(editLinesMin, Math.min(longest, view.rows ?? 0));
  for (let linesMax = start; linesMax >= editLinesMin && !fits(); linesMax -= 1) {
    text = shorten(plan.found?.slice(0, 1), linesMax);
  }
  return text;
}

/** The undo commands follow the run. A script thus finds one section Undo, and only the undo of a change that was made. */
function listSectionsBeforeRun(plan: MaintenancePlan, view: PlanView): readonly PlanSection[] {
  if (!plan.undoCommands?.length) {
    return listPlanSections(plan, view.flags);
  }
  const undo = message`${plan.undo} The command is printed with the change.`;
  const sections = listPlanSections({ ...withholdUndoCommands(plan), undo }, view.flags);
  return view.isConfirmed === true && !view.isDryRun ? sections.filter((each) => !isUndo(each)) : sections;
}

export const undoText = (plan: MaintenancePlan, view: PlanView): string =>
  linesText(formatSections(listPlanSections(plan, view.flags).filter(isUndo), view));

/** Empty unless the change has several transactions, between which it can be killed. */
export function earlyUndoText(plan: MaintenancePlan, view: PlanView): string {
  const undo = 'Use this command if the run is killed. A run that ends prints its final undo command.';
  const isBatched = plan.steps.some((step) => step.kind === 'change-keys' && step.isBatched);
  return isBatched && plan.undoable !== undefined ? undoText({ ...openUndo(plan), undo }, view) : '';
}

const formatPlan = (plan: MaintenancePlan, sections: readonly PlanSection[], view: PlanView): string =>
  linesText([
    plan.action === 'defragment-file' ? plan.title : `${plan.title} (${nameCluster(plan)})`,
    ...formatSections(sections, view),
  ]);

function formatPreview(preview: PlanPreview, showsSecrets: boolean): readonly string[] {
  if (showsSecrets) {
    return preview.flatMap(({ lines, revealed = lines }) => revealed);
  }
  const isMasked = preview.some(({ revealed }) => revealed !== undefined);
  return [...preview.flatMap(({ lines }) => lines), ...(isMasked ? ['masked; --show-secrets shows it'] : [])];
}

function formatSections(
  sections: readonly PlanSection[],
  { showsSecrets, columns, flags }: PlanView,
): readonly string[] {
  const wrapped = (text: Text): string =>
    typeof text === 'string' || columns === undefined
      ? indent(renderText(text, flags), 4, columns)
      : wrapText(text, columns - 4, flags)
          .map(verbatim)
          .join('\n');
  const verbatim = (text: string): string => indent(text, 4, undefined);
  const formatBody = (section: PlanSection): readonly string[] => {
    switch (section.kind) {
      case 'text':
        return [...section.texts.map(wrapped), ...section.commands.map(verbatim)];
      case 'checks':
        return section.checks.map(({ text }) => wrapped(text));
      case 'preview':
        return formatPreview(section.preview, showsSecrets).map(verbatim);
    }
  };
  return sections.flatMap((section) => [`  ${section.label}`, ...formatBody(section)]);
}
