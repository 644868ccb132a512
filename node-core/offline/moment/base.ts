/** A stored state from which a WAL is replayed. */

import { checkHashInSteps, wrongHash } from '../../formats/checksum/snapshot-hash.js';
import { findRescuedRevision } from '../../formats/membership/rescued-cluster.js';
import { decodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import { decodeRevisionKey } from '../../formats/schema/revision-key.js';
import { Cluster } from '../../storage/membership/cluster.js';
import type { CommittedLog } from '../history/committed-log.js';
import type { DatabaseFile } from '../open/database-file.js';
import { storesTerm } from '../replay/store-position.js';
import { decodeRequest } from '../salvage/log/requests.js';
import { canWrite, findLastPut, listPuts } from './logged-put.js';
import { MomentBackend } from './moment-backend.js';
import type { Pace } from './pace.js';

export interface Base {
  /** Undefined for the beginning of a cluster. */
  readonly file: DatabaseFile | undefined;
  readonly backend: MomentBackend;
  readonly revision: number;
}

export function openBase(file: DatabaseFile | undefined, temporaryDirectory: string): Base {
  const backend = new MomentBackend(temporaryDirectory, file?.database);
  const last = file?.database.findBucket('key')?.lastKey();
  const newest = last === undefined ? 1 : decodeRevisionKey(last).main;
  return { file, backend, revision: Math.max(newest, readCompactRevision(backend)) };
}

/** A restore drops the members, and begins a new WAL whose first entries add the new members. */
export function resetAsRestored({ backend }: Base): void {
  for (const bucket of ['members', 'members_removed'] as const) {
    for (const { key } of [...backend.range(bucket, {})]) {
      backend.delete(bucket, key);
    }
  }
  backend.setConsistent({ index: 0, term: 0 });
}

/** Returns 0 if there was no compaction. */
export const readCompactRevision = (backend: MomentBackend): number =>
  Math.max(
    ...[metaKeys.scheduledCompaction, metaKeys.finishedCompaction].map(
      (key) => decodeCompactRevision(backend.get('meta', key)) ?? 0,
    ),
  );

/** Scans older files until the WAL has this entry. Returns false if it does not reach that far. */
export async function reachBack(log: CommittedLog, index: number, pace: Pace): Promise<boolean> {
  while (log.firstIndex > index && log.extendBack()) {
    await pace.pause('reading the WAL', log.scannedBytes / log.totalBytes);
  }
  return log.firstIndex <= index;
}

/**
 * - `shared`: the last put of the base is in the WAL, before the base's end.
 * - `foreign`: the WAL has other puts there, or another term.
 * - `unknown`: the WAL has no put there to compare.
 */
export type Lineage = 'shared' | 'foreign' | 'unknown';

const entriesAtOnce = 1_000;

/** A restored cluster can have the same ids and indexes as the old cluster. Only matching writes tell them apart. */
export async function findLineage(
  { backend, revision }: Base,
  log: CommittedLog,
  pace: Pace,
): Promise<Lineage> {
  const { index } = backend.consistent;
  const stored = findLastPut(backend, revision);
  if (hasOtherTerm(backend, log)) {
    return 'foreign';
  }
  let hasPuts = false;
  for (let to = index; stored !== undefined && (await reachBack(log, to, pace));) {
    const from = Math.max(log.firstIndex, to - entriesAtOnce);
    for (const entry of log.read(from, to)) {
      const puts = listPuts(decodeRequest(entry));
      if (puts.some((put) => canWrite(put, stored))) {
        return 'shared';
      }
      hasPuts ||= puts.length > 0;
    }
    to = from - 1;
    await pace.pause('comparing a backup with the WAL', 1 - to / index);
  }
  if (hasPuts) {
    return 'foreign';
  }
  // A rescue gives the member a random id, which no other cluster has.
  const { clusterId, memberId } = log.identity;
  return findRescuedRevision(clusterId) !== undefined && listsMember({ backend }, memberId)
    ? 'shared'
    : 'unknown';
}

export const listsMember = ({ backend }: Pick<Base, 'backend'>, memberId: bigint): boolean =>
  new Cluster(backend).members().some(({ id }) => id === memberId);

function hasOtherTerm(backend: MomentBackend, log: CommittedLog): boolean {
  const { index, term } = backend.consistent;
  const isComparable = term > 0 && index >= log.firstIndex && storesTerm(new Cluster(backend));
  return isComparable && [...log.read(index, index)].some((entry) => entry.term !== term);
}

/** Returns a clause about a file that its SHA-256 does not prove complete. */
export async function findHashProblem(file: DatabaseFile, pace: Pace): Promise<string | undefined> {
  const hash = await pace.run('checking the backup', checkHashInSteps(file));
  if (hash === 'right') {
    return undefined;
  }
  return hash === 'wrong'
    ? wrongHash
    : 'is cut off, or was copied from a data directory (it has no SHA-256 at its end)';
}
