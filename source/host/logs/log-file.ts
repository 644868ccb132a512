/** Reads the end of a log file of any size: plain, in the CRI's format, or in Docker's. */

import { posix } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { type HostFiles, listNames, statFile } from '../host-files.js';
import { LineJoiner } from './line-joiner.js';
import { isTraceFrame, isTraceHead, type Log, type LogLine, type LogPart, traceHeads } from './log.js';

/** Enough for some minutes of a busy etcd. */
export const usualBytes = 1024 * 1024;
/** The distance at which the head of a Go trace is still found: about 20,000 goroutines. */
const traceBytesMax = 48 * 1024 * 1024;
/** A file of nothing but line ends must not cost more than a real log. */
const linesMax = 20_000;

type Lines = Pick<LogPart, 'lines' | 'isCut'>;

/** Reads about `bytes` of a file's end. If that is inside a Go trace, it reads around the trace's head instead. */
export async function readLogFile(host: HostFiles, path: string, bytes = usualBytes): Promise<Log> {
  try {
    const end = await readWithRotated(host, path, bytes);
    const { lines, isCut } = unwrapLines(end, end.length >= bytes);
    const isLost = isCut && lacksTraceHead(lines);
    const head = isLost ? cutAtTraceHead(await readWithRotated(host, path, traceBytesMax), bytes) : undefined;
    return { parts: [{ source: path, ...(head ?? { lines, isCut }) }] };
  } catch (error) {
    return reportFailure(path, error);
  }
}

/** The wall time of a file's last change; 0 if it cannot be read. */
export const readWriteTime = (host: HostFiles, path: string): Promise<number> =>
  statFile(host, path).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );

export const reportFailure = (path: string, error: unknown): Log => ({
  parts: [],
  problem: describeFailure(path, error),
  ...(errorCode(error) !== 'ENOENT' && { hasUnread: true }),
});

export function describeFailure(path: string, error: unknown): string {
  const code = errorCode(error);
  if (code === 'EACCES' || code === 'EPERM') {
    return `this user may not read ${path}: run with sudo`;
  }
  return code === 'ENOENT' ? `${path} does not exist` : `${path} cannot be read (${code ?? 'unknown error'})`;
}

/** The kubelet rotates `0.log` to `0.log.20261226-120000`, and logrotate to `.1`. Both compress only older files. */
async function readWithRotated(host: HostFiles, path: string, bytes: number): Promise<Buffer> {
  const end = await host.readEnd(path, bytes);
  const { dir, base } = posix.parse(path);
  const rotated = (end.length < bytes ? await listNames(host, dir) : []).findLast(
    (name) => name.startsWith(base) && /^\.(?:1|\d{8}-\d{6})$/u.test(name.slice(base.length)),
  );
  if (rotated === undefined) {
    return end;
  }
  const before = await host.readEnd(`${dir}/${rotated}`, bytes - end.length).catch(() => Buffer.alloc(0));
  return Buffer.concat([before, end]);
}

/** True when the lines end in a trace, and lack its head. A fatal error prints every goroutine, which can take megabytes. */
function lacksTraceHead(lines: readonly LogLine[]): boolean {
  return (
    lines.slice(-100).some(({ text }) => isTraceFrame(text)) && !lines.some(({ text }) => isTraceHead(text))
  );
}

function cutAtTraceHead(end: Buffer, bytes: number): Lines | undefined {
  const head = Math.max(...traceHeads.map((text) => end.lastIndexOf(text)));
  const isCut = head > bytes || end.length >= traceBytesMax;
  const around = end.subarray(Math.max(0, head - bytes), head + 8_192);
  return head < 0 ? undefined : unwrapLines(around, isCut);
}

function unwrapLines(bytes: Buffer, isCut: boolean): Lines {
  const texts = bytes.toString('latin1').split('\n');
  const joiner = new LineJoiner();
  const lines = texts
    .slice(isCut ? 1 : 0)
    .slice(-linesMax)
    .flatMap((raw) => joiner.add(raw) ?? [])
    .filter(({ text }) => text !== '');
  return { lines: [...lines, ...joiner.flush()], isCut: isCut || texts.length > linesMax };
}
