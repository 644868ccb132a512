import { findCertificateDirectory } from '../../../host/credentials/directory.js';
import { kubeconfigPath, pairPath } from '../../../host/credentials/kubeadm.js';
import { flagsFile } from '../../../host/kubelet/kubeadm-paths.js';
import { manifestDirectory } from '../../../host/manifests/directory.js';
import { markRestart, message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ControlPlane, Distribution } from '../distribution.js';
import { describeExternalJoin, describeMasterJoin } from '../procedures/kubeadm.js';
import { wordRenewal } from '../renewal.js';
import { defineStaticPod, usualEtcdManifest, usualKubeconfigs } from './static-pod.js';

export const defineKubeadm = (manifest = usualEtcdManifest, isExternal = false): Distribution => ({
  ...defineStaticPod(manifest),
  controlPlane,
  flagsHint:
    'kubeadm upgrade regenerates the manifest from etcd.local.extraArgs in its ClusterConfiguration, so correct those arguments too',
  clientReach: 'everywhere',
  canMove: true,
  renewal: {
    ...wordRenewal(
      (it) =>
        message`renew ${it} and restart the control plane. If ~/.kube/config is a copy of admin.conf, copy it again afterwards${markRestart()}`,
    ),
    // Linux cuts the name of a process to 15 characters.
    command:
      "kubeadm certs renew all && pkill --ns 1 --nslist net -x 'etcd|kube-apiserver|kube-controller|kube-scheduler'",
  },
  describeRenewal: (name) => message`renew it with "${hostCommand('kubeadm', 'certs', 'renew', name)}"`,
  canIssueCertificates: true,
  hasStrictCertificates: true,
  addsMembers: !isExternal,
  describeJoin: (host, settings) =>
    isExternal ? describeExternalJoin(host, settings, manifest) : describeMasterJoin(host),
});

const controlPlane: ControlPlane = {
  nodeMarkers: [flagsFile, kubeconfigPath('controller-manager')],
  masterMarkers: [kubeconfigPath('controller-manager'), `${manifestDirectory}/kube-apiserver.yaml`],
  kubeconfigs: usualKubeconfigs,
  adminKubeconfig: kubeconfigPath('admin'),
  hasKubeletFiles: true,
  listCertificateDirectories: async ({ files }) => [await findCertificateDirectory(files)],
  async findExpectedManifest({ files }, program) {
    // kubeadm makes a certificate for the API server, and a kubeconfig for each other part.
    const trace =
      program === 'kube-apiserver'
        ? pairPath(await findCertificateDirectory(files), 'apiserver')
        : kubeconfigPath(program.replace('kube-', ''));
    return (await files.exists(trace)) ? `${program}.yaml` : undefined;
  },
};
