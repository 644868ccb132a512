import type { Json } from '../../../base/text/json-output.js';
import { duration, formatCount } from '../../../base/text/quantities.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { formatFacts } from '../../../triage/evidence/facts.js';
import { findingJson } from '../../../triage/report/finding-json.js';
import { type Finding, findShownCode, findSign, isNamed, nextText } from '../../../triage/result/finding.js';
import { listDetailLines } from '../../../triage/result/finding-details.js';
import { isPassed } from '../../../triage/result/passed-checks.js';
import type { Severity } from '../../../triage/result/severity.js';
import { countFindings } from '../../../triage/result/severity.js';
import { indent } from './indent.js';
import type { Result } from './printer.js';

/** Returns the views for programs, which list every finding. */
export const describeFindings = (
  findings: readonly Finding[],
  verdict: Severity,
  flags: CommandFlags,
  fields: Readonly<Record<string, Json | undefined>> = {},
): Result => ({
  json: () => ({
    verdict,
    unknown: findings.filter(({ severity }) => severity === 'unknown').map(({ title }) => title),
    ignored: countFindings(findings).ignored,
    ...fields,
    findings: findings.map((finding) => findingJson(finding, flags)),
  }),
  table: () => ({
    columns: ['', 'RULE', 'SUBJECT', 'FINDING', 'NEXT', 'CODE'],
    rows: findings.map((finding) => [
      findSign(finding).text,
      finding.rule,
      finding.subject,
      finding.title,
      nextText(finding, flags),
      finding.code,
    ]),
  }),
});

export const margin = '  ';

/** Wraps a line that begins with a sign. */
export const hang = (text: string, columns: number | undefined): string =>
  text.slice(0, margin.length) + indent(text.slice(margin.length), margin.length, columns).trimStart();

export function formatTitle(finding: Finding): string {
  const code = findShownCode(finding);
  return `${findSign(finding).text} ${finding.title}${code === undefined ? '' : ` [${code}]`}`;
}

/** Returns the title, with the reason of a check that could not run. */
export function titleText(finding: Finding, columns: number | undefined): string {
  const { severity, next } = finding;
  const evidence = formatFacts(finding.evidence);
  const hasReason = severity === 'unknown' && next === '' && evidence !== '';
  return hang(hasReason ? `${formatTitle(finding)}: ${evidence}` : formatTitle(finding), columns);
}

export function listDetails(
  finding: Finding,
  flags: CommandFlags,
  columns: number | undefined,
  options?: Parameters<typeof listDetailLines>[3],
): readonly string[] {
  return finding.ignored || isPassed(finding) || (finding.severity === 'unknown' && finding.next === '')
    ? []
    : listDetailLines(finding, columns && columns - margin.length, flags, options).map(
        ({ prefix, text, isPasted }) => (isPasted ? text : margin + prefix + text),
      );
}

export const findingText = (...args: Parameters<typeof listDetails>): string =>
  [titleText(args[0], args[2]), ...listDetails(...args)].join('\n');

/** Returns the title of a remark, and its commands or steps if it asks the operator to act. A new fault has all its details. */
export function noteText(note: Finding, flags: CommandFlags, columns: number | undefined): string {
  if (note.isInGrace) {
    return findingText(note, flags, columns, { isBrief: true });
  }
  const commands = note.awaitsOperator
    ? listDetailLines(note, undefined, flags).filter(({ isCommand }) => isCommand)
    : [];
  if (note.awaitsOperator && commands.length === 0) {
    const steps = listDetailLines(
      { ...note, why: '', evidence: '' },
      columns && columns - margin.length,
      flags,
    );
    return [titleText(note, columns), ...steps.map(({ prefix, text }) => margin + prefix + text)].join('\n');
  }
  return [titleText(note, columns), ...commands.map(({ prefix, text }) => margin + prefix + text)].join('\n');
}

/** `23 checks in 1.2 s: 1 warning, 2 unknown` */
export function formatCounts(findings: readonly Finding[], durationMs: number): string {
  const { critical, warning, unknown, ignored } = countFindings(findings);
  const parts = [
    critical > 0 && `${critical} critical`,
    warning > 0 && formatCount(warning, 'warning'),
    unknown > 0 && `${unknown} unknown`,
    ignored > 0 && `${ignored} ignored`,
  ].filter(Boolean);
  const took = `${formatCount(findings.length, 'check')} in ${duration(durationMs)}`;
  return parts.length === 0 ? took : `${took}: ${parts.join(', ')}`;
}

export const listNotIgnored = (findings: readonly Finding[], ignored: readonly string[]): readonly string[] =>
  findings
    .filter((finding) => finding.severity === 'critical' && isNamed(finding, ignored))
    .map(({ code }) => `${code} is not ignored, because only warnings can be ignored.`);
