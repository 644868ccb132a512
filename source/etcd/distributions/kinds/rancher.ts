import { safeText } from '../../../base/text/safe-text.js';
import { markRestart, message } from '../../../messages/message.js';
import type { Distribution } from '../distribution.js';
import {
  describeRancherJoin,
  describeRancherRecovery,
  endRke2Containers,
  formatRancherRenewal,
  type RancherInstallation,
} from '../procedures/rancher.js';
import { toWord } from '../procedures/script.js';
import { wordRenewal } from '../renewal.js';
import { observePod } from '../supervisors/static-pod.js';
import { observeUnit, superviseProgram } from '../supervisors/unit.js';

export const usualRancherUnits = { k3s: 'k3s', rke2: 'rke2-server' };

function defineRancher(installation: RancherInstallation) {
  const { kind, dataDirectory: data = `/var/lib/rancher/${kind}`, server } = installation;
  const unit = server?.unit ?? usualRancherUnits[kind];
  const shared = {
    isManaged: true,
    rancherProgram: kind,
    uploader: kind,
    quota: `etcd-arg: quota-backend-bytes=BYTES in ${safeText(server?.configFile ?? `/etc/rancher/${kind}/config.yaml`)}`,
    renewal: {
      ...wordRenewal((it) => message`renew ${it} and restart the control plane${markRestart()}`),
      command: formatRancherRenewal(installation),
    },
    dataPlaces: [`${data}/server/db/etcd`],
    removedDataPlace: `${data}/server/db/etcd-backup-*`,
    describeJoin: (host) => describeRancherJoin(installation, host),
    describeRecovery: (lost) => describeRancherRecovery(installation, lost),
    controlPlane: {
      nodeMarkers: [`${data}/agent`],
      masterMarkers: [`${data}/server`],
      kubeconfigs: [`/etc/rancher/${kind}/${kind}.yaml`],
      adminKubeconfig: `/etc/rancher/${kind}/${kind}.yaml`,
      listCertificateDirectories: async () => [`${data}/server/tls`, `${data}/agent`],
      agentUnit: `${kind}-agent`,
    },
  } satisfies Partial<Distribution>;
  return { shared, data, unit };
}

export function defineK3s(installation: RancherInstallation): Distribution {
  const { shared, data, unit } = defineRancher(installation);
  return {
    ...shared,
    supervise: (member) => superviseProgram(unit, observeUnit(unit, member)),
    processName: / \(k3s(?:-server)?\)/u,
    controlPlane: { ...shared.controlPlane, unit, nodeMarkers: [`${data}/agent`, `${data}/server`] },
  };
}

export function defineRke2(installation: RancherInstallation): Distribution {
  const { shared, data, unit } = defineRancher(installation);
  const crictl = [`${data}/bin/crictl`, '-c', `${data}/agent/etc/crictl.yaml`];
  const kubelet = { unit, childLog: `${data}/agent/logs/kubelet.log` };
  return {
    ...shared,
    supervise: () =>
      superviseProgram(
        unit,
        observePod('kube-system', crictl.map(toWord).join(' '), kubelet),
        endRke2Containers(installation),
      ),
    controlPlane: { ...shared.controlPlane, crictl, manifestDirectory: `${data}/agent/pod-manifests` },
  };
}
