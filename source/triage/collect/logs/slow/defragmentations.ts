import { parseGoDuration } from '../../../../../node-core/shared/duration.js';
import type { Entry } from '../../../../host/logs/entry.js';
import type { Defragmentation } from '../../../evidence/logs/evidence.js';

/** etcd 3.4 with zap logs the second message. */
const endMessages = ['finished defragmenting directory', 'defragmented'];
const capnslogStart = 'starting to defragment the storage backend...';
const capnslogEnd = 'finished defragmenting the storage backend';

/** Returns the start time of a defragmentation that has neither finished nor failed in these lines of one run. */
export function findOpenDefragmentation(entries: readonly Entry[]): number | undefined {
  const isStart = ({ message }: Entry): boolean => message === 'defragmenting' || message === capnslogStart;
  const isEnd = ({ message }: Entry): boolean =>
    endMessages.includes(message) || message === capnslogEnd || message.startsWith('failed to defragment');
  const last = entries.findLast((entry) => isStart(entry) || isEnd(entry));
  return last !== undefined && isStart(last) ? last.atMs : undefined;
}

/** Lists the defragmentations that have finished, the oldest first. */
export function listDefragmentations(entries: readonly Entry[]): readonly Defragmentation[] {
  const found: Defragmentation[] = [];
  // capnslog has no duration, but a line at each end.
  let startMs: number | undefined;
  for (const { message, fields, atMs = 0 } of entries) {
    const took = fields?.['took'];
    if (endMessages.includes(message) && typeof took === 'string') {
      found.push({ endMs: atMs, tookMs: parseGoDuration(took.slice(0, 40)) ?? 0 });
    } else if (message === capnslogStart) {
      startMs = atMs;
    } else if (message === capnslogEnd && startMs !== undefined) {
      found.push({ endMs: atMs, tookMs: atMs - startMs });
      startMs = undefined;
    }
  }
  return found.filter(({ tookMs }) => tookMs > 0 && tookMs < 1e9);
}
