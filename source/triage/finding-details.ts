/** Lays out what follows the title of a finding, for the text output and the Triage pane. */

import { addSudoInText } from '../base/sudo/embedded-commands.js';
import { cellWidth, wrap } from '../base/text/cells.js';
import { clockTime } from '../base/text/quantities.js';
import { type CommandFlags, commandText } from '../etcd/distributions/typed-command.js';
import { type Finding, type FindingChange, startSentence } from './finding.js';
import { type AdviceItem, listCorrectionItems, listRepairItems, type RepairAdvice } from './repair-advice.js';

export interface DetailLine {
  /** A label or the number of a step, padded to its column. Blank where a line continues. */
  readonly prefix: string;
  readonly text: string;
  /** A command is not wrapped, because it is copied. */
  readonly isCommand?: true;
  /** A line for a file gets no margin, because it is copied with its indentation. */
  readonly isPasted?: true;
}

const labelWidth = 10;
const numberWidth = 3;
/** Fewer columns would tear sentences apart more than the terminal does. */
const widthMin = 30;
const commandIndent = ' '.repeat(numberWidth + 2);

/**
 * @param width undefined to leave the lines unwrapped
 * @param advice replaces the steps of the finding that it is about
 */
export function listDetailLines(
  finding: Finding,
  width: number | undefined,
  flags: CommandFlags,
  advice?: RepairAdvice,
): readonly DetailLine[] {
  const layOut = (label: string, prefixWidth: number, text: string, split = wrap): readonly DetailLine[] =>
    (width === undefined ? [text] : split(text, Math.max(widthMin, width - prefixWidth))).map(
      (line, index) => ({
        prefix: (index === 0 ? label : '').padEnd(prefixWidth),
        text: line,
      }),
    );
  const { why, evidence } = finding;
  return [
    ...(finding.change === undefined ? [] : listChangeLines(finding.change, width)),
    ...(evidence === '' ? [] : layOut('evidence', labelWidth, evidence, splitItems)),
    ...(why === '' ? [] : layOut('why', labelWidth, why)),
    ...listAdviceItems(finding, advice).flatMap(({ label, text, commands, pasted = [] }) => [
      ...(text === '' ? [] : layOut(label, numberWidth, addSudoInText(startSentence(text), flags.sudo))),
      ...pasted.map((line) => ({ prefix: '', text: line, isPasted: true as const })),
      ...commands.map((each) => ({
        prefix: commandIndent,
        text: commandText(each, flags),
        isCommand: true as const,
      })),
    ]),
  ];
}

const diffLinesMax = 6;

/** The lines are not wrapped, because their indentation may be the fault. */
export function listChangeLines(
  { lines, workedUntilMs }: Pick<FindingChange, 'lines' | 'workedUntilMs'>,
  width = Infinity,
): readonly DetailLine[] {
  const shown = lines.length > diffLinesMax ? lines.slice(0, diffLinesMax - 1) : lines;
  const indent = Math.min(...shown.map(({ text }) => `${text}.`.search(/\S/u)));
  const note = workedUntilMs === undefined ? '' : `    worked until ${clockTime(workedUntilMs).slice(0, 5)}`;
  const noted = shown.find(({ sign }) => sign === '-');
  const rows = shown.map((line) => {
    const [prefix, text] = [`${String(line.number).padStart(3)} ${line.sign} `, line.text.slice(indent)];
    return { prefix, text: line === noted && cellWidth(prefix + text + note) <= width ? text + note : text };
  });
  const more = lines.length - shown.length;
  return more === 0 ? rows : [...rows, { prefix: ' '.repeat(6), text: `and ${more} more lines` }];
}

/** Gives each item of a list a line of its own, if that takes no more lines than wrapping. */
function splitItems(text: string, width: number): readonly string[] {
  const [items, wrapped] = [text.split('; '), wrap(text, width)];
  return items.length <= wrapped.length && items.every((item) => cellWidth(item) <= width) ? items : wrapped;
}

/** The commands of a finding follow its last step. */
export function listAdviceItems(finding: Finding, advice?: RepairAdvice): readonly AdviceItem[] {
  if (advice?.finding === finding) {
    return listRepairItems(advice);
  }
  const { next, commands = [] } = finding;
  const steps = [next].flat();
  const correction = finding.change?.correction;
  if (correction !== undefined) {
    return [
      ...listCorrectionItems(correction),
      ...steps.slice(1).map((text) => ({ label: '→', text, commands })),
    ];
  }
  return steps.map((text, index) => ({
    label: steps.length === 1 ? '→' : `${index + 1}.`,
    text,
    commands: index === steps.length - 1 ? commands : [],
  }));
}
