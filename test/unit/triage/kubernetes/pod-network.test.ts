import assert from 'node:assert/strict';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { findPodNetworkFault } from '../../../../source/triage/collect/kubernetes/host/pod-network.js';
import { tree } from '../../../support/hosts/searching.js';
import { formatStat } from '../../../support/triage/kernel-files.js';
import { test } from '../../../support/untimed-test.js';

const [forwarding, filtering] = ['net.ipv4.ip_forward', 'net.bridge.bridge-nf-call-iptables'];
const set = (key: string, value: number) => ({ [`/proc/sys/${key.replaceAll('.', '/')}`]: `${value}\n` });
const plugin = (type: string, name = '10-net.conflist') => ({
  [`/etc/cni/net.d/${name}`]: JSON.stringify({ plugins: [{ type }, { type: 'portmap' }] }, undefined, 2),
});
const proxy = { '/proc/900/stat': formatStat(900, 'kube-proxy', 'S') };
const rebooted = { ...proxy, ...set(forwarding, 0) };
const unfiltered = { ...proxy, ...plugin('bridge'), ...set(forwarding, 1), ...set(filtering, 0) };

for (const [what, files, expected] of [
  ['flannel after a reboot', { ...rebooted, ...plugin('flannel') }, [filtering, forwarding]],
  ['Calico, which has no bridge', { ...rebooted, ...plugin('calico') }, [forwarding]],
  [
    'Cilium, with an old file of flannel',
    { ...rebooted, ...plugin('flannel'), ...plugin('cilium-cni', '05-cilium.conflist') },
  ],
  ['a host without kube-proxy', { ...set(forwarding, 0), ...plugin('bridge') }],
  ['a host without a plugin', rebooted],
  ['a host whose settings cannot be read', { ...proxy, ...plugin('bridge') }],
  ['a bridge that does not call iptables', unfiltered, [filtering]],
  ['a bridge with its own switch', { ...unfiltered, '/sys/class/net/cni0/bridge/nf_call_iptables': '1\n' }],
  ['a healthy host', { ...unfiltered, ...set(filtering, 1) }],
] as const) {
  test(`${what}: ${expected?.join(' and ') ?? 'no setting'} must be turned on`, async (t) => {
    const host = machineHostFiles((await tree(t, files)).root);
    assert.deepEqual((await findPodNetworkFault(host, false))?.settings, expected);
  });
}

test('an IPv6 cluster needs the settings of IPv6 only', async (t) => {
  const files = { ...rebooted, ...plugin('calico'), ...set('net.ipv6.conf.all.forwarding', 1) };
  assert.equal(await findPodNetworkFault(machineHostFiles((await tree(t, files)).root), true), undefined);
});
