/** The cells that `history`, `kube history` and the inspector show of a revision. */

import { safeText } from '../../base/text/safe-text.js';
import { bypassWords } from './timeline/bypass-user.js';
import { formatDatedTime } from './timeline/time-bounds.js';

export interface HistoryRow {
  readonly revision: number;
  /** The last known time before the change. */
  readonly writtenAfterMs?: number | undefined;
  /** A summary of what this revision changed. It quotes values. */
  readonly change: string;
  /** The client that bypassed the API server to write it, if the WAL names the client. */
  readonly bypassUser?: string | undefined;
}

export const formatRowTime = ({ writtenAfterMs }: HistoryRow, nowMs: number): string =>
  writtenAfterMs === undefined ? 'unknown' : `>${formatDatedTime(writtenAfterMs, nowMs)}`;

export const formatRowChange = ({ change, bypassUser }: HistoryRow): string =>
  (bypassUser === undefined ? '' : `${bypassWords}, by ${bypassUser}: `) + safeText(change);
