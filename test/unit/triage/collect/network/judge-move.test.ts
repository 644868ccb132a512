import assert from 'node:assert/strict';
import { after, type TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { findMove } from '../../../../../source/triage/collect/network/judge-move.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import { fakeNetwork } from '../../../../support/hosts/fake-network.js';
import { createHostTree } from '../../../../support/hosts/host-tree.js';
import { hostOf } from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';

const authority = await createAuthority('kubernetes');
after(() => authority.remove());

interface Host {
  readonly links: readonly string[];
  readonly routed?: string;
  readonly lost?: string;
  readonly files?: Readonly<Record<string, string>>;
  /** The SANs of apiserver.crt. */
  readonly certified?: readonly string[];
  /** The address in etcd's flags, or `external`. */
  readonly etcd?: string;
}

/** Returns the new address, with `?` if the operator must confirm it, or `refused`. */
async function find(
  t: TestContext,
  { links, routed, lost = '10.0.0.1', files = {}, certified, etcd = lost }: Host,
) {
  const tree = await createHostTree();
  t.after(() => tree.remove());
  await fakeNetwork(t, tree, links, routed);
  await tree.write(files);
  if (certified !== undefined) {
    await tree.writePair(
      '/etc/kubernetes/pki/apiserver',
      await authority.issue({ commonName: 'api', hosts: [...certified] }),
    );
  }
  const peerUrls = [`https://${etcd.includes(':') ? `[${etcd}]` : etcd}:2380`];
  const member = etcd === 'external' ? undefined : hostOf({ peerUrls }).etcd;
  const move = await findMove(machineHostFiles(tree.root), member, lost);
  return 'reason' in move ? 'refused' : `${move.address}${move.doubt === undefined ? '' : '?'}`;
}

const [own, vip, management] = ['eth0 10.0.0.9/24', 'eth0 10.0.0.100/24', 'eth1 192.168.50.4/24'];
const keepalived = {
  '/etc/keepalived/keepalived.conf':
    'vrrp_instance VI_1 {\n  unicast_src_ip 10.0.0.9\n  virtual_ipaddress {\n    10.0.0.100/24 dev eth0\n    # 10.0.0.9\n  }\n}\n',
};
const kubeVip = {
  '/etc/kubernetes/manifests/vip.yaml':
    'spec:\n  containers:\n  - env:\n    - name: address\n      value: "10.0.0.100"\n    image: ghcr.io/kube-vip/kube-vip:v1\n',
};
const endpoint = (host: string) => ({
  '/etc/kubernetes/admin.conf': `clusters:\n- cluster:\n    server: https://${host}:6443\n`,
});
const apiServer = (advertised: string, probed = advertised) => ({
  '/etc/kubernetes/manifests/kube-apiserver.yaml': `apiVersion: v1
kind: Pod
metadata:
  name: kube-apiserver
spec:
  containers:
  - name: kube-apiserver
    command:
    - kube-apiserver
    - --advertise-address=${advertised}
    livenessProbe:
      httpGet:
        host: ${probed}
`,
});
const netplan = (address: string) => ({
  '/etc/netplan/50.yaml': `network:\n  ethernets:\n    eth0:\n      addresses: [${address}]\n      nameservers:\n        addresses: [10.0.0.1]\n      routes:\n      - to: 10.0.0.1/32\n`,
});

const cases: Readonly<Record<string, readonly [expected: string, host: Host]>> = {
  'an address in the old subnet': [
    '10.0.0.9',
    { links: [own, 'eth0 10.0.0.100/32', management], routed: 'eth1' },
  ],
  'an address on the interface of the default route': [
    '192.168.50.4',
    { links: ['eth0 10.0.1.9/24', management, 'tun0 10.8.0.2/24', 'eth2 unused'], routed: 'eth1' },
  ],
  IPv6: ['fd00::9', { lost: 'fd00::1', links: [own, 'eth0 fd00::9/64'] }],
  'two addresses in the old subnet': ['refused', { links: [own, vip] }],
  'no address that fits': ['refused', { links: ['eth1 10.0.1.9/24'] }],
  'a /32 that nothing assigns': ['refused', { links: ['eth0 10.0.0.100/32'] }],
  'a /128 that nothing assigns': ['refused', { lost: 'fd00::1', links: ['eth0 fd00::100/128'] }],
  'a /32 from DHCP': ['10.0.0.9', { links: ['eth0 10.0.0.9/32 dhcp'] }],
  'a /32 from the network configuration': [
    '10.0.0.9',
    { links: ['eth0 10.0.0.9/32'], files: netplan('10.0.0.9/32') },
  ],
  "a /32 under the host's name": [
    '10.0.0.9',
    { links: ['eth0 10.0.0.9/32'], files: { '/etc/hosts': '10.0.0.9 m1.example\n' } },
  ],
  'a labelled address': ['refused', { links: [`${vip} eth0:vip`] }],
  "keepalived's address alone": ['refused', { links: [vip], files: keepalived }],
  "keepalived's address next to the new address": ['10.0.0.9', { links: [vip, own], files: keepalived }],
  "keepalived's address in the old subnet, and a new subnet": [
    '10.8.0.5',
    { links: [vip, 'eth0 10.8.0.5/24'], files: keepalived },
  ],
  "kube-vip's address": ['refused', { links: [vip], files: kubeVip }],
  'a lost floating address': ['refused', { lost: '10.0.0.100', links: [own], files: kubeVip }],
  'the endpoint of admin.conf': ['refused', { links: [vip], files: endpoint('10.0.0.100') }],
  'the endpoint by name': [
    'refused',
    { links: [vip], files: { ...endpoint('api'), '/etc/hosts': '10.0.0.100 api\n' } },
  ],
  'an endpoint whose name follows the host': [
    '10.0.0.9',
    { links: [own], files: { ...endpoint('api'), '/etc/hosts': '10.0.0.9 api m1\n' } },
  ],
  'an address that apiserver.crt has next to the old address': [
    'refused',
    { links: [vip], certified: ['10.0.0.1', '10.0.0.100'] },
  ],
  "the same address under the host's name": [
    '10.0.0.9?',
    { links: [own], certified: ['10.0.0.1', '10.0.0.9'], files: { '/etc/hosts': '10.0.0.9 m1\n' } },
  ],
  'an interrupted move': [
    '10.0.0.9',
    { links: [own], certified: ['10.0.0.9'], files: { ...endpoint('10.0.0.9'), ...apiServer('10.0.0.1') } },
  ],
  'manifests that were edited by hand': [
    '10.0.0.9',
    { links: [own], etcd: '10.0.0.9', certified: ['10.0.0.1'], files: apiServer('10.0.0.9') },
  ],
  'etcd on a network of its own': [
    'refused',
    {
      links: [management, 'eth1 192.168.50.100/24'],
      routed: 'eth1',
      certified: ['192.168.50.4', '192.168.50.100'],
      files: apiServer('192.168.50.4'),
    },
  ],
  'an API server that advertises a load balancer': [
    'refused',
    { links: [own], etcd: 'external', files: apiServer('10.0.0.1', '10.0.0.9') },
  ],
  'a master with an external etcd that has moved': [
    '10.0.0.9',
    { links: [own], etcd: 'external', certified: ['10.0.0.1'], files: apiServer('10.0.0.1') },
  ],
  'the old address in netplan': ['refused', { links: [own], files: netplan('10.0.0.1/24') }],
  'the old address in ifupdown': [
    'refused',
    { links: [own], files: { '/etc/network/interfaces': 'iface eth0 inet static\n  address 10.0.0.1\n' } },
  ],
  'the old address in ifcfg': [
    'refused',
    { links: [own], files: { '/etc/sysconfig/network-scripts/ifcfg-eth0': 'IPADDR="10.0.0.1"\n' } },
  ],
  'the old address in a backup of ifcfg': [
    '10.0.0.9',
    { links: [own], files: { '/etc/sysconfig/network-scripts/ifcfg-eth0.bak': 'IPADDR=10.0.0.1\n' } },
  ],
  'a link that is down': ['192.168.50.4?', { links: ['eth0 down', management], routed: 'eth1' }],
  'a link with only a floating address': [
    '192.168.50.4?',
    { links: [vip, management], routed: 'eth1', files: keepalived },
  ],
  'the old address is back': ['refused', { links: ['eth0 10.0.0.1/24'] }],
};

for (const [name, [expected, host]] of Object.entries(cases)) {
  test(`${name}: ${expected}`, async (t) => assert.equal(await find(t, host), expected));
}
