import type { Clock } from '../../ports/clock.js';
import { Turns } from '../../ports/turns.js';
import type { Backend } from '../../storage/backend/types.js';
import { openStores } from '../open/open-state.js';
import { EntryReplay } from '../replay/replay.js';
import type { StoppedEtcd } from './stopped-etcd.js';

export interface ReplayOptions {
  readonly clock: Clock;
  readonly bcryptCost: number;
  readonly signal: AbortSignal;
}

const maxFragmentBytes = 2 << 20;
const bytesPerCommit = 8 << 20;

/**
 * Applies the entries of etcd's WAL that its database lacks, as etcd does when it starts.
 * @param backend has what is in the database
 * @returns the number of those entries
 */
export async function replayInto(
  backend: Backend,
  { log, stored }: StoppedEtcd,
  { clock, bcryptCost, signal }: ReplayOptions,
): Promise<number> {
  const missing = log.entries.filter(({ index }) => index > stored);
  if (missing.length === 0) {
    return 0;
  }
  const before = log.entries.find(({ index }) => index === stored);
  backend.setConsistent({ index: stored, term: before?.term ?? 0 });
  const turns = new Turns(clock, setImmediate);
  const state = openStores(backend, { turns, maxFragmentBytes });
  try {
    const replay = new EntryReplay(state, bcryptCost);
    let gatheredBytes = 0;
    for (const entry of missing) {
      signal.throwIfAborted();
      replay.apply(entry);
      gatheredBytes += entry.data.length;
      if (gatheredBytes >= bytesPerCommit) {
        gatheredBytes = 0;
        await backend.commit();
      }
    }
  } finally {
    state.watches.close();
    await state.store.close();
  }
  return missing.length;
}
