import { dirname } from 'node:path';
import { kubeconfigPath } from '../../../host/credentials/kubeadm.js';
import { manifestDirectory } from '../../../host/manifests/directory.js';
import { safeMessage, setting } from '../../../messages/message.js';
import type { ControlPlane, Distribution } from '../distribution.js';
import { wordRenewal } from '../renewal.js';
import { endAnyEtcd, superviseStaticPod } from '../supervisors/static-pod.js';
import { renewByHand } from './service.js';

export const usualEtcdManifest = `${manifestDirectory}/etcd.yaml`;
export const usualKubeconfigs = ['scheduler', 'admin', 'super-admin'].map(kubeconfigPath);

export const defineStaticPod = (manifest = usualEtcdManifest): Distribution => ({
  supervise: (member) => superviseStaticPod(manifest, member),
  isManaged: false,
  renewal: { ...renewByHand, command: endAnyEtcd },
  quota: safeMessage`${setting('quota-backend-bytes')} in ${manifest}`,
});

export const plainControlPlane: ControlPlane = {
  nodeMarkers: [manifestDirectory],
  masterMarkers: ['yaml', 'manifest'].map((ending) => `${manifestDirectory}/kube-apiserver.${ending}`),
  kubeconfigs: [...usualKubeconfigs, '/var/lib/kube-scheduler/kubeconfig'],
  listCertificateDirectories: async (_, clientCa) => (clientCa === undefined ? [] : [dirname(clientCa)]),
  renewal: wordRenewal(
    (it) => `renew ${it} with the tool that created ${it}, then restart the control plane`,
  ),
};
