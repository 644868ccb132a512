import { markRestart, message, safeMessage, setting } from '../../../messages/message.js';
import { renderPlain } from '../../../messages/render.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { Distribution } from '../distribution.js';
import { wordRenewal } from '../renewal.js';
import { observeUnit, superviseUnit } from '../supervisors/unit.js';
import { remoteSupervisor, superviseUnknown } from '../supervisors/unknown.js';

export const renewByHand = wordRenewal(
  (it) => message`renew ${it} with the tool that created ${it}, then restart etcd${markRestart()}`,
);

export function defineService(unit: string | undefined): Distribution {
  const plain = {
    isManaged: false,
    // KubeKey's timer saves a backup here every day.
    backupDirectory: '/var/backups/kube_etcd',
    quota: message`${setting('quota-backend-bytes')}`,
  };
  if (unit === undefined) {
    return { ...plain, supervise: superviseUnknown, renewal: renewByHand };
  }
  return {
    ...plain,
    supervise: (member) => superviseUnit(unit, member),
    renewal: { ...renewByHand, command: renderPlain(observeUnit(unit, {}).commands.restart) },
    quota: safeMessage`${setting('quota-backend-bytes')} of ${unit}.service`,
    canMove: true,
  };
}

export const remoteDistribution: Distribution = {
  supervise: () => remoteSupervisor,
  isManaged: false,
  renewal: wordRenewal(
    (it) =>
      message`renew ${it} with the tool that created ${it} (${hostCommand('kubeadm', 'certs', 'renew', 'all')} on a kubeadm master), then restart etcd${markRestart()}`,
  ),
  quota: message`${setting('quota-backend-bytes')}`,
};
