import { realDisk } from '../../ports/real-disk.js';
import type { MemberIdentity } from '../../server/member.js';
import type { MemberState } from '../../server/state.js';
import { EntryReplay } from '../replay/replay.js';
import { storePosition } from '../replay/store-position.js';
import { readEtcdLog } from './etcd-log.js';
import type { LogOptions } from './file-contents.js';

export interface ReplayedLog {
  readonly identity: MemberIdentity;
  /** Entries that the database lacked. */
  readonly replayed: number;
  /**
   * Entries at the end that were not replayed, because the cluster may not have accepted them. An etcd that is
   * started with --force-new-cluster drops them, too.
   */
  readonly uncertain: number;
}

/**
 * Applies the entries of a stopped member's log that its database lacks, as that member will do at its next start.
 * @throws WalCorruptError and others for a log that cannot be read
 */
export async function replayLog(
  places: { readonly member: string; readonly wal: string },
  state: MemberState,
  options: LogOptions | undefined,
): Promise<ReplayedLog> {
  const stored = state.store.applied.index;
  const { identity, entries, uncertain } = await readEtcdLog(realDisk, places, stored, options);
  const missing = entries.filter(({ index }) => index > stored);
  const replay = new EntryReplay(state);
  for (const entry of missing) {
    replay.apply(entry);
  }
  if (missing.length > 0) {
    storePosition(state.backend);
  }
  return { identity, replayed: missing.length, uncertain };
}
