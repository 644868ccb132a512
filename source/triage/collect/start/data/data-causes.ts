/** Decides from the scans of a member's files what etcd would do at its start (etcd: bootstrap.go). */

import { join } from 'node:path';
import type { SnapshotPosition } from '../../../../../node-core/formats/raft-snapshot.js';
import { segmentName } from '../../../../../node-core/formats/wal/segment-name.js';
import type { Metadata } from '../../../../../proto/generated/etcdserverpb.js';
import { hexId } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { MemberFiles } from '../../../../host/member-data/member-files.js';
import type { OldWal } from '../../../../host/member-data/old-wal.js';
import { type Facts, mapObservations } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import type { DatabaseScan, SoundWal, WalScan } from './file-scans.js';

export interface DataScans {
  readonly files: MemberFiles;
  /** Undefined for a file that is missing or has no bytes. */
  readonly database: DatabaseScan | undefined;
  readonly wal: WalScan;
  /** The owner of each segment. */
  readonly owners: readonly (Metadata | undefined)[];
  /** Newest first. */
  readonly raftSnapshots: readonly SnapshotPosition[];
}

/** Returns the causes, the most decisive first. */
export function findDataCauses(scans: DataScans): readonly StartCause[] {
  const causes = [findRemoval(scans), findDatabaseCause(scans), findWalCause(scans)].filter(
    (cause) => cause !== undefined,
  );
  // A start that fails for another reason repairs nothing.
  const lasting = causes.filter(({ concerns }) => concerns !== 'self-repair');
  return lasting.length > 0 ? lasting : causes;
}

const createCause = (
  id: StartCause['id'],
  title: string,
  evidence: Facts,
  concerns: 'data' | 'membership' | 'self-repair' = 'data',
): StartCause => ({ id, title, evidence: mapObservations(evidence, safeText), concerns });

function findRemoval({ files, database, owners }: DataScans): StartCause | undefined {
  const id = owners.findLast((owner) => owner !== undefined)?.nodeID;
  return id !== undefined && database?.state?.removedIds.includes(id.toString(16))
    ? createCause(
        'removed-member',
        'it was removed from the cluster',
        `${files.database?.path} lists this member, ${hexId(id)}, as removed.`,
        'membership',
      )
    : undefined;
}

function findDatabaseCause(scans: DataScans): StartCause | undefined {
  const { files, database, wal } = scans;
  const path = join(files.snapDirectory, 'db');
  if (database?.damage !== undefined) {
    return createCause('damaged-database', 'its database is damaged', `${path}, ${database.damage}.`);
  }
  if (files.segments.length === 0 && files.raftSnapshots.length === 0) {
    return undefined;
  }
  const needed = findSnapshotIndex(scans);
  if (files.database === undefined) {
    const rebuild = ' The WAL has every entry, so etcd rebuilds the database at its next start.';
    const isRebuilt = needed === 0 && wal.kind === 'sound';
    // `rejoin` writes a WAL without entries, and the member has no database until its first start.
    if (isRebuilt && wal.lastIndex === 0) {
      return undefined;
    }
    const evidence = `${path} does not exist.${isRebuilt ? rebuild : ''}`;
    return createCause(
      'missing-database',
      'its database is missing',
      evidence,
      isRebuilt ? 'self-repair' : 'data',
    );
  }
  const index = database?.state?.index ?? 0;
  if (index >= needed || files.received.has(needed)) {
    return undefined;
  }
  const snapshot = `the last Raft snapshot is at entry ${needed}`;
  return index === 0
    ? createCause('empty-database', 'its database is empty', `${path} has no data, and ${snapshot}.`)
    : createCause(
        'stale-database',
        'its database is older than its last Raft snapshot',
        `${path} ends at entry ${index}, and ${snapshot}.`,
      );
}

