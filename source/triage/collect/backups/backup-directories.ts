import { dirname, resolve } from 'node:path';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../../node-core/shared/error-message.js';
import { filterAsync } from '../../../base/collections.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { readLiveIdentity } from '../../../etcd/client/live-identity.js';
import { findMainManager } from '../../../etcd/connect/discovery/kops/managers.js';
import { readRancherFlags } from '../../../etcd/connect/discovery/rancher-flags.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import {
  type ClusterIdentity,
  compareClusters,
  type Rescue,
} from '../../../etcd/identity/compare-clusters.js';
import { explainOtherCluster } from '../../../etcd/identity/other-cluster.js';
import { readSnapshotIdentity } from '../../../etcd/identity/snapshot-identity.js';
import { findNewestSnapshot, type OwnerCheck } from '../../../etcd/snapshots/list-snapshots.js';
import { openSnapshotFile } from '../../../etcd/snapshots/snapshot-file.js';
import { expandPlace } from '../../../host/expand-place.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findJobDirectories, listBackupJobs } from '../../../host/jobs/backup-jobs.js';
import { parseCronSchedule, type Schedule } from '../../../host/jobs/calendar.js';
import { readLastUnitRun } from '../../../host/jobs/last-run.js';
import { readTimeZone } from '../../../host/jobs/scheduled-jobs.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import { isOverdue, isScheduled } from '../../evidence/backups/backups.js';
import type { BackupUnit } from '../../evidence/backups/runs.js';
import type { BackupDirectory } from '../../evidence/cluster/evidence.js';
import type { EarlierCheck } from '../../evidence/data-directories/earlier-data.js';

export type Owner = BackupOwner & { readonly client: EtcdClient | undefined };

/** The time for sampling the live history. After it, only ids and members decide which cluster a backup belongs to. */
const samplingMaxMs = 1_000;

interface ReadOptions {
  /** True if the cluster has no quorum or was replaced, so that any backup may be needed. */
  readonly isDown?: boolean;
  /** Set if the cluster was replaced. */
  readonly isEarlier?: EarlierCheck | undefined;
  /** Gets each directory before it is read, so that the caller can name a directory that hangs. */
  readonly onRead?: (path: string) => void;
}

/**
 * Looks for the newest backup in each directory.
 * @param directories the directories that the operator has named, or saved backups in
 * @param etcd the member on this host, whose installation, cron jobs or timers may save backups
 */
export async function readBackups(
  host: HostFiles,
  directories: readonly string[],
  etcd: HostEtcd | undefined,
  owner: Owner,
  nowMs: number,
  { isDown = false, isEarlier, onRead }: ReadOptions = {},
): Promise<readonly BackupDirectory[]> {
  const own = await findScheduledDirectory(host, etcd).catch(() => undefined);
  const [ofKubespray] = isDown && etcd !== undefined ? await listKubesprayDirectories(host) : [];
  const isOwn = createOwnerCheck(owner);
  const read = (path: string, actualPath: string) => readDirectory(path, actualPath, isOwn, nowMs, isEarlier);
  const found: BackupDirectory[] = [];
  // The directories are read in sequence, because each file system that hangs blocks one of Node's few threads.
  for (const path of new Set([...directories, own, ofKubespray].filter((each) => each !== undefined))) {
    onRead?.(path);
    const actualPath = directories.includes(path) ? path : await host.actualPath(path);
    const schedule = path === own ? await readRancherSchedule(host, etcd) : [];
    found.push(addSchedule(await read(path, actualPath), schedule));
  }
  // A host without a member may save the backups of a remote cluster, in a directory that is known to have them.
  const ofJobs = etcd === undefined && found.length === 0 ? [] : await findJobDirectories(host);
  for (const { path, expectsBackup, schedule } of ofJobs) {
    onRead?.(path);
    const actualPath = await host.actualPath(path).catch(() => undefined);
    const known = findDirectory(found, path, actualPath);
    if (known !== undefined) {
      found[found.indexOf(known)] = addSchedule(known, schedule);
    } else if (actualPath !== undefined && etcd !== undefined) {
      const directory = addSchedule(await read(path, actualPath), schedule);
      found.push(...(expectsBackup || hasUsefulBackup(directory, nowMs, isDown) ? [directory] : []));
    }
  }
  return found;
}

