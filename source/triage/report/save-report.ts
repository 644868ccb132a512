import { access } from 'node:fs/promises';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { filterAsync } from '../../base/collections.js';
import { formatList } from '../../base/text/format-list.js';
import { formatCount } from '../../base/text/quantities.js';
import { escapeLines, safeText } from '../../base/text/safe-text.js';
import { writeUserText } from '../../etcd/files/user-file.js';
import type { Report } from './report.js';
import { reportJson } from './report-json.js';
import { reportPage } from './report-page.js';

/** The files of a report: for `--report FILE` both, for a name with `.md` or `.json` only that file. */
export interface ReportFiles {
  readonly paths: readonly string[];
  /** True when files with these names may be replaced. */
  readonly isReplacing: boolean;
}

export const listReportPaths = (name: string): readonly string[] =>
  /\.(?:md|json)$/iu.test(name) ? [name] : [`${name}.md`, `${name}.json`];

/** Returns the paths that already exist. */
export async function findExisting(paths: readonly string[]): Promise<readonly string[]> {
  return (await filterAsync(paths, exists)).map((path) => safeText(path));
}

async function exists(path: string): Promise<boolean> {
  try {
    await access(path);
    return true;
  } catch (error) {
    return errorCode(error) !== 'ENOENT';
  }
}

/** Writes the files whole, readable by this user only. @throws WriteError */
export async function saveReport(report: Report, { paths, isReplacing }: ReportFiles): Promise<void> {
  for (const path of paths) {
    const text = path.toLowerCase().endsWith('.json') ? reportJson(report) : reportPage(report);
    await writeUserText(path, isReplacing ? 'replace' : 'new', [escapeLines(text)]);
  }
}

/** Says where a report lies and what it holds, in sentences. */
export function describeReport(
  { evidence, findings, sizes, host, notices }: Report,
  paths: readonly string[],
): readonly string[] {
  const measured = evidence.members.filter((member) => member.metrics.known).length;
  const contents = [
    formatCount(evidence.members.length, 'member'),
    measured === 0 ? 'no metrics, because none could be read' : `metrics of ${measured}`,
    formatCount(findings.length, 'check'),
    ...(sizes === undefined ? [] : [`sizes by ${sizes.by}`]),
    host.etcd === undefined ? 'this host' : 'this host with its settings of etcd',
    `${formatCount(notices.length, 'notice')} of the last hour`,
  ];
  return [
    `Report written: ${formatList(paths.map((path) => safeText(path)))}`,
    `It holds ${formatList(contents)}. It holds no values, passwords or tokens, but addresses and names: read it before you send it.`,
  ];
}