/** Returns the index of the Raft snapshot from which etcd would start, or 0. */
function findSnapshotIndex({ wal, database, raftSnapshots }: DataScans): number {
  if (wal.kind !== 'sound') {
    return raftSnapshots[0]?.index ?? 0;
  }
  const readsFiles = (database?.state?.minorVersion ?? 7) < 7;
  const isRecorded = ({ index, term }: SnapshotPosition) =>
    wal.snapshots.some((record) => record.index === index && record.term === term);
  return (readsFiles ? raftSnapshots.find(isRecorded) : wal.snapshots.at(-1))?.index ?? 0;
}

function findWalCause(scans: DataScans): StartCause | undefined {
  const { files, wal } = scans;
  if (files.segments.length === 0) {
    return findMissingWal(scans);
  }
  const segmentCause = findMixedSegments(scans) ?? findMissingSegment(files);
  if (segmentCause !== undefined || wal.kind === 'unread') {
    return segmentCause;
  }
  if (wal.kind === 'damaged') {
    const { place, damage } = wal;
    return createCause(
      'damaged-wal',
      'its WAL is damaged',
      `${place.path}, offset ${place.offset}: ${damage}.`,
    );
  }
  return findEarlyEnd(scans, wal) ?? findMissingStart(scans, wal) ?? findTornEnd(scans, wal);
}

/** Without a WAL, etcd treats the directory as new, and would apply other entries under the same indexes. */
function findMissingWal({ files, database }: DataScans): StartCause | undefined {
  const hasData = (database?.state?.index ?? 0) > 0 || files.raftSnapshots.length > 0;
  return hasData
    ? createCause(
        'missing-wal',
        'its WAL is missing',
        `${files.walDirectory} has no .wal file, although ${files.snapDirectory} has data.`,
      )
    : undefined;
}

/** @param exists true if `expected` exists */
export function reportMisplacedWal(
  { walDirectory, segments }: MemberFiles,
  expected: string,
  exists: boolean,
): StartCause {
  return {
    id: 'missing-wal',
    concerns: 'data',
    title: 'its WAL is not in its wal-dir',
    evidence: safeText(
      `${expected} has no .wal file, but ${walDirectory} has a WAL, as after a restore without --wal-dir.`,
    ),
    details: {
      kind: 'misplaced-wal',
      found: walDirectory,
      expected,
      ...(exists && { segments: segments.map(({ path }) => path) }),
    },
  };
}

/**
 * Undefined unless the scanned WAL is proven to fit. A left-over WAL would also start with an empty or outdated database,
 * so it must have recorded the newest Raft snapshot.
 */
export function reportSecondWal(scans: DataScans, expected: string): StartCause | undefined {
  const {
    files,
    wal,
    database,
    raftSnapshots: [newest],
  } = scans;
  const isFitting =
    wal.kind === 'sound' &&
    (database?.state?.index ?? 0) > 0 &&
    (newest === undefined ||
      wal.snapshots.some(({ index, term }) => index === newest.index && term === newest.term)) &&
    findDataCauses(scans).every(({ concerns }) => concerns === 'self-repair');
  return isFitting
    ? {
        id: 'missing-wal',
        concerns: 'data',
        title: 'the WAL that fits its database is not in its wal-dir',
        evidence: safeText(
          `the WAL in ${files.walDirectory} fits, and the WAL in ${expected} does not, as after a restore without --wal-dir, or after wal-dir was added. ` +
            `The move keeps the latter in ${expected}/unused-*, and its writes are not applied.`,
        ),
        details: { kind: 'second-wal', found: files.walDirectory, expected },
      }
    : undefined;
}

/** @param fitting the cause that moves the WAL of the restore to the wal-dir, if that is possible */
export function reportOldWal({ directory }: OldWal, fitting: StartCause | undefined): StartCause {
  return {
    ...(fitting ?? {
      id: 'missing-wal',
      concerns: 'host',
      evidence: `its database was restored, and the WAL in ${safeText(directory)} is not from that restore. etcd would apply its writes again.`,
      details: { kind: 'old-wal' },
    }),
    title: 'an old WAL in its wal-dir would undo the restore',
    isNoFailure: true,
  };
}

