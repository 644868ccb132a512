/** The procedure of RKE1, which restores only snapshots, and builds the whole cluster again for that. */

import { message } from '../../../messages/message.js';
import { listRecoverySave } from '../../../messages/recovery-snapshot.js';
import { comment, type Script } from '../../../messages/script.js';
import { onOtherHost, withoutCluster } from '../../../messages/typed-command.js';
import {
  beginWith,
  chain,
  type LostQuorum,
  mentionUntested,
  newDirectory,
  onHostOf,
  onSurvivor,
  type Procedure,
  type ProcedureStep,
  toWord,
} from './script.js';
import { nameRestore, prepareSource } from './source.js';

const manual = 'https://rke.docs.rancher.com';
const snapshots = '/opt/rke/etcd-snapshots';
const copyData = `cp -a /var/lib/etcd ${newDirectory('/root/etcd')}`;
/** The name is new, because RKE takes the file from the first host that has it. */
const newSnapshot = `${snapshots}/restore-$(date +%s)`;

/** `--file` refuses a directory that is in use. Without a quorum the data does not change, so a copy is consistent. */
function saveOwnData(lost: LostQuorum): ProcedureStep {
  const copy = `/root/etcd-copy-${lost.nowMs ?? Date.now()}`;
  return {
    text: `${onSurvivor(lost)}: save its data as a checked snapshot. Continue only if this succeeds`,
    lines: chain(
      `mkdir -p -m 700 ${snapshots}`,
      `cp -aT /var/lib/etcd ${copy}`,
      message`${withoutCluster('snapshot', 'save')} ${newSnapshot} --file ${copy}`,
    ),
  };
}

export function describeRke1Recovery(lost: LostQuorum): Procedure {
  const { source, hasQuorum, others } = lost;
  // RKE's own archive also has the cluster's state file, so it is restored as it is.
  const ownName = source?.match(/^\/opt\/rke\/etcd-snapshots\/([^/]+)\.zip$/u)?.[1];
  return {
    title: nameRestore(lost),
    manual: 'RKE1, "Restoring from Backup"',
    steps: beginWith(mentionUntested('RKE1', `${manual}/etcd-snapshots/restoring-from-backup`), [
      ...(source === undefined ? [saveOwnData(lost)] : []),
      ...(ownName === undefined ? prepareSource(lost, newSnapshot) : []),
      ...others.map((other) => ({
        text: `${onHostOf(other)}, if it still runs: keep a copy of its data`,
        lines: [copyData],
      })),
      {
        text: `${onSurvivor(lost)}: keep a copy of the data, which the restore deletes, and list the snapshots`,
        lines: [
          copyData,
          // A copy of files that change may be inconsistent.
          ...(hasQuorum
            ? [message`${onOtherHost(...listRecoverySave())} /root/etcd-before-restore-$(date +%s).db`]
            : []),
          `ls -lt ${snapshots}`,
        ],
      },
      {
        text: 'Where cluster.yml and cluster.rkestate are: restore it. This removes the Kubernetes cluster and creates it again',
        lines: [
          comment('First replace any lost hosts under "nodes" in cluster.yml.'),
          ...(ownName === undefined ? [comment('SNAPSHOT is the name of the new file, restore-….')] : []),
          `rke etcd snapshot-restore --config cluster.yml --name ${toWord(ownName ?? 'SNAPSHOT')}`,
        ],
      },
    ]),
  };
}

export const describeRke1Join = (): Script => [
  mentionUntested('RKE1', `${manual}/managing-clusters`),
  comment('RKE cleans a host that it removes. If the lost host still runs, keep a copy of its data there:'),
  copyData,
  comment('Where cluster.yml is: replace the lost host in it, then type this:'),
  'rke up',
];
