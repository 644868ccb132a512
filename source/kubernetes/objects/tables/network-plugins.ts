/** Tables for the trees that Calico, flannel and Cilium keep in etcd. */

import { type KubeMap, type KubeTree, listAt, textAt, valueAt } from '../../codec/tree.js';
import type { KindCatalog } from '../catalog.js';
import type { ObjectKind } from '../kind.js';
import { defineTable, nameOf, type ObjectTable, type TableDefinition } from './object-table.js';
import { isSet, numberAt } from './read-fields.js';

/** The first column names the object, whatever its title is. */
function definePluginTable(definition: TableDefinition): ObjectTable {
  const table = defineTable(definition);
  const columns = table.columns.map((column, index) =>
    index === 0 ? { ...column, format: 'name' } : column,
  );
  return { ...table, columns };
}

/** Data that network plugins keep in etcd themselves, without an API server. `directory` is the whole prefix. */
const pluginKinds: Readonly<Record<string, { readonly directory: string; readonly table: ObjectTable }>> = {
  'calico-pools': {
    directory: '/calico/resources/v3/projectcalico.org/ippools/',
    table: definePluginTable({
      columns: 'Name, CIDR, IPIP, VXLAN, NAT:boolean, Disabled:boolean, +Block Size:integer',
      reads: ['spec'],
      cells: (pool) => [
        nameOf(pool),
        textAt(pool, 'spec', 'cidr'),
        textAt(pool, 'spec', 'ipipMode') || 'Never',
        textAt(pool, 'spec', 'vxlanMode') || 'Never',
        valueAt(pool, 'spec', 'natOutgoing') === true,
        valueAt(pool, 'spec', 'disabled') === true,
        numberAt(pool, 'spec', 'blockSize') || null,
      ],
    }),
  },
  'calico-blocks': {
    directory: '/calico/ipam/v2/assignment/',
    table: definePluginTable({
      columns: 'CIDR, Node, Used:integer, Free:integer',
      reads: [],
      cells: (block) => [
        textAt(block, 'cidr'),
        textAt(block, 'affinity').replace(/^host:/u, '') || textAt(block, 'hostAffinity') || '<none>',
        listAt(block, 'allocations').filter(isSet).length,
        listAt(block, 'unallocated').length,
      ],
      isHealthy: (block) => listAt(block, 'unallocated').length > 0,
    }),
  },
  'flannel-networks': {
    directory: '/coreos.com/network/config',
    table: definePluginTable({
      columns: 'Network, Backend',
      reads: [],
      cells: (config) => [
        [textAt(config, 'Network'), textAt(config, 'IPv6Network')].filter((text) => text !== '').join(','),
        textAt(config, 'Backend', 'Type') || 'udp',
      ],
    }),
  },
  'flannel-subnets': {
    directory: '/coreos.com/network/subnets/',
    table: definePluginTable({
      columns: 'Subnet, Node IP, Backend',
      reads: [],
      cells: (subnet) => [
        nameOf(subnet)
          .replace(/-(\d+)(?=&|$)/gu, '/$1')
          .replace('&', ','),
        textAt(subnet, 'PublicIP') || textAt(subnet, 'PublicIPv6'),
        textAt(subnet, 'BackendType'),
      ],
    }),
  },
  'cilium-nodes': {
    directory: 'cilium/state/nodes/v1/',
    table: definePluginTable({
      columns: 'Name, Internal-IP, Pod CIDRs',
      reads: [],
      cells: (node) => [
        nameOf(node),
        textAt(
          listAt(node, 'IPAddresses').find((address) => textAt(address, 'Type') === 'InternalIP'),
          'IP',
        ) || '<none>',
        ['IPv4AllocCIDR', 'IPv6AllocCIDR'].flatMap((name) => formatCidr(valueAt(node, name))).join(','),
      ],
    }),
  },
  'cilium-identities': {
    directory: 'cilium/state/identities/v1/id/',
    table: definePluginTable({
      columns: 'Name, Labels',
      reads: [],
      cells: (identity) => [
        nameOf(identity),
        textAt(identity, 'text').replace(/;$/u, '').replaceAll(';', ','),
      ],
    }),
  },
  'cilium-addresses': {
    directory: 'cilium/state/ip/v1/',
    table: definePluginTable({
      columns: 'IP, Node IP, Identity:integer, Pod',
      reads: [],
      cells: (address) => [
        textAt(address, 'IP'),
        textAt(address, 'HostIP') || '<none>',
        numberAt(address, 'ID'),
        podOf(address),
      ],
    }),
  },
};

function podOf(address: KubeMap): string {
  const [namespace, name] = [textAt(address, 'K8sNamespace'), textAt(address, 'K8sPodName')];
  return name === '' ? '<none>' : `${namespace}/${name}`;
}

/** Go writes the mask of a network as its bytes. */
function formatCidr(cidr: KubeTree | undefined): readonly string[] {
  const [address, mask] = [textAt(cidr, 'IP'), textAt(cidr, 'Mask')];
  const bits = [...Buffer.from(mask, 'base64')].map((byte) => byte.toString(2).replaceAll('0', '').length);
  return address === '' ? [] : [`${address}/${bits.reduce((sum, each) => sum + each, 0)}`];
}

/** Kinds of network plugins. They are read from an `ObjectSource` whose root is empty. */
const networkPluginKinds: readonly ObjectKind[] = Object.entries(pluginKinds).map(
  ([plural, { directory }]) => ({
    group: '',
    version: '',
    kind: plural,
    plural,
    singular: plural,
    shortNames: [],
    categories: ['network'],
    isNamespaced: false,
    directory,
  }),
);

/** Finds the kinds of network plugins by name, or all of them as `network`. */
export const networkPluginCatalog: Pick<KindCatalog, 'find' | 'listCategory'> = {
  find: (typed) => networkPluginKinds.find(({ plural }) => plural === typed.toLowerCase()),
  listCategory: (category) => networkPluginKinds.filter(({ categories }) => categories.includes(category)),
};

export const isOfNetworkPlugin = ({ version }: ObjectKind): boolean => version === '';

/** Undefined for a kind of Kubernetes. */
export const networkPluginTable = (kind: ObjectKind): ObjectTable | undefined =>
  isOfNetworkPlugin(kind) ? pluginKinds[kind.plural]?.table : undefined;
