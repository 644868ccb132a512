import type { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { ReplayPlan } from './replay/plan-replay.js';
import { type KeyRanges, replayRevisions } from './replay-revisions.js';

interface TallyPorts {
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
  readonly onProgress?: (revisionsLeft: number) => void;
}

interface ChangeTally {
  add(key: ByteString, kv: KeyValue, type: Event['type']): void;
}

export const sizeOf = ({ key, value }: KeyValue): number => key.length + value.length;

/**
 * Replays a plan into a tally, which then has the changes after the revision `after`.
 * @throws EtcdError, also for a compaction during the replay
 */
export async function tallyChanges<Tally extends ChangeTally>(
  plan: ReplayPlan,
  ranges: KeyRanges,
  ports: TallyPorts,
  createTally: () => Tally,
): Promise<{ readonly tally: Tally; readonly after: number }> {
  const { collector, after, isComplete, isOfAllKeys } = await replayRevisions(
    plan,
    { ranges },
    ports,
    () => ({
      tally: createTally(),
      addEvents(events: readonly Event[], reached: number): void {
        for (const { kv, type } of events) {
          if (kv !== undefined) {
            this.tally.add(fromBytes(kv.key), kv, type);
          }
        }
        ports.onProgress?.(plan.newest - reached);
      },
      addHole(): never {
        throw new EtcdError('compacted', 'The history was compacted while it was read; try again.', '');
      },
    }),
  );
  // On an old etcd, the watches of a user who may not read all keys always end in silence.
  if (!isComplete && isOfAllKeys) {
    throw new EtcdError(
      'timeout',
      'etcd did not send its history in time; try a longer --command-timeout.',
      '',
    );
  }
  return { tally: collector.tally, after };
}
