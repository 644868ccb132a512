/** Judges the free space under this host's member. etcd does not report it, so it is not known for other members. */

import { byteSize } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence, MemberEvidence } from '../evidence.js';
import { reportOk, type Verdict } from '../finding.js';
import { findMemberOnHost } from '../host.js';
import { memberLabel } from '../responding-members.js';
import { hostCommand } from '../typed-command.js';

/** etcd allocates each WAL segment whole (etcd: wal.SegmentSizeBytes), and exits when it cannot. */
const walSegmentBytes = 64_000_000;

export interface DataDisk {
  readonly member: MemberEvidence;
  readonly directory: string;
  readonly freeBytes: number;
  /** Space for the copy that a defragmentation writes before it removes the old file, and for the next WAL segment. */
  readonly defragmentBytes: number;
}

/** Undefined unless a member of this cluster is on this host, and its file system was read. */
export function findDataDisk(evidence: ClusterEvidence): DataDisk | undefined {
  const member = findMemberOnHost(evidence);
  const directory = evidence.host?.etcd?.dataDirectory;
  const freeBytes = evidence.host?.diskFreeBytes;
  if (member === undefined || directory === undefined || freeBytes === undefined) {
    return undefined;
  }
  const usedBytes = member.status.known ? (member.status.value.dbSizeInUse ?? member.status.value.dbSize) : 0;
  // etcd fills the pages of the copy to 90 %.
  return { member, directory, freeBytes, defragmentBytes: usedBytes / 0.9 + walSegmentBytes };
}

export function judgeDiskSpace(evidence: ClusterEvidence): readonly Verdict[] {
  const disk = findDataDisk(evidence);
  if (disk === undefined) {
    return [];
  }
  const { member, directory, freeBytes, defragmentBytes } = disk;
  const name = memberLabel(member);
  const isAlmostFull = freeBytes < 2 * walSegmentBytes;
  if (!isAlmostFull && freeBytes >= defragmentBytes) {
    return [reportOk(`free space on the disk of ${name}`)];
  }
  return [
    {
      severity: isAlmostFull ? 'critical' : 'warning',
      subject: name,
      title: isAlmostFull
        ? `the disk of ${name} is almost full`
        : `the disk of ${name} has no space for a copy of its database`,
      why: isAlmostFull
        ? 'etcd exits when a write fails, and does not start until there is free space'
        : 'a defragmentation needs that space, and so does a Raft snapshot from the leader',
      evidence: `${byteSize(freeBytes)} free for ${safeText(directory)}`,
      next: 'enlarge the file system, or remove other files from it, such as logs and old backups. Remove nothing below member/, and do not defragment until there is space',
      commands: [hostCommand('df', '-h', directory)],
    },
  ];
}
