import { isIPv6 } from 'node:net';
import { dropIfUnread } from '../../../../host/failed-reads.js';
import { HostReader } from '../../../../host/host-reader.js';
import { isThisMachine } from '../../../../host/programs.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { listFirewalls } from '../../network/firewall.js';
import { readHostUpgrade } from '../upgrade/read-host.js';
import { examineComponents } from './components.js';
import { findKeyFaults } from './key-files.js';
import { findPodNetworkFault } from './pod-network.js';
import type { HostProbeOptions, KubernetesHost } from './read-host.js';
import { tryKubeconfigs } from './try-kubeconfigs.js';

export type LiveHostEvidence = Pick<
  KubernetesEvidence,
  'components' | 'kubeconfigs' | 'keyFaults' | 'firewalls' | 'podNetworkFault' | 'hostUpgrade'
>;

/** Checks the components, kubeconfigs, keys, kernel settings and upgrade of a kubeadm host, or the units of a master. */
export async function observeHost(own: KubernetesHost, ports: HostProbeOptions): Promise<LiveHostEvidence> {
  // Files on a mounted disk may belong to another machine.
  const isOwnRoot = await isThisMachine(own.files);
  if (own.evidence.node === undefined) {
    const components = isOwnRoot ? await examineComponents(own, ports) : undefined;
    return { components, firewalls: await listFirewalls(own.files) };
  }
  const [components, kubeconfigs, keyFaults, firewalls, podNetworkFault, hostUpgrade] = await Promise.all([
    isOwnRoot ? examineComponents(own, ports) : undefined,
    isOwnRoot ? tryKubeconfigs(own, ports) : undefined,
    findKeyFaults(new HostReader(own.files), own.programs),
    listFirewalls(own.files),
    isOwnRoot
      ? findPodNetworkFault(own.files, isIPv6(own.evidence.node.apiEndpoint?.address ?? ''))
      : undefined,
    isOwnRoot && own.evidence.isMaster ? dropIfUnread(() => readHostUpgrade(own, ports)) : undefined,
  ]);
  return { components, kubeconfigs, keyFaults, firewalls, podNetworkFault, hostUpgrade };
}
