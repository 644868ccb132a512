import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { Distribution } from '../distribution.js';
import { describeTalosJoin, describeTalosRecovery } from '../procedures/talos.js';
import { wordRenewal } from '../renewal.js';
import { noSteps } from '../supervisors/supervisor.js';

export const talosDistribution: Distribution = {
  supervise: () => ({
    ...noSteps,
    commands: {
      status: hostCommand('talosctl', 'service', 'etcd'),
      log: hostCommand('talosctl', 'logs', 'etcd'),
      restart: hostCommand('talosctl', 'reboot'),
    },
    log: { kind: 'file', path: '/var/log/etcd.log' },
  }),
  isManaged: true,
  renewal: {
    ...wordRenewal((it) => `Talos renews ${it} by itself; see why it did not`),
    command: 'talosctl logs etcd',
  },
  quota: message`quota-backend-bytes in cluster.etcd.extraArgs: ${hostCommand('talosctl', 'edit', 'machineconfig')}`,
  describeJoin: describeTalosJoin,
  describeRecovery: describeTalosRecovery,
};
