/** Finds etcd's database in a data directory, and imports the database of a restored snapshot. */

import { join } from 'node:path';
import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import { ConfChange, ConfState, EntryType } from '../../../proto/generated/raftpb.js';
import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import { CorruptDatabaseError } from '../../formats/bbolt/errors.js';
import { readAhead, readFromFile } from '../../formats/bbolt/read-at.js';
import { type Database, openDatabase } from '../../formats/bbolt/reader.js';
import { type ClusterMember, decodeMemberJson } from '../../formats/membership/member-json.js';
import { decodeCounter, metaKeys } from '../../formats/schema/meta.js';
import { isKnownStorageVersion, newestStorageVersion } from '../../formats/schema/storage-version.js';
import { hasWal, readWal } from '../../formats/wal/read.js';
import type { Clock } from '../../ports/clock.js';
import type { Disk } from '../../ports/disk.js';
import { ExpectedError } from '../../shared/expected-error.js';
import { Cluster } from '../membership/cluster.js';
import { OriginHash, saveOrigin } from './data-origin.js';
import { backendName, buildBackend, readImportedTransaction } from './new-backend.js';

export interface EtcdPlaces {
  /** The directory `member` in the data directory. */
  readonly member: string;
  /** The directory of the WAL. */
  readonly wal: string;
  readonly disk: Disk;
}

export interface ImportOptions extends EtcdPlaces {
  readonly clock: Clock;
  /** Stops the import. The next start begins it again. */
  readonly signal: AbortSignal;
  /** Called regularly with the number of copied entries. */
  readonly onProgress: (entries: number) => void;
}

/** etcd's database in a data directory, as this server sees it. */
export type EtcdDatabase =
  | { readonly kind: 'absent' }
  /** The backend has everything that is in it. */
  | { readonly kind: 'imported' }
  /** A restore made it, and no server has changed it since. */
  | { readonly kind: 'restored'; readonly cluster: RestoredCluster }
  /** An etcd has run there. */
  | { readonly kind: 'used' };

/** The new cluster that a snapshot was restored for. */
export interface RestoredCluster {
  readonly id: bigint;
  /** The member that the directory is for. */
  readonly memberId: bigint;
  /** Sorted by id. */
  readonly members: readonly ClusterMember[];
}

/** The term of the WAL entries that add the members of a restored cluster. */
const foundingTerm = 1;
/** The WAL of a larger cluster is not read to find out whether the cluster was restored. */
const mostMembers = 100;

/**
 * Inspects the database that etcd has, or a restore has made, in a data directory. It changes nothing.
 * @throws ImportError
 */
export async function inspectEtcdDatabase(places: EtcdPlaces): Promise<EtcdDatabase> {
  const { disk, member } = places;
  return (await hasEtcdDatabase(disk, member))
    ? withEtcdDatabase(places, (database) => inspect(database, places))
    : { kind: 'absent' };
}

/**
 * Copies etcd's database into a new backend if the data directory was restored from a snapshot and never
 * started. The database is not removed, and the WAL stays in etcd's format, so that etcd can still start
 * there later.
 * @throws ImportError if an etcd has run on the directory
 */
export async function importDatabase(options: ImportOptions): Promise<void> {
  const { member, disk } = options;
  if (!(await hasEtcdDatabase(disk, member))) {
    return;
  }
  await withEtcdDatabase(options, async (database) => {
    const found = await inspect(database, options);
    if (found.kind === 'used') {
      throw new ImportError(
        `${member} has the data of an etcd: take it over with etcdscope node --take-over`,
      );
    }
    if (found.kind === 'restored') {
      const { members } = found.cluster;
      const origin = new OriginHash();
      const onEntry = (entry: DatabaseEntry) => origin.add(entry);
      await buildBackend({ ...options, onEntry }, database, async (backend) => {
        const cluster = new Cluster(backend);
        for (const founder of members) {
          cluster.add(founder);
        }
        cluster.setConfState(ConfState.create({ voters: members.map(({ id }) => id) }));
        backend.setConsistent({ index: members.length, term: foundingTerm });
        await saveOrigin(disk, member, origin.finish());
      });
    }
  });
}

