/**
 * Searches for add-ons that replace a missing CoreDNS or kube-proxy. A search returns undefined if it could not read
 * all objects, because the replacement may be among the rest.
 */

import { filterAsync } from '../../../base/collections.js';
import { type KubeMap, listAt, textAt, textsAt, valueAt } from '../../../kubernetes/codec/tree.js';
import { isComplete, type ObjectName } from '../../evidence/kubernetes/evidence.js';
import { type RangeReader, rangeOf } from './read-objects.js';

const system = 'kube-system';
const listedMax = 10_000;

const dnsServers = /(?:core|kube-)dns(?!.*autoscaler)/u;
/** Network plugins that can do the work of kube-proxy. */
const proxies = /kube-proxy|cilium|calico-node|kube-router|antrea|ovn|loxilb/u;

async function listByName(reader: RangeReader, kinds: readonly string[], pattern: RegExp) {
  const lists = await Promise.all(
    kinds.map((kind) =>
      reader.read(rangeOf(kind, [], listedMax), (_, { namespace, name }) => [{ namespace, name }]),
    ),
  );
  return lists.every(isComplete)
    ? lists.flatMap(({ items }) => items.filter(({ name }) => pattern.test(name)))
    : undefined;
}

export const listDnsServers = (reader: RangeReader): Promise<readonly ObjectName[] | undefined> =>
  listByName(reader, ['Deployment', 'DaemonSet'], dnsServers);

export const isKnownDnsServer = ({ name }: ObjectName): boolean => dnsServers.test(name);

/**
 * A Service counts if it has the address that the kubelets give to pods. Otherwise its name decides, because a flag of
 * the kubelet may override that address, and pods may ask a cache at a link-local address.
 * @param kubeletConfiguration as kubeadm stores it; empty if it is unknown
 */
export async function listDnsServices(
  reader: RangeReader,
  kubeletConfiguration: string,
): Promise<readonly ObjectName[] | undefined> {
  const listed = /^clusterDNS:\n(?: *- .*\n?)+/mu.exec(kubeletConfiguration)?.[0] ?? '';
  const addresses: readonly string[] = listed.match(/(?<=- ["']?)(?!169\.254\.)[\da-f.:]+/gu) ?? [];
  const isClusterDns = (service: ObjectName & { readonly address: string }): boolean =>
    addresses.includes(service.address) ||
    // Only NodeLocal DNSCache asks kube-dns-upstream.
    (isKnownDnsServer(service) &&
      !service.name.endsWith('-upstream') &&
      (service.namespace === system || addresses.length === 0));
  for (const namespace of [system, undefined]) {
    const range = rangeOf('Service', ['spec.clusterIP', 'spec.ports'], listedMax, namespace);
    const list = await reader.read(range, (service, stored) => {
      const address = textAt(service, 'spec', 'clusterIP');
      const hasPort = listAt(service, 'spec', 'ports').some((port) => valueAt(port, 'port') === 53);
      return [
        { namespace: stored.namespace, name: stored.name, address, isDns: hasPort && address !== 'None' },
      ];
    });
    const found = list.items.filter((service) => service.isDns && isClusterDns(service));
    if (found.length > 0 || !isComplete(list)) {
      return found.length > 0 ? found : undefined;
    }
  }
  return [];
}

/**
 * Lists the DaemonSets that may replace kube-proxy. A plugin is left out only if its configuration shows that it relies
 * on kube-proxy.
 */
export async function listProxies(reader: RangeReader): Promise<readonly ObjectName[] | undefined> {
  const plugins = await listByName(reader, ['DaemonSet'], proxies);
  return plugins && filterAsync(plugins, async (plugin) => !(await needsKubeProxy(reader, plugin)));
}

const containers = 'spec.template.spec.containers';

async function needsKubeProxy(reader: RangeReader, { namespace, name }: ObjectName): Promise<boolean> {
  const read = async (kind: string, field: string, named: string): Promise<KubeMap | undefined> =>
    (await reader.read({ ...rangeOf(kind, [field], 1, namespace), name: named }, (object) => [object]))
      .items[0];
  const readContainers = async () =>
    listAt(await read('DaemonSet', containers, name), ...containers.split('.'));
  switch (proxies.exec(name)?.[0]) {
    case 'cilium': {
      const config = await read('ConfigMap', 'data', 'cilium-config');
      // The parts of the replacement can also be turned on one by one.
      return (
        ['false', 'disabled'].includes(textAt(config, 'data', 'kube-proxy-replacement')) &&
        textAt(config, 'data', 'enable-node-port') !== 'true'
      );
    }
    case 'antrea': {
      const config = await read('ConfigMap', 'data', 'antrea-config');
      return /^ +proxyAll: false/mu.test(textAt(config, 'data', 'antrea-agent.conf'));
    }
    case 'kube-router':
      return (await readContainers()).some((each) =>
        textsAt(each, 'args').includes('--run-service-proxy=false'),
      );
    case 'calico-node': {
      // Calico needs its eBPF data plane. A variable or a FelixConfiguration turns that on.
      const variables = (await readContainers()).map((each) =>
        listAt(each, 'env').map((variable) => textAt(variable, 'name').toUpperCase()),
      );
      return (
        variables.length > 0 && !variables.flat().includes('FELIX_BPFENABLED') && isFelixWithoutBpf(reader)
      );
    }
    default:
      return false;
  }
}

async function isFelixWithoutBpf(reader: RangeReader): Promise<boolean> {
  const range = rangeOf('Node', ['spec.bpfEnabled'], listedMax);
  const kind = { ...range.kind, directory: 'crd.projectcalico.org/felixconfigurations/' };
  const list = await reader.read({ ...range, kind }, (felix) => [
    valueAt(felix, 'spec', 'bpfEnabled') === true,
  ]);
  return isComplete(list) && list.total > 0 && !list.items.includes(true);
}
