import { formatNumber } from '../../base/text/quantities.js';
import type { WatchMessage } from '../../etcd/client/api.js';

export function describeHole({
  fromRevision,
  toRevision,
  reason,
}: Extract<WatchMessage, { kind: 'hole' }>): string {
  const span = `revisions ${formatNumber(fromRevision)} to ${formatNumber(toRevision)}`;
  return `missing: ${span} were compacted before they could be read${reason === undefined ? '' : `. ${reason}`}`;
}
