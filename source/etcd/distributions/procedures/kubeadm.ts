import { isIP } from 'node:net';
import { safeText } from '../../../base/text/safe-text.js';
import { comment, type Script } from '../../../messages/script.js';
import type { Setting } from '../etcd-settings.js';
import { chain, continueLines, type NewHost, onHostOf, peerAddressOf, toWord } from './script.js';

/** Follows "Creating Highly Available Clusters with kubeadm". `kubeadm join` refuses a host with old data. */
export function describeMasterJoin({ member }: NewHost): Script {
  const address = peerAddressOf(member);
  return [
    comment('On a master that works. It prints the command that lets another master join:'),
    ...chain([
      'kubeadm token create --print-join-command --certificate-key \\',
      '  "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"',
    ]),
    // Without the flag, kubeadm takes the address of the default route, which may be in another network.
    comment(`${onHostOf(member)}: type the command that was printed, and add:`),
    comment(`  --apiserver-advertise-address=${isIP(address) === 0 ? 'ADDRESS' : address}`),
  ];
}

const pki = '/etc/kubernetes/pki/etcd';
const config = '--config=kubeadmcfg.yaml';

/**
 * Follows "Set up a High Availability etcd Cluster with kubeadm". The guide makes all certificates on one
 * host and deletes them there in between, which would break a running member. So the new host makes its own
 * certificates.
 */
export function describeExternalJoin(
  { member }: NewHost,
  settings: readonly Setting[],
  manifest: string,
): Script {
  const data = settings.find(([name]) => name === 'data-dir')?.[1] ?? '/var/lib/etcd';
  const lines = formatConfiguration(member.name, peerAddressOf(member), data, settings);
  return [
    comment('The manual: Kubernetes, "Set up a High Availability etcd Cluster with kubeadm".'),
    comment(`${onHostOf(member)}, with the same kubeadm and the same kubelet configuration as here`),
    comment('(/etc/systemd/system/kubelet.service.d/), and with a copy of ca.crt and ca.key'),
    comment(`in ${pki}. It does nothing on a host with a manifest or old data.`),
    comment('kubeadm before 1.31 needs v1beta3, where extraArgs is a map.'),
    ...chain(
      `test ! -e ${toWord(manifest)}`,
      `test ! -e ${toWord(`${data}/member`)}`,
      // kubeadm would make a new authority, which no member trusts.
      `test -s ${pki}/ca.crt`,
      continueLines(String.raw`printf '%s\n'`, [
        ...lines.map(toWord),
        '"kubernetesVersion: $(kubeadm version -o short)" > kubeadmcfg.yaml',
      ]),
      ...['server', 'peer', 'healthcheck-client'].map(
        (name) => `kubeadm init phase certs etcd-${name} ${config}`,
      ),
      `kubeadm init phase etcd local ${config}`,
    ),
    comment(
      'Then remove the copy of ca.key there. If the address is new, write it in --etcd-servers of each',
    ),
    comment(`API server and in the ConfigMap kubeadm-config: ${safeText(member.clientUrls.join())}`),
  ];
}

function formatConfiguration(
  name: string,
  address: string,
  data: string,
  settings: readonly Setting[],
): readonly string[] {
  const quote = (text: string): string => JSON.stringify(safeText(text));
  const version = 'apiVersion: kubeadm.k8s.io/v1beta4';
  const extra = settings.filter(([flag, value]) => flag !== 'data-dir' && !value.startsWith(`${pki}/`));
  return [
    version,
    'kind: InitConfiguration',
    `nodeRegistration: {name: ${quote(name)}}`,
    ...(isIP(address) === 0 ? [] : [`localAPIEndpoint: {advertiseAddress: ${quote(address)}}`]),
    '---',
    version,
    'kind: ClusterConfiguration',
    'etcd:',
    '  local:',
    `    dataDir: ${quote(data)}`,
    `    serverCertSANs: [${quote(address)}]`,
    `    peerCertSANs: [${quote(address)}]`,
    '    extraArgs:',
    ...extra.map(([flag, value]) => `    - {name: ${flag}, value: ${quote(value)}}`),
  ];
}
