import { spawn } from 'node:child_process';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { readEnvironment } from '../../base/current-run.js';
import { type HostFiles, listNames, oncePerHost } from '../host-files.js';
import { noteGap, scaleTimeout } from '../probe-budget.js';
import { isTraceFrame, isTraceHead, type Log, type LogLine, parseObject } from './log.js';

const usualLines = 2_000;
/** The distance at which the head of a Go trace is still found. */
const linesMax = 50_000;
const outputBytesMax = 32 * 1024 * 1024;
const usualTimeoutMs = 2_000;
const lateProblem = 'journalctl did not respond in time';

const readUnit = (host: HostFiles, unit: string, timeoutMs: number, ...search: readonly string[]) =>
  readJournal(host, `the journal of ${unit}`, [`--unit=${unit}.service`, ...search], timeoutMs);

const readFirst = oncePerHost(async (host, unit: string, timeoutMs: number) => ({
  log: await readUnit(host, unit, timeoutMs),
  timeoutMs,
}));

/**
 * Reads the newest lines of a service, with a part for each invocation. `unit` has no `.service`. A later call
 * reads again only if it has more time than a read that was late.
 */
export async function readUnitJournal(
  host: HostFiles,
  unit: string,
  timeoutMs = usualTimeoutMs,
): Promise<Log> {
  const first = await readFirst(host, unit, timeoutMs);
  return first.log.problem === lateProblem && first.timeoutMs < timeoutMs
    ? readUnit(host, unit, timeoutMs)
    : first.log;
}

/** Reads the last few lines of a service that match a regular expression. */
export const searchUnitJournal = (
  host: HostFiles,
  unit: string,
  timeoutMs: number,
  pattern: string,
): Promise<Log> => readUnit(host, unit, timeoutMs, `--grep=${pattern}`, '--lines=5');

/** Reads the newest lines of a container of Docker or Podman with the log driver `journald`. */
export const readContainerJournal = (host: HostFiles, id: string): Promise<Log> =>
  readJournal(host, 'the journal of the container', [`CONTAINER_ID_FULL=${id}`], usualTimeoutMs);

/** Reads the newest lines of the kernel, also from before a reboot. */
export function readKernelJournal(host: HostFiles, timeoutMs: number): Promise<Log> {
  return readJournal(host, 'the journal of the kernel', ['_TRANSPORT=kernel'], timeoutMs);
}

async function readJournal(
  host: HostFiles,
  source: string,
  match: readonly string[],
  timeoutMs: number,
): Promise<Log> {
  const journals = await Promise.all(
    ['/run/log/journal', '/var/log/journal'].map((at) => listNames(host, at)),
  );
  if (journals.flat().length === 0) {
    return { parts: [], problem: 'this host has no journal' };
  }
  const root = await host.actualPath('/');
  const args = [
    ...['--no-pager', '--quiet', '--all', '--reverse', '--output=json'],
    '--output-fields=MESSAGE,PRIORITY,_PID,_SYSTEMD_INVOCATION_ID,INVOCATION_ID',
    `--lines=${linesMax}`,
    ...(root === '/' ? [] : [`--root=${root}`]),
    ...match,
  ];
  const newest = new NewestRecords();
  const problem = await runJournalctl(args, scaleTimeout(timeoutMs), (line) => newest.add(line));
  if (problem === lateProblem) {
    // The newest lines come first, and they usually decide.
    noteGap({ probe: `reading ${source}`, hides: 'host', isTentative: newest.records.length > 0 });
  }
  const isCut = newest.isFull || problem !== undefined;
  const parts = groupByInvocation(newest.records.toReversed()).map((records, index) => ({
    source,
    lines: records.map(toLine),
    ...(typeof records[0]?.['_BOOT_ID'] === 'string' && { bootId: records[0]['_BOOT_ID'] }),
    isCut: isCut && index === 0,
  }));
  const nothing = `${source} has no lines${process.getuid?.() === 0 ? '' : ' for this user: run with sudo'}`;
  return { parts, problem: problem ?? (parts.length === 0 ? nothing : undefined) };
}

/** Collects records, the newest first: the usual number, or as many as reach beyond the head of the last Go trace. */
class NewestRecords {
  readonly records: JournalRecord[] = [];
  #wanted = usualLines;
  #hasTraceHead = false;

  get isFull(): boolean {
    return this.records.length >= this.#wanted;
  }

  /** Returns true when no more are wanted. */
  add(line: string): boolean {
    const record = parseObject(line);
    if (record !== undefined) {
      this.records.push(record);
      const text = typeof record['MESSAGE'] === 'string' ? record['MESSAGE'] : '';
      this.#hasTraceHead ||= isTraceHead(text);
      if (!this.#hasTraceHead && isTraceFrame(text)) {
        this.#wanted = Math.min(linesMax, Math.max(this.#wanted, this.records.length + 200));
      }
    }
    return this.isFull;
  }
}

/** Passes each line of the output to `take`, until that returns true. Resolves with the problem, if there was one. */
function runJournalctl(
  args: readonly string[],
  timeoutMs: number,
  take: (line: string) => boolean,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const env = { ...readEnvironment(), SYSTEMD_COLORS: '0' };
    const child = spawn('journalctl', args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
    // It does not wait for the exit: a process that reads a dead disk survives SIGKILL.
    const finish = (problem?: string): void => {
      clearTimeout(timer);
      child.kill('SIGKILL');
      child.stdout.destroy();
      child.unref();
      resolve(problem);
    };
    const timer = setTimeout(finish, timeoutMs, lateProblem);
    let [rest, length] = ['', 0];
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = chunk.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? '';
      length += chunk.length;
      if (lines.some(take)) {
        finish();
      } else if (length > outputBytesMax) {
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

/**
 * journald cannot look up the invocation of a process that has already ended. Such lines stay with the
 * current invocation.
 */
function groupByInvocation(records: readonly JournalRecord[]): readonly JournalRecord[][] {
  const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
  let current: string | undefined;
  const groups = Map.groupBy(records, (record) => {
    current = textOf(record['INVOCATION_ID'] ?? record['_SYSTEMD_INVOCATION_ID']) ?? current;
    return `${textOf(record['_BOOT_ID'])} ${current}`;
  });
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