function findMixedSegments({ files, owners }: DataScans): StartCause | undefined {
  const known = files.segments.flatMap(({ file }, at) => {
    const owner = owners[at];
    return owner === undefined
      ? []
      : [{ file, owner: `member ${hexId(owner.nodeID)} of cluster ${hexId(owner.clusterID)}` }];
  });
  const [first] = known;
  const other = known.find(({ owner }) => owner !== first?.owner);
  return (
    first &&
    other &&
    createCause(
      'mixed-wal',
      'its WAL has files of two members',
      `In ${files.walDirectory}, ${first.file} is of ${first.owner}, and ${other.file} of ${other.owner}.`,
    )
  );
}

function findMissingSegment({ segments, walDirectory }: MemberFiles): StartCause | undefined {
  const before = segments.find(({ seq }, at) => (segments[at + 1]?.seq ?? seq + 1) > seq + 1);
  return (
    before &&
    createCause(
      'missing-wal',
      'a file of its WAL is missing',
      `${walDirectory} lacks ${segmentName(before.seq + 1, 0).file.slice(0, 16)}-*.wal, which follows ${before.file}.`,
    )
  );
}

/**
 * etcd starts on a WAL that ends before its database. But it gives the lost indexes to new entries, and does
 * not apply them. One lost index does no harm: it goes to the empty entry of the next leader.
 */
function findEarlyEnd(scans: DataScans, wal: SoundWal): StartCause | undefined {
  const { files, database, owners } = scans;
  const last = Math.max(wal.lastIndex, wal.snapshots.at(-1)?.index ?? 0);
  const place = `${wal.end.path}, offset ${wal.end.offset}`;
  if (owners.every((owner) => owner === undefined)) {
    return createCause('damaged-wal', 'its WAL is empty', `${place}: the file has no records.`);
  }
  if (wal.commitIndex > last) {
    const evidence = `${place}: the WAL ends at entry ${last}, but calls entry ${wal.commitIndex} committed.`;
    return createCause('damaged-wal', 'its WAL lacks committed entries', evidence);
  }
  const index = database?.state?.index ?? 0;
  return index > last + 1
    ? createCause('torn-wal', 'its WAL ends before its database', [
        `the WAL ends at entry ${last}, and ${files.database?.path} has entry ${index}`,
        'etcd ignores new writes up to that entry',
        `${place}: it was cut${wal.firstIndex <= 1 ? ', or deleted and begun again' : ''}`,
      ])
    : undefined;
}

/** etcd needs all entries after the Raft snapshot from which it starts. */
function findMissingStart(scans: DataScans, wal: SoundWal): StartCause | undefined {
  const { segments, snapDirectory, walDirectory } = scans.files;
  const continuesAt = (index: number) =>
    index >= (segments[0]?.index ?? 0) &&
    (wal.firstIndex <= index + 1 || wal.lastIndex <= index) &&
    wal.commitIndex <= Math.max(wal.lastIndex, index);
  const start = findSnapshotIndex(scans);
  if (continuesAt(start)) {
    return undefined;
  }
  const recorded = wal.snapshots.at(-1)?.index ?? 0;
  return continuesAt(recorded)
    ? createCause(
        'damaged-raft-snapshot',
        'its Raft snapshot files are damaged or missing',
        `${snapDirectory} has no intact .snap file of entry ${recorded}, from which the WAL continues.`,
      )
    : createCause(
        'missing-wal',
        'the start of its WAL is missing',
        `${walDirectory} begins at entry ${Math.max(wal.firstIndex, segments[0]?.index ?? 0)}, and etcd needs all after ` +
          `its last Raft snapshot, at entry ${scans.raftSnapshots[0]?.index ?? start}.`,
      );
}

function findTornEnd({ database }: DataScans, { tear, end }: SoundWal): StartCause | undefined {
  if (tear === undefined) {
    return undefined;
  }
  const mayFail = tear === 'end-of-file' && database?.state?.minorVersion === 5;
  return createCause(
    'torn-wal',
    'the end of its WAL is torn',
    `${end.path}, offset ${end.offset}: the last record is incomplete. ` +
      `etcd drops it at its next start${mayFail ? ' (3.5.5 and 3.5.6 fail: use a later release)' : ''}.`,
    'self-repair',
  );
}
