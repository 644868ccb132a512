/** The text of a diagnosis: the headline first, and no more than fits on the screen. */

import { cellWidth } from '../../base/text/cells.js';
import { formatList } from '../../base/text/format-list.js';
import { duration, formatCount } from '../../base/text/quantities.js';
import { rowText } from '../../base/text/rows.js';
import { severitySign } from '../../base/text/severity-sign.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import { onExamined } from '../../messages/typed-command.js';
import type { KubernetesEvidence } from '../../triage/evidence/kubernetes/evidence.js';
import { joinAlike } from '../../triage/result/abridge.js';
import type { Diagnosis } from '../../triage/result/diagnosis.js';
import { type Finding, isRemark, joinUnknown } from '../../triage/result/finding.js';
import { describeUnchecked, formatChain } from '../../triage/result/format-chain.js';
import { isKubernetesLink } from '../../triage/result/links.js';
import { isPassed } from '../../triage/result/passed-checks.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import { countFindings, isProblem } from '../../triage/result/severity.js';
import { describeVerdict, type Subjects } from '../../triage/result/verdict.js';
import { summarizeWork } from '../../triage/result/work-summary.js';
import {
  findingText,
  formatCounts,
  hang,
  listDetails,
  listNotIgnored,
  margin,
  noteText,
  titleText,
} from '../shared/output/findings.js';
import { countRows, indent } from '../shared/output/indent.js';

export interface DiagnosisView {
  readonly diagnosis: Diagnosis;
  readonly advice: RepairAdvice | undefined;
  readonly subjects: Subjects;
  readonly commandFlags: CommandFlags;
  readonly ignored: readonly string[];
  readonly durationMs: number;
  /** The source of the line about nodes and pods. */
  readonly work?: KubernetesEvidence | undefined;
  /** The rows that the last hour needs after the diagnosis. */
  readonly pastRows?: number;
  /** The objects that were read. */
  readonly cost?: string | undefined;
  /** The last line of the diagnosis, if the exit code does not cover the headline. */
  readonly exitNote?: string | undefined;
}

/** Both are undefined in a pipe. */
export interface Screen {
  readonly columns?: number | undefined;
  readonly rows?: number | undefined;
}

const healthyRows = 6;
/** The command and the next prompt take a row each. */
const promptRows = 2;
const codesMax = 4;

/** Lists every finding with its details. */
export function listAll(view: DiagnosisView, { columns }: Screen): readonly string[] {
  const { diagnosis, commandFlags, advice, durationMs } = view;
  const { findings, headline } = diagnosis;
  return [
    ...listTop(view, headline, columns, false),
    ...listWork(view, columns),
    ...findings
      .filter((finding) => finding !== headline)
      .toSorted((a, b) => Number(isPassed(a)) - Number(isPassed(b)))
      .map((finding) => findingText(finding, commandFlags, columns, { advice })),
    ...listBottom(view, formatCounts(findings, durationMs), columns),
  ];
}

/** Lists the headline in full. The other findings get a title, and then their details, as far as the rows last. */
export function listMain(view: DiagnosisView, { columns, rows }: Screen): readonly string[] {
  const { diagnosis, commandFlags, advice } = view;
  const { findings, headline, consequences } = diagnosis;
  const isHealthy = headline === undefined && describeVerdict(diagnosis, view.subjects).severity === 'ok';
  const rowsMax = isHealthy ? healthyRows : (rows ?? Infinity) - promptRows;
  const others = findings.filter((each) => each !== headline && !consequences.includes(each));
  const joined = joinAlike([
    ...(headline ? [headline] : []),
    ...others.filter(({ severity }) => isProblem(severity)),
  ]);
  const problems = joined.slice(headline ? 1 : 0);
  const unknown = joinUnknown(
    others.filter(({ severity, rule }) => severity === 'unknown' && !(headline && rule === 'coverage')),
  );
  const notes = others.filter((each) => each.ignored || isRemark(each));
  // A fault inside its grace period, a step that waits and the line about work take no room from the rest.
  const isEtcdSound = diagnosis.chain.every(({ id, state }) => isKubernetesLink(id) || state !== 'broken');
  const urgent = notes.filter((each) =>
    each.isInGrace
      ? headline === undefined || each.code === 'member-stalled'
      : each.awaitsOperator && isEtcdSound,
  );
  const optional = [...new Set([...urgent, ...problems, ...unknown, ...notes])];
  const describeNote = (note: Finding): string => noteText(note, commandFlags, columns);
  let shown: ReadonlyMap<Finding, string> = new Map(urgent.map((each) => [each, describeNote(each)]));
  let pastRows = 0;
  const addedRows = countRows([...listWork(view, columns), ...shown.values()], columns);
  const layOut = (top: readonly string[]): readonly string[] => [
    ...top,
    ...listWork(view, columns),
    ...optional.flatMap((finding) => shown.get(finding) ?? []),
    ...listBottom(
      view,
      summarize(
        view,
        optional.filter((each) => !shown.has(each)),
      ),
      columns,
    ),
  ];
  const fits = (top: readonly string[]): boolean =>
    countRows(layOut(top), columns) + pastRows <= rowsMax + addedRows;
  const full = listTop(view, headline, columns, true, headline && joined[0]);
  const top =
    fits(full) || headline === undefined
      ? full
      : listTop(view, headline, columns, true, { ...joined[0], why: '' });
  const tryToShow = (finding: Finding, text: string): void => {
    const before = shown;
    shown = new Map(shown).set(finding, text);
    shown = fits(top) ? shown : before;
  };
  for (const finding of problems) {
    tryToShow(finding, titleText(finding, columns));
  }
  // Below a headline, the past gets the rows that the titles of the problems have left.
  const freeRows = rowsMax + addedRows - countRows(layOut(top), columns);
  pastRows = headline === undefined ? 0 : Math.max(0, Math.min(view.pastRows ?? 0, freeRows));
  for (const finding of [...problems.filter((each) => shown.has(each)), ...unknown]) {
    tryToShow(finding, findingText(finding, commandFlags, columns, { advice, isBrief: true }));
  }
  for (const finding of notes.filter(({ ignored }) => ignored || headline === undefined)) {
    tryToShow(finding, describeNote(finding));
  }
  return layOut(top);
}

