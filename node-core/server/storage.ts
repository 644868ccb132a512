/** Opens the backend and the write-ahead log of a member together. */

import { join } from 'node:path';
import { hasWal } from '../formats/wal/read.js';
import type { Clock } from '../ports/clock.js';
import type { Disk } from '../ports/disk.js';
import type { OpenEngine } from '../storage/backend/engine.js';
import { openBackend } from '../storage/backend/open.js';
import type { Backend } from '../storage/backend/types.js';
import { dropEtcdDatabase, importDatabase } from '../storage/import/import-database.js';
import { adoptReceived } from '../storage/import/received-state.js';
import { Cluster } from '../storage/membership/cluster.js';
import { SnapshotMaker } from '../storage/snapshot/snapshot-maker.js';
import { checkDataFormat } from './data-format.js';
import { DataDirectoryError } from './errors.js';
import type { Logger } from './logger.js';
import type { DiskDurations } from './member.js';
import { Activity } from './metrics/activity.js';
import { createDiskDurations } from './metrics/disk-durations.js';
import { measureDisk } from './metrics/measured-disk.js';
import { createLog, type Founder, type OpenedLog, recoverLog } from './proposals/raft-log.js';

export interface StorageOptions {
  /** Path of the data directory. It must exist, and the caller must hold its lock. */
  readonly dataDirectory: string;
  readonly founder: Founder;
  /**
   * Path of the WAL, if it is not in the data directory. It must exist, and the caller must hold its lock.
   */
  readonly walDirectory?: string | undefined;
  /** Opens the databases. The default is LMDB, which is always on the real disk. */
  readonly openEngine?: OpenEngine | undefined;
  /** Size of the WAL's segments. The default is etcd's 64 MB. */
  readonly segmentBytes?: number;
  /** Makes this member the only one of its cluster, as etcd's `--force-new-cluster`. */
  readonly forcesNewCluster?: boolean;
  /** The default is etcd's 100 ms. */
  readonly commitIntervalMs?: number;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly logger: Logger;
  /** Aborts slow work before the member has started. */
  readonly signal?: AbortSignal;
}

/** The parts of a member's storage that outlast a database. */
export interface KeptStorage {
  readonly snapshots: SnapshotMaker;
  readonly diskDurations: DiskDurations;
  readonly activity: Activity;
}

/** The open files of a member. Log and backend match each other. */
export interface MemberStorage extends KeptStorage {
  readonly backend: Backend;
  readonly log: OpenedLog;
  /** Removes files that are only valid with the whole WAL. Call it before a part of the WAL is removed. */
  beforeRelease(): Promise<void>;
  /** Makes everything durable and closes the files. */
  close(): Promise<void>;
}

const writeErrorLogIntervalMs = 60_000;
const importProgressEveryMs = 1_000;

/**
 * Creates a function that logs failed commits. A full disk fails again and again, so it logs once a minute at
 * most.
 */
function createWriteErrorLogger(clock: Clock, logger: Logger): (error: Error) => void {
  let lastMs = Number.NEGATIVE_INFINITY;
  return (error) => {
    const nowMs = clock.monotonicMs();
    if (nowMs - lastMs >= writeErrorLogIntervalMs) {
      lastMs = nowMs;
      logger('error', 'failed to commit the backend', { error: error.message });
    }
  };
}

/** etcd's `backend-batch-interval`. */
const usualCommitIntervalMs = 100;
const commitBytes = 8 << 20;

/**
 * Opens a member's data, or creates it in an empty directory. `member/wal` has etcd's format,
 * `member/backend` holds the state, and `member/snap` holds snapshots while clients download them.
 * @throws DataDirectoryError, and the errors of backend and log for data that cannot be used
 */
export async function openStorage(options: StorageOptions, kept?: KeptStorage): Promise<MemberStorage> {
  const { disk, clock, dataDirectory } = options;
  const joinMemberPath = (name: string) => join(dataDirectory, 'member', name);
  const member = join(dataDirectory, 'member');
  const walDirectory = options.walDirectory ?? joinMemberPath('wal');
  await adoptReceived(disk, member, walDirectory);
  await importRestored(options, member, walDirectory);
  await checkDataFormat(disk, member);
  const activity = kept?.activity ?? new Activity(() => clock.wallMs());
  const diskDurations = kept?.diskDurations ?? createDiskDurations();
  const backend = await openBackend({
    directory: joinMemberPath('backend'),
    openEngine: options.openEngine,
    clock,
    commitIntervalMs: options.commitIntervalMs ?? usualCommitIntervalMs,
    commitBytes,
    onCommit: (durationMs) => diskDurations.backendCommit.observeMs(durationMs),
    onWriteError: createWriteErrorLogger(clock, options.logger),
  });
  try {
    const snapshots = kept?.snapshots ?? new SnapshotMaker(disk, joinMemberPath('snap'), backend);
    await (kept === undefined ? snapshots.prepare() : snapshots.continueOn(backend));
    const measured = measureDisk(disk, clock, diskDurations.walFsync, activity);
    const log = await openLog({ ...options, disk: measured }, walDirectory, backend);
    const close = async () => {
      await backend.close();
      await log.wal.close();
    };
    const beforeRelease = () => dropEtcdDatabase(disk, member);
    return { backend, log, snapshots, diskDurations, activity, beforeRelease, close };
  } catch (error) {
    await backend.close();
    throw error;
  }
}

/**
 * Imports the database of a restored snapshot. A restore creates etcd's own directory, and the first start
 * copies its database, which may take a while.
 */
async function importRestored(options: StorageOptions, member: string, wal: string): Promise<void> {
  const { disk, clock, logger, signal = new AbortController().signal } = options;
  let lastReportMs = clock.monotonicMs();
  const onProgress = (entries: number) => {
    if (clock.monotonicMs() - lastReportMs >= importProgressEveryMs) {
      lastReportMs = clock.monotonicMs();
      logger('info', 'copying the database of the restored snapshot', { entries });
    }
  };
  await importDatabase({ member, wal, clock, disk, signal, onProgress });
}

async function openLog(options: StorageOptions, directory: string, backend: Backend): Promise<OpenedLog> {
  const { disk, founder, ...walOptions } = options;
  if (await hasWal(disk, directory)) {
    const { confState } = new Cluster(backend);
    return recoverLog(disk, directory, founder, { durable: backend.durable, confState }, walOptions);
  }
  if (backend.durable.index > 0) {
    throw new DataDirectoryError(
      `data directory ${options.dataDirectory} has a database but no write-ahead log: restore a snapshot into an empty directory`,
    );
  }
  return createLog(disk, directory, founder, walOptions);
}
