/**
 * Says what to type on the host of a new member. Every line can be copied as it stands: it is a command, or a
 * comment that begins with `#`.
 */

import { safeText } from '../../base/text/safe-text.js';
import {
  formatEtcdCommand,
  formatVariables,
  listHiddenSettings,
  listSettings,
  placeholder,
  type Setting,
} from './etcd-settings.js';
import { type HostEtcd, type Installation, isManagedByDistribution } from './installation.js';
import { describeK0sJoin } from './procedures/k0s.js';
import { describeExternalJoin, describeMasterJoin } from './procedures/kubeadm.js';
import { describeRancherJoin } from './procedures/rancher.js';
import { chain, type NewHost, onHostOf, toWord } from './procedures/script.js';
import { describeTalosJoin } from './procedures/talos.js';

/**
 * True when the tool that installs etcd also adds the member to the cluster when a host joins. Nobody else
 * has to add it before.
 */
export function addsMembersItself(installation: Installation | undefined): boolean {
  return installation?.kind === 'kubeadm'
    ? installation.isExternal !== true
    : installation !== undefined && isManagedByDistribution(installation);
}

/**
 * @param like the member on this host, whose settings the new member gets. undefined when they are not known
 */
export function describeNewHost(like: HostEtcd | undefined, host: NewHost): readonly string[] {
  const installation = like?.installation;
  switch (installation?.kind) {
    case 'kubeadm':
      return [
        mentionRejoin(host, 'manifest'),
        ...(installation.isExternal === true
          ? [
              ...mentionHidden(like),
              ...describeExternalJoin(host, listJoinSettings(like, host), installation.manifest),
            ]
          : describeMasterJoin(host)),
      ];
    case 'k3s':
    case 'rke2':
      return describeRancherJoin(installation, host);
    case 'k0s':
      return describeK0sJoin(installation, host);
    case 'talos':
      return describeTalosJoin(host);
    case 'rke1':
      return ['# Where cluster.yml is: replace the lost host in it, then type this:', 'rke up'];
    case 'openshift':
    case 'kops':
      return [
        `# Create the control plane machine of ${safeText(host.member.name)} again. Its own operator adds the member to etcd.`,
      ];
    case 'static-pod':
    case undefined:
    case 'service':
      return describeEtcd(like, host);
  }
}

const mentionRejoin = ({ member }: NewHost, file: 'unit' | 'manifest'): string =>
  `# If the host of ${safeText(member.name)} still has etcd's ${file}, run "etcdscope rejoin" there instead.`;

function mentionHidden(like: HostEtcd | undefined): readonly string[] {
  const hidden = listHiddenSettings(like).map((flag) => `--${safeText(flag)}`);
  return hidden.length === 0 ? [] : [`# Add these flags as on the other members: ${hidden.join(' ')}`];
}

function listJoinSettings(like: HostEtcd | undefined, { member, cluster }: NewHost): readonly Setting[] {
  const [name, ...others] = listSettings(member, like);
  return [
    ...(name === undefined ? [] : [name]),
    ['initial-cluster', cluster.join()],
    ['initial-cluster-state', 'existing'],
    ...others,
  ];
}

/** With old data etcd ignores the `--initial-*` flags, and starts as the member of the cluster that it was in. */
function checkEmpty(settings: readonly Setting[]): readonly string[] {
  const values = new Map(settings);
  const data = values.get('data-dir') ?? `${values.get('name')}.etcd`;
  const wal = values.get('wal-dir');
  return [
    `test ! -e ${toWord(`${data}/member`)}`,
    ...(wal === undefined ? [] : [`! ls ${toWord(wal)}/*.wal 2>/dev/null`]),
  ];
}

function describeEtcd(like: HostEtcd | undefined, host: NewHost): readonly string[] {
  const settings = listJoinSettings(like, host);
  const isIncomplete = settings.some(([, value]) => value.startsWith(placeholder));
  const etcd = host.version === undefined ? 'etcd' : `etcd ${safeText(host.version)}`;
  return [
    `# ${onHostOf(host.member)}: start ${etcd} with an empty data directory.`,
    mentionRejoin(host, like?.installation.kind === 'static-pod' ? 'manifest' : 'unit'),
    ...(isIncomplete
      ? [`# Write the paths of its certificates in place of ${placeholder}, as on the other members.`]
      : []),
    ...(like?.settings === undefined
      ? ['# Add the other flags of the running members, such as their timeouts.']
      : []),
    ...mentionHidden(like),
    ...chain(...checkEmpty(settings), formatEtcdCommand(settings)),
    '# The same as variables, for the settings file of a service:',
    ...formatVariables(settings),
  ];
}
