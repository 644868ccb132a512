import { join, resolve } from 'node:path';
import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import { ConfState, HardState } from '../../../proto/generated/raftpb.js';
import { type DatabaseEdits, editDatabase } from '../../formats/bbolt/edit.js';
import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import { type ReadAt, readFromFile } from '../../formats/bbolt/read-at.js';
import { type Database, openDatabase } from '../../formats/bbolt/reader.js';
import { type ClusterMember, encodeMemberJson } from '../../formats/membership/member-json.js';
import { encodeRaftSnapshot, raftSnapshotName, type SnapshotPlace } from '../../formats/raft-snapshot.js';
import { encodeCompactRevision, encodeCounter, metaKeys } from '../../formats/schema/meta.js';
import { encodeRevisionKey } from '../../formats/schema/revision-key.js';
import { isKnownStorageVersion, newestStorageVersion } from '../../formats/schema/storage-version.js';
import { createWal } from '../../formats/wal/open.js';
import type { Disk } from '../../ports/disk.js';
import { writeFile } from '../../ports/write-file.js';
import { foundingEntries, foundingTerm } from '../../server/proposals/raft-log.js';
import { awaitAll } from '../../shared/await-all.js';
import { encodeConfStateJson } from '../../storage/membership/conf-state-json.js';
import type { FoundingCluster } from '../../storage/membership/founding-cluster.js';
import { formatId } from '../../storage/membership/member-id.js';
import { type Claim, claimDirectory, undoAfterKill } from './claim-directory.js';
import { copyDatabase } from './copy-database.js';
import type { SoundSnapshot } from './early-check.js';
import { RestoreError } from './errors.js';
import { type Contents, readContents } from './read-contents.js';

/** A database that this program has just written. */
export interface SavedDatabase {
  readonly path: string;
  readonly keys: number;
}

export interface RestoreOptions {
  /** The snapshot's database, without the hash at its end. */
  readonly database: ReadAt;
  /** Gets the SHA-256 of the database, and throws if it is wrong. If absent, no hash is checked. */
  readonly checkHash?: ((sha256: Uint8Array) => void) | undefined;
  /** The file of `database`, on the disk of the data directory. It is moved there in place of a copy. */
  readonly saved?: SavedDatabase | undefined;
  /** The result of `checkEarly` for the same snapshot. */
  readonly earlyCheck?: Promise<SoundSnapshot | undefined> | undefined;
  /** Must not exist, or be empty. */
  readonly dataDirectory: string;
  /**
   * A separate directory for the WAL, which must not exist or be empty. Undefined if the WAL goes into the
   * data directory.
   */
  readonly walDirectory?: string | undefined;
  /** The new cluster. Restore the same snapshot with the same cluster once for each member. */
  readonly cluster: FoundingCluster;
  /** The member that will use the directory. */
  readonly memberId: bigint;
  /**
   * Raises the revision by this number, and marks all older revisions as compacted, for watchers that have
   * seen revisions after the snapshot. 0 changes nothing.
   */
  readonly bumpRevision: number;
  /** True to turn authentication off, for a trial by somebody who does not know the passwords. */
  readonly withoutAuth?: boolean | undefined;
  readonly disk: Disk;
  /** Stops the restore, and removes what it has written. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RestoreProgress) => void;
}

export type RestoreProgress =
  | { readonly step: 'copying'; readonly bytes: number }
  | { readonly step: 'reading'; readonly entries: number };

export interface Restored {
  /** An absolute path. */
  readonly dataDirectory: string;
  readonly revision: number;
  readonly keys: number;
  readonly leases: number;
  readonly alarms: number;
}

const noValue = new Uint8Array(0);

/**
 * Creates etcd's data directory from a snapshot, as `etcdutl snapshot restore` does. It has the database with
 * the new members, a WAL that begins with them, and a Raft snapshot that connects the two. If the restore
 * fails, nothing remains of it.
 * @throws RestoreError, CorruptDatabaseError, errors of `checkHash`, and errors about invalid changes in the
 * database
 */
