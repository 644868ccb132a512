/** Reads what a data directory or a snapshot holds. */

import type { LogOptions } from '../../../node-core/offline/open/file-contents.js';
import type { Salvage, SalvageOptions } from '../../../node-core/offline/open/salvage.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import { countKeys, everyKey, withServedData } from '../../local/served-data.js';
import type { DataDirectories } from './swap.js';

export interface DataFacts {
  readonly revision: number;
  readonly keys: number;
  readonly isOfKubernetes: boolean;
  /** Wall time in milliseconds. A copy may have the time of the copying. */
  readonly writtenMs: number;
  readonly members: readonly KnownMember[];
  /** The first keys with their values. */
  readonly sample: readonly KeyValue[];
  /** Undefined for sound data. */
  readonly salvage: Salvage | undefined;
}

const sampleSize = 50;

/** All of the log counts: an entry that was not known to be committed here may have been acknowledged by the leader. */
export const wholeLogOf = ({ wal }: DataDirectories, salvage?: SalvageOptions): LogOptions => ({
  directory: wal,
  includesUncertain: true,
  salvage,
});

/** @throws Error with a sentence that says why the data cannot be read */
export function readDataFacts(path: string, log: LogOptions, task: Task): Promise<DataFacts> {
  return withServedData(path, log, task, async (client, { revision, writtenMs, members, salvage }) => ({
    revision,
    keys: (await countKeys(client, 0, task.signal)).keys,
    isOfKubernetes: (await findObjectsRoot(client, likelyRoots(undefined), task.signal)) !== undefined,
    writtenMs,
    salvage,
    sample: (await client.kv.range({ ...everyKey, limit: sampleSize }, { signal: task.signal })).kvs,
    members: members.map((member) => ({ ...member, id: undefined, clientUrls: [], isLearner: false })),
  }));
}

export const describeData = ({ keys, revision }: Pick<DataFacts, 'keys' | 'revision'>): string =>
  `${formatCount(keys, 'key')} at revision ${formatNumber(revision)}`;
