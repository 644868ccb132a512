import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { createHosts, type NamespaceHost } from './namespace-hosts.js';

const listSettings = (n: number, at = n) => ({
  NAME: `m${n}`,
  DATA_DIR: '/var/lib/etcd',
  LISTEN_PEER_URLS: `http://10.9.0.${at}:2380`,
  LISTEN_CLIENT_URLS: `http://127.0.0.1:2379,http://10.9.0.${at}:2379`,
  INITIAL_ADVERTISE_PEER_URLS: `http://10.9.0.${at}:2380`,
  ADVERTISE_CLIENT_URLS: `http://10.9.0.${at}:2379`,
  INITIAL_CLUSTER: [1, 2].map((each) => `m${each}=http://10.9.0.${each}:2380`).join(),
});

async function configure({ root }: NamespaceHost, settings: Readonly<Record<string, string>>) {
  await mkdir(join(root, 'etc/systemd/system'), { recursive: true });
  await writeFile(
    join(root, 'etc/systemd/system/etcd.service'),
    `[Service]\nEnvironmentFile=/etc/etcd.conf\nExecStart=${findEtcd('3.6')?.etcd}\n`,
  );
  const lines = Object.entries(settings).map(([name, value]) => `ETCD_${name}=${value}\n`);
  await writeFile(join(root, 'etc/etcd.conf'), lines.join(''));
}

const start = (host: NamespaceHost) => host.start('set -a; . /etc/etcd.conf; exec etcd');

async function triage(host: NamespaceHost): Promise<string> {
  const { output } = await host.start('etcdscope triage').ended;
  assert.doesNotMatch(output, /give (?:the|this) host 10\./iu);
  return output;
}

test('an address that another host has is never given to this host', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [m1, m2, m3] = await createHosts(t, 3);
  assert.ok(m1 && m2 && m3);
  await Promise.all([m1, m2].map((host, index) => configure(host, listSettings(index + 1))));
  const runs = [m1, m2].map(start);
  await eventuallySucceeds('the cluster takes a write', () => m2.run('etcdctl put kept yes'));

  await m3.run(`cp -a ${m1.root}/var/lib/etcd /var/lib/`);
  await configure(m3, listSettings(1));
  assert.match(await triage(m3), /address of m1.*stop etcd.*never start etcd here as m1, or on this data/isu);

  await Promise.all(runs.map((run) => run.kill()));
  await configure(m2, listSettings(1));
  const ofCopy = await triage(m2);
  assert.match(ofCopy, /m2 does not start: ETCD_\w+ in \/etc\/etcd\.conf:3 has the address of m1/u);
  assert.match(ofCopy, /stop etcd.*set ETCD_NAME to m2.*put 10\.9\.0\.2 in place of 10\.9\.0\.1/isu);
  assert.doesNotMatch(ofCopy, /systemctl (?:re)?start/u);

  await configure(m2, listSettings(2));
  await m2.run('ip addr del 10.9.0.2/24 dev eth0; ip addr add 10.9.0.62/24 dev eth0');
  await m3.run('ip addr add 10.9.0.2/24 dev eth0; rm -r /var/lib/etcd');
  await configure(m3, { ...listSettings(9, 2), INITIAL_CLUSTER: 'm9=http://10.9.0.2:2380' });
  start(m3);
  await eventuallySucceeds('the other cluster takes a write', () => m3.run('etcdctl put other yes'));
  const ofTaken = await triage(m2);
  assert.match(ofTaken, /10\.9\.0\.2 is in use on another host.*a member of another cluster/isu);
  assert.doesNotMatch(ofTaken, /etcdscope repair/u);

  // Without a loopback URL, the member's own endpoint leads to the other cluster.
  await configure(m2, { ...listSettings(2), LISTEN_CLIENT_URLS: 'http://10.9.0.2:2379' });
  assert.match(await triage(m2), /10\.9\.0\.2 is in use on another host.*a member of another cluster/isu);
  const { output } = await m2.start('etcdscope del other --yes').ended;
  assert.match(output, /another host responds at http:\/\/10\.9\.0\.2:2379/u);
  await m3.run('etcdctl get other --print-value-only | grep -x yes');
});
