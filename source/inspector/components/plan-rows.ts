import { type FileEdit, formatEdit, labelEdit } from '../../actions/plans/file-edit.js';
import type { MaintenancePlan, PlanCheck, PlanPreview } from '../../actions/plans/plan.js';
import { listPlanSections, type PlanSection } from '../../actions/plans/plan-sections.js';
import type { RunResult, StepResult } from '../../actions/plans/run.js';
import { cellWidth, cutEnd, wrap } from '../../base/text/cells.js';
import { wrapParts } from '../../base/text/flow.js';
import { duration } from '../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { wrapCommand } from '../../base/text/wrap-command.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { Text } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { wrapText } from '../../messages/wrap-text.js';

const labelWidth = 16;

const measureRoom = (width: number): number => Math.max(10, width - labelWidth);

const wrapInPane = (text: Text, flags: CommandFlags, width: number): readonly string[] =>
  typeof text === 'string' ? wrap(text, width) : wrapText(text, width, flags, true);

/** Draws a label with texts next to it. Each text begins on a line of its own and is wrapped. */
export function labelledRows(
  label: string,
  texts: readonly string[],
  width: number,
  tone?: Tone,
  wrapLine = wrap,
): readonly Row[] {
  const lines = texts.flatMap((text) => wrapLine(text, measureRoom(width)));
  return lines.map((line, index) => [
    span((index === 0 ? label : '').padEnd(labelWidth), 'dim'),
    span(line, tone),
  ]);
}

export function paragraph(text: string, width: number, tone?: Tone): readonly Row[] {
  return wrap(text, width).map((line) => [span(line, tone)]);
}

export const messageRows = (text: Text, flags: CommandFlags, width: number, tone?: Tone): readonly Row[] =>
  wrapInPane(text, flags, width).map((line) => [span(line, tone)]);

export function labelledMessages(
  label: string,
  texts: readonly Text[],
  flags: CommandFlags,
  width: number,
  tone?: Tone,
): readonly Row[] {
  const lines = texts.flatMap((text) => wrapInPane(text, flags, measureRoom(width)));
  return labelledRows(label, lines, width, tone, (line) => [line]);
}

const checkTones = { passed: 'ok', caution: 'warning', failed: 'critical' } as const;

/** Draws the checks. Passed checks share lines, and every other check has its own lines. */
function checkRows(
  label: string,
  checks: readonly PlanCheck[],
  flags: CommandFlags,
  width: number,
): readonly Row[] {
  const room = width - labelWidth;
  const passed = checks
    .filter(({ result }) => result === 'passed')
    .map(({ text }) => renderText(text, flags));
  const others = checks.filter(({ result }) => result !== 'passed');
  const lines = [
    ...wrapParts(passed, '   ', room).map((text) => span(text, checkTones.passed)),
    ...others.flatMap(({ result, text }) =>
      wrapInPane(text, flags, room).map((line) => span(line, checkTones[result])),
    ),
  ];
  return lines.map((line, index) => [span((index === 0 ? label : '').padEnd(labelWidth), 'dim'), line]);
}

/** Leaves out the preview, which `previewRows` draws at full width above the plan. */
export function sectionRows(section: PlanSection, flags: CommandFlags, width: number): readonly Row[] {
  if (section.kind !== 'text') {
    return section.kind === 'checks' ? checkRows(section.label, section.checks, flags, width) : [];
  }
  const { label, texts, commands } = section;
  return [
    ...labelledMessages(label, texts, flags, width),
    ...labelledRows(texts.length === 0 ? label : '', commands, width, 'dim', wrapCommand),
  ];
}

/** The operator confirms a change of values, so that comes first. Its etcdctl command is long, and comes last. */
export function planRows(
  plan: MaintenancePlan,
  flags: CommandFlags,
  showsSecrets: boolean,
  width: number,
): readonly Row[] {
  const isLast = (section: PlanSection): boolean =>
    plan.preview !== undefined && section.kind === 'text' && section.isEquivalent === true;
  const sections = listPlanSections({ ...plan, edits: undefined }, flags).toSorted(
    (one, other) => Number(isLast(one)) - Number(isLast(other)),
  );
  return [
    ...(plan.edits ?? []).flatMap((edit) => editRows(edit, width)),
    ...previewRows(plan.preview, showsSecrets, width),
    ...sections.flatMap((section) => sectionRows(section, flags, width)),
  ];
}

const diffTones: Readonly<Record<string, Tone>> = {
  '+': 'added',
  '-': 'removed',
  '~': 'changed',
  '@': 'accent',
};

/** The lines of a diff, each coloured by its sign; long lines are cut. */
export function diffRows(lines: readonly string[], width: number): readonly Row[] {
  return lines.map((line) => [span(cutEnd(line, width), diffTones[line[0] ?? ''])]);
}

/** A long line is wrapped, because its end may be all that changes. */
function editRows(edit: FileEdit, width: number): readonly Row[] {
  const rows = formatEdit(edit).flatMap((line) =>
    (cellWidth(line) <= width ? [line] : wrap(line, width)).map((part) => [
      span(part, diffTones[line[0] ?? '']),
    ]),
  );
  return rows.length === 0 ? [] : [...paragraph(labelEdit(edit), width, 'dim'), ...rows, []];
}

function previewRows(preview: PlanPreview | undefined, showsSecrets: boolean, width: number): readonly Row[] {
  if (preview === undefined) {
    return [];
  }
  const shown =
    preview.isSecret && !showsSecrets
      ? [[span('This may be a secret, so its changes are masked.', 'warning')]]
      : diffRows(preview.lines, width);
  return [[span('Changes', 'dim')], ...shown, []];
}

export function stepSign({ outcome }: StepResult): Span {
  return outcome === 'done' ? span('✔', 'ok') : span('✖', 'critical');
}

/** Draws each step with its result, and then why the run ended, unless a step says so. */
export function resultRows(result: RunResult, width: number): readonly Row[] {
  const steps = result.steps.flatMap((step) => {
    const took = `  ${duration(step.durationMs)}`;
    return wrap(step.message, width - 2 - took.length).map((line, index) => [
      index === 0 ? stepSign(step) : span(' '),
      span(` ${line}`),
      ...(index === 0 ? [span(took, 'dim')] : []),
    ]);
  });
  const isExplained = result.outcome === 'done' || result.steps.at(-1)?.outcome === 'failed';
  const tone = result.outcome === 'stopped' ? 'warning' : 'critical';
  return isExplained ? steps : [...steps, ...paragraph(result.message, width, tone)];
}
