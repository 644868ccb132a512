/** Rows for the dialogs of actions: the plan, its checks, the changes and the result. */

import type { MaintenancePlan, PlanCheck, PlanPreview } from '../../actions/plans/plan.js';
import type { RunResult, StepResult } from '../../actions/plans/run.js';
import type { SizeChange } from '../../actions/plans/steps.js';
import { cutEnd, wrap } from '../../base/text/cells.js';
import { wrapParts } from '../../base/text/flow.js';
import { byteSize, duration } from '../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { wrapCommand } from '../../base/text/wrap-command.js';
import { type CommandFlags, commandText } from '../../triage/etcd/typed-command.js';

const labelWidth = 16;

/** Draws a label with texts next to it. Each text begins on a line of its own and is wrapped. */
export function labelledRows(
  label: string,
  texts: readonly string[],
  width: number,
  tone?: Tone,
  wrapText = wrap,
): readonly Row[] {
  const lines = texts.flatMap((text) => wrapText(text, Math.max(10, width - labelWidth)));
  return lines.map((line, index) => [
    span((index === 0 ? label : '').padEnd(labelWidth), 'dim'),
    span(line, tone),
  ]);
}

export function paragraph(text: string, width: number, tone?: Tone): readonly Row[] {
  return wrap(text, width).map((line) => [span(line, tone)]);
}

const checkSigns = {
  passed: { text: '✔', tone: 'ok' },
  caution: { text: '▲', tone: 'warning' },
  failed: { text: '✖', tone: 'critical' },
} as const;

/** Draws the checks. Those that passed share lines, and every other one has lines of its own. */
function checkRows(checks: readonly PlanCheck[], width: number): readonly Row[] {
  const room = width - labelWidth;
  const signed = checks.map(({ result, text }) => ({ result, text: `${checkSigns[result].text} ${text}` }));
  const passed = signed.filter(({ result }) => result === 'passed').map(({ text }) => text);
  const others = signed.filter(({ result }) => result !== 'passed');
  const lines = [
    ...wrapParts(passed, '   ', room).map((text) => span(text, checkSigns.passed.tone)),
    ...others.flatMap(({ result, text }) =>
      wrap(text, room).map((line) => span(line, checkSigns[result].tone)),
    ),
  ];
  return lines.map((line, index) => [
    span((index === 0 ? 'Checked now' : '').padEnd(labelWidth), 'dim'),
    line,
  ]);
}

export function planRows(plan: MaintenancePlan, flags: CommandFlags, width: number): readonly Row[] {
  const { backup } = plan;
  const sameAs = plan.sameAs.map((command) => commandText(command, flags));
  return [
    ...labelledRows('Now', plan.found ?? [], width),
    ...labelledRows('What happens', plan.happens, width),
    ...labelledRows('Same as', sameAs, width, 'dim', wrapCommand),
    ...checkRows(plan.checks, width),
    ...labelledRows('Undo', [plan.undo], width),
    ...labelledRows('Backup', backup === undefined ? [] : [backup.text], width),
    ...labelledRows(
      '',
      backup === undefined ? [] : [commandText(backup.command, flags)],
      width,
      'dim',
      wrapCommand,
    ),
  ];
}

const diffTones: Readonly<Record<string, Tone>> = {
  '+': 'added',
  '-': 'removed',
  '~': 'changed',
  '@': 'accent',
};

/** The lines of a diff, each coloured by its sign; long ones are cut. */
export function diffRows(lines: readonly string[], width: number): readonly Row[] {
  return lines.map((line) => [span(cutEnd(line, width), diffTones[line[0] ?? ''])]);
}

export function previewRows(
  preview: PlanPreview | undefined,
  showsSecrets: boolean,
  width: number,
): readonly Row[] {
  if (preview === undefined) {
    return [];
  }
  const shown =
    preview.isSecret && !showsSecrets
      ? [[span('This may be a secret, so its changes are masked.', 'warning')]]
      : diffRows(preview.lines, width);
  return [[span('Changes', 'dim')], ...shown];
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

/** Returns text such as `m1: file 412 MB → 160 MB, in use 158 MB → 158 MB`. */
export function sizeText({ member, before, after }: SizeChange): string {
  const inUse =
    before.inUse === undefined || after.inUse === undefined
      ? ''
      : `, in use ${byteSize(before.inUse)} → ${byteSize(after.inUse)}`;
  return `${member}: file ${byteSize(before.dbSize)} → ${byteSize(after.dbSize)}${inUse}`;
}
