import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { Distribution } from '../distribution.js';
import { describeOpenShiftJoin, describeOpenShiftRecovery } from '../procedures/openshift.js';
import { wordRenewal } from '../renewal.js';
import { observePod } from '../supervisors/static-pod.js';
import { noSteps } from '../supervisors/supervisor.js';

const resources = '/etc/kubernetes/static-pod-resources';
const secrets = `${resources}/kube-apiserver-certs/secrets`;
const kubelet = { unit: 'kubelet', runtimeUnit: 'crio' };

export const openShiftDistribution: Distribution = {
  supervise: () => ({ ...noSteps, ...observePod('openshift-etcd', 'crictl', kubelet) }),
  isManaged: true,
  renewal: {
    ...wordRenewal((it) => `OpenShift renews ${it} by itself; see why it did not`),
    command: 'oc get clusteroperator etcd',
  },
  quota: message`backendQuotaGiB, where oc is logged in to this cluster: ${hostCommand('oc', 'edit', 'etcd', 'cluster')}`,
  forcedClusterAdvice: message`do not edit the manifest: quorum-restore.sh sets force-new-cluster, and the etcd operator then replaces that manifest. Wait for it: ${hostCommand('oc', 'adm', 'wait-for-stable-cluster')}`,
  describeJoin: describeOpenShiftJoin,
  describeRecovery: describeOpenShiftRecovery,
  bumpsRevision: true,
  controlPlane: {
    nodeMarkers: [resources],
    masterMarkers: [`${resources}/kube-apiserver-certs`],
    kubeconfigs: [`${secrets}/node-kubeconfigs/localhost.kubeconfig`],
    adminKubeconfig: `${secrets}/node-kubeconfigs/localhost.kubeconfig`,
    listCertificateDirectories: async (host) =>
      (await host.list(secrets)).map((name) => `${secrets}/${name}`),
    renewal: {
      ...wordRenewal((it) => `OpenShift renews ${it} automatically; find out why the renewal failed`),
      command: 'oc get clusteroperator kube-apiserver kube-controller-manager kube-scheduler',
    },
    findExpectedManifest: async (host, program) =>
      (await host.list(resources)).some((name) => name.startsWith(`${program}-pod-`))
        ? `${program}-pod.yaml`
        : undefined,
    crictl: ['crictl'],
  },
};
