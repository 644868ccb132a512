import type { Event } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { formatCount, secondMs } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { ReplayPlan } from '../../keyspace/history/replay/plan-replay.js';
import { type Hole, replayRevisions, toPrefixRanges } from '../../keyspace/history/replay-revisions.js';
import { toCountedChange } from '../../keyspace/watch/count-change.js';
import { findWriterOfChange } from '../../keyspace/watch/incremental-filter.js';
import { wholeBytesMax } from '../../keyspace/watch/log-entry.js';
import { toLoggedChange } from '../../keyspace/watch/logged-change.js';
import type { RateTable } from '../../keyspace/watch/rates.js';
import { createRates, type RateOptions } from './top-options.js';

interface CountRequest extends RateOptions {
  readonly plan: ReplayPlan;
  readonly prefix: Uint8Array;
}

/**
 * Counts past changes. All are counted for one second, so that the table's rates are totals. `isComplete` is false if
 * etcd did not confirm that it has sent all changes.
 */
export async function countChanges(
  client: EtcdClient,
  { prefix, plan, ...options }: CountRequest,
  signal: AbortSignal,
  onProgress?: (text: string) => void,
): Promise<{
  readonly totals: RateTable;
  readonly holes: readonly Hole[];
  readonly isComplete: boolean;
  readonly after: number;
}> {
  const { by } = options;
  const request = { ranges: toPrefixRanges(fromBytes(prefix)), prevKv: by === 'writer' };
  const { collector, isComplete, after } = await replayRevisions(plan, request, { client, signal }, () => {
    const rates = createRates(options, 0);
    const holes: Hole[] = [];
    const addEvents = (events: readonly Event[], reached: number): void => {
      onProgress?.(`counting: ${formatCount(plan.newest - reached, 'revision')} left`);
      for (const change of events.flatMap((event) => toLoggedChange(event, 0, wholeBytesMax) ?? [])) {
        rates.count(toCountedChange(change, by === 'writer' ? findWriterOfChange(change) : undefined));
      }
    };
    return { rates, holes, addEvents, addHole: (hole: Hole) => holes.push(hole) };
  });
  return { totals: collector.rates.buildTable(1, secondMs), holes: collector.holes, isComplete, after };
}
