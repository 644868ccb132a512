import { maskQuote } from '../../base/credentials/mask-text.js';
import { markdownBlock, markdownCode, markdownTable, markdownText } from '../../base/text/markdown.js';
import { byteSize, formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { severitySign } from '../../base/text/severity-sign.js';
import { programVersion } from '../../base/version.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import type { Text } from '../../messages/message.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import { describeMetrics } from '../evidence/cluster/describe-metrics.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { memberLabel } from '../evidence/cluster/responding-members.js';
import { formatFacts } from '../evidence/facts.js';
import { findLocal } from '../evidence/host/own-member.js';
import { focusOnFailure } from '../evidence/host/shared-host.js';
import type { StartEvidence } from '../evidence/start/cause.js';
import { type Finding, findSign, isRemark, nextText } from '../result/finding.js';
import { listAdviceItems } from '../result/finding-details.js';
import { listStatusColumns, statusRow } from './member-status.js';
import type { HostFacts, Report, Sizes } from './report.js';

/** The report for people, as Markdown. All text from the cluster stays text. */
export function reportPage(report: Report): string {
  const { evidence, findings, commandFlags } = report;
  const shown = findings.filter((finding) => finding.severity !== 'ok' || isRemark(finding));
  return [
    '# etcd cluster report',
    describeOrigin(report),
    '## Findings',
    ...shown.map((finding) => describeFinding(finding, commandFlags)),
    ...report.kubernetesProblems.map(
      ({ code, severity }) => `${severitySign(severity).text} Kubernetes: ${formatCode(code)}`,
    ),
    `${severitySign('ok').text} ${formatCount(findings.length - shown.length, 'check')} passed.`,
    '## Members',
    markdownTable(
      listStatusColumns(evidence).map(({ title }) => title),
      evidence.members.map((member) => statusRow(evidence, member).map(formatSentence)),
    ),
    ...describeFigures(evidence),
    '## Sizes',
    ...describeSizes(report.sizes),
    '## This host',
    ...describeHost(report.host),
    ...describeStart(findLocal(focusOnFailure(evidence))?.start),
    '## Last hour',
    describeNotices(report),
    '',
  ]
    .join('\n\n')
    .replace(/\n+$/u, '\n');
}

const formatCode = (text: string): string => markdownCode(maskQuote(text));
const formatSentence = (text: string): string => markdownText(maskQuote(text));

function describeOrigin({ atMs, evidence, connection }: Report): string {
  const cluster = evidence.clusterId === undefined ? 'unknown' : hexId(evidence.clusterId);
  return [
    `- Created: ${new Date(atMs).toISOString()} by etcdscope ${formatCode(programVersion)}`,
    `- Cluster: ${formatCode(cluster)}`,
    `- Endpoints: ${connection.endpoints.map((endpoint) => formatCode(safeText(endpoint))).join(', ')} (found by ${formatCode(safeText(connection.source))})`,
    '- It holds no values, passwords or tokens. Addresses, names of members and paths of files are in it.',
  ].join('\n');
}

function describeFinding(finding: Finding, flags: CommandFlags): string {
  const { severity, code, title, why, evidence } = finding;
  const details = [
    ['Code', code],
    ['Why it matters', why],
    ['Evidence', formatFacts(evidence)],
  ].filter(([, sentence]) => sentence !== '');
  const list = details.map(([name, sentence = '']) => `- ${name}: ${formatSentence(sentence)}`).join('\n');
  const steps = groupSteps(finding).map(({ next, commands }, index) => {
    const text = nextText({ next }, flags);
    const block = markdownBlock(commands.map((command) => maskQuote(commandText(command, flags))));
    return `${text === '' ? '' : `\n- ${index === 0 ? 'Next' : 'Then'}: ${formatSentence(text)}`}${commands.length === 0 ? '' : `\n\n${block}\n`}`;
  });
  return `### ${findSign(finding).text} ${severity}: ${formatSentence(title)}\n\n${list}${steps.join('')}`.trimEnd();
}

/** A group of steps ends with the step that has commands. */
function groupSteps(finding: Finding): readonly { next: Text[]; commands: readonly TypedCommand[] }[] {
  const groups: { next: Text[]; commands: readonly TypedCommand[] }[] = [];
  for (const { text, commands } of listAdviceItems({ ...finding, change: undefined })) {
    const open = groups.at(-1)?.commands.length === 0 ? groups.pop() : undefined;
    groups.push({ next: [...(open?.next ?? []), text], commands });
  }
  return groups;
}

/** The figures of the members' own metrics. Empty when no member shows them. */
function describeFigures(evidence: ClusterEvidence): readonly string[] {
  const rows = evidence.members.flatMap((member) =>
    member.metrics.known
      ? describeMetrics(evidence, member.metrics.value).map((line) => [
          formatCode(memberLabel(member)),
          line.label,
          formatSentence(line.text),
        ])
      : [],
  );
  return rows.length === 0
    ? []
    : [
        '## Figures',
        'The times of disk writes and round trips are p99.',
        markdownTable(['MEMBER', 'ABOUT', 'FIGURES'], rows),
      ];
}

function describeStart(start: StartEvidence | undefined): readonly string[] {
  if (start === undefined) {
    return [];
  }
  const { causes, unchecked, lastRun } = start;
  const items = [
    ...causes.map(({ title, evidence }) => `Found: ${title}: ${formatFacts(evidence)}`),
    ...(lastRun === undefined
      ? []
      : [`Log: ${lastRun.source}, with ${formatCount(lastRun.failures.count, 'failed start')} in a row`]),
    ...unchecked.map((reason) => `Not checked: ${reason}`),
  ];
  return [
    '## Why its member does not serve',
    items.map((item) => `- ${formatSentence(item)}`).join('\n') || 'No cause was found.',
    ...(lastRun?.fatal === undefined
      ? []
      : ['The last run ended with:', markdownBlock([maskQuote(lastRun.fatal.text)])]),
  ];
}

function describeSizes(sizes: Sizes | undefined): readonly string[] {
  if (sizes === undefined) {
    return ['The keys could not be counted in a few seconds.'];
  }
  const { by, keys, bytes = 0, sampled, groups } = sizes;
  const about = sampled < keys ? 'about ' : '';
  if (keys === 0) {
    return ['There are no keys.'];
  }
  return [
    `${formatCount(keys, 'key')} with ${about}${byteSize(bytes)} of current data. History and free pages come on top.`,
    markdownTable(
      [by === 'kind' ? 'KIND' : 'PREFIX', 'KEYS', 'BYTES'],
      groups.map((group) => [
        formatCode(group.name),
        formatNumber(group.keys),
        `${about}${byteSize(group.bytes)}`,
      ]),
    ),
  ];
}

function describeHost({ system, processors, memoryBytes, etcd }: HostFacts): readonly string[] {
  const host = `${formatCode(safeText(system))}, ${formatCount(processors, 'CPU')}, ${byteSize(memoryBytes)} of memory.`;
  if (etcd === undefined) {
    return [host, 'Its files show no settings of etcd.'];
  }
  const owner =
    etcd.member === undefined
      ? 'Its files describe an etcd, which may belong to another cluster:'
      : `It runs the member ${formatCode(safeText(etcd.member))} with these settings:`;
  return [
    host,
    owner,
    markdownTable(
      ['FLAG', 'VALUE'],
      [...etcd.settings].map(([name, value]) => [
        formatCode(safeText(`--${name}`)),
        formatCode(safeText(value)),
      ]),
    ),
  ];
}

function describeNotices({ notices }: Report): string {
  const rows = notices.map(({ atMs, from, text }) => [new Date(atMs).toISOString(), from, formatCode(text)]);
  return rows.length === 0 ? 'No events are known.' : markdownTable(['TIME', 'FROM', 'WHAT'], rows);
}
