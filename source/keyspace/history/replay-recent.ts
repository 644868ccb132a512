import type { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import { isInRanges, type KeyRanges, type RevisionSpan, replayRevisions } from './replay-revisions.js';

interface RecentRequest extends RevisionSpan {
  readonly ranges: KeyRanges;
  /** The replay leaves out older revisions to stay near this size, and near this number of changes. */
  readonly bytesMax: number;
  readonly changesMax: number;
  /** The most revisions of unknown size that one attempt adds. */
  readonly stepMax?: number;
  /** The revisions of the first attempt, if their size is known to be harmless. */
  readonly firstRevisions?: number | undefined;
}

interface RecentPorts {
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
  readonly onProgress?: (revisionsLeft: number) => void;
}

interface ChangeTally {
  add(key: ByteString, kv: KeyValue, type: Event['type']): void;
}

interface Replayed<Tally> {
  /** Has the changes after the revision `after`. */
  readonly tally: Tally;
  readonly after: number;
  readonly bytes: number;
  readonly changes: number;
  /** False if the replay ended in silence, as it does on an old etcd for a user who may not read all keys. */
  readonly isComplete: boolean;
}

const usualFirstRevisions = 16;
const growth = 8;
const eventOverheadBytes = 50;

export const sizeOf = ({ key, value }: KeyValue): number => key.length + value.length;

/**
 * Replays the newest revisions of a span. A watch has no limit in bytes, and etcd loads all revisions from the start of
 * a watch at once. So the replay begins with a few revisions, and starts again further back while they are small. If a
 * longer replay fails, the result is the replay before it.
 * @throws EtcdError
 */
export async function replayRecent<Tally extends ChangeTally>(
  request: RecentRequest,
  ports: RecentPorts,
  createTally: () => Tally,
): Promise<Replayed<Tally>> {
  const { after, newest, bytesMax, changesMax, stepMax = Number.POSITIVE_INFINITY } = request;
  const { firstRevisions = usualFirstRevisions } = request;
  const all = newest - after;
  const replayLast = (count: number) => replaySpan({ ...request, after: newest - count }, ports, createTally);
  const extend = async (replayed: Replayed<Tally>): Promise<Replayed<Tally>> => {
    const count = newest - replayed.after;
    const room = Math.min(bytesMax / Math.max(1, replayed.bytes), changesMax / Math.max(1, replayed.changes));
    const next = Math.min(all, count + stepMax, Math.floor(count * Math.min(growth, room)));
    return count === all || next < Math.min(all, count + stepMax, 2 * count)
      ? replayed
      : replayLast(next).then(extend, (error) =>
          error instanceof EtcdError ? replayed : Promise.reject(error),
        );
  };
  return extend(await replayLast(Number.isFinite(changesMax) ? Math.min(all, firstRevisions) : all));
}

async function replaySpan<Tally extends ChangeTally>(
  { after, newest, ranges }: RecentRequest,
  ports: RecentPorts,
  createTally: () => Tally,
): Promise<Replayed<Tally>> {
  const createCollector = () => ({
    tally: createTally(),
    bytes: 0,
    changes: 0,
    addEvents(events: readonly Event[], reached: number): void {
      this.changes += events.length;
      for (const { kv, type } of events) {
        const key = kv === undefined ? '' : fromBytes(kv.key);
        this.bytes += kv === undefined ? 0 : sizeOf(kv) + eventOverheadBytes;
        if (kv !== undefined && isInRanges(ranges, key)) {
          this.tally.add(key, kv, type);
        }
      }
      ports.onProgress?.(newest - reached);
    },
    addHole(): never {
      throw new EtcdError('compacted', 'The history was compacted while it was read; try again.', '');
    },
  });
  const replay = (watched: KeyRanges) =>
    replayRevisions({ after, newest, ranges: watched }, ports, createCollector);
  // etcd loads the changes of other keys too, so they count towards the limit if the user may read them.
  const whole = await replay({ prefixes: [''], keys: [] }).catch((error) =>
    !ranges.prefixes.includes('') && isDenied(error) ? undefined : Promise.reject(error),
  );
  if (whole?.isComplete === false) {
    throw new EtcdError(
      'timeout',
      'etcd did not send its history in time; try a longer --command-timeout.',
      '',
    );
  }
  const { collector, isComplete } = whole ?? (await replay(ranges));
  const { tally, bytes, changes } = collector;
  return { tally, bytes, changes, after, isComplete };
}
