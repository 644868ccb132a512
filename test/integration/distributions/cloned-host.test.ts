/** A cloned machine has the ids of the original, and still advertises the original's address. */

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createAuthority } from '../../support/etcd/certificates.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { createHosts, type NamespaceHost } from './namespace-hosts.js';

const listSettings = (scheme: string) => ({
  NAME: 'm1',
  DATA_DIR: '/var/lib/etcd',
  LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
  LISTEN_CLIENT_URLS: `${scheme}://0.0.0.0:2379`,
  INITIAL_ADVERTISE_PEER_URLS: 'http://10.9.0.1:2380',
  ADVERTISE_CLIENT_URLS: `${scheme}://10.9.0.1:2379`,
  INITIAL_CLUSTER: 'm1=http://10.9.0.1:2380',
});

type Settings = Readonly<Record<string, string>>;

async function install(host: NamespaceHost, settings: Settings): Promise<void> {
  await mkdir(join(host.root, 'etc/systemd/system'), { recursive: true });
  await writeFile(
    join(host.root, 'etc/systemd/system/etcd.service'),
    `[Service]\nEnvironmentFile=/etc/etcd.conf\nExecStart=${findEtcd('3.6')?.etcd}\n`,
  );
  const lines = Object.entries(settings).map(([setting, value]) => `ETCD_${setting}=${value}\n`);
  await writeFile(join(host.root, 'etc/etcd.conf'), lines.join(''));
}

const startEtcd = (host: NamespaceHost) => host.start('set -a; . /etc/etcd.conf; exec etcd');

async function startMember(host: NamespaceHost, settings: Settings, name: string) {
  await install(host, settings);
  const member = startEtcd(host);
  const tls = 'CERT_FILE' in settings ? '--endpoints https://127.0.0.1:2379 --insecure-skip-tls-verify' : '';
  await eventuallySucceeds(`the ${name} takes a write`, () => host.run(`etcdctl ${tls} put who ${name}`));
  return member;
}

/** etcd derives the ids from the settings. Both members have the same revision and Raft index too. */
async function startBoth(t: TestContext, settings: Settings) {
  const [first = assert.fail(), clone = assert.fail(), laptop = assert.fail()] = await createHosts(t, 3);
  // One after the other, because Linux records the start of a process in ticks of 10 ms.
  const ofOriginal = await startMember(first, settings, 'original');
  const ofClone = await startMember(clone, settings, 'clone');
  return { clone, laptop, ofOriginal, ofClone };
}

const backUp = (host: NamespaceHost, flags = ''): Promise<string> =>
  host.run(
    `dir=$(mktemp -d -p .); etcdscope snapshot save --dir $dir ${flags} && etcdscope get --file $dir/*.db who`,
  );

async function assertRefusals(clone: NamespaceHost, ...more: readonly string[]): Promise<void> {
  for (const command of [
    'snapshot save --dir .',
    'defrag --yes',
    'put who clone --yes',
    'get who',
    ...more,
  ]) {
    const { code, output } = await clone.start(`etcdscope ${command}`).ended;
    assert.notEqual(code, 0, output);
    assert.match(output, /may be a clone.*10\.9\.0\.1:2379.*--endpoints/su);
  }
}

test('commands for a clone leave the original alone', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { clone, laptop, ofOriginal, ofClone } = await startBoth(t, listSettings('http'));
  for (const [host, flags] of [
    [clone, ''],
    [laptop, '--endpoints 10.9.0.2:2379'],
  ] as const) {
    assert.match(await backUp(host, flags), /^clone$/mu);
    await host.run(`etcdscope defrag --yes ${flags}`);
  }
  assert.match(ofClone.output(), /sending database snapshot.*defragmenting/su);

  await clone.run('for n in 1 2 3; do etcdctl put later $n; done');
  const { output } = await clone.start('etcdscope triage --all').ended;
  assert.match(output, /another\s+etcd\s+with\s+the\s+same\s+ids/u);
  assert.doesNotMatch(output, /torn-wal/u);

  for (const silence of [ofClone.freeze, ofClone.kill]) {
    await silence();
    await assertRefusals(clone, 'compact 2 --yes');
    const triage = await clone.start('etcdscope triage').ended;
    assert.notEqual(triage.code, 0, triage.output);
    assert.match(triage.output, /may be a clone.*(?:process-frozen|no-member-responds)/su);
  }
  assert.doesNotMatch(ofOriginal.output(), /defragmenting|sending database snapshot/u);
});

test("a clone whose certificate has only the original's address is reached on loopback", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  t.after(authority.remove);
  const { certificateFile, keyFile } = await authority.issue({ commonName: 'etcd', hosts: ['10.9.0.1'] });
  const { clone } = await startBoth(t, {
    ...listSettings('https'),
    CERT_FILE: certificateFile,
    KEY_FILE: keyFile,
    PEER_TRUSTED_CA_FILE: authority.certificateFile,
  });
  assert.match(await clone.run('etcdscope get who'), /^clone$/mu);
  assert.match(await backUp(clone), /^clone$/mu);
});

