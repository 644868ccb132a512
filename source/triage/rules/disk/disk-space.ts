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
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

/** The kubelet begins to evict pods at this share of free inodes. */
const inodeShareMin = 0.05;

const codes = {
  'disk-almost-full': {
    severities: ['critical'],
    when: 'The disk of the database or the WAL is almost full.',
    threshold:
      "Less than 128 MB is free. If the WAL is on another disk, the limit for the database's disk is 34 MB.",
  },
  'inodes-exhausted': {
    severities: ['critical'],
    when: 'The disk of the database or the WAL has almost no free inodes.',
    threshold: 'Fewer than 16 inodes are free.',
  },
  'no-space-for-copy': {
    severities: ['warning'],
    when: 'The disk has no room for the copy that a defragmentation writes.',
  },
  'only-root-reserve': {
    severities: ['warning'],
    when: 'The disk is almost full, except for the space that is reserved for root.',
    threshold: 'The limits of `disk-almost-full` apply to the unreserved space.',
  },
  'few-inodes': {
    severities: ['warning'],
    when: 'The disk of the database or the WAL is running out of inodes.',
    threshold: 'Less than 5 % of the inodes are free.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const diskSpaceRule = defineRule({
  id: 'disk-space',
  scope: 'local-member',
  subject: 'storage',
  section: 'host',
  traits: ['blames-no-file', 'may-let-start', 'endangers-restart'],
  codes,
  judge: judgeDiskSpace,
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
