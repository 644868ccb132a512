import { parseGoDuration } from '../shared/duration.js';
import { ConfigError } from './errors.js';
import type { Values } from './values.js';

/** The history that automatic compaction keeps. */
export type AutoCompaction =
  | { readonly mode: 'periodic'; readonly periodMs: number }
  | { readonly mode: 'revision'; readonly revisions: number };

const hourMs = 3_600_000;

/**
 * Reads the mode and the retention as etcd does. A plain number means hours or revisions. In revision mode,
 * etcd reads a duration as a number of nanoseconds. That is never intended, so it is refused here.
 * @returns undefined if automatic compaction is off
 * @throws ConfigError
 */
export function parseAutoCompaction(values: Values): AutoCompaction | undefined {
  const mode = values.choice('auto-compaction-mode');
  const { source, text } = values.setting('auto-compaction-retention');
  const plain = /^\+?\d+$/.test(text) ? Number(text) : undefined;
  if (mode === 'revision') {
    if (plain === undefined || !Number.isSafeInteger(plain)) {
      throw new ConfigError(`${source} must be a number of revisions such as 1000, not "${text}"`);
    }
    return plain === 0 ? undefined : { mode, revisions: plain };
  }
  const periodMs = plain === undefined ? parseGoDuration(text) : plain * hourMs;
  if (periodMs === undefined || periodMs < 0 || !Number.isFinite(periodMs)) {
    throw new ConfigError(
      `${source} must be a duration such as 5m or 1h, or a number of hours, not "${text}"`,
    );
  }
  return periodMs === 0 ? undefined : { mode, periodMs };
}
