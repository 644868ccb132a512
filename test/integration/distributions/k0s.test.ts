/** Three real members with the flags of k0s: each serves clients at 127.0.0.1:2379 of its own host only. */

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createAuthority } from '../../support/etcd/certificates.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { createHosts, type NamespaceHost } from './namespace-hosts.js';

const pki = '/var/lib/k0s/pki';
const etcdctl = `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${pki}/etcd/ca.crt --cert=${pki}/apiserver-etcd-client.crt --key=${pki}/apiserver-etcd-client.key`;

test('k0s: triage, defrag and member replace work on a controller that can ask only its own member', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const hosts = await createHosts(t, 3);
  const [here, , third] = hosts;
  assert.ok(here && third);
  const authority = await createAuthority();
  t.after(authority.remove);
  const peerUrl = ({ address }: NamespaceHost) => `http://${address}:2380`;
  const nameOf = (host: NamespaceHost) => `c${hosts.indexOf(host) + 1}`;
  const validTo = new Date(Date.now() + 300 * 86_400_000);
  const { certificate, key } = await authority.issue({ commonName: 'k0s', hosts: ['127.0.0.1'], validTo });
  for (const host of hosts) {
    await mkdir(join(host.root, pki, 'etcd'), { recursive: true });
    await writeFile(join(host.root, 'etc/hostname'), nameOf(host));
    await writeFile(join(host.root, pki, 'etcd/ca.crt'), authority.certificate);
    for (const name of ['etcd/server', 'etcd/peer', 'apiserver-etcd-client']) {
      await writeFile(join(host.root, pki, `${name}.crt`), certificate);
      await writeFile(join(host.root, pki, `${name}.key`), key);
    }
  }
  const startMember = (host: NamespaceHost, state = 'new') =>
    host.start(`exec etcd --name=${nameOf(host)} --data-dir=/var/lib/k0s/etcd --unsafe-no-fsync \\
      --listen-client-urls=https://127.0.0.1:2379 --advertise-client-urls=https://127.0.0.1:2379 \\
      --listen-peer-urls=${peerUrl(host)} --initial-advertise-peer-urls=${peerUrl(host)} \\
      --initial-cluster=${hosts.map((each) => `${nameOf(each)}=${peerUrl(each)}`).join()} --initial-cluster-state=${state} \\
      --client-cert-auth --trusted-ca-file=${pki}/etcd/ca.crt --cert-file=${pki}/etcd/server.crt --key-file=${pki}/etcd/server.key`);
  const members = hosts.map((host) => startMember(host));
  const type = (line: string) => here.start(line).ended;
  const succeeds = async (line: string) => (await type(line)).code === 0;
  await eventually('triage finds no problem', () => succeeds('etcdscope triage'));

  // One of them leads, and has to hand over to a member that it cannot ask.
  for (const host of hosts) {
    assert.match(
      await host.run('etcdscope defrag --yes'),
      new RegExp(`done: Defragment ${nameOf(host)}`, 'u'),
    );
  }
  assert.match((await type('etcdscope member replace c3 --yes')).output, /c3 .* is not lost/u);

  await members[2]?.kill();
  await eventually('triage reports c3', async () =>
    /▲ c3 does not respond/u.test((await type('etcdscope triage')).output),
  );
  assert.equal((await type('etcdscope defrag --yes')).code, 1);
  const replacing = here.start('exec etcdscope member replace c3 --yes');
  await eventually('the join of k0s is printed', () => replacing.output().includes('k0s install controller'));
  // k0s adds and promotes the member itself.
  const id = await eventually('c3 is added', async () => {
    const { output } = await type(`${etcdctl} member add c3 --learner --peer-urls=${peerUrl(third)}`);
    return /^Member +(\w+) added/mu.exec(output)?.[1];
  });
  await third.run('mv /var/lib/k0s/etcd /var/lib/k0s/etcd.before');
  const replaced = startMember(third, 'existing');
  await eventually('c3 is promoted', () => succeeds(`${etcdctl} member promote ${id}`));
  assert.equal((await replacing.ended).code, 0, replacing.output());
  await here.run('etcdscope triage');

  await members[0]?.kill();
  const { code, output } = await type('etcdscope triage');
  assert.match(output, /^[✖▲] .*\bc1\b/mu);
  assert.doesNotMatch(output, /quorum-lost/u);
  assert.notEqual(code, 0);

  await members[1]?.kill();
  await replaced.kill();
  startMember(here);
  const alone = await eventually('c1 waits for a quorum', async () => {
    const { output } = await type('etcdscope triage');
    return /c1 runs on this host/iu.test(output) ? output : undefined;
  });
  assert.match(alone, /\[quorum-lost\].*etcdscope recover/su);
  assert.doesNotMatch(alone, /systemctl stop/u);
});
