/** Parses a line in the format of zap, capnslog (etcd 3.4), logrus (k3s, k0s, containerd) or klog (Kubernetes). */

import { dayMs } from '../../base/text/quantities.js';
import { type LogLine, parseObject, parseTime, traceHeads } from './log.js';

/** A parsed line of a log. Its text is untrusted and may hold secrets, so only `quoteLine` may show it. */
export interface Entry {
  /** The message and its error, without time, level and package. */
  readonly message: string;
  readonly atMs: number | undefined;
  /** `plain` has no level, such as a line of a trace. `other` is of another program in the same log. */
  readonly kind: 'fatal' | 'logged' | 'plain' | 'systemd' | 'other';
  /** True for the levels of a warning and of an error. */
  readonly isError?: boolean;
  /** The fields of zap, or the `file` of logrus. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** No message that matters is longer. A longer message is cut, so that each search in it is cheap. */
const messageLengthMax = 8_192;

/** Go's package `flag` prints one of these, and then the usage. */
export const flagErrors = [
  'flag provided but not defined: ',
  'flag needs an argument: ',
  'invalid value "',
  'invalid boolean value "',
  'bad flag syntax: ',
];

/** Messages after which a program exits, although their level does not say so. */
const fatalPrefixes = [
  ...traceHeads,
  ...flagErrors,
  'failed to verify flags',
  'error verifying flags, ',
  'failed to start: ',
  'failed to bootstrap; discovery token was already used',
  'member has been registered with discovery service',
  'member with duplicated name has ',
  'server error: the member has been permanently removed',
  'the member has been permanently removed',
  'Refusing to run etcd on unsupported architecture',
  'command failed: ',
  'Failed to run kubelet: ',
  'Failed to parse kubelet flag: ',
  'Failed to load kubelet config file: ',
  'Failed to start ContainerManager: ',
  'containerd: ',
];

export function parseEntry(line: LogLine): Entry {
  const { message, atMs, kind, fields, isError } = parseText(line.text);
  const isFatal = line.isCritical === true || fatalPrefixes.some((words) => message.startsWith(words));
  return {
    message: message.slice(0, messageLengthMax),
    // capnslog has no time zone, and a container's differs from the host's.
    atMs: line.atMs ?? atMs,
    kind: line.isOfSystemd === true ? 'systemd' : isFatal && kind !== 'other' ? 'fatal' : kind,
    ...(fields && { fields }),
    ...(isError && { isError }),
  };
}

function parseText(text: string): Entry {
  const entry = parseZap(text) ?? parseCapnslog(text) ?? parseKlog(text) ?? parseLogrus(text);
  return entry ?? { message: text, atMs: parseRaftTime(text), kind: 'plain' };
}

/** Raft's lines in etcd 3.4 begin like `raft2026/12/26 10:42:07 INFO: `. */
const parseRaftTime = (text: string): number | undefined =>
  text.startsWith('raft') ? parseTime(text.slice(4, 23).replaceAll('/', '-')) : undefined;

const isErrorLevel = (level: unknown): boolean =>
  /^(?:[WE]|warn|warning|error)$/u.test(typeof level === 'string' ? level : '');

const joinError = (message: string, error: unknown): string =>
  typeof error === 'string' && error !== message ? `${message}: ${error}` : message;

function parseZap(text: string): Entry | undefined {
  const fields = parseObject(text) ?? parseZapConsole(text);
  const { level, ts, msg, error } = fields ?? {};
  if (fields === undefined || typeof msg !== 'string') {
    return undefined;
  }
  const kind = level === 'fatal' || level === 'panic' ? 'fatal' : 'logged';
  return { message: joinError(msg, error), atMs: parseTime(ts), kind, fields, isError: isErrorLevel(level) };
}

/** `--log-format=console` separates time, level, logger, caller, message and fields by tabs. */
function parseZapConsole(text: string): Readonly<Record<string, unknown>> | undefined {
  if (!/^\d{4}-\S{15,35}\t[a-z]{4,6}\t/u.test(text)) {
    return undefined;
  }
  const [ts, level, ...rest] = text.split('\t', 6);
  const fields = parseObject(rest.at(-1) ?? '');
  return { ...fields, ts, level, msg: rest.at(fields === undefined ? -1 : -2) };
}

function parseCapnslog(text: string): Entry | undefined {
  const [head, time, level] =
    /^(\d{4}-\d\d-\d\d [\d:.]{8,18}) ([A-Z]) \| (?:[\w/]{1,60}: )?/u.exec(text) ?? [];
  return head === undefined
    ? undefined
    : {
        message: text.slice(head.length),
        atMs: parseTime(time),
        kind: level === 'C' ? 'fatal' : 'logged',
        isError: isErrorLevel(level),
      };
}

/** `E1222 21:26:50.036528   17144 run.go:72] "command failed" err="…" pod="…"` becomes `command failed: … pod="…"`. */
function parseKlog(text: string): Entry | undefined {
  const [head, level, month, day, time] =
    /^([IWEF])(\d\d)(\d\d) ([\d:.]{8,15}) +\d+ \S{1,100}\] /u.exec(text) ?? [];
  if (head === undefined) {
    return undefined;
  }
  const body = text.slice(head.length, messageLengthMax);
  const [whole = '', content, error] = /^"((?:[^"\\]|\\.)*)"(?: err="((?:[^"\\]|\\.)*)")?/u.exec(body) ?? [];
  const message = joinError(unquote(content ?? ''), error && unquote(error)) + body.slice(whole.length);
  // klog writes no year. A day that is still to come belongs to the previous year; time zones differ by less
  // than a day.
  const latest = new Date(Date.now() + dayMs);
  const atMs = [latest.getFullYear(), latest.getFullYear() - 1]
    .map((year) => parseTime(`${year}-${month}-${day} ${time}`))
    .find((each) => each !== undefined && each <= latest.getTime());
  return { message, atMs, kind: level === 'F' ? 'fatal' : 'logged', isError: isErrorLevel(level) };
}

/** klog writes an error that has line ends between `err=<` and `>`. This puts it into the line of its message. */
export function joinLongErrors(lines: readonly LogLine[]): readonly LogLine[] {
  return lines.map((line, index) => {
    const following = line.text.endsWith('" err=<') ? lines.slice(index + 1, index + 10) : [];
    const end = following.findIndex(({ text }) => text.trimStart().startsWith('>'));
    const error = following.slice(0, end < 0 ? undefined : end).map(({ text }) => text.slice(0, 500).trim());
    return following.length === 0
      ? line
      : { ...line, text: line.text.slice(0, -1) + JSON.stringify(error.join(' ')) };
  });
}

/** k0s wraps each line of its components: `time="…" level=info msg="LINE" component=etcd stream=stderr`. */
function parseLogrus(text: string): Entry | undefined {
  const pattern = /^time="([^"]{1,40})" level=(\w{1,10}) msg=(?:"((?:[^"\\]|\\.)*)"?|(\S*))(.*)/u;
  const [, time, level, quoted, bare, rest] = pattern.exec(text.slice(0, 4 * messageLengthMax)) ?? [];
  if (rest === undefined) {
    return undefined;
  }
  const [content, atMs] = [unquote(quoted ?? bare ?? ''), parseTime(time)];
  if (/ stream=std(?:out|err)/u.test(rest)) {
    const inner = / component=etcd(?: |$)/u.test(rest)
      ? (parseZap(content) ?? parseCapnslog(content))
      : undefined;
    const kind = / component=etcd(?: |$)/u.test(rest) ? 'plain' : 'other';
    return { message: content, kind, ...inner, atMs: inner?.atMs ?? atMs };
  }
  const error = / error="((?:[^"\\]|\\.)*)"/u.exec(rest)?.[1];
  const kind = level === 'fatal' || level === 'panic' ? 'fatal' : 'logged';
  const file = / file="?([^\s"]+)/u.exec(rest)?.[1];
  return {
    message: joinError(content, error && unquote(error)),
    atMs,
    kind,
    isError: isErrorLevel(level),
    ...(file && { fields: { file } }),
  };
}

/** Undoes Go's `%q` as far as matching needs it. Other escapes stay visible. */
export const unquote = (text: string): string =>
  text.replace(/\\(["\\t])/gu, (_, character: string) => (character === 't' ? '\t' : character));