export async function restoreDataDirectory(options: RestoreOptions): Promise<Restored> {
  const { disk, dataDirectory, walDirectory } = options;
  requireApart(dataDirectory, walDirectory);
  const claims: Claim[] = [];
  const claim = async (flag: string, path: string) => {
    const claimed = await claimDirectory(flag, path, disk);
    claims.push(claimed);
    return claimed;
  };
  let dismiss: (() => void) | undefined;
  try {
    const data = await claim('--data-dir', dataDirectory);
    const ownWal = walDirectory === undefined ? undefined : await claim('--wal-dir', walDirectory);
    dismiss = undoAfterKill(data, ownWal);
    const member = join(data.temporary, 'member');
    const restored = await fillMember(member, ownWal?.temporary ?? join(member, 'wal'), options);
    options.signal.throwIfAborted();
    for (const name of ownWal === undefined ? [] : await disk.list(ownWal.temporary)) {
      await ownWal?.publish(name);
    }
    // `member` comes last: without it, etcd does not start on an incomplete directory.
    await data.publish('member');
    await Promise.all(claims.map((claimed) => claimed.finish()));
    return { ...restored, dataDirectory: data.path };
  } catch (error) {
    for (const claimed of claims.toReversed()) {
      await claimed.undo();
    }
    throw error;
  } finally {
    dismiss?.();
  }
}

function requireApart(dataDirectory: string, walDirectory: string | undefined): void {
  const data = resolve(dataDirectory);
  const wal = walDirectory === undefined ? undefined : resolve(walDirectory);
  if (wal !== undefined && `${wal}/`.startsWith(`${data}/`)) {
    throw new RestoreError(
      `--wal-dir ${wal} is inside --data-dir ${data}: remove --wal-dir, or choose a directory outside`,
    );
  }
}

async function fillMember(
  member: string,
  walDirectory: string,
  options: RestoreOptions,
): Promise<Omit<Restored, 'dataDirectory'>> {
  const { disk, cluster, bumpRevision } = options;
  const snapshots = join(member, 'snap');
  await disk.makeDirectory(snapshots);
  const place = placeOf(cluster);
  // Check this first, so that a file which is not a database is refused before anything is written.
  await openDatabase(options.database);
  // The disk syncs the WAL while the CPU hashes and checks the database.
  const [contents] = await awaitAll(
    makeDatabase(join(snapshots, 'db'), place, options),
    makeLog(walDirectory, place, options),
  );
  await writeFile(disk, join(snapshots, raftSnapshotName(place)), encodeRaftSnapshot(place, cluster.members));
  for (const directory of [snapshots, walDirectory, member]) {
    await disk.syncDirectory(directory);
  }
  const { keys, leases, alarms } = contents;
  const revision = bumpRevision > 0 ? contents.lastRevision + bumpRevision : contents.revision;
  return { revision, keys, leases, alarms };
}

/** The position after the entries that add the members. */
function placeOf({ members }: FoundingCluster): SnapshotPlace {
  const confState = ConfState.create({ voters: members.map(({ id }) => id) });
  return { index: members.length, term: foundingTerm, confState };
}

async function makeDatabase(path: string, place: SnapshotPlace, options: RestoreOptions): Promise<Contents> {
  const { database, disk, signal, checkHash, onProgress, cluster, bumpRevision, saved } = options;
  if (saved !== undefined) {
    await disk.rename(saved.path, path);
  }
  const file = await disk.open(path, saved === undefined ? 'create' : 'read-write');
  try {
    const onBytes = (bytes: number) => onProgress({ step: 'copying', bytes });
    const sha256 =
      saved === undefined
        ? await copyDatabase(database, file, { signal, checkHash, onProgress: onBytes })
        : undefined;
    const copy = await openDatabase(await readFromFile(file), 'scan');
    // The disk writes the copy while the CPU checks it.
    const [contents] = await awaitAll(checkCopy(copy, sha256, options), file.sync());
    requireKnownVersion(contents.meta);
    const edits = editsFor(cluster.members, place, contents, bumpRevision);
    const auth = options.withoutAuth === true ? await readAuthTurnedOff(copy) : undefined;
    await editDatabase(
      file,
      auth === undefined ? edits : { ...edits, replaced: new Map([...edits.replaced, ['auth', auth]]) },
    );
    return contents;
  } finally {
    await file.close();
  }
}

