import type { Json } from '../../../base/text/json-output.js';
import { duration, formatCount } from '../../../base/text/quantities.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { countFindings } from '../../../triage/etcd/judge.js';
import { type Finding, findShownCode, isNamed, joinUnknown, nextText } from '../../../triage/finding.js';
import { isPassed, listPassedChecks } from '../../../triage/passed-checks.js';
import { findingJson } from '../../../triage/report/finding-json.js';
import type { Severity } from '../../../triage/severity.js';
import { type CommandFlags, commandText } from '../../../triage/typed-command.js';
import type { Invocation } from '../command.js';
import { indent } from './indent.js';
import type { Result } from './printer.js';

export interface FindingsView {
  readonly verdict: Severity;
  readonly durationMs: number;
  readonly commandFlags: CommandFlags;
  /** The text before the summary. */
  readonly heading?: string;
  /** What was checked, for the summary. */
  readonly subject?: string;
  /** The codes and rule ids that the operator wants to ignore. */
  readonly ignored?: readonly string[];
}

/** The result of `triage` and `kube triage`. */
export function describeFindings(
  findings: readonly Finding<string>[],
  view: FindingsView,
  { flags, io }: Invocation,
): Omit<Result, 'json'> & { readonly json: () => Readonly<Record<string, Json>> } {
  const { verdict, commandFlags, heading = '' } = view;
  return {
    json: () => ({
      verdict,
      unknown: findings.filter(({ severity }) => severity === 'unknown').map(({ title }) => title),
      ignored: countFindings(findings).ignored,
      findings: findings.map((finding) => findingJson(finding, commandFlags)),
    }),
    text: () => heading + findingsText(findings, view, flags.has('all'), io.stdout.columns),
    table: () => ({
      columns: ['', 'RULE', 'SUBJECT', 'FINDING', 'NEXT', 'CODE'],
      rows: findings.map((finding) => [
        severitySign(finding.severity).text,
        finding.rule,
        finding.subject,
        finding.title,
        nextText(finding, commandFlags),
        finding.code,
      ]),
    }),
  };
}

/** Prints problems and remarks in full. Passed checks are grouped by subject, or get a line each if `all` is true. */
function findingsText(
  findings: readonly Finding<string>[],
  view: FindingsView,
  all: boolean,
  columns: number | undefined,
): string {
  const shown = findings.filter((finding) => !isPassed(finding));
  const passed = findings.filter(isPassed);
  const healthyLines = all ? passed.map(({ title }) => `● ${title}`) : formatPassed(findings, columns);
  return `${[
    formatSummary(findings, view),
    ...joinUnknown(shown).map((finding) => findingText(finding, view.commandFlags, columns)),
    ...findings
      .filter((finding) => finding.severity !== 'ok' && isNamed(finding, view.ignored ?? []))
      .map(({ code }) => `${code} is not ignored, because only warnings can be ignored.`),
    ...healthyLines,
  ].join('\n')}\n`;
}

/**
 * After a problem, only the number of passed checks follows, so that the cause and the remedy stay on a
 * 24-row screen.
 */
function formatPassed(findings: readonly Finding<string>[], columns = 100): readonly string[] {
  const margin = '    ';
  const passed = findings.filter(isPassed);
  const { critical, warning } = countFindings(findings);
  const subjects = critical + warning > 0 ? [] : listPassedChecks(passed, columns - margin.length);
  return passed.length === 0
    ? []
    : [
        `● ${formatCount(passed.length, 'check')} passed (--all shows each)`,
        ...subjects.map(({ subject, text }) => margin + subject + text),
      ];
}

function formatSummary(findings: readonly Finding<string>[], { durationMs, subject }: FindingsView): string {
  const counts = countFindings(findings);
  const parts = [
    counts.critical > 0 ? `${counts.critical} critical` : '',
    counts.warning > 0 ? formatCount(counts.warning, 'warning') : '',
    counts.unknown > 0 ? `${counts.unknown} unknown` : '',
  ].filter((part) => part !== '');
  const took = `${formatCount(findings.length, 'check')}${subject === undefined ? '' : ` of ${subject}`} in ${duration(durationMs)}`;
  return `${took}: ${parts.length === 0 ? 'healthy' : parts.join(', ')}${counts.ignored > 0 ? `, ${counts.ignored} ignored` : ''}`;
}

const labelWidth = 14;
const detailIndent = labelWidth + 6;

export function findingText(finding: Finding, flags: CommandFlags, columns: number | undefined): string {
  const { severity, title, why, evidence, next, commands = [] } = finding;
  const code = findShownCode(finding);
  const heading = `${severitySign(severity).text} ${title}${code === undefined ? '' : ` [${code}]`}`;
  if (finding.ignored) {
    return heading;
  }
  const details = [
    ['why it matters', why],
    ['evidence', evidence],
    ['next', next],
  ].filter(([, text]) => text !== '');
  return [
    heading,
    ...details.map(
      ([name = '', text = '']) =>
        `    ${name.padEnd(labelWidth)}${indent(text, detailIndent, columns).slice(labelWidth + 4)}`,
    ),
    ...commands.map((command) => `${' '.repeat(detailIndent + 2)}${commandText(command, flags)}`),
  ].join('\n');
}
