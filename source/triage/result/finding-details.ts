/** Lays out what follows the title of a finding, for the text output and the Triage pane. */

import { cellWidth, wrap } from '../../base/text/cells.js';
import { clockTime } from '../../base/text/quantities.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import type { Text } from '../../messages/message.js';
import { renderPlain } from '../../messages/render.js';
import { wrapText } from '../../messages/wrap-text.js';
import { formatFact, listFacts } from '../evidence/facts.js';
import { createPathShortener, listNewFacts } from './abridge.js';
import { type Finding, type FindingChange, startSentence, toSteps } from './finding.js';
import { type AdviceItem, listCorrectionItems, listRepairItems, type RepairAdvice } from './repair-advice.js';

export interface DetailLine {
  /** A label or the number of a step, padded to its column. Blank where a line continues. */
  readonly prefix: string;
  readonly text: string;
  /** A command is not wrapped, because it is copied. */
  readonly isCommand?: true;
  /** A line for a file gets no margin, because it is copied with its indentation. */
  readonly isPasted?: true;
  readonly isShortcut?: true;
}

const labelWidth = 10;
const numberWidth = 3;
/** Text is never wrapped to fewer columns, even on a narrower terminal. */
const widthMin = 30;
const joinedFactsMax = 68;
const commandIndent = ' '.repeat(numberWidth + 2);

interface DetailOptions {
  /** The remedy that `repair` has chosen. It replaces the steps of `advice.finding`, and of no other finding. */
  readonly advice?: RepairAdvice | undefined;
  /**
   * Omits repeated facts, abridges wrapped errors and repeated paths, and omits the steps that the plan of `repair`
   * shows.
   */
  readonly isBrief?: boolean;
  /** Set for a pane of the inspector, which has shortcuts and cuts long lines. */
  readonly adaptItem?: (item: AdviceItem) => AdviceItem;
}

/** @param width undefined to leave the lines unwrapped */
export function listDetailLines(
  finding: Finding,
  width: number | undefined,
  flags: CommandFlags,
  { advice, isBrief = false, adaptItem }: DetailOptions = {},
): readonly DetailLine[] {
  const findRoom = (prefixWidth: number): number => Math.max(widthMin, (width ?? Infinity) - prefixWidth);
  const layOut = (label: string, prefixWidth: number, lines: readonly string[]): readonly DetailLine[] =>
    lines.map((text, index) => ({ prefix: (index === 0 ? label : '').padEnd(prefixWidth), text }));
  const { title, why, change } = finding;
  const facts = isBrief ? listNewFacts(finding) : listFacts(finding.evidence).map(formatFact);
  const items = listAdviceItems(finding, advice, isBrief).map((item) => adaptItem?.(item) ?? item);
  const file = change?.lines.length ? [change.path] : [];
  const above = [title, ...file];
  const shorten = isBrief
    ? createPathShortener([...above, ...facts, why, ...items.map(({ text }) => renderPlain(text))])
    : (text: string) => text;
  // The result is not needed: the call records the paths in the title as mentioned.
  shorten(above.join(' '));
  const wrapAfter = (prefixWidth: number, text: Text, abridge?: (prose: string) => string) =>
    text === '' ? [] : wrapText(text, findRoom(prefixWidth), flags, adaptItem !== undefined, abridge);
  return [
    ...(title.includes(`${change?.path} `) ? [] : file.map((text) => ({ prefix: '', text }))),
    ...(change === undefined ? [] : listChangeLines(change, width)),
    ...layOut(
      'evidence',
      labelWidth,
      listFactLines(
        facts.map((fact) => shorten(fact)),
        findRoom(labelWidth),
      ),
    ),
    ...layOut('why', labelWidth, wrapAfter(labelWidth, shorten(why))),
    ...items.flatMap(({ label, text, commands, pasted = [], shortcuts = [] }) => [
      ...layOut(
        label,
        numberWidth,
        wrapAfter(numberWidth, startSentence(text), (prose) => shorten(prose, true)),
      ),
      ...pasted.map((line) => ({ prefix: '', text: line, isPasted: true as const })),
      ...shortcuts.map((line) => ({ prefix: commandIndent, text: line, isShortcut: true as const })),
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

/** Each fact begins a line, unless all fit on a short one. Its other lines are indented. */
function listFactLines(facts: readonly string[], width: number): readonly string[] {
  const joined = facts.join('; ');
  if (facts.length <= 1 || cellWidth(joined) <= Math.min(width, joinedFactsMax)) {
    return joined === '' ? [] : wrap(joined, width);
  }
  return facts.flatMap((fact) =>
    cellWidth(fact) <= width
      ? fact
      : wrap(fact, width - 2).map((line, index) => (index === 0 ? line : `  ${line}`)),
  );
}

/** Puts each command below its step. The commands keep their order. */
export function listAdviceItems(
  finding: Finding,
  advice?: RepairAdvice,
  isBrief = false,
): readonly AdviceItem[] {
  if (advice?.finding === finding) {
    return listRepairItems(advice, isBrief);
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
  const planned = toSteps(finding);
  return planned.map((step, index) => ({ ...step, label: planned.length === 1 ? '→' : `${index + 1}.` }));
}
