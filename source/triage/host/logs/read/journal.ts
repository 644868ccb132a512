/** Reads systemd's journal through `journalctl`. */

import { spawn } from 'node:child_process';
import { errorCode } from '../../../../base/files/error-code.js';
import { type HostFiles, listNames } from '../../../../etcd/connect/discovery/host-files.js';
import { beginsInTrace, type Log, type LogLine, parseObject } from './log.js';

const usualLines = 2_000;
const traceLines = 50_000;
const outputBytesMax = 32 * 1024 * 1024;
const usualTimeoutMs = 2_000;

/** Reads the newest lines of a service, with a part for each invocation. `unit` has no `.service`. */
export async function readUnitJournal(
  host: HostFiles,
  unit: string,
  timeoutMs = usualTimeoutMs,
): Promise<Log> {
  const query = { source: `the journal of ${unit}`, match: `--unit=${unit}.service`, timeoutMs };
  const log = await readJournal(host, query, usualLines);
  // The last invocation may have only just begun.
  const [oldest] = log.parts.length <= 2 ? log.parts : [];
  return oldest?.isCut === true && beginsInTrace(oldest.lines) ? readJournal(host, query, traceLines) : log;
}

/** Reads the newest lines of the kernel, also from before a reboot. */
export function readKernelJournal(host: HostFiles, timeoutMs = usualTimeoutMs): Promise<Log> {
  const query = { source: 'the journal of the kernel', match: '_TRANSPORT=kernel', timeoutMs };
  return readJournal(host, query, usualLines);
}

interface Query {
  readonly source: string;
  readonly match: string;
  readonly timeoutMs: number;
}

async function readJournal(
  host: HostFiles,
  { source, match, timeoutMs }: Query,
  lines: number,
): Promise<Log> {
  const journals = await Promise.all(
    ['/run/log/journal', '/var/log/journal'].map((at) => listNames(host, at)),
  );
  if (journals.flat().length === 0) {
    return { parts: [], problem: 'this host has no journal' };
  }
  const root = await host.actualPath('/');
  // Newest first, so that an output which is cut off still has the last run.
  const { output, problem } = await runJournalctl(timeoutMs, [
    ...['--no-pager', '--quiet', '--all', '--reverse', '--output=json'],
    '--output-fields=MESSAGE,PRIORITY,_PID,_SYSTEMD_INVOCATION_ID,INVOCATION_ID',
    `--lines=${lines}`,
    ...(root === '/' ? [] : [`--root=${root}`]),
    match,
  ]);
  const records = output
    .split('\n', lines)
    .map(parseObject)
    .filter((record) => record !== undefined);
  const isCut = records.length >= lines || problem !== undefined;
  const parts = groupByInvocation(records.toReversed()).map((each, index) => ({
    source,
    lines: each,
    isCut: isCut && index === 0,
  }));
  const nothing = `${source} has no lines${process.getuid?.() === 0 ? '' : ' for this user: run with sudo'}`;
  return { parts, problem: parts.length === 0 ? (problem ?? nothing) : undefined };
}

function runJournalctl(
  timeoutMs: number,
  args: readonly string[],
): Promise<{ output: string; problem: string | undefined }> {
  return new Promise((resolve) => {
    const env = { ...process.env, SYSTEMD_COLORS: '0' };
    const child = spawn('journalctl', args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
    const chunks: Buffer[] = [];
    let bytes = 0;
    // It does not wait for the exit: a process that reads a dead disk survives SIGKILL.
    const finish = (problem?: string): void => {
      clearTimeout(timer);
      child.kill('SIGKILL');
      child.stdout.destroy();
      child.unref();
      resolve({ output: Buffer.concat(chunks.splice(0)).toString(), problem });
    };
    const timer = setTimeout(finish, timeoutMs, 'journalctl did not respond in time');
    child.stdout.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > outputBytesMax) {
        finish('the lines of the journal are too long');
      }
    });
    child.on('error', (error) =>
      finish(errorCode(error) === 'ENOENT' ? 'journalctl is not installed' : 'journalctl cannot be run'),
    );
    child.on('close', (code) => finish(code === 0 ? undefined : `journalctl failed with exit code ${code}`));
  });
}

type JournalRecord = Readonly<Record<string, unknown>>;

/** journald cannot look up the invocation of a process that has already ended. Such lines stay with the current one. */
function groupByInvocation(records: readonly JournalRecord[]): readonly LogLine[][] {
  const groups = new Map<string, LogLine[]>();
  const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
  let current: string | undefined;
  for (const record of records) {
    current = textOf(record['INVOCATION_ID'] ?? record['_SYSTEMD_INVOCATION_ID']) ?? current;
    const key = `${textOf(record['_BOOT_ID'])} ${current}`;
    const lines = groups.get(key) ?? [];
    groups.set(key, lines);
    lines.push(toLine(record));
  }
  return [...groups.values()];
}

function toLine({ MESSAGE: message, PRIORITY, _PID, __REALTIME_TIMESTAMP: time }: JournalRecord): LogLine {
  // A message with a control character, or that is not UTF-8, is an array of bytes.
  const bytes = Array.isArray(message) ? message.filter((byte) => typeof byte === 'number') : [];
  const text = typeof message === 'string' ? message : Buffer.from(bytes).toString();
  return {
    text: text.trimEnd(),
    atMs: typeof time === 'string' && /^\d{1,17}$/u.test(time) ? Math.floor(Number(time) / 1000) : undefined,
    isCritical: PRIORITY === '2',
    isOfSystemd: _PID === '1',
  };
}
