/** Judges the free space under this host's member. etcd does not report it, so it is not known for other members. */

import { safeText } from '../../../base/text/safe-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence, DiskEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import {
  describeFreeSpace,
  growthBytes,
  isAlmostFull,
  lacksInodes,
  measureDefragmentBytes,
  usableBytes,
} from '../../evidence/disk/disk-space.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { Severity } from '../../result/severity.js';
import { defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

/** The kubelet begins to evict pods at this share of free inodes. */
const inodeShareMin = 0.05;

const codes = [
  'disk-almost-full',
  'inodes-exhausted',
  'no-space-for-copy',
  'only-root-reserve',
  'few-inodes',
] as const;
type Code = (typeof codes)[number];
export const diskSpaceRule = defineRule('disk-space', 'storage', codes, judgeDiskSpace, {
  all: ['blames-no-file'],
});

export function judgeDiskSpace(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const [member, disks] = [findMemberOnHost(evidence), findLocal(evidence)?.disks];
  const isReported = findDownMember(evidence)?.causes.some(({ id }) => id === 'disk-full') === true;
  if (member === undefined || disks === undefined || isReported) {
    return [];
  }
  const name = memberLabel(member);
  return disks.known
    ? disks.value.map((disk) => judgeDisk(member, disk))
    : [reportUnknown(`${name}: disk space`, safeText(disks.why.message), '', name)];
}

function judgeDisk(member: MemberEvidence, disk: DiskEvidence): Verdict<Code> {
  const subject = memberLabel(member);
  const name = `the ${disk.holds === 'log' ? 'WAL disk' : 'disk'} of ${subject}`;
  const report = (severity: Severity, code: Code, lack: string, of: 'bytes' | 'inodes' = 'bytes') => ({
    severity,
    code,
    link: severity === 'critical' ? ('host' as const) : undefined,
    subject,
    title: `${name} ${lack}`,
    why: 'etcd exits when a write fails, and does not start until there is free space',
    evidence: describeFreeSpace(disk, of),
    next: shortageAdvice[of],
    commands: [hostCommand('df', of === 'inodes' ? '-i' : '-h', disk.directory)],
  });
  if (isAlmostFull(disk)) {
    return report('critical', 'disk-almost-full', 'is almost full');
  }
  if (lacksInodes(disk)) {
    return report('critical', 'inodes-exhausted', 'has almost no free inodes', 'inodes');
  }
  if (usableBytes(disk) < measureDefragmentBytes(member, disk)) {
    const why = 'a defragmentation needs that space, and so does a Raft snapshot from the leader';
    return { ...report('warning', 'no-space-for-copy', 'has no space for a copy of its database'), why };
  }
  if (disk.freeBytes < 2 * growthBytes(disk)) {
    return report('warning', 'only-root-reserve', 'has only the space left that is reserved for root');
  }
  return disk.inodes !== undefined && disk.inodes.free < inodeShareMin * disk.inodes.total
    ? report('warning', 'few-inodes', 'has few free inodes', 'inodes')
    : reportOk(`free space on ${name}`);
}

export const shortageAdvice = {
  inodes:
    'remove other files from that file system: each takes an inode, however small it is. Do not remove anything below member/, or any *.wal file',
  bytes:
    'enlarge the file system, or remove other files from it, such as logs and old backups. Do not remove anything below member/, or any *.wal file',
};
