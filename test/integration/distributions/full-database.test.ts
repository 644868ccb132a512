import assert from 'node:assert/strict';
import { testWithLogins } from '../../support/etcd/logins.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { canMount } from '../../support/hosts/can-mount.js';
import { createHosts, setUpLogin } from './namespace-hosts.js';

const flags = [
  '--name m1 --data-dir /var/lib/etcd --quota-backend-bytes 8000000',
  '--listen-peer-urls http://10.9.0.1:2380 --initial-advertise-peer-urls http://10.9.0.1:2380',
  '--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.9.0.1:2379',
].join(' ');

testWithLogins('a repair makes a full database writable, and keeps its keys', async (t, setup) => {
  if (!canMount(t)) {
    return;
  }
  const [host] = await createHosts(t, 1, setup);
  assert.ok(host);
  await host.run(`mkdir -p /etc/systemd/system
    printf '[Service]\nExecStart=/usr/bin/etcd ${flags}\n' > /etc/systemd/system/etcd.service`);
  host.start(`exec etcd ${flags}`);
  await eventuallySucceeds('etcd takes a write', () => host.run('etcdctl put kept yes'));
  await setUpLogin(host, setup);
  await host.run('while head -c 1000000 /dev/zero | etcdctl put garbage; do :; done');
  await assert.rejects(host.run('etcdctl put new yes'), /database space exceeded/u);

  // The process namespace keeps the repair from signalling other processes.
  await host.run('exec unshare --pid --fork --kill-child --mount-proc etcdscope repair --yes');
  await host.run('etcdctl put new yes');
  assert.equal(await host.run('etcdctl get kept --print-value-only'), 'yes\n');
});
