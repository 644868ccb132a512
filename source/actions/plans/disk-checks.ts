/** Checks that a plan fills no disk of this host. etcd exits when a write fails. */

import type { FreeSpace } from '../../base/files/free-space.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { databaseStepBytes, inodesMin } from '../../etcd/files/reserve.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  MemberEvidence,
} from '../../triage/evidence/cluster/evidence.js';
import { memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { lacksInodes, measureDefragmentBytes, usableBytes } from '../../triage/evidence/disk/disk-space.js';
import { findLocal, findMemberOnHost } from '../../triage/evidence/host/own-member.js';
import type { PlanCheck, PlanStep } from './plan.js';
import { cautionCheck, failCheck, passCheck } from './plan-checks.js';

/** A file that a plan saves before its other steps. */
interface SavedFile {
  readonly bytes: number;
  readonly space: FreeSpace;
}

/** Checks the disks of this host's member for the steps that compact or defragment it. */
export function checkDiskSpace(
  evidence: ClusterEvidence,
  steps: readonly PlanStep[],
  saved?: SavedFile,
): readonly PlanCheck[] {
  const [member, disks] = [findMemberOnHost(evidence), findLocal(evidence)?.disks];
  if (member === undefined || disks === undefined) {
    return [];
  }
  if (!steps.some((step) => step.kind === 'defragment' && step.member.id === member.id)) {
    const isCompacted = disks.known && steps.some(({ kind }) => kind === 'compact');
    return isCompacted ? disks.value.flatMap((disk) => checkCompaction(member, disk)) : [];
  }
  if (!disks.known) {
    return [cautionCheck(`the free space for the copy is not known: ${safeText(disks.why.message)}`)];
  }
  return disks.value.flatMap((disk) =>
    disk.holds === 'log'
      ? []
      : checkCopy(member, disk, saved?.space.device === disk.device ? saved.bytes : 0),
  );
}

function checkCopy(member: MemberEvidence, disk: DiskEvidence, snapshotBytes: number): PlanCheck {
  const [name, directory] = [memberLabel(member), safeText(disk.directory)];
  const neededBytes = measureDefragmentBytes(member, disk);
  const free = `${directory} has ${byteSize(usableBytes(disk))} free`;
  if (usableBytes(disk) < neededBytes) {
    return failCheck(
      `${name} needs ${byteSize(neededBytes)} for a copy of its database and its next writes, and ${free}: free some space there`,
    );
  }
  if (usableBytes(disk) < neededBytes + snapshotBytes) {
    return failCheck(
      `the snapshot and the copy of ${name} need ${byteSize(neededBytes + snapshotBytes)}, and ${free}: save the snapshot on another disk`,
    );
  }
  return lacksInodes(disk)
    ? failCheck(
        `${directory} has ${formatCount(disk.inodes?.free ?? 0, 'free inode')}, and ${name} needs ${inodesMin}: remove other files there`,
      )
    : passCheck(`space for the copy on the disk of ${name}`);
}

/** A compaction writes new pages before it frees the old pages. It uses the free pages of the file first. */
function checkCompaction(member: MemberEvidence, disk: DiskEvidence): readonly PlanCheck[] {
  const { dbSize = 0, dbSizeInUse = dbSize } = member.status.known ? member.status.value : {};
  const neededBytes = Math.min(databaseStepBytes, dbSizeInUse) - (dbSize - dbSizeInUse);
  return disk.holds === 'log' || usableBytes(disk) >= neededBytes
    ? []
    : [
        failCheck(
          `${memberLabel(member)} may need ${byteSize(neededBytes)} to compact, and ${safeText(disk.directory)} has ${byteSize(usableBytes(disk))} free: free some space there`,
        ),
      ];
}