/** Opens etcd's database. @throws ImportError if it is damaged */
export async function withEtcdDatabase<T>(
  { disk, member }: Pick<EtcdPlaces, 'disk' | 'member'>,
  use: (database: Database) => Promise<T>,
): Promise<T> {
  const path = findEtcdDatabase(member);
  const file = await disk.open(path, 'read');
  try {
    return await use(await openDatabase(readAhead(await readFromFile(file))));
  } catch (error) {
    throw error instanceof CorruptDatabaseError ? new ImportError(`${path}: ${error.message}`) : error;
  } finally {
    await file.close();
  }
}

/** The path of etcd's database, whether there is one or not. */
export function findEtcdDatabase(member: string): string {
  return join(member, 'snap', 'db');
}

/**
 * Empties etcd's database. Call it before the WAL is shortened: after that, the database lacks entries that
 * the WAL no longer has, and etcd must not start on it. The file stays, because its lock keeps etcd away
 * meanwhile.
 */
export async function dropEtcdDatabase(disk: Disk, member: string): Promise<void> {
  if (!(await hasEtcdDatabase(disk, member))) {
    return;
  }
  const file = await disk.open(findEtcdDatabase(member), 'read-write');
  try {
    await file.truncate(0);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** An empty file next to a backend is what `dropEtcdDatabase` leaves. Without a backend, it is damage. */
async function hasEtcdDatabase(disk: Disk, member: string): Promise<boolean> {
  if (!(await disk.list(join(member, 'snap'))).includes('db')) {
    return false;
  }
  const file = await disk.open(findEtcdDatabase(member), 'read');
  try {
    return (await file.size()) > 0 || !(await disk.list(member)).includes(backendName);
  } finally {
    await file.close();
  }
}

/** @throws ImportError for a database of a later version, and for a database without its WAL */
async function inspect(database: Database, { disk, member, wal }: EtcdPlaces): Promise<EtcdDatabase> {
  const meta = await database.findBucket('meta');
  const stored = await meta?.get(metaKeys.storageVersion);
  requireKnownVersion(member, stored === undefined ? undefined : Buffer.from(stored).toString('latin1'));
  const index = decodeCounter(await meta?.get(metaKeys.consistentIndex));
  if ((await disk.list(member)).includes(backendName)) {
    return { kind: (await isUnchanged(database, index, disk, member)) ? 'imported' : 'used' };
  }
  if (!(await hasWal(disk, wal))) {
    throw new ImportError(
      `${member} has a database but no write-ahead log in ${wal}: set --wal-dir to the directory of the log, or restore the snapshot again`,
    );
  }
  const cluster = index > 0 && index <= mostMembers ? await readRestoredCluster(disk, wal, index) : undefined;
  return cluster === undefined ? { kind: 'used' } : { kind: 'restored', cluster };
}

/**
 * Returns false if an etcd has run since the import. An etcd that refused to start may leave a database in which
 * nothing was applied.
 */
async function isUnchanged(database: Database, index: number, disk: Disk, member: string): Promise<boolean> {
  const imported = await readImportedTransaction(disk, member);
  return index === 0 || (imported === undefined ? index === 1 : imported === database.pages.meta.txid);
}

function requireKnownVersion(member: string, version: string | undefined): void {
  if (version !== undefined && !isKnownStorageVersion(version)) {
    throw new ImportError(
      `the database in ${member} has storage version ${JSON.stringify(version.slice(0, 20))}, and this etcdscope ` +
        `knows up to ${newestStorageVersion}: start the etcd of that version on it`,
    );
  }
}

/**
 * Reads the members from the WAL of a restored cluster, which has an entry for each, and nothing else. The
 * database may still have the members of the old cluster, if the snapshot is from etcd 3.4.
 * @param last index of the last entry that the database has
 * @returns undefined if the WAL has other entries
 */
async function readRestoredCluster(
  disk: Disk,
  wal: string,
  last: number,
): Promise<RestoredCluster | undefined> {
  const { entries, metadata, snapshots } = await readWal(disk, wal);
  const isRestored =
    entries.length === last &&
    entries.every(({ type }) => type === EntryType.EntryConfChange) &&
    snapshots.at(-1)?.index === last;
  if (!isRestored) {
    return undefined;
  }
  const { nodeID, clusterID } = Metadata.decode(metadata);
  const members = entries.map(({ data }) =>
    decodeMemberJson(Buffer.from(ConfChange.decode(data).context).toString()),
  );
  return { id: clusterID, memberId: nodeID, members };
}

/** A data directory of etcd that this server must not use. */
export class ImportError extends ExpectedError {
  override readonly name = 'ImportError';
}
