import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { message, setting } from '../../../messages/message.js';
import { hostCommand, onExamined, onThisHost } from '../../../messages/typed-command.js';
import { knownCauses } from '../../causes/catalogue.js';
import type { ConfigurationDetails } from '../../evidence/configuration/details.js';
import type { OwnCalls } from '../../evidence/peers/evidence.js';
import type { MemberDetails } from '../../evidence/start/details.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { adviseOnConfiguration } from '../configuration/corrections.js';
import { shortageAdvice } from '../disk/disk-space.js';
import { removalCommand } from '../steps/advised-commands.js';
import { adviseMount } from '../steps/mounts.js';
import type { CauseAdvice } from './cause-advice.js';

export function adviseOnMember(
  details: MemberDetails | ConfigurationDetails,
  etcd: HostEtcd | undefined,
): CauseAdvice {
  switch (details.kind) {
    case 'unknown-message':
      return {
        next: 'read the lines before it in the log, and copy the data directory before you change anything in it',
      };
    case 'snapshot-transfer':
      return { next: 'wait until the transfer has ended, then run triage again' };
    case 'stuck-read':
      return adviseOnHang('');
    case 'stuck-thread':
      return adviseOnHang(
        '. Look for a full thin pool, and for a backup that has left the file system frozen (fsfreeze)',
      );
    case 'disk-shortage':
      return { next: shortageAdvice[details.of] };
    case 'aborted-file-system':
      return adviseFileSystemCheck(details.point, details.device);
    case 'absent-mounts':
      return adviseMount(details.mounts);
    case 'wal-parent':
      return {
        next: `set wal-dir to a subdirectory of a directory that the user of etcd owns, such as ${details.wal}/wal. etcd creates ${details.wal}.tmp and renames it, so wal-dir cannot be a mount point`,
      };
    case 'misplaced-wal':
    case 'second-wal':
      // The move is advised only without a quorum: see `listWalMoveCommands`.
      return { next: '' };
    case 'old-wal':
      return {
        next: 'do not start etcd. Restore the backup again with the rescue command, which also replaces the WAL',
        commands: [onThisHost('rescue', 'SNAPSHOT')],
        isLastStep: true,
      };
    case 'new-cluster-state':
      return { next: message`set ${setting('initial-cluster-state', 'existing')}` };
    case 'other-members':
      return adviseOnMemberList(details);
    case 'other-first-token':
      return {
        next: [
          message`if the cluster should have data, find it first. If it is new, use the same ${setting('initial-cluster-token')} on every host`,
          'etcd keeps the token of its first start. So on each host that had another token at that start and has no keys, stop etcd, move the directory "member" out of its data directory, and start etcd',
        ],
        isLastStep: true,
      };
    case 'other-first-members':
      return {
        next: [
          message`if the cluster should have data, find it first. If it is new, use the same ${setting('initial-cluster')} on every host`,
          'etcd keeps the members of its first start. So on each host that had a wrong list and has no keys, stop etcd, move the directory "member" out of its data directory, and start etcd',
        ],
        isLastStep: true,
      };
    case 'merged-members':
      return {
        next: [
          knownCauses['duplicate-name'].correction,
          'etcd keeps the members of its first start. So on each host that used the old token and has no keys, stop etcd, move the directory "member" out of its data directory, and start etcd',
        ],
        isLastStep: true,
      };
    case 'rejected-calls':
      return { next: adviseOnRejection(details.calls) };
    case 'rejected-join':
      return { ...adviseNewJoin(details.source, details.memberId, details.voter), isLastStep: true };
    default:
      return adviseOnConfiguration(details, etcd);
  }
}

const adviseOnHang = (hint: string): Advice => ({
  next: [
    'leave etcd and its data as they are. A restart cannot help, because no signal ends a process that waits for a disk',
    `find the volume or the storage path that is stuck, and bring it back. etcd then continues by itself${hint}`,
  ],
  commands: [hostCommand('dmesg', '--level=err,warn'), hostCommand('lsblk', '-o', 'NAME,STATE,MOUNTPOINT')],
});

const adviseFileSystemCheck = (point: string, device: string): Advice =>
  joinAdvice(
    buildStep(
      'find the fault of the disk in the kernel’s log, and correct it. Copy the data directory to a healthy disk while it can be read',
      hostCommand('dmesg', '--level=crit,err,warn'),
    ),
    safeText(
      `${point === '/' ? 'reboot with a check of the root file system' : `stop etcd, unmount ${point}, check ${device} with fsck or xfs_repair, and mount it again`}. A remount does not help`,
    ),
  );

/** `rejoin` works with any settings, but needs a quorum. */
function adviseOnMemberList({
  listed,
  isEqual,
  hasQuorum,
}: MemberDetails & { kind: 'other-members' }): CauseAdvice {
  const edit = message`set ${setting('initial-cluster')} to ${listed}`;
  if (!hasQuorum) {
    return { next: edit };
  }
  return {
    next: message`${isEqual ? '' : message`${edit} and `}start the member. Or join it with the rejoin command, which needs no edit`,
    commands: [onExamined('rejoin')],
    isLastStep: true,
  };
}

const adviseOnRejection = ({ advertised, source, isReached }: OwnCalls): string =>
  isReached
    ? `make a new peer certificate with ${source} among its SANs, or route the calls to the peers from ${advertised}`
    : `repair the routes between ${advertised} and the other members, or give the member ${source} in its flags, its peer certificate and the member list`;

/** kubeadm has written the address into the certificates, the kubeconfigs and all manifests. */
function adviseNewJoin(address: string, id: bigint | undefined, voter: string | undefined): Advice {
  return joinAdvice(
    buildStep(
      'undo the failed join on this host',
      ...(id === undefined ? [] : [removalCommand(id)]),
      hostCommand('kubeadm', 'reset'),
    ),
    buildStep(
      `on ${safeText(voter ?? 'another master')}, print a certificate key and a join command`,
      hostCommand('kubeadm', 'init', 'phase', 'upload-certs', '--upload-certs'),
      hostCommand('kubeadm', 'token', 'create', '--print-join-command'),
    ),
    `run that join command here, with --control-plane --certificate-key KEY --apiserver-advertise-address=${address}`,
  );
}
