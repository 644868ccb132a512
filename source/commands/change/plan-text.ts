/** The text of a plan. */

import { formatEdit } from '../../actions/plans/file-edit.js';
import type { MaintenancePlan } from '../../actions/plans/plan.js';
import { listPlanSections, nameCluster, type PlanSection } from '../../actions/plans/plan-sections.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { Text } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { wrapText } from '../../messages/wrap-text.js';
import { countRows, indent } from '../shared/output/indent.js';
import { linesText } from '../shared/output/write.js';

export interface PlanView {
  readonly flags: CommandFlags;
  readonly showsSecrets: boolean;
  readonly isDryRun: boolean;
  readonly columns: number | undefined;
  /** The rows of the terminal, if a question follows the plan. */
  readonly rows: number | undefined;
}

/** The command and the question take a row each. */
const promptRows = 2;
const editLinesMin = 3;

export function planText(plan: MaintenancePlan, view: PlanView): string {
  if (plan.action !== 'repair' || view.isDryRun) {
    return formatPlan(plan, listPlanSections(plan, view.flags), view);
  }
  // The commands that undo a repair are long, so they must not push its steps and checks off the screen.
  const isEarly = ({ label }: PlanSection): boolean => label === 'Undo' && Boolean(plan.undoCommands?.length);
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

function formatPlan(
  plan: MaintenancePlan,
  sections: readonly PlanSection[],
  { showsSecrets, columns, flags }: PlanView,
): string {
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
        return section.preview.isSecret && !showsSecrets
          ? [verbatim('masked; --show-secrets shows it')]
          : section.preview.lines.map(verbatim);
    }
  };
  return linesText([
    plan.action === 'defragment-file' ? plan.title : `${plan.title} (${nameCluster(plan)})`,
    ...sections.flatMap((section) => [`  ${section.label}`, ...formatBody(section)]),
  ]);
}
