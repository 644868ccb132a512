/** The procedure of OpenShift, whose operator adds and removes the members. */

import { safeText } from '../../../base/text/safe-text.js';
import { chain, type LostQuorum, newDirectory, onSurvivor, type Procedure } from './script.js';

const script = (name: string): string => `sudo -E /usr/local/bin/${name}.sh`;
const admin = 'Where oc is logged in as cluster-admin';

const setOverrides = (value: string): string =>
  `oc patch etcd/cluster --type=merge -p '{"spec":{"unsupportedConfigOverrides":${value}}}'`;

export function describeOpenShiftRecovery(lost: LostQuorum): Procedure {
  const name = safeText(lost.survivor.name);
  return {
    title: `Restore the quorum from the data of ${name}`,
    manual: 'OpenShift, "Backup and restore", Disaster recovery, Quorum restoration: https://docs.redhat.com',
    steps: [
      {
        text: `${onSurvivor(lost)}: keep a copy of the data, and restore the quorum. Nodes that are online join by themselves`,
        lines: chain(
          'test -x /usr/local/bin/quorum-restore.sh',
          `sudo cp -a /var/lib/etcd ${newDirectory('/home/core/etcd')}`,
          script('quorum-restore'),
        ),
      },
      {
        text: `${admin}: delete and create again each machine that is offline, one at a time, never that of ${name}`,
        lines: [
          '# Without the Machine API: "oc delete node NODE", then install the host as it was installed before.',
          'oc get machines -n openshift-machine-api -o wide',
          'oc delete machine -n openshift-machine-api OFFLINE-MACHINE',
        ],
      },
      {
        text: `${admin}: wait for the control plane, up to 15 minutes`,
        lines: ['oc adm wait-for-stable-cluster'],
      },
      {
        text: `On the control plane hosts, only if ${name} has no quorum-restore.sh or its data is damaged: restore a backup`,
        lines: [
          '# Follow "Restoring to a previous cluster state" of your version: older ones have more steps.',
          '# DIRECTORY needs both files of cluster-backup.sh, from the same z-stream release, under their names:',
          '# snapshot_*.db and static_kuberesources_*.tar.gz. Open SSH sessions to all hosts first.',
          `#   on each host:  ${script('disable-etcd')}`,
          `#   on ${name}:  ${script('cluster-restore')} /home/core/DIRECTORY`,
          `#   ${setOverrides('{"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}')}`,
          '#   oc adm wait-for-stable-cluster',
          `#   ${setOverrides('null')}`,
        ],
      },
    ],
  };
}
