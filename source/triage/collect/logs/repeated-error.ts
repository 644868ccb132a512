import { minuteMs } from '../../../base/text/quantities.js';
import type { Entry } from '../../../host/logs/entry.js';
import { quoteLine } from '../../../host/logs/quote.js';
import type { Run } from '../../../host/logs/runs.js';
import type { RepeatedError } from '../../evidence/logs/evidence.js';

const recentMs = 3 * minuteMs;

/** A port check causes these messages, and triage makes such checks. */
const portCheck = /^(?:rejected connection|http: TLS handshake error).*\b(?:EOF|connection reset by peer)\b/u;

/** etcd logs this as a warning for each slow request, and it names no error. */
const requestStats = 'request stats';

/** Numbers, addresses and ids differ between the repetitions of an error. */
const maskDetails = ({ message }: Entry): string =>
  message.slice(0, 300).replace(/[\da-f]*\d[\w.:-]*/gu, '#');

/** Finds the most frequent warning or error of the last minutes, and quotes its last occurrence. The later error wins a tie. */
export function findRepeatedError(entries: readonly Entry[], nowMs: number): RepeatedError | undefined {
  const errors = entries.filter(
    ({ isError, kind, atMs = 0, message }) =>
      (isError === true || kind === 'fatal') &&
      nowMs - atMs < recentMs &&
      !portCheck.test(message) &&
      message !== requestStats,
  );
  const groups = [...Map.groupBy(errors.toReversed(), maskDetails).values()];
  const [largest = []] = groups.toSorted((one, other) => other.length - one.length);
  return largest[0] && { line: quoteLine(largest[0]), count: largest.length };
}

const lastLinesMax = 5;

/**
 * Lists the last lines of a program that differ in more than their numbers, the oldest first. Raft's elections are left
 * out, because each has several lines.
 */
export function listLastDistinct(entries: readonly Entry[]): readonly Entry[] {
  const lines = entries.filter(
    ({ kind, message, fields }) =>
      kind !== 'systemd' &&
      kind !== 'other' &&
      message.trim() !== '' &&
      fields?.['logger'] !== 'raft' &&
      !portCheck.test(message),
  );
  const groups = [...Map.groupBy(lines.toReversed(), maskDetails).values()];
  return groups
    .slice(0, lastLinesMax)
    .flatMap(([last]) => last ?? [])
    .toReversed();
}

/**
 * Finds the error that best explains a program's state. If the program is down, the fatal line of its last two runs
 * comes first, because a new run logs other errors until it fails in the same way.
 */
export function findRelevantError(
  runs: readonly Run[],
  isDown: boolean,
  nowMs: number,
): RepeatedError | undefined {
  const fatal = isDown ? runs.slice(-2).flatMap((run) => run.fatal ?? []) : [];
  return findRepeatedError(fatal, nowMs) ?? findRepeatedError(runs.at(-1)?.entries ?? [], nowMs);
}