const findDirectory = (all: readonly BackupDirectory[], path: string, actualPath: string | undefined) =>
  all.find((each) => [path, actualPath].includes(resolve(each.path)));

const addSchedule = (directory: BackupDirectory, schedule: Schedule): BackupDirectory =>
  schedule.length === 0
    ? directory
    : { ...directory, schedule: [...(directory.schedule ?? []), ...schedule] };

/** An old backup is a fault only if a schedule says so. Otherwise the job may keep its backups elsewhere. */
const hasUsefulBackup = (directory: BackupDirectory, nowMs: number, isDown: boolean): boolean =>
  directory.newest !== undefined && (isDown || isScheduled(directory) || !isOverdue(directory, nowMs));

async function readRancherSchedule(host: HostFiles, etcd: HostEtcd | undefined): Promise<Schedule> {
  const { rancherProgram } = distributionOf(etcd?.installation);
  if (rancherProgram === undefined) {
    return [];
  }
  const cron = (await readRancherFlags(host, rancherProgram)).get('etcd-snapshot-schedule-cron');
  return parseCronSchedule(cron ?? '0 */12 * * *', await readTimeZone(host));
}

/**
 * Reads the last run of each enabled timer that saves snapshots.
 * @param etcd without a member on this host, only the services that save into one of `backups` count
 */
export async function readBackupUnits(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  backups: readonly BackupDirectory[],
): Promise<readonly BackupUnit[]> {
  const units = new Map<string, BackupUnit>();
  const jobs = etcd === undefined && backups.length === 0 ? [] : await listBackupJobs(host);
  for (const { unit: name, schedule, directories: all, usesEtcdscope } of jobs) {
    const directories: BackupUnit['directories'][number][] = [];
    for (const { path, expectsBackup } of all) {
      const known = findDirectory(backups, path, await host.actualPath(path).catch(() => undefined));
      directories.push(...(known === undefined ? [] : [{ path: known.path, expectsBackup }]));
    }
    if (name !== undefined && schedule.length > 0 && (etcd !== undefined || directories.length > 0)) {
      const lastRun = await readLastUnitRun(host, name.replace(/\.service$/u, ''));
      if (lastRun !== undefined) {
        units.set(name, { name, lastRun, directories, usesEtcdscope });
      }
    }
  }
  return [...units.values()];
}

/** Samples the cluster's history at most once, and only if ids and members do not decide. */
export function createOwnerCheck(owner: Owner): OwnerCheck {
  const { cluster, rescues, client } = owner;
  let sampling: Promise<ClusterIdentity> | undefined;
  return async ({ kind, path, clusterId, revision }) => {
    const isUndecided = (backup: ClusterIdentity): boolean =>
      compareClusters(backup, cluster, rescues).relation === 'unknown';
    const named = { clusterId, revision };
    const backup: ClusterIdentity =
      kind === 'snapshot' && isUndecided(named)
        ? { ...named, ...(await readIdentity(path).catch(() => undefined)) }
        : named;
    if (client === undefined || backup.history === undefined || !isUndecided(backup)) {
      return isOwnBackup(backup, owner);
    }
    sampling ??= readLiveIdentity(client, {
      against: backup,
      signal: AbortSignal.timeout(scaleTimeout(samplingMaxMs)),
    }).catch(() => cluster);
    return isOwnBackup(backup, { cluster: await sampling, rescues });
  };
}

async function readIdentity(path: string): Promise<ClusterIdentity> {
  const file = await openSnapshotFile(path);
  return readSnapshotIdentity(file).finally(() => file.close());
}