/** Returns the rows of the screen that a diagnosis has left. */
export const countFreeRows = (lines: readonly string[], { columns, rows = Infinity }: Screen): number =>
  Math.max(0, rows - promptRows - countRows(lines, columns));

function listTop(
  { diagnosis, subjects, commandFlags, advice }: DiagnosisView,
  headline: Finding | undefined,
  columns: number | undefined,
  isBrief: boolean,
  replaced?: Partial<Finding>,
): readonly string[] {
  const width = columns && columns - margin.length;
  const chain = formatChain(diagnosis.chain, width).map((row) => margin + rowText(row));
  if (headline === undefined) {
    const { severity, text } = describeVerdict(diagnosis, subjects);
    return [`${severitySign(severity).text} ${text}`, ...chain];
  }
  const shown = { ...headline, ...replaced };
  const own = advice?.finding === headline ? { ...advice, finding: shown } : undefined;
  const title =
    headline.severity === 'unknown' ? { ...headline, title: `unknown: ${headline.title}` } : headline;
  return [
    titleText(title, columns),
    ...chain,
    ...listDetails(shown, commandFlags, columns, { advice: own, isBrief }),
  ];
}

/** A result without a headline also says whether nodes and pods are ready. */
function listWork({ diagnosis, work, commandFlags }: DiagnosisView, columns = Infinity): readonly string[] {
  const summary = work && diagnosis.headline === undefined ? summarizeWork(work) : undefined;
  if (summary === undefined) {
    return [];
  }
  // A file and the past have no pods to follow.
  if (work?.etcd === undefined || !work.podTally?.notReady) {
    return [margin + summary];
  }
  const command = commandText(onExamined('tail', 'pods'), commandFlags);
  const line = `${margin}${summary}: ${command}`;
  return cellWidth(line) <= columns ? [line] : [`${margin}${summary}:`, margin + margin + command];
}

function listBottom(
  { diagnosis, ignored, cost, exitNote }: DiagnosisView,
  summary: string,
  columns: number | undefined,
): readonly string[] {
  const unchecked = describeUnchecked(diagnosis.chain);
  return [
    ...listNotIgnored(diagnosis.findings, ignored),
    ...(unchecked === undefined ? [] : [hang(unchecked, columns)]),
    indent(cost === undefined ? summary : `${summary}. Read ${cost}`, 0, columns),
    ...(exitNote === undefined ? [] : [indent(exitNote, 0, columns)]),
  ];
}

/** @param hidden the findings that have no room, apart from consequences and passed checks */
function summarize({ diagnosis, durationMs }: DiagnosisView, hidden: readonly Finding[]): string {
  const { findings, consequences } = diagnosis;
  const codes = [...new Set(consequences.map(({ code }) => code))];
  const named = [...codes.slice(0, codesMax), ...(codes.length > codesMax ? ['…'] : [])].join(', ');
  const { critical, warning, unknown, ok } = countFindings(hidden);
  const { ignored } = countFindings(findings);
  const parts = [
    ...(critical + warning > 0 ? [formatCount(critical + warning, 'more problem')] : []),
    ...(codes.length > 0 ? [`${formatCount(consequences.length, 'consequence')} [${named}]`] : []),
    ...(unknown > 0 ? [`${unknown} unknown`] : []),
    ...(ok > 0 ? [formatCount(ok, 'remark')] : []),
  ];
  const took = `${formatCount(findings.length, 'check')} in ${duration(durationMs)}`;
  return `${took}${ignored > 0 ? `, ${ignored} ignored` : ''}. --all shows ${formatList(parts) || 'each'}`;
}
