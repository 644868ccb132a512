/** Formats a line of a log for a row. A line of JSON becomes its level, its message and its fields. */

import { cutEnd } from '../../../base/text/cells.js';
import { safeLogText } from '../../../host/logs/follow/pod-follower.js';
import { parseTime } from '../../../host/logs/log.js';
import type { ShownLogLine } from '../logs.js';

const lineLengthMax = 1_000;
/** A longer line is shown as it is. */
const parsedLengthMax = 16_384;

function formatLogText(text: string): string {
  // A copy, because a slice would keep all of a long line in memory.
  const start = Buffer.from(text.slice(0, 2 * lineLengthMax)).toString();
  return cutEnd(safeLogText(start).replaceAll('\t', '  '), lineLengthMax);
}

/** The names that zap, klog, logrus, slog, zerolog, pino and ECS use. */
const names = {
  message: ['msg', 'message'],
  level: ['level', 'severity', 'log.level'],
  time: ['ts', 'time', 'timestamp', '@timestamp'],
  error: ['error', 'err'],
};

/** A number would round a 64-bit id. */
const keepDigits = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  Number.isInteger(value) && !Number.isSafeInteger(value) ? (context?.source ?? value) : value;

function formatField(name: string, value: unknown): string {
  return `${name}=${typeof value === 'string' && /^[^\s"]+$/u.test(value) ? value : JSON.stringify(value)}`;
}

type LogText = Pick<ShownLogLine, 'text' | 'atMs' | 'entry'>;

/** @throws if the text is no JSON, or is nested too deeply */
function parseJsonLine(text: string, envelopeMs: number | undefined): Omit<LogText, 'text'> | undefined {
  const object: Record<string, unknown> = JSON.parse(text, /\d{16}/u.test(text) ? keepDigits : undefined);
  const [message, level, error] = [names.message, names.level, names.error].map((some) =>
    some.find((name) => typeof object[name] === 'string'),
  );
  if (message === undefined) {
    return undefined;
  }
  const time = names.time.find((name) => name in object);
  const atMs = envelopeMs ?? parseTime(object[time ?? '']);
  const leftOut = [message, level, 'caller', 'stacktrace', atMs === undefined ? undefined : time];
  const fields = Object.keys(object)
    .filter((name) => !leftOut.includes(name))
    .toSorted((one, other) => Number(other === error) - Number(one === error))
    .map((name) => formatField(name, object[name]));
  const entry = {
    level: level === undefined ? '' : cutEnd(formatLogText(String(object[level])).toLowerCase(), 8),
    message: formatLogText(String(object[message]).trimEnd()),
    fields: formatLogText(fields.join(' ')),
  };
  return { atMs, entry };
}

/** @param atMs the time in the envelope of the container runtime or the journal */
export function readLogText(text: string, atMs: number | undefined): LogText {
  const raw = { text: formatLogText(text), atMs };
  try {
    return text.startsWith('{') && text.length <= parsedLengthMax
      ? { ...raw, ...parseJsonLine(text, atMs) }
      : raw;
  } catch {
    return raw;
  }
}