async function readDirectory(
  path: string,
  actualPath: string,
  isOwn: OwnerCheck,
  nowMs: number,
  isEarlier: EarlierCheck | undefined,
): Promise<BackupDirectory> {
  try {
    const found = await findNewestSnapshot(actualPath, isOwn, nowMs, isEarlier);
    const { usualGapMs, longestGapMs, futureDated, damaged } = found;
    const toShown = (file: string): string => path + file.slice(actualPath.length);
    const toBackup = (file: typeof found.file): BackupDirectory['newest'] =>
      file && {
        path: toShown(file.path),
        savedAtMs: file.savedAtMs,
        state: file.kind !== 'snapshot' ? file.kind : file.isChecked ? 'checked' : 'not checked',
      };
    const future = futureDated === undefined ? {} : { futureDated: toShown(futureDated) };
    const earlier = isEarlier && { ofEarlierCluster: toBackup(found.wanted) };
    // The next backup is saved next to a snapshot that the operator has named.
    const directory = found.file?.path === actualPath ? dirname(path) : path;
    return {
      path: directory,
      newest: toBackup(found.file),
      usualGapMs,
      longestGapMs,
      problem: undefined,
      ...future,
      ...(damaged && { damaged: { ...damaged, path: toShown(damaged.path) } }),
      ...earlier,
    };
  } catch (error) {
    // An installation that has not saved any yet has no directory either.
    const isMissing = error instanceof Error && errorCode(error.cause) === 'ENOENT';
    const problem = isMissing ? undefined : errorMessage(error);
    return { path, newest: undefined, usualGapMs: undefined, problem };
  }
}

/** The directory where the installation saves backups by itself. undefined when it has none on this host. */
export async function findScheduledDirectory(
  host: HostFiles,
  etcd: HostEtcd | undefined,
): Promise<string | undefined> {
  const { rancherProgram, uploader, backupDirectory } = distributionOf(etcd?.installation);
  if (rancherProgram !== undefined) {
    const flags = await readRancherFlags(host, rancherProgram);
    if (flags.get('etcd-disable-snapshots') === 'true') {
      return undefined;
    }
    const data = flags.get('data-dir') ?? `/var/lib/rancher/${rancherProgram}`;
    return flags.get('etcd-snapshot-dir') ?? `${data}/server/db/snapshots`;
  }
  if (uploader === 'kops') {
    // Most kops clusters name a cloud bucket here, which this function does not read.
    const manager = await findMainManager(host);
    const path = /^file:\/\/(\/.+)$/u.exec(manager?.settings.get('backup-store') ?? '')?.[1];
    return path === undefined ? undefined : manager?.hostPath(path);
  }
  return backupDirectory !== undefined && (await host.exists(backupDirectory)) ? backupDirectory : undefined;
}

/**
 * Lists the backups that Kubespray makes before it restarts etcd, the newest first. They follow no schedule, so their
 * age is no fault while the cluster works.
 */
export async function listKubesprayDirectories(host: HostFiles): Promise<readonly string[]> {
  const paths = await expandPlace(host, '/var/backups/etcd-*/snapshot.db');
  return (await filterAsync(paths, (path) => host.exists(path)))
    .map((path) => dirname(path))
    .toSorted()
    .toReversed();
}

/** The cluster whose backups count, and the rescues that led to it. */
export interface BackupOwner {
  readonly cluster: ClusterIdentity;
  readonly rescues: readonly Rescue[];
}

/** A backup from before a rescue counts, unless it has writes that the rescue left out. */
export function isOwnBackup(backup: ClusterIdentity, { cluster, rescues }: BackupOwner): boolean {
  const { relation, rescuedRevision } = compareClusters(backup, cluster, rescues);
  if (relation === 'same' || relation === 'ancestor') {
    return true;
  }
  const hasOtherId =
    backup.clusterId !== undefined &&
    cluster.clusterId !== undefined &&
    backup.clusterId !== cluster.clusterId;
  return (
    !hasOtherId &&
    rescuedRevision === undefined &&
    explainOtherCluster(backup, cluster, rescues) === undefined
  );
}
