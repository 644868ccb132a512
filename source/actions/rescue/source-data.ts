import type { FileContents, LogOptions } from '../../../node-core/offline/open/file-contents.js';
import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import { countKeys } from '../../local/served-data.js';
import type { DataDirectories } from './swap.js';

export interface DataFacts {
  readonly revision: number;
  readonly keys: number;
  /** The size of the database that is served. */
  readonly bytes: number;
  /** Wall time in milliseconds. A copy may have the time of the copying. */
  readonly writtenMs: number;
  readonly members: readonly KnownMember[];
  readonly isAuthEnabled?: boolean | undefined;
  /** Undefined for sound data. */
  readonly salvage: Salvage | undefined;
}

/** All of the WAL counts: an entry that was not known to be committed here may have been acknowledged by the leader. */
export const wholeLogOf = ({ wal }: DataDirectories): LogOptions => ({
  directory: wal,
  includesUncertain: true,
});

export async function describeServed(
  client: EtcdClient,
  { revision, writtenMs, members, salvage, isAuthEnabled }: FileContents,
  signal: AbortSignal,
): Promise<DataFacts> {
  return {
    revision,
    keys: (await countKeys(client, 0, signal)).keys,
    bytes: (await client.maintenance.status({ signal })).dbSize,
    writtenMs,
    salvage,
    isAuthEnabled,
    members: members.map((member) => ({ ...member, id: undefined, clientUrls: [], isLearner: false })),
  };
}

export const describeData = ({ keys, revision }: Pick<DataFacts, 'keys' | 'revision'>): string =>
  `${formatCount(keys, 'key')} at revision ${formatNumber(revision)}`;
