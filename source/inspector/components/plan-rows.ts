import type { RunResult, StepResult } from '../../actions/plans/run.js';
import { cutEnd, wrap } from '../../base/text/cells.js';
import { duration } from '../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { Text } from '../../messages/message.js';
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

const diffTones: Readonly<Record<string, Tone>> = {
  '+': 'added',
  '-': 'removed',
  '~': 'changed',
  '@': 'accent',
};

export const findDiffTone = (line: string): Tone | undefined => diffTones[line[0] ?? ''];

/** The lines of a diff, each coloured by its sign; long lines are cut. */
export function diffRows(lines: readonly string[], width: number): readonly Row[] {
  return lines.map((line) => [span(cutEnd(line, width), findDiffTone(line))]);
}

export function stepSign({ outcome, keys }: StepResult): Span {
  if (keys?.isPartial === true) {
    return span('▲', 'warning');
  }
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
