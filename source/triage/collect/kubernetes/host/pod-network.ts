/** Finds the kernel settings that the network of this host's pods needs, and that are off. */

import { dropKubernetesIfUnread } from '../../../../host/failed-reads.js';
import { type HostFiles, listNames, readText } from '../../../../host/host-files.js';
import { findProcesses, readKernelFile } from '../../../../host/kernel-files.js';
import type { PodNetworkFault } from '../../../evidence/kubernetes/evidence.js';

export const cniDirectory = '/etc/cni/net.d';
export const cniFileName = /\.(?:conf|conflist|json)$/u;

/** Pods of these plugins share a Linux bridge. Services then work between them only if the bridge calls iptables. */
const bridged = ['bridge', 'flannel', 'weave-net'];
/** The host routes the packets of these plugins. macvlan and eBPF data planes may bypass it. */
const routed = [...bridged, 'ptp', 'calico'];

/** Undefined unless kube-proxy runs here: a plugin that replaces it has other needs. */
export const findPodNetworkFault = (host: HostFiles, isIpv6: boolean): Promise<PodNetworkFault | undefined> =>
  dropKubernetesIfUnread(() => readFault(host, isIpv6));

async function readFault(host: HostFiles, isIpv6: boolean): Promise<PodNetworkFault | undefined> {
  // The runtime uses the first file.
  const [name] = await listNames(host, cniDirectory, cniFileName);
  const file = `${cniDirectory}/${name}`;
  const config = name === undefined ? '' : await readText(host, file);
  // Multus has the configuration of another plugin inside its own.
  const types = [...config.matchAll(/"type"\s*:\s*"([\w-]+)"/gu)].map(([, type = '']) => type);
  const plugin = types.find((type) => routed.includes(type));
  if (plugin === undefined) {
    return undefined;
  }
  const read = async (path: string) => (await readKernelFile(await host.actualPath(path))).trim();
  const readSetting = (key: string) => read(`/proc/sys/${key.replaceAll('.', '/')}`);
  const tables = isIpv6 ? 'ip6tables' : 'iptables';
  const forwarding = isIpv6 ? 'net.ipv6.conf.all.forwarding' : 'net.ipv4.ip_forward';
  const filtering = `net.bridge.bridge-nf-call-${tables}`;
  const bridge = /"bridge"\s*:\s*"([\w-]+)"/u.exec(config)?.[1] ?? 'cni0';
  const [forwards, filters, bridgeFilters] = await Promise.all([
    readSetting(forwarding),
    readSetting(filtering),
    read(`/sys/class/net/${bridge}/bridge/nf_call_${tables}`),
  ]);
  // The module creates its settings. Their absence counts only if other settings can be read.
  const lacksModule = bridged.includes(plugin) && filters === '' && forwards !== '';
  const isUnfiltered = bridged.includes(plugin) && filters === '0' && bridgeFilters !== '1';
  const settings = [
    ...(lacksModule || isUnfiltered ? [filtering] : []),
    ...(forwards === '0' ? [forwarding] : []),
  ];
  return settings.length > 0 &&
    (await findProcesses(await host.actualPath('/proc'), ['kube-proxy'])).length > 0
    ? { file, plugin, settings, lacksModule, lacksForwarding: forwards === '0' }
    : undefined;
}
