import { markRestart, message } from '../../../messages/message.js';
import type { Distribution } from '../distribution.js';
import { describeK0sJoin, describeK0sRecovery, type K0s, usualK0sUnit } from '../procedures/k0s.js';
import { toWord } from '../procedures/script.js';
import { observeUnit, superviseProgram } from '../supervisors/unit.js';

export function defineK0s(installation: K0s): Distribution {
  const { unit = usualK0sUnit, unitFlags } = installation;
  const pki = `${new Map(unitFlags).get('data-dir') ?? '/var/lib/k0s'}/pki`;
  return {
    supervise: (member) => superviseProgram(unit, observeUnit(unit, member)),
    isManaged: true,
    quota: 'quota-backend-bytes in spec.storage.etcd.extraArgs of /etc/k0s/k0s.yaml',
    derivesSettings: true,
    clientReach: 'own-host',
    renewal: {
      text: message`restart k0s, which makes new certificates${markRestart()}`,
      command: `systemctl restart ${toWord(unit)}`,
    },
    describeJoin: (host) => describeK0sJoin(installation, host),
    describeRecovery: (lost) => describeK0sRecovery(installation, lost),
    controlPlane: {
      nodeMarkers: [pki],
      masterMarkers: [pki],
      kubeconfigs: [`${pki}/admin.conf`],
      adminKubeconfig: `${pki}/admin.conf`,
      listCertificateDirectories: async () => [pki],
      unit,
      agentUnit: 'k0sworker',
    },
  };
}
