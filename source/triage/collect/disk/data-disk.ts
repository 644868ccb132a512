import { stat } from 'node:fs/promises';
import { openDatabase } from '../../../../node-core/formats/bbolt/reader.js';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { locateWal } from '../../../../node-core/shared/wal-location.js';
import { readFreeSpace } from '../../../base/files/free-space.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { tryRead } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import { observe } from '../../../host/observe.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import { withFile } from '../../../host/read-file.js';
import type { DiskEvidence } from '../../evidence/cluster/evidence.js';
import { isAlmostFull } from '../../evidence/disk/disk-space.js';

type MemberFiles = Pick<HostEtcd, 'dataDirectory' | 'walDirectory'> & Partial<Pick<HostEtcd, 'user'>>;

/**
 * Reads the file systems of a member's database and WAL, the database's first. Never rejects.
 * @returns no disk when the data directory is missing or not known
 */
export function readDisks(host: HostFiles, etcd: MemberFiles): Promise<ProbeResult<readonly DiskEvidence[]>> {
  const probe = `measuring the free space of ${etcd.dataDirectory}`;
  return observe({ probe, hides: 'host' }, listDisks(host, etcd));
}

/** Adds the largest files to each disk that is almost full. */
export async function explainFullDisks(
  host: HostFiles,
  disks: ProbeResult<readonly DiskEvidence[]>,
): Promise<ProbeResult<readonly DiskEvidence[]>> {
  const explain = async (disk: DiskEvidence) =>
    isAlmostFull(disk) ? (await import('./largest-files.js')).addLargestFiles(host, disk) : disk;
  return disks.known ? { known: true, value: await Promise.all(disks.value.map(explain)) } : disks;
}

async function listDisks(host: HostFiles, etcd: MemberFiles): Promise<readonly DiskEvidence[]> {
  const { dataDirectory, walDirectory } = etcd;
  const data = dataDirectory === undefined ? undefined : await readDisk(host, etcd, dataDirectory);
  if (dataDirectory === undefined || data === undefined) {
    return [];
  }
  // Some hosts mount or link a disk at member/wal.
  const wal = await (walDirectory === undefined
    ? tryRead(locateWal(dataDirectory), (path) => readDisk(host, etcd, path))
    : readDisk(host, etcd, walDirectory));
  const pages = await readPageSize(host, dataDirectory);
  return wal === undefined || wal.device === data.device
    ? [{ ...data, ...pages, holds: 'both' }]
    : [
        { ...data, ...pages, holds: 'database' },
        { ...wal, holds: 'log' },
      ];
}

async function readPageSize(
  host: HostFiles,
  dataDirectory: string,
): Promise<Pick<DiskEvidence, 'pageBytes'>> {
  try {
    const path = await host.actualPath(`${dataDirectory}/member/snap/db`);
    const { pageBytes } = await withFile(path, openDatabase);
    return { pageBytes };
  } catch {
    // Only estimates use the page size. Other probes report a database that cannot be read.
    return {};
  }
}

async function readDisk(
  host: HostFiles,
  { user = 'root' }: MemberFiles,
  directory: string,
): Promise<Omit<DiskEvidence, 'holds'> | undefined> {
  try {
    const path = await host.actualPath(directory);
    const [{ freeBytes, reservedBytes, inodes, device }, { uid }] = await Promise.all([
      readFreeSpace(path),
      stat(path),
    ]);
    // Some distributions choose etcd's user themselves. The owner of its files shows that.
    const isRoot = (user === 'root' || user === '0') && uid === 0;
    return { directory, device, freeBytes, reservedBytes: isRoot ? reservedBytes : 0, inodes };
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}
