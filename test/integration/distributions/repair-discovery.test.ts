/** `repair` in a shell whose ETCDCTL_DISCOVERY_SRV names a cluster. */

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { createHosts, type NamespaceHost } from './namespace-hosts.js';

async function startMember({ address, root, start }: NamespaceHost) {
  const [peerUrl, clientUrl] = [`http://${address}:2380`, `http://${address}:2379`];
  const flags = `--name=m --data-dir=/var/lib/etcd --initial-cluster=m=${peerUrl} --initial-advertise-peer-urls=${peerUrl} --listen-peer-urls=${peerUrl} --listen-client-urls=${clientUrl} --advertise-client-urls=${clientUrl} --heartbeat-interval=10 --election-timeout=50`;
  await mkdir(join(root, 'etc/systemd/system'), { recursive: true });
  await writeFile(
    join(root, 'etc/systemd/system/etcd.service'),
    `[Service]\nExecStart=/usr/bin/etcd ${flags}\n`,
  );
  const etcd = start(`exec etcd ${flags}`);
  await eventually('etcd serves', () => etcd.output().includes('serving client traffic'));
  return etcd;
}

/** These hosts have no DNS server. Each SRV record names the host that its domain names. */
const resolver = `import dns from 'node:dns/promises';
dns.resolveSrv = async (record) => record.includes('-ssl') ? [] : [{ name: record.split('._tcp.')[1], port: 2379 }];`;

test('repair never takes the cluster of an SRV record for the cluster of this host', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [host, other] = await createHosts(t, 2);
  assert.ok(host && other);
  const [own] = await Promise.all([startMember(host), startMember(other)]);
  await writeFile(join(host.root, 'resolver.mjs'), resolver);
  const repair = async ({ address }: NamespaceHost) => {
    const variables = `NODE_OPTIONS=--import=./resolver.mjs ETCDCTL_DISCOVERY_SRV=${address}`;
    const { code, output } = await host.start(`${variables} etcdscope repair --dry-run`).ended;
    return `${code}: ${output.replaceAll(/\s+/gu, ' ')}`;
  };
  assert.match(await repair(host), /^0: .*nothing to repair/u);

  await own.kill();
  // The other cluster is healthy, but "nothing to repair" would be wrong for this host.
  assert.match(await repair(other), /^1: .*nothing was done.*ETCDCTL_DISCOVERY_SRV/u);
  assert.match(await repair(host), /^0: .*systemctl \S*start .*etcd/u);
});
