import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJson } from '../../../../../source/kubernetes/codec/json.js';
import { isMap, mapAt } from '../../../../../source/kubernetes/codec/tree.js';
import { networkPluginCatalog } from '../../../../../source/kubernetes/objects/tables/network-plugins.js';
import { tableOf } from '../../../../../source/kubernetes/objects/tables/table.js';

/** Values in the forms that Calico, flannel and Cilium write. */
const stored: readonly (readonly [kind: string, name: string, value: object, cells: readonly unknown[]])[] = [
  [
    'calico-pools',
    'default-ipv4-ippool',
    { spec: { cidr: '192.168.0.0/16', ipipMode: 'Always', natOutgoing: true, blockSize: 26 } },
    ['default-ipv4-ippool', '192.168.0.0/16', 'Always', 'Never', true, false, 26],
  ],
  [
    'calico-blocks',
    'ipv4/block/192.168.10.0-30',
    {
      cidr: '192.168.10.0/30',
      affinity: 'host:node-a',
      allocations: [0, 1, null, null],
      unallocated: [2, 3],
    },
    ['192.168.10.0/30', 'node-a', 2, 2],
  ],
  ['flannel-networks', '', { Network: '10.5.0.0/16', Backend: { Type: 'vxlan' } }, ['10.5.0.0/16', 'vxlan']],
  [
    'flannel-subnets',
    '10.5.34.0-24&fc00::-64',
    { PublicIP: '10.37.7.195', BackendType: 'vxlan', BackendData: { VNI: 1 } },
    ['10.5.34.0/24,fc00::/64', '10.37.7.195', 'vxlan'],
  ],
  [
    'cilium-nodes',
    'default/node-a',
    {
      IPAddresses: [{ Type: 'InternalIP', IP: '10.0.0.1' }],
      IPv4AllocCIDR: { IP: '10.1.0.0', Mask: '////AA==' },
      IPv6AllocCIDR: null,
    },
    ['default/node-a', '10.0.0.1', '10.1.0.0/24'],
  ],
  ['cilium-identities', '12345', { text: 'k8s:app=web;k8s:zone=a;' }, ['12345', 'k8s:app=web,k8s:zone=a']],
  [
    'cilium-addresses',
    'default/10.1.0.17',
    { IP: '10.1.0.17', HostIP: '10.0.0.1', ID: 12345, K8sNamespace: 'shop', K8sPodName: 'web-1' },
    ['10.1.0.17', '10.0.0.1', 12345, 'shop/web-1'],
  ],
];

test('what network plugins keep in etcd has rows of its own', () => {
  assert.equal(networkPluginCatalog.listCategory('network').length, stored.length);
  for (const [plural, name, value, cells] of stored) {
    const kind = networkPluginCatalog.find(plural);
    const tree = parseJson(JSON.stringify(value));
    assert.ok(kind && isMap(tree), plural);
    const named = new Map([...tree, ['metadata', new Map([...mapAt(tree, 'metadata'), ['name', name]])]]);
    assert.deepEqual(tableOf(kind).cells(named, 0), cells, plural);
  }
});
