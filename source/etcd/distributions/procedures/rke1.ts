/** The procedure of RKE1, which restores only snapshots, and builds the whole cluster again for that. */

import { type LostQuorum, newDirectory, onSurvivor, type Procedure } from './script.js';

export const describeRke1Recovery = (lost: LostQuorum): Procedure => ({
  title: 'Restore a snapshot of RKE. Later writes are lost',
  manual: 'RKE1, "Restoring from Backup": https://rke.docs.rancher.com/etcd-snapshots/restoring-from-backup',
  steps: [
    {
      text: `${onSurvivor(lost)}: keep a copy of the data, which the restore deletes, and choose a snapshot`,
      lines: [`cp -a /var/lib/etcd ${newDirectory('/root/etcd')}`, 'ls -lt /opt/rke/etcd-snapshots'],
    },
    {
      text: 'Where cluster.yml and cluster.rkestate are: restore it. This removes the Kubernetes cluster and creates it again',
      lines: [
        '# First replace the lost hosts under "nodes" in cluster.yml. SNAPSHOT is the name without .zip.',
        'rke etcd snapshot-restore --config cluster.yml --name SNAPSHOT',
      ],
    },
  ],
});
