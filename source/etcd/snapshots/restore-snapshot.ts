import { resolve, sep } from 'node:path';
import { walSegmentBytes } from '../../../node-core/formats/wal/segment-size.js';
import type { RestoreOptions, SavedDatabase } from '../../../node-core/offline/restore/restore.js';
import type { Disk } from '../../../node-core/ports/disk.js';
import { byteSize, formatNumber } from '../../base/text/quantities.js';
import type { HostFiles } from '../../host/host-files.js';
import { guardDisk } from '../files/guarded-file.js';
import { guardPath } from '../files/write-guard.js';
import type { SnapshotFile } from './snapshot-file.js';

export interface RestoredMember {
  readonly name: string;
  readonly peerUrls: ReadonlyMap<string, readonly string[]>;
  readonly clusterToken: string;
}

export interface RestoreTarget {
  readonly member: RestoredMember;
  /** Without it, the id follows from the members, as in etcd. */
  readonly clusterId?: bigint;
  readonly bumpRevision: number;
  readonly dataDirectory: string;
  readonly walDirectory: string | undefined;
  readonly skipsHashCheck: boolean;
  /** Set if the file was saved for this restore, which then moves it. */
  readonly saved?: SavedDatabase | undefined;
  readonly earlyCheck?: RestoreOptions['earlyCheck'];
  /** True if the directories are staged inside the directories of a stopped member. */
  readonly isStaged?: boolean;
  /** True to turn authentication off. */
  readonly withoutAuth?: boolean;
  /** This host, if the caller has opened it already. */
  readonly host?: HostFiles;
}

/** Long work that can be cancelled, and says what it does. */
export interface Task {
  readonly signal: AbortSignal;
  /** @param text a few words */
  readonly onProgress: (text: string) => void;
}

export type Restored = Awaited<ReturnType<typeof restoreSnapshot>>;

/** Begins to check the snapshot on a second thread, which ends with `use` at the latest. */
export async function withEarlyCheck<T>(
  path: string,
  signal: AbortSignal,
  use: (check: RestoreTarget['earlyCheck']) => Promise<T>,
): Promise<T> {
  const { checkEarly } = await import('../../../node-core/offline/restore/early-check.js');
  const ended = new AbortController();
  return use(checkEarly(path, AbortSignal.any([signal, ended.signal]))).finally(() => ended.abort());
}

/** Refuses the data directory that a restore would refuse at its start. @throws RestoreError */
export async function requireFreeTarget({ dataDirectory }: RestoreTarget): Promise<void> {
  const { requireFree } = await import('../../../node-core/offline/restore/claim-directory.js');
  await requireFree('--data-dir', resolve(dataDirectory));
}

/** Removes what a killed restore has left in the directories. @returns true if there was something */
export async function removeKilledRestore({ dataDirectory, walDirectory }: RestoreTarget): Promise<boolean> {
  const { removeAbandoned } = await import('../../../node-core/offline/restore/claim-directory.js');
  return removeAbandoned(dataDirectory, walDirectory);
}

async function guardTarget(
  { dataDirectory, walDirectory, isStaged, host }: RestoreTarget,
  bytes: number,
): Promise<Disk> {
  const options = {
    advice: 'restore to another disk',
    memberData: isStaged ? 'in-place' : 'new',
    host,
  } as const;
  const data = await guardPath(resolve(dataDirectory), options);
  const wal = walDirectory === undefined ? data : await guardPath(resolve(walDirectory), options);
  data.requireRoom(wal === data ? bytes + walSegmentBytes : bytes);
  wal.requireRoom(walSegmentBytes);
  return guardDisk((path) => (path.startsWith(resolve(dataDirectory) + sep) ? data : wal));
}

/** If the restore fails, nothing is left. @throws RestoreError, ArchiveError, and the errors of a damaged database */
export async function restoreSnapshot(
  file: SnapshotFile,
  target: RestoreTarget,
  { signal, onProgress }: Task,
) {
  // The server's code is loaded only here, because no other command on snapshots needs it.
  const [{ restoreDataDirectory }, { foundingCluster }] = await Promise.all([
    import('../../../node-core/offline/restore/restore.js'),
    import('../../../node-core/storage/membership/founding-cluster.js'),
  ]);
  await removeKilledRestore(target);
  const disk = await guardTarget(target, target.saved === undefined ? file.database.size : 0);
  const { name, peerUrls, clusterToken } = target.member;
  const founded = foundingCluster(peerUrls, clusterToken);
  const cluster = { ...founded, id: target.clusterId ?? founded.id };
  const memberId = cluster.members.find((member) => member.name === name)?.id ?? 0n;
  const restored = await restoreDataDirectory({
    ...target,
    cluster,
    memberId,
    database: file.database,
    checkHash: target.skipsHashCheck ? undefined : await file.createHashCheck(),
    disk,
    signal,
    onProgress: (now) =>
      onProgress(
        now.step === 'copying'
          ? `copying ${byteSize(now.bytes)} of ${byteSize(file.database.size)}`
          : `checking the new database: ${formatNumber(now.entries)} entries`,
      ),
  });
  return { ...restored, memberId, clusterId: cluster.id, members: cluster.members };
}
