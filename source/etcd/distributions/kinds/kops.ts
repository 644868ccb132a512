import { markRestart, message } from '../../../messages/message.js';
import { hostCommand, shellCommand } from '../../../messages/typed-command.js';
import type { Distribution, Renewal } from '../distribution.js';
import type { ManagerSettings } from '../installation.js';
import { listManagedClusters, locateManagerLog } from '../manager-store.js';
import { describeKopsRecovery, kopsApiServer } from '../procedures/kops.js';
import { describeKopsJoin, endManager, locateManagerKeys } from '../procedures/kops-join.js';
import { controlPlane } from '../steps/pods.js';
import { noSteps } from '../supervisors/supervisor.js';
import { plainControlPlane } from './static-pod.js';

/** nodeup issues the certificates in /srv/kubernetes when it sets a machine up. */
const replaceMachines: Renewal = {
  text: 'replace the control plane machines, which then get new certificates. Read the preview, and repeat it with --yes. If the API server is down, add --cloudonly --control-plane-interval=10m',
  command: 'kops rolling-update cluster --instance-group-roles=control-plane --force',
};

/** Container-Optimized OS has a read-only /srv. */
const certificateDirectories = ['/srv/kubernetes', '/etc/srv/kubernetes'].flatMap((parent) => [
  parent,
  ...controlPlane.map((program) => `${parent}/${program}`),
]);

export const defineKops = (settings: ManagerSettings): Distribution => ({
  supervise: () => ({
    ...noSteps,
    commands: {
      status: hostCommand('pgrep', '-ax', 'etcd'),
      log: shellCommand(`tail -n 100 ${locateManagerLog(settings.cluster?.name)}`),
      restart: shellCommand(endManager(settings.cluster?.name)),
    },
    log: { kind: 'file', path: locateManagerLog(settings.cluster?.name) },
    kubelet: { unit: 'kubelet' },
  }),
  isManaged: true,
  renewal: {
    text: message`end etcd-manager, which makes new certificates when the kubelet starts it again${markRestart()}`,
    command: endManager(settings.cluster?.name),
  },
  clientRenewal: replaceMachines,
  controlPlane: {
    ...plainControlPlane,
    nodeMarkers: [locateManagerKeys()],
    masterMarkers: [...plainControlPlane.masterMarkers, locateManagerKeys()],
    apiServer: kopsApiServer,
    listCertificateDirectories: async () => certificateDirectories,
    renewal: replaceMachines,
  },
  quota: message`ETCD_QUOTA_BACKEND_BYTES in spec.etcdClusters[].manager.env: ${hostCommand('kops', 'edit', 'cluster')}`,
  // etcd-manager mounts a volume for each cluster.
  dataPlaces: ['/mnt/*/data/*', '/mnt/disks/*/data/*'],
  trashPlaces: ['/mnt/*/data-trashcan/*', '/mnt/disks/*/data-trashcan/*'],
  // The checks of the stores would offer the backups of `main` to any cluster.
  ...(settings.cluster === undefined && { uploader: 'kops' }),
  describeJoin: (host) => describeKopsJoin(host, settings.cluster?.name),
  describeRecovery: (lost) => describeKopsRecovery(settings, lost),
  managedClusters: listManagedClusters(settings),
});
