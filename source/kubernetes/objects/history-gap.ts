import { formatNumber } from '../../base/text/quantities.js';
import type { WatchMessage } from '../../etcd/client/api.js';
import { type Discontinuity, describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';

/** The reason why a watch cannot bring a list up to date. */
export type HistoryGap = Extract<WatchMessage, { kind: 'hole' }> | Discontinuity;

/** Returns a sentence without its full stop, in lower case. */
export function describeHistoryGap(gap: HistoryGap): string {
  return gap.kind === 'hole'
    ? `changes were compacted before they could be read (revisions ${formatNumber(gap.fromRevision)} to ${formatNumber(gap.toRevision)})`
    : describeDiscontinuity(gap);
}
