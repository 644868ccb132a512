import type { Distribution } from '../distribution.js';
import { describeRke1Join, describeRke1Recovery } from '../procedures/rke1.js';
import { wordRenewal } from '../renewal.js';
import { superviseContainer } from '../supervisors/container.js';

export const rke1Distribution: Distribution = {
  supervise: () =>
    superviseContainer({
      runtime: 'docker',
      name: 'etcd',
      log: { kind: 'links', directory: '/var/lib/rancher/rke/log' },
      canStop: false,
    }),
  isManaged: true,
  renewal: { ...wordRenewal((it) => `renew ${it} where cluster.yml is`), command: 'rke cert rotate' },
  quota: 'quota-backend-bytes in services.etcd.extra_args of cluster.yml',
  describeJoin: describeRke1Join,
  describeRecovery: describeRke1Recovery,
};
