/**
 * The commands with which kubeadm writes a file of this node again. Without a flag, kubeadm takes the address of the
 * default route, which may be wrong on a master with two networks.
 */

import { dirname } from 'node:path';
import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { signAuthorityAgain } from '../../../etcd/distributions/steps/certificate-commands.js';
import { restartKubeletCommand } from '../../../etcd/distributions/steps/pods.js';
import {
  defaultCertificateDirectory,
  kubeconfigPath,
  kubeletPairPath,
} from '../../../host/credentials/kubeadm.js';
import { message } from '../../../messages/message.js';
import { hostCommand, shellCommand } from '../../../messages/typed-command.js';
import type { KubeadmNode } from '../../evidence/kubernetes/kubeadm-node.js';
import type { Advice } from '../../result/finding.js';
import { addNote, buildStep, joinAdvice } from '../advice.js';
import { showObjects } from './view-commands.js';

const toWord = (text: string): string => shellWord(safeText(text));

/** kubeadm refuses the placeholder. */
const findEndpoint = (node: KubeadmNode | undefined) =>
  node?.apiEndpoint ?? { address: 'ADDRESS', port: 6443 };

const explainAddress = (node: KubeadmNode | undefined): string =>
  node?.apiEndpoint === undefined
    ? 'for ADDRESS, use the address at which the other masters reach this host'
    : '';

/** @param component `apiserver`, `controller-manager` or `scheduler` */
export function rewriteManifest(component: string, node: KubeadmNode | undefined): Advice {
  const read = buildStep(
    'read the ConfigMap kubeadm-config, and save the content of its ClusterConfiguration field, unindented, as cluster.yaml',
    showObjects('cm', { name: 'kubeadm-config', namespace: 'kube-system' }),
  );
  const regenerate = 'regenerate the manifest with kubeadm';
  const phase = ['kubeadm', 'init', 'phase', 'control-plane', component];
  if (component !== 'apiserver') {
    return joinAdvice(read, buildStep(regenerate, hostCommand(...phase, '--config=cluster.yaml')));
  }
  // kubeadm takes no address as a flag next to --config, and the ConfigMap has none.
  const { address, port } = findEndpoint(node);
  const lines = [
    'kind: InitConfiguration',
    `localAPIEndpoint: {advertiseAddress: "${address}", bindPort: ${port}}`,
    '---',
  ];
  const write = String.raw`{ grep ^apiVersion cluster.yaml && printf '%s\n' ${lines.map(toWord).join(' ')} && cat cluster.yaml; } > node.yaml`;
  return joinAdvice(
    read,
    buildStep(
      addNote(regenerate, explainAddress(node)),
      shellCommand(write, '&&', ...phase, '--config=node.yaml'),
    ),
  );
}

/** @param component `controller-manager` or `scheduler` */
export function rewriteKubeconfig(component: string, node: KubeadmNode | undefined): Advice {
  const { address, port } = findEndpoint(node);
  const directory = node?.paths?.certificates ?? defaultCertificateDirectory;
  const flags = [
    `--apiserver-advertise-address=${address}`,
    `--apiserver-bind-port=${port}`,
    ...(directory === defaultCertificateDirectory ? [] : [`--cert-dir=${directory}`]),
  ];
  return {
    next: addNote('regenerate the kubeconfig with kubeadm', explainAddress(node)),
    commands: [hostCommand('kubeadm', 'init', 'phase', 'kubeconfig', component, ...flags)],
  };
}

/** Signs CAs of kubeadm again with their keys, and has all programs of this master load them. */
export function renewAuthorities(paths: readonly string[]): Required<Advice> {
  const clusterCa = paths.find((path) => /(?<!\/etcd)\/ca\.crt$/u.test(path));
  const { command = '' } = distributionOf({ kind: 'kubeadm' }).renewal;
  const embed = `sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w0 ${toWord(clusterCa ?? '')})|" ${kubeconfig}`;
  const next = [
    'check this host’s clock',
    'sign the CA certificate again with its key, so that its certificates stay valid. On each other master, use a copy of the new file in place of the cp and openssl commands',
  ];
  const forClients = [
    'copy ca.crt to each worker too, and run the sed and systemctl commands there',
    'copy admin.conf to ~/.kube/config, update the CA in the ConfigMap cluster-info of kube-public, and restart the pods that use the API',
  ];
  return joinAdvice(
    buildStep(
      next,
      ...paths.flatMap(signAuthorityAgain),
      ...(clusterCa === undefined ? [] : [shellCommand(embed)]),
      shellCommand(command),
      restartKubeletCommand,
    ),
    clusterCa === undefined ? [] : forClients,
  );
}

const kubeconfig = kubeconfigPath('kubelet');
const created = `${kubeconfig}.new`;
const restart = 'systemctl restart kubelet';

/** Follows Kubernetes' guide, but creates the new file before the old ones are deleted. */
export function renewKubelet(node: KubeadmNode | undefined): Advice {
  const guide =
    'the kubelet renews its certificate as long as the API server and the controller manager work. If the certificate has already expired, follow "Kubelet client certificate rotation fails" in Kubernetes’ page "Troubleshooting kubeadm"';
  if (node?.name === undefined || node.kubeletServer === undefined) {
    return { next: guide };
  }
  const pair = kubeletPairPath(node.paths?.kubeletCertificates);
  const [kubeletPair, pki] = [pair, dirname(pair)].map(toWord);
  const user = toWord(`system:node:${node.name}`);
  const create = `(umask 077 && kubeadm kubeconfig user --org system:nodes --client-name ${user} > ${created})`;
  const steps = [
    ...(node.hasAuthorityKey ? [[create]] : []),
    [
      `grep -q client-key-data ${created}`,
      `kubectl --kubeconfig=${created} config set-cluster "$(kubectl --kubeconfig=${created} config view -o 'jsonpath={.clusters[0].name}')" ${toWord(`--server=${node.kubeletServer}`)}`,
      `cp -a ${kubeconfig} ${pki} "$(mktemp -d /etc/kubernetes/kubelet.before-XXXXXX)"`,
      `rm -f ${pki}/kubelet-client*`,
      `mv ${created} ${kubeconfig}`,
      restart,
    ],
    [
      `openssl x509 -checkend 0 -in ${kubeletPair}`,
      `kubectl --kubeconfig=${kubeconfig} config set-credentials ${user} --client-certificate=${kubeletPair} --client-key=${kubeletPair}`,
      restart,
    ],
    [`kubectl --kubeconfig=${kubeconfig} get node ${toWord(node.name)}`],
  ];
  const first = node.hasAuthorityKey
    ? ''
    : message`. First run this command on a master, and move the new file to this host: ${shellCommand(create)}`;
  return {
    next: message`${guide}${first}. Repeat the openssl check until the kubelet has its new certificate; the node then becomes Ready`,
    commands: steps.map((commands) => shellCommand(commands.join(' && '))),
  };
}
