import { formatCount, secondMs } from '../../base/text/quantities.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import { findIdentifyingValue } from '../../keyspace/watch/changed-object.js';
import { findWriterOfChange } from '../../keyspace/watch/incremental-filter.js';
import { wholeBytesMax } from '../../keyspace/watch/log-entry.js';
import { toLoggedChange } from '../../keyspace/watch/logged-change.js';
import { ChangeRates, type RateTable } from '../../keyspace/watch/rates.js';
import { type ReplayRequest, replayChanges } from './replay-changes.js';
import type { TopOptions } from './top-options.js';

type Hole = Extract<WatchMessage, { kind: 'hole' }>;

/** Counts past changes. All are counted for one second, so that the table's rates are totals. */
export async function countChanges(
  client: EtcdClient,
  { by, sortBy, ...span }: Omit<ReplayRequest, 'prevKv'> & Pick<TopOptions, 'by' | 'sortBy'>,
  signal: AbortSignal,
  onProgress?: (text: string) => void,
): Promise<{ readonly totals: RateTable; readonly holes: readonly Hole[] }> {
  const rates = new ChangeRates(0);
  const holes: Hole[] = [];
  await replayChanges(client, { ...span, prevKv: by === 'writer' }, signal, (message) => {
    if (message.kind === 'hole') {
      holes.push(message);
      return;
    }
    onProgress?.(`counting: ${formatCount(Math.max(0, span.newest - message.revision), 'revision')} left`);
    for (const change of message.events.flatMap((event) => toLoggedChange(event, 0, wholeBytesMax) ?? [])) {
      rates.count({
        key: change.key,
        bytes: change.key.length + (change.size ?? 0),
        writer: by === 'writer' ? findWriterOfChange(change) : undefined,
        value: findIdentifyingValue(change),
        atMs: 0,
      });
    }
  });
  return { totals: rates.buildTable(by, 1, secondMs, sortBy), holes };
}
