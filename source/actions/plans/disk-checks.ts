/** Checks that a plan fills no disk of this host. etcd exits when a write fails. */

import { type Group, listGroups, sumOf } from '../../base/collections.js';
import type { FreeSpace } from '../../base/files/free-space.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { databaseStepBytes, inodesMin } from '../../etcd/files/reserve.js';
import { findValue } from '../../host/probe-result.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  MemberEvidence,
} from '../../triage/evidence/cluster/evidence.js';
import { memberLabel, namesOf } from '../../triage/evidence/cluster/responding-members.js';
import { lacksInodes, measureDefragmentBytes, usableBytes } from '../../triage/evidence/disk/disk-space.js';
import { findLocal, findMemberOnHost, listLocalViews } from '../../triage/evidence/host/own-member.js';
import type { PlanCheck, PlanStep } from './plan.js';
import { cautionCheck, failCheck, passCheck } from './plan-checks.js';

/** A file that a plan saves before its other steps. */
interface SavedFile {
  readonly bytes: number;
  readonly space: FreeSpace;
}

interface MemberDisk {
  readonly member: MemberEvidence;
  readonly disk: DiskEvidence;
}

/** Checks the disks of the local members for the steps that compact or defragment them. */
export function checkDiskSpace(
  evidence: ClusterEvidence,
  steps: readonly PlanStep[],
  saved?: SavedFile,
): readonly PlanCheck[] {
  const local = listLocalViews(evidence).flatMap((view) => {
    const [member, disks] = [findMemberOnHost(view), findLocal(view)?.disks];
    return member === undefined || disks === undefined ? [] : { member, disks };
  });
  const all = local.flatMap(({ member, disks }) =>
    (findValue(disks) ?? []).map((disk) => ({ member, disk })),
  );
  const databases = all.filter(({ disk }) => disk.holds !== 'log');
  const isCopied = ({ member }: Pick<MemberDisk, 'member'>): boolean =>
    steps.some((step) => step.kind === 'defragment' && step.member.id === member.id);
  const compacted = steps.some(({ kind }) => kind === 'compact') ? databases : [];
  return [
    ...local
      .filter(isCopied)
      .flatMap(({ disks }) =>
        disks.known
          ? []
          : cautionCheck(`the free space for the copy is not known: ${safeText(disks.why.message)}`),
      ),
    ...databases.filter(isCopied).map((own) => checkCopy(own, all, saved)),
    // A copy needs more space than a compaction.
    ...listGroups(compacted, ({ disk }) => disk.device)
      .filter((group) => !group.some(isCopied))
      .flatMap(checkCompaction),
  ];
}

/** The members are copied one at a time, but the other members on the file system write meanwhile. */
function checkCopy({ member, disk }: MemberDisk, all: readonly MemberDisk[], saved?: SavedFile): PlanCheck {
  const neighbours = all.filter((each) => each.member !== member && each.disk.device === disk.device);
  const snapshotBytes = saved?.space.device === disk.device ? saved.bytes : 0;
  const [name, directory] = [memberLabel(member), safeText(disk.directory)];
  const neededBytes = measureDefragmentBytes(member, disk) + neighbours.length * databaseStepBytes;
  const free = `${directory} has ${byteSize(usableBytes(disk))} free`;
  if (usableBytes(disk) < neededBytes) {
    return failCheck(
      `${name} needs ${byteSize(neededBytes)} for a copy of its database and ${neighbours.length === 0 ? 'its next writes' : 'the next writes of the members on that disk'}, and ${free}: free some space there`,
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
function measureCompactionBytes({ member }: MemberDisk): number {
  const { dbSize = 0, dbSizeInUse = dbSize } = findValue(member.status) ?? {};
  return Math.max(0, Math.min(databaseStepBytes, dbSizeInUse) - (dbSize - dbSizeInUse));
}

/** @param group the databases on one file system, which are compacted at the same time */
function checkCompaction(group: Group<MemberDisk>): readonly PlanCheck[] {
  const [{ disk }] = group;
  const neededBytes = sumOf(group, measureCompactionBytes);
  return usableBytes(disk) >= neededBytes
    ? []
    : [
        failCheck(
          `${namesOf(group.map(({ member }) => member))} may need ${byteSize(neededBytes)} to compact, and ${safeText(disk.directory)} has ${byteSize(usableBytes(disk))} free: free some space there`,
        ),
      ];
}
