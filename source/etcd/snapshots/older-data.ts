/**
 * Finds other data directories on this host. "Older data" is the data of a cluster from before it was re-initialized or
 * rolled back, so it has a higher revision than the cluster that runs now.
 */

import type { BigIntStats } from 'node:fs';
import { open } from 'node:fs/promises';
import { posix } from 'node:path';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { expandPlace } from '../../host/expand-place.js';
import { tryRead } from '../../host/failed-reads.js';
import { type HostFiles, listNames } from '../../host/host-files.js';
import { findLastWrite } from '../../host/last-write.js';
import { findWal } from '../../host/member-data/find-wal.js';
import { listNestedPlaces } from './nested-places.js';
import { readSnapshotFacts, type SnapshotFacts } from './snapshot-facts.js';
import { openSnapshotFile } from './snapshot-file.js';

/** Places of data directories that are left when a cluster is re-initialized. `*` stands for any end of a name. */
const usualPlaces: readonly string[] = [
  // kops: etcd-manager moves the data of a cluster that it stops into its trash, and keeps one directory a cluster.
  '/mnt/*/data-trashcan/*',
  '/mnt/*/data/*',
  '/mnt/disks/*/data-trashcan/*',
  '/mnt/disks/*/data/*',
  // kubeadm copies the data before an upgrade.
  '/etc/kubernetes/tmp/kubeadm-backup-etcd-*',
  '/etc/kubernetes/tmp/kubeadm-backup-etcd-*/etcd',
  // k3s and RKE2 rename the directory before they restore a snapshot.
  '/var/lib/rancher/k3s/server/db/etcd-old-*',
  '/var/lib/rancher/rke2/server/db/etcd-old-*',
  // They also rename it when a removed member starts again.
  '/var/lib/rancher/k3s/server/db/etcd-backup-*',
  '/var/lib/rancher/rke2/server/db/etcd-backup-*',
  // People rename it.
  '/var/lib/etcd*',
  '/var/lib/etcd*/*',
];

const directoriesMax = 300;
const shownMax = 3;

export type OlderClusterData = OlderData & Pick<SnapshotFacts, 'peerUrls'>;

export interface Search {
  /** Paths of directories, with `*` for any end of a name. */
  readonly places?: readonly string[];
  /** The data directory of this host's member. Without `places`, the search covers the places around it. */
  readonly dataDirectory?: string | undefined;
  /** Tells by the peer URLs of its members whether data is of the wanted cluster. A host may have several. */
  readonly isOfCluster?: (peerUrls: readonly string[]) => boolean;
  /** Data at this place is of the wanted cluster, although it no longer lists this host's member. */
  readonly removedDataPlace?: string | undefined;
  readonly countMax?: number;
}

/**
 * Finds data directories on this host that have later revisions than `revision`, the highest first. A few
 * pages of each are read. Directories that this user may not read are left out.
 */
export async function findOlderData(
  host: HostFiles,
  revision: number,
  { places, dataDirectory, isOfCluster = () => true, removedDataPlace, countMax = shownMax }: Search = {},
): Promise<readonly OlderClusterData[]> {
  const removed = removedDataPlace === undefined ? [] : await expandPlace(host, removedDataPlace);
  const searched =
    places ?? (dataDirectory === undefined ? usualPlaces : await listPlacesAround(host, dataDirectory));
  return (await readDataDirectories(host, [...removed, ...searched]))
    .filter((data) => data.revision > revision && (removed.includes(data.path) || isOfCluster(data.peerUrls)))
    .map(({ path, revision: later, writtenAtMs, peerUrls }) => ({
      path,
      revision: later,
      writtenAtMs,
      peerUrls,
    }))
    .toSorted((a, b) => b.revision - a.revision)
    .slice(0, countMax);
}

export interface DataDirectory extends OlderData, SnapshotFacts {
  /**
   * The creation time of the database, as wall time in milliseconds. A copy may keep `writtenAtMs`, but gets a new
   * creation time.
   */
  readonly createdAtMs: number;
  /** The same for all paths that lead to one database. */
  readonly fileId: string;
}

export const identifyFile = ({ dev, ino }: BigIntStats): string => `${dev}:${ino}`;

/** The places where people and tools put another copy of a member's data. */
export const listPlacesAround = async (
  host: HostFiles,
  dataDirectory: string,
): Promise<readonly string[]> => [
  ...(await listNestedPlaces(host, dataDirectory)),
  `${dataDirectory}*`,
  `${dataDirectory}*/*`,
  ...usualPlaces,
  posix.join(posix.dirname(dataDirectory), '*'),
];

export async function expandPlaces(host: HostFiles, places: readonly string[]): Promise<readonly string[]> {
  const directories: string[] = [];
  // The places are read in sequence, because each file system that hangs blocks one of Node's few threads.
  for (const place of places) {
    directories.push(...(await expandPlace(host, place)));
  }
  return [...new Set(directories)].slice(0, directoriesMax);
}

/** @param except a directory that is not read */
export async function readDataDirectories(
  host: HostFiles,
  places: readonly string[],
  except?: string,
): Promise<readonly DataDirectory[]> {
  const found: DataDirectory[] = [];
  for (const path of await expandPlaces(host, places)) {
    const data = path === except ? undefined : await tryRead(path, () => readDataDirectory(host, path));
    found.push(...(data === undefined ? [] : [data]));
  }
  return found;
}

/** A widespread recipe renames `member` to `member.bak`. Under any other name, its database stands for it. */
export function locateMemberDirectory(path: string): string {
  if (path.endsWith('/snap/db')) {
    return posix.resolve(path, '../..');
  }
  return /\/member[._-][^/]*$/u.test(path) ? path : `${path}/member`;
}

/** @throws CorruptDatabaseError, ArchiveError and the errors of the file system */
export async function readDataDirectory(host: HostFiles, path: string): Promise<DataDirectory> {
  const member = locateMemberDirectory(path);
  const database = await host.actualPath(`${member}/snap/db`);
  // Unlike `openSnapshotFile`, this keeps the code of an error.
  const handle = await open(database, readFlags);
  const stats = await handle.stat({ bigint: true }).finally(() => handle.close());
  const wal = await findWal((each) => listNames(host, each), { dataDirectory: path });
  const writtenAtMs = (await findLastWrite(host, member, wal)) ?? Number(stats.mtimeMs);
  const times = { writtenAtMs, createdAtMs: Number(stats.birthtimeMs) };
  const file = await openSnapshotFile(database);
  const facts = await readSnapshotFacts(file).finally(() => file.close());
  return { ...facts, ...times, path, fileId: identifyFile(stats) };
}

/** A data directory on this host from before the cluster was re-initialized or rolled back. */
export interface OlderData {
  readonly path: string;
  readonly revision: number;
  /** Wall time in milliseconds. */
  readonly writtenAtMs: number;
}
