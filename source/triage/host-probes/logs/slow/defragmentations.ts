import { parseGoDuration } from '../../../../../node-core/shared/duration.js';
import type { Entry } from '../../../../host/logs/entry.js';
import type { Defragmentation } from '../../../etcd/log-evidence.js';

/** etcd 3.4 with zap logs the second message. */
const endMessages = ['finished defragmenting directory', 'defragmented'];

/** Lists the defragmentations that have finished, the oldest first. */
export function listDefragmentations(entries: readonly Entry[]): readonly Defragmentation[] {
  const found: Defragmentation[] = [];
  // capnslog has no duration, but a line at each end.
  let startMs: number | undefined;
  for (const { message, fields, atMs = 0 } of entries) {
    const took = fields?.['took'];
    if (endMessages.includes(message) && typeof took === 'string') {
      found.push({ endMs: atMs, tookMs: parseGoDuration(took.slice(0, 40)) ?? 0 });
    } else if (message === 'starting to defragment the storage backend...') {
      startMs = atMs;
    } else if (message === 'finished defragmenting the storage backend' && startMs !== undefined) {
      found.push({ endMs: atMs, tookMs: atMs - startMs });
      startMs = undefined;
    }
  }
  return found.filter(({ tookMs }) => tookMs > 0 && tookMs < 1e9);
}