/** Starts two members with peer TLS, as kubeadm does, and copies the first one to a third host. */
async function cloneOneOfTwo(t: TestContext, names: readonly string[]) {
  const authority = await createAuthority();
  t.after(authority.remove);
  const [first = assert.fail(), second = assert.fail(), clone = assert.fail()] = await createHosts(t, 3);
  const installAs = async (host: NamespaceHost, name: string, address: string) => {
    const pair = await authority.issue({ commonName: name, hosts: [address, ...names] });
    const files = {
      CERT_FILE: pair.certificateFile,
      KEY_FILE: pair.keyFile,
      TRUSTED_CA_FILE: authority.certificateFile,
    };
    await install(host, {
      ...listSettings('https'),
      ...files,
      ...Object.fromEntries(Object.entries(files).map(([setting, path]) => [`PEER_${setting}`, path])),
      NAME: name,
      LISTEN_PEER_URLS: 'https://0.0.0.0:2380',
      INITIAL_ADVERTISE_PEER_URLS: `https://${address}:2380`,
      ADVERTISE_CLIENT_URLS: `https://${address}:2379`,
      INITIAL_CLUSTER: 'm1=https://10.9.0.1:2380,m2=https://10.9.0.2:2380',
    });
  };
  await installAs(first, 'm1', first.address);
  await installAs(second, 'm2', second.address);
  await installAs(clone, 'm1', first.address);
  const members = [first, second].map(startEtcd);
  await eventuallySucceeds('the original takes a write', () => first.run('etcdscope put who original --yes'));
  await clone.run(`cp -a ${first.root}/var/lib/etcd /var/lib/`);
  return { first, second, clone, members };
}

for (const [kind, names] of [
  ['with a loopback name', ['127.0.0.1']],
  ['with only the old address', []],
] as const) {
  test(`the clone of one of several members, ${kind}, leaves their cluster alone`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { first, clone, members } = await cloneOneOfTwo(t, names);
    await assertRefusals(clone, 'repair --yes', 'triage');
    const ofClone = startEtcd(clone);
    await eventuallySucceeds('the clone listens', () => clone.run(': </dev/tcp/127.0.0.1/2379'));
    await assertRefusals(clone, 'repair --yes', 'triage');
    await ofClone.kill();

    assert.match(await first.run('etcdscope get who'), /^original$/mu);
    assert.doesNotMatch(
      members.map(({ output }) => output()).join(),
      /defragmenting|sending database snapshot/u,
    );
  });
}

test('a clone refuses if the metrics of its original are late', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { clone, ofOriginal, ofClone } = await startBoth(t, listSettings('http'));
  await ofClone.kill();
  ofOriginal.freeze();
  const { code, output } = await clone.start('etcdscope snapshot save --dir .').ended;
  assert.notEqual(code, 0, output);
  assert.match(output, /may be a clone.*10\.9\.0\.1:2379.*--endpoints/su);
});

test('while its original is down, a clone changes the cluster only with the printed flags', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [clone = assert.fail(), ...hosts] = (await createHosts(t, 4)).toReversed();
  const [first = assert.fail(), second = assert.fail()] = hosts.reverse();
  const settingsOf = ({ address }: NamespaceHost, index: number) => ({
    ...listSettings('http'),
    NAME: `m${index + 1}`,
    INITIAL_ADVERTISE_PEER_URLS: `http://${address}:2380`,
    ADVERTISE_CLIENT_URLS: `http://${address}:2379`,
    INITIAL_CLUSTER: hosts.map((host, at) => `m${at + 1}=http://${host.address}:2380`).join(),
  });
  const [original] = await Promise.all(
    hosts.map((host, index) => startMember(host, settingsOf(host, index), 'original')),
  );
  await second.run('etcdctl user add root:pw && etcdctl auth enable');
  await original?.kill();
  await install(clone, settingsOf(first, 0));
  await clone.run(`cp -a ${first.root}/var/lib/etcd /var/lib/`);
  const asRoot = (command: string) => `ETCDCTL_USER=root:pw ${command}`;
  const read = () => second.run(asRoot('etcdctl get who --print-value-only'));
  await eventuallySucceeds('the others have a leader', read);

  let printed = '';
  for (const command of ['member remove m1', 'defrag', 'put who clone']) {
    const { code, output } = await clone.start(asRoot(`etcdscope ${command} --yes`)).ended;
    assert.notEqual(code, 0, output);
    printed = /may be a clone.*run etcdscope with (.*) \(✖ above\)/u.exec(output)?.[1] ?? assert.fail(output);
  }
  assert.equal(await read(), 'original\n');
  assert.match(await second.run(asRoot('etcdctl member list')), /, m1, /u);
  await clone.run(asRoot(`etcdscope put who meant --yes ${printed}`));
  assert.equal(await read(), 'meant\n');
});

test("a member's host with a copy of another member's data is no clone", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { first, second, members } = await cloneOneOfTwo(t, ['127.0.0.1']);
  await members[1]?.kill();
  await second.run(`rm -r /var/lib/etcd; cp -a ${first.root}/var/lib/etcd /var/lib/`);
  assert.match(await second.run('etcdscope get who --consistency s'), /^original$/mu);
});

test('behind NAT, the advertised URL stays in use', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [host = assert.fail(), laptop = assert.fail()] = await createHosts(t, 2);
  await host.run('ip addr add 10.9.0.51/24 dev eth0');
  await startMember(host, listSettings('http'), 'original');
  assert.match(
    await laptop.run('etcdscope status --endpoints 10.9.0.51:2379'),
    /m1 +http:\/\/10\.9\.0\.1:2379/u,
  );
});
