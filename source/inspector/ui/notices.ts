import type { ConnectionState } from '../../etcd/client/api.js';

/** A message to the user. */
export interface Notice {
  readonly tone: 'ok' | 'warning' | 'critical';
  readonly text: string;
  /** When it appeared, in wall milliseconds. */
  readonly sinceMs: number;
  /** True if a finding says the same. */
  readonly isFinding?: boolean;
}

/** The maximum number of notices that are kept. The latest notices stay. */
export const noticesMax = 200;

/** Adds a notice at the end, so that the oldest is first. */
export function withNotice(notices: readonly Notice[], notice: Notice): readonly Notice[] {
  return [...notices, notice].slice(-noticesMax);
}

/** The notice for a lost or restored connection; undefined if neither happened. */
export function createConnectionNotice(
  before: ConnectionState,
  after: ConnectionState,
  nowMs: number,
): Notice | undefined {
  if (after.kind === 'down' && before.kind !== 'down') {
    return { tone: 'critical', text: after.error.message, sinceMs: after.sinceMs };
  }
  if (after.kind === 'ready' && before.kind === 'down') {
    return { tone: 'ok', text: `Connected again to ${after.endpoint}.`, sinceMs: nowMs };
  }
  return undefined;
}
