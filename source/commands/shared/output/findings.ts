import { duration, formatCount } from '../../../base/text/quantities.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { type Finding, isRemark, joinUnknown, nextText } from '../../../triage/etcd/finding.js';
import { countFindings } from '../../../triage/etcd/judge.js';
import { type CommandFlags, commandText } from '../../../triage/etcd/typed-command.js';
import { findingJson } from '../../../triage/report/finding-json.js';
import type { Severity } from '../../../triage/severity.js';
import type { Invocation } from '../command.js';
import { indent } from './indent.js';
import type { Result } from './printer.js';

interface FindingsView {
  readonly verdict: Severity;
  readonly durationMs: number;
  readonly commandFlags: CommandFlags;
  /** The text before the summary. */
  readonly heading?: string;
}

/** The result of `triage` and `kube triage`. */
export function describeFindings(
  findings: readonly Finding<string>[],
  { verdict, durationMs, commandFlags, heading = '' }: FindingsView,
  { flags, io }: Invocation,
): Result {
  return {
    json: () => ({
      verdict,
      unknown: findings.filter(({ severity }) => severity === 'unknown').map(({ title }) => title),
      findings: findings.map((finding) => findingJson(finding, commandFlags)),
    }),
    text: () =>
      heading + findingsText(durationMs, findings, commandFlags, flags.has('all'), io.stdout.columns),
    table: () => ({
      columns: ['', 'RULE', 'SUBJECT', 'FINDING', 'NEXT'],
      rows: findings.map((finding) => [
        severitySign(finding.severity).text,
        finding.rule,
        finding.subject,
        finding.title,
        nextText(finding, commandFlags),
      ]),
    }),
  };
}

/** Problems and remarks with all they say, and the others in one line, or one line each if `all` is true. */
function findingsText(
  durationMs: number,
  findings: readonly Finding<string>[],
  flags: CommandFlags,
  all: boolean,
  columns: number | undefined,
): string {
  const shown = findings.filter((finding) => finding.severity !== 'ok' || isRemark(finding));
  const healthy = findings.filter((finding) => !shown.includes(finding));
  const passed =
    healthy.length === 0 ? [] : [`● ${formatCount(healthy.length, 'check')} passed (--all shows them)`];
  const healthyLines = all ? healthy.map(({ title }) => `● ${title}`) : passed;
  return `${[
    formatSummary(durationMs, findings),
    ...joinUnknown(shown).map((finding) => findingText(finding, flags, columns)),
    ...healthyLines,
  ].join('\n')}\n`;
}

function formatSummary(durationMs: number, findings: readonly Finding<string>[]): string {
  const counts = countFindings(findings);
  const parts = [
    counts.critical > 0 ? `${counts.critical} critical` : '',
    counts.warning > 0 ? formatCount(counts.warning, 'warning') : '',
    counts.unknown > 0 ? `${counts.unknown} unknown` : '',
  ].filter((part) => part !== '');
  const took = `${formatCount(findings.length, 'check')} in ${duration(durationMs)}`;
  return `${took}: ${parts.length === 0 ? 'healthy' : parts.join(', ')}`;
}

const labelWidth = 14;
const detailIndent = labelWidth + 6;

function findingText(
  { severity, title, why, evidence, next, commands = [] }: Finding<string>,
  flags: CommandFlags,
  columns: number | undefined,
): string {
  const details = [
    ['why it matters', why],
    ['evidence', evidence],
    ['next', next],
  ].filter(([, text]) => text !== '');
  return [
    `${severitySign(severity).text} ${title}`,
    ...details.map(
      ([name = '', text = '']) =>
        `    ${name.padEnd(labelWidth)}${indent(text, detailIndent, columns).slice(labelWidth + 4)}`,
    ),
    ...commands.map((command) => `${' '.repeat(detailIndent + 2)}${commandText(command, flags)}`),
  ].join('\n');
}
