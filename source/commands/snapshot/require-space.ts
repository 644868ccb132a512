import { tmpdir } from 'node:os';
import { findSnapshotShortage } from '../../actions/plans/disk-checks.js';
import { readFreeSpace } from '../../base/files/free-space.js';
import { safeText } from '../../base/text/safe-text.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import { readDisks } from '../../triage/host/data-disk.js';
import type { CommandIo } from '../shared/command.js';
import { openHost } from '../shared/host-knowledge.js';

/**
 * Refuses a snapshot that does not fit into the directory, or that would fill the disk of this host's etcd. That etcd
 * may belong to any cluster.
 * @throws ArchiveError
 */
export async function requireSpace(
  noun: 'backup' | 'snapshot',
  directory: string,
  bytes: number,
  io: CommandIo,
): Promise<void> {
  // The write reports a directory that cannot be used.
  const space = await readFreeSpace(directory).catch(() => undefined);
  const host = openHost(io);
  const etcd = await findMember(host);
  const disks = etcd && (await readDisks(host, etcd));
  const shortage =
    space &&
    findSnapshotShortage({ bytes, space }, disks?.known ? disks.value : [], process.geteuid?.() === 0);
  if (shortage !== undefined) {
    const other = directory === tmpdir() ? 'name another disk, also in TMPDIR' : 'name another disk';
    throw new ArchiveError(
      `no ${noun} was saved: ${safeText(directory)} ${shortage}; free some space there, or ${other}.`,
    );
  }
}
