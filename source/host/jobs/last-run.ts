/** Reads what a run of a backup job has printed. */

import type { HostFiles } from '../host-files.js';
import { parseEntry } from '../logs/entry.js';
import { readUnitJournal } from '../logs/journal.js';
import type { LogLine } from '../logs/log.js';
import { quoteLine } from '../logs/quote.js';
import { findRunEnd } from '../logs/run-end.js';

/** The lines are masked and escaped. */
export interface RunOutput {
  readonly lastLine: string;
  /** The last line that reports an error. A script without `set -e` continues after it. */
  readonly errorLine: string | undefined;
  /** The file or URL, if etcdctl or etcdscope has reported a saved snapshot. */
  readonly savedPath: string | undefined;
}

export interface BackupRun {
  readonly startedAtMs: number;
  /** True if systemd or Kubernetes counts the run as failed. */
  readonly hasFailed: boolean;
  readonly exitCode: number | undefined;
  /** Undefined if the run has printed nothing, or its log is not on this host. */
  readonly output: RunOutput | undefined;
}

/** A job may run any release of either program, so its log is the only interface. */
const savedLine = /\b(?:Snapshot saved at|Backup saved[^:]*:) (\S+)|"msg":"saved".*"path":"([^"]+)"/u;
/** The errors of etcdctl, of etcdscope, and of a shell. */
const errorLine = /^(?:Error|etcdscope): |^\S+: (?:line )?\d+: |: (?:not found|No such file or directory)$/u;

export function summarizeOutput(lines: readonly LogLine[]): RunOutput | undefined {
  const printed = lines.filter(({ text, isOfSystemd }) => isOfSystemd !== true && text.trim() !== '');
  const quote = (line: LogLine): string => quoteLine(parseEntry(line));
  const [last, error] = [printed.at(-1), printed.findLast(({ text }) => errorLine.test(text))];
  const saved = printed.map(({ text }) => savedLine.exec(text)).findLast((match) => match !== null);
  return (
    last && { lastLine: quote(last), errorLine: error && quote(error), savedPath: saved?.[1] ?? saved?.[2] }
  );
}

/** Reads the last run of a service that has ended. `unit` has no `.service`. Undefined if the journal shows none. */
export async function readLastUnitRun(host: HostFiles, unit: string): Promise<BackupRun | undefined> {
  const { parts } = await readUnitJournal(host, unit);
  for (const { lines, isCut } of parts.toReversed()) {
    const end = findRunEnd(lines.map(parseEntry));
    const hasFailed = lines.some(
      ({ text, isOfSystemd }) => isOfSystemd && /: Failed with result /u.test(text),
    );
    const startedAtMs = lines[0]?.atMs;
    if (end !== undefined || hasFailed) {
      const exitCode = end?.reason === 'exit' ? end.code : undefined;
      // Without its start, a run cannot be compared with the time of a backup.
      return isCut || startedAtMs === undefined
        ? undefined
        : { startedAtMs, hasFailed, exitCode, output: summarizeOutput(lines) };
    }
  }
  return undefined;
}
