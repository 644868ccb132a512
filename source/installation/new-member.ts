/**
 * Says what to type on the host of a new member. Every line can be copied as it stands: it is a command, or a
 * comment that begins with `#`.
 */

import { shellWord } from '../../node-core/ports/shell-word.js';
import { safeText } from '../presentation/safe-text.js';
import {
  formatEtcdCommand,
  formatVariables,
  listHiddenSettings,
  listSettings,
  type MemberAddress,
  placeholder,
} from './etcd-settings.js';
import type { HostEtcd, Installation } from './installation.js';

export interface NewHost {
  readonly member: MemberAddress;
  /** All members of the cluster, the new one included, each as `name=url`. */
  readonly cluster: readonly string[];
  /** The address of a host whose member runs. */
  readonly otherHost: string;
  /** The version of etcd that the cluster runs, if it is known. */
  readonly version: string | undefined;
}

/**
 * True when the tool that installs etcd also adds the member to the cluster when a host joins. Nobody else
 * has to add it before.
 */
export function addsMembersItself(installation: Installation | undefined): boolean {
  return installation !== undefined && installation.kind !== 'service' && installation.kind !== 'static-pod';
}

/**
 * @param like the member on this host, whose settings the new one gets. undefined when they are not known
 */
export function describeNewHost(like: HostEtcd | undefined, host: NewHost): readonly string[] {
  const name = safeText(host.member.name);
  const other = shellWord(safeText(host.otherHost));
  switch (like?.installation.kind) {
    case 'kubeadm':
      return [
        '# On a master that works. It prints the command that lets another master join:',
        'kubeadm token create --print-join-command --certificate-key \\',
        '  "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"',
        `# On the host of ${name}: type the command that was printed.`,
        '# If that host was a master before, type this first: kubeadm reset',
      ];
    case 'k3s':
      return [
        '# On a server that works. The node is the lost one, if it is still listed:',
        'k3s kubectl get nodes',
        'k3s kubectl delete node LOST-NODE',
        'cat /var/lib/rancher/k3s/server/token',
        `# On the host of ${name}, with the token that was printed, and the same version of k3s:`,
        'curl -sfL https://get.k3s.io | K3S_TOKEN=TOKEN sh -s - \\',
        `  server --server https://${other}:6443`,
        '# If k3s is installed there already, remove its old data before that:',
        '# systemctl stop k3s; rm -rf /var/lib/rancher/k3s/server/db',
      ];
    case 'rke2': {
      const directory = shellWord(safeText(like.installation.dataDirectory));
      return [
        '# On a server that works. The node is the lost one, if it is still listed:',
        'export KUBECONFIG=/etc/rancher/rke2/rke2.yaml',
        `${directory}/bin/kubectl get nodes`,
        `${directory}/bin/kubectl delete node LOST-NODE`,
        `cat ${directory}/server/node-token`,
        `# On the host of ${name}, install the same version of RKE2, unless it is there:`,
        '# curl -sfL https://get.rke2.io | INSTALL_RKE2_VERSION=VERSION sh -',
        '# Write these lines in /etc/rancher/rke2/config.yaml:',
        `#   server: https://${other}:9345`,
        '#   token: the one that was printed',
        '# If it was a server before, remove its old data:',
        `# rke2-killall.sh; rm -rf ${directory}/server/db`,
        'systemctl enable --now rke2-server',
      ];
    }
    case 'k0s':
      return [
        '# On a controller that works:',
        'k0s token create --role=controller > token-file',
        `# On the host of ${name}, with a copy of that file:`,
        'k0s install controller --token-file "$PWD/token-file"',
        'k0s start',
      ];
    case 'rke1':
      return ['# Where cluster.yml is: replace the lost host in it, then type this:', 'rke up'];
    case 'talos':
      return [
        `# Give the host of ${name} the configuration of a control plane machine:`,
        'talosctl apply-config --insecure --file controlplane.yaml --nodes ADDRESS',
      ];
    case 'openshift':
    case 'kops':
      return [
        `# Create the control plane machine of ${name} again. Its own operator adds the member to etcd.`,
      ];
    case undefined:
    case 'service':
    case 'static-pod':
      return describeEtcd(like, host);
  }
}

function describeEtcd(like: HostEtcd | undefined, { member, cluster, version }: NewHost): readonly string[] {
  const [name, ...others] = listSettings(member, like);
  const settings = [
    ...(name === undefined ? [] : [name]),
    ['initial-cluster', cluster.join()] as const,
    ['initial-cluster-state', 'existing'] as const,
    ...others,
  ];
  const isIncomplete = settings.some(([, value]) => value.startsWith(placeholder));
  const hidden = listHiddenSettings(like).map((flag) => `--${safeText(flag)}`);
  const etcd = version === undefined ? 'etcd' : `etcd ${safeText(version)}`;
  return [
    `# On the host of ${safeText(member.name)}: start ${etcd} with an empty data directory.`,
    ...(isIncomplete
      ? [`# Write the paths of its certificates in place of ${placeholder}, as on the other members.`]
      : []),
    ...(like?.settings === undefined
      ? ['# Add the other flags of the running members, such as their timeouts.']
      : []),
    ...(hidden.length === 0 ? [] : [`# Add these flags as on the other members: ${hidden.join(' ')}`]),
    ...formatEtcdCommand(settings),
    '# The same as variables, for the settings file of a service:',
    ...formatVariables(settings),
  ];
}