/** @param sha256 of the copy, if it was checked */
async function checkCopy(
  copy: Database,
  sha256: Buffer | undefined,
  { earlyCheck, saved, signal, onProgress }: RestoreOptions,
): Promise<Contents> {
  const early = await earlyCheck;
  const isSameData = early !== undefined && sha256?.equals(early.sha256) === true;
  return readContents(copy, {
    signal,
    onProgress: (entries) => onProgress({ step: 'reading', entries }),
    knownKeys: isSameData ? early.keys : saved?.keys,
  });
}

const authEnabledKey = Buffer.from('authEnabled');

/** Returns the entries of the `auth` bucket with authentication off. undefined when there is no such bucket. */
async function readAuthTurnedOff(database: Database): Promise<readonly DatabaseEntry[] | undefined> {
  const bucket = await database.findBucket('auth');
  const entries: DatabaseEntry[] = [];
  for await (const batch of bucket?.entries() ?? []) {
    entries.push(
      ...batch.map(({ key, value }) => ({
        key,
        value: authEnabledKey.equals(key) ? Uint8Array.of(0) : value,
      })),
    );
  }
  return bucket && entries;
}

/** Refuses a storage version that is newer than this program, because its format is unknown. */
function requireKnownVersion(meta: readonly DatabaseEntry[]): void {
  const stored = meta.find(({ key }) => metaKeys.storageVersion.equals(key));
  const version = stored === undefined ? undefined : Buffer.from(stored.value).toString('latin1');
  if (version !== undefined && !isKnownStorageVersion(version)) {
    throw new RestoreError(
      `the snapshot has storage version ${JSON.stringify(version.slice(0, 20))}, and this etcdscope knows up to ` +
        `${newestStorageVersion}: restore it with the etcdutl of that version`,
    );
  }
}

/**
 * Replaces the members and the position in the WAL with the new cluster's values. To raise the revision, it
 * appends an empty change with the new revision, and marks everything before it as compacted. Clients that
 * have seen revisions after the snapshot then start again, instead of missing changes.
 */
function editsFor(
  members: readonly ClusterMember[],
  { index, term, confState }: SnapshotPlace,
  { meta, lastRevision }: Contents,
  bumpRevision: number,
): DatabaseEdits {
  const changed = new Map([
    [metaKeys.consistentIndex, encodeCounter(index)],
    [metaKeys.term, encodeCounter(term)],
    [metaKeys.confState, Buffer.from(encodeConfStateJson(confState))],
  ]);
  const revision = lastRevision + bumpRevision;
  if (bumpRevision > 0) {
    changed.set(metaKeys.scheduledCompaction, encodeCompactRevision(revision));
  }
  const kept = meta.filter(({ key }) => ![...changed.keys()].some((name) => name.equals(key)));
  const metaEntries = [...kept, ...[...changed].map(([key, value]) => ({ key, value }))];
  const memberEntries = members.map((member) => ({
    key: Buffer.from(formatId(member.id)),
    value: Buffer.from(encodeMemberJson(member)),
  }));
  return {
    replaced: new Map([
      ['members', sortEntries(memberEntries)],
      ['members_removed', []],
      ['meta', sortEntries(metaEntries)],
    ]),
    appended:
      bumpRevision > 0
        ? { bucket: 'key', entry: { key: encodeRevisionKey(revision, 0, false), value: noValue } }
        : undefined,
  };
}

function sortEntries(entries: readonly DatabaseEntry[]): DatabaseEntry[] {
  return entries.toSorted((a, b) => Buffer.compare(a.key, b.key));
}

/**
 * Creates the WAL. It begins with the same committed entries on all members, and with a vote for the first
 * member.
 */
async function makeLog(directory: string, place: SnapshotPlace, options: RestoreOptions): Promise<void> {
  const { disk, cluster, memberId } = options;
  const metadata = Metadata.encode({ nodeID: memberId, clusterID: cluster.id });
  const wal = await createWal(disk, directory, metadata, { isSparse: true });
  try {
    const vote = cluster.members[0]?.id ?? 0n;
    const hardState = HardState.create({ term: place.term, vote, commit: place.index });
    await wal.save(hardState, foundingEntries(cluster.members), true);
    await wal.saveSnapshot(place);
  } finally {
    await wal.close();
  }
}
