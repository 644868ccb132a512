/** Network faults between three real members, each with its own network namespace and firewall. */

import assert from 'node:assert/strict';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes } from '../../support/kubernetes/api-server.js';
import { createHosts, type NamespaceHost, parseJson } from './namespace-hosts.js';

const ordinals = [1, 2, 3];

function listFlags(ordinal: number, peerHost: (ordinal: number) => string): string {
  const [client, peer] = [`http://10.9.0.${ordinal}:2379`, `https://10.9.0.${ordinal}:2380`];
  const cluster = ordinals.map((each) => `m${each}=https://${peerHost(each)}:2380`);
  return `--name=m${ordinal} --data-dir=/var/lib/etcd --initial-cluster=${cluster} \
    --listen-client-urls=${client},http://127.0.0.1:2379 --advertise-client-urls=${client} \
    --listen-peer-urls=${peer} --initial-advertise-peer-urls=https://${peerHost(ordinal)}:2380 \
    --peer-cert-file=/etc/peer.crt --peer-key-file=/etc/peer.key --peer-trusted-ca-file=/etc/peer.crt`;
}

const writeNames = ({ root }: NamespaceHost) =>
  writeFile(join(root, 'etc/hosts'), ordinals.map((each) => `10.9.0.${each} m${each}.test\n`).join(''));

async function startCluster(t: TestContext, peerHost = (ordinal: number) => `10.9.0.${ordinal}`) {
  const hosts = await createHosts(t, 3);
  const [first, ...others] = hosts;
  assert.ok(first);
  const names = ordinals.map((each) => `IP:10.9.0.${each},IP:10.8.0.${each},DNS:m${each}.test`);
  await first.run(`openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=peer \
    -addext subjectAltName=${names} -keyout /etc/peer.key -out /etc/peer.crt`);
  const members = hosts.map(async (host, index) => {
    const flags = listFlags(index + 1, peerHost);
    for (const file of host === first ? [] : ['etc/peer.crt', 'etc/peer.key']) {
      await copyFile(join(first.root, file), join(host.root, file));
    }
    await mkdir(join(host.root, 'etc/systemd/system'), { recursive: true });
    const unit = `[Service]\nExecStart=/usr/bin/etcd ${flags}\n`;
    await writeFile(join(host.root, 'etc/systemd/system/etcd.service'), unit);
    await writeFile(join(host.root, 'etc/nsswitch.conf'), 'hosts: files\n');
    await writeNames(host);
    return host.start(`echo $$ >pid; exec etcd ${flags}`);
  });
  const running = await Promise.all(members);
  // A write needs only two members, and the third may not have its data directory yet.
  await eventually('all members serve', () =>
    running.every((each) => each.output().includes('serving client traffic')),
  );
  const write = () => eventually('a write', () => first.run('etcdctl put k v').catch(() => undefined));
  await write();
  return {
    first,
    others,
    running,
    write,
    onAll: (lines: string) => Promise.all(hosts.map((host) => host.run(lines))),
    /** A member that starts without a quorum serves no client. */
    async restartFirst() {
      await running[0]?.kill();
      const started = first.start(`exec etcd ${listFlags(1, peerHost)}`);
      running[0] = started;
      await eventually('etcd runs', () => started.output().includes('serving peer traffic') || undefined);
    },
  };
}

/** Keeps the default timeouts, because every request of these tests runs into them. */
const etcdscope = (host: NamespaceHost, words: string) =>
  host.start(`unset \${!ETCDCTL_@}; etcdscope ${words}`).ended;

async function triage(host: NamespaceHost) {
  const ended = await etcdscope(host, 'triage -w json');
  const findings: readonly { code: string; evidence: string; commands?: string[] }[] =
    parseJson(ended).findings;
  const leadsToRecover = findings.some(({ commands }) => commands?.includes('etcdscope recover'));
  return { code: findings[0]?.code, evidence: findings[0]?.evidence ?? '', leadsToRecover };
}

async function expectFault(host: NamespaceHost, code: string, evidence: RegExp): Promise<void> {
  const [found, recover] = await Promise.all([triage(host), etcdscope(host, 'recover -w json')]);
  assert.deepEqual([found.code, found.leadsToRecover], [code, false], found.evidence);
  assert.match(found.evidence, evidence);
  assert.deepEqual(parseJson(recover).ways, []);
}

const filter = (...rules: readonly string[]) =>
  `nft 'flush ruleset; table inet f { chain i { type filter hook input priority 0; ${rules.join('; ')}; }; }'`;

test('a firewall is named, and rescue refuses while the hosts behind it are up', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { first, onAll, restartFirst, running, write } = await startCluster(t);
  await first.run(filter('iif lo tcp dport 2379 reject with tcp reset'));
  assert.equal((await triage(first)).code, 'port-blocked');
  // The connections of the peers overrule the probe of this host's own port.
  await first.run(filter('iif lo tcp dport 2380 reject with tcp reset'));
  assert.notEqual((await triage(first)).code, 'own-peer-port-closed');
  await first.run(filter('tcp dport 2380 reject with tcp reset'));
  await first.run('sleep 7');
  assert.equal((await triage(first)).code, 'own-peer-port-closed');
  await first.run('nft flush ruleset; kill -STOP $(cat pid)');
  assert.equal((await triage(first)).code, 'process-frozen');
  await first.run('kill -CONT $(cat pid)');

  await onAll(filter('iif eth0 tcp dport 2380 reject'));
  await restartFirst();
  await expectFault(first, 'peer-port-blocked', /m2 .* although port 2379/u);
  await onAll('nft flush ruleset');
  await write();

  // The default of firewalld: only SSH passes.
  await onAll(filter('iif eth0 tcp dport { 2379, 2380 } reject with icmpx admin-prohibited'));
  await restartFirst();
  await expectFault(first, 'peer-port-blocked', /m3 .* although port 22/u);
  await running[0]?.kill();
  const refused = await etcdscope(first, 'rescue --yes');
  assert.match(refused.output, /nothing was done: the peer port of m2 and m3 is blocked/u);
  assert.equal(await first.run('ls /var/lib/etcd'), 'member\n');
  const allowed = await etcdscope(first, 'rescue --yes --allow-blocked-members');
  assert.equal(allowed.code, 0, allowed.output);
});

test('the printed command opens both ports, and only for the members', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { first, onAll, restartFirst, write } = await startCluster(t, (ordinal) => `m${ordinal}.test`);
  await onAll(filter('iif eth0 tcp dport { 2379, 2380 } reject with icmpx admin-prohibited'));
  await restartFirst();
  const [{ commands }] = parseJson(await etcdscope(first, 'triage -w json')).findings;
  await onAll(commands.join('\n'));
  await write();
  await first.run('ip address add 10.9.0.99/24 dev eth0');
  const request = (source: string) =>
    first.run(`curl -sS -m 5 --noproxy '*' --interface ${source} http://10.9.0.2:2379/version`);
  assert.match(await request('10.9.0.1'), /etcdserver/u);
  await assert.rejects(request('10.9.0.99'));
});

test('a low MTU is told from frozen members, and lost hosts still lead to recover', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { first, others, onAll, restartFirst, write } = await startCluster(t);
  const onOthers = (lines: string) => Promise.all(others.map((host) => host.run(lines)));
  // Without this, the kernel passes several segments through the firewall as one packet.
  await onAll(`ip link set eth0 gso_max_segs 1; ${filter('iif eth0 meta length gt 700 drop')}`);
  await restartFirst();
  await expectFault(first, 'peer-handshake-stalls', /m2 [^;]* small packets.*; m3 [^;]* small packets/u);
  await onAll('ip link set eth0 mtu 700');
  await write();

  await onOthers('kill -STOP $(cat pid)');
  await restartFirst();
  const frozen = await triage(first);
  assert.deepEqual([frozen.code, frozen.leadsToRecover], ['no-member-responds', true]);

  await onOthers('ip link set eth0 down');
  const lost = await triage(first);
  assert.deepEqual([lost.code, lost.leadsToRecover], ['no-member-responds', true]);
});

test('names that do not resolve and a missing route are named', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { first, restartFirst, write } = await startCluster(t, (ordinal) => `m${ordinal}.test`);
  await first.run(`: >/etc/hosts; ${filter('iif eth0 tcp dport 2380 drop')}`);
  await restartFirst();
  await expectFault(first, 'peer-name-unresolved', /m2\.test:2380 .* does not resolve/u);
  await writeNames(first);

  await first.run('ip route del default; ip route del 10.9.0.0/24');
  await expectFault(first, 'peer-without-route', /m3\.test:2380 .* network is unreachable/u);
  await first.run('nft flush ruleset; ip route add 10.9.0.0/24 dev eth0');
  await write();
});

test('peers that have left the scheme of the member list are named, in both directions', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { first, others, onAll, running, write } = await startCluster(t);
  let members = running;
  const restartAll = async (edit: string, before = ':') => {
    const unit = '/etc/systemd/system/etcd.service';
    await Promise.all(members.map((member) => member.kill()));
    await onAll(`${before}; sed -i -E '${edit}' ${unit}`);
    members = [first, ...others].map((host) => host.start(`exec $(sed -n s,ExecStart=/usr/bin/,,p ${unit})`));
    await eventually(
      'etcd runs',
      () => members.every((each) => each.output().includes('serving peer traffic')) || undefined,
    );
  };
  const toHttp = 's,https:,http:,g';
  await restartAll(toHttp);
  await expectFault(first, 'peer-urls-outdated', /m2 [^;]* serves http, listed as https/u);

  await restartAll(toHttp, 'rm -r /var/lib/etcd/member');
  await write();
  await restartAll(String.raw`s,http(://[0-9.]+:2380),https\1,g`);
  await expectFault(first, 'peer-urls-outdated', /m2 [^;]* serves https, listed as http/u);
  await restartAll(toHttp);
  await write();
});

test('after all hosts have moved, the old addresses are named, and the advised rescue works', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { first, others, onAll, running, write } = await startCluster(t);
  const [second] = others;
  assert.ok(second);
  await Promise.all(running.map((member) => member.kill()));
  const unit = '/etc/systemd/system/etcd.service';
  await onAll(`new=$(ip -4 -brief address show eth0 | grep -o '10[./0-9]*' | sed s/10.9/10.8/)
    ip address flush eth0; ip address add $new dev eth0; sed -i s/10.9.0/10.8.0/g ${unit}`);
  const startEtcd = async (host: NamespaceHost) => {
    const started = host.start(`exec $(sed -n s,ExecStart=/usr/bin/,,p ${unit})`);
    await eventually('etcd runs', () => started.output().includes('serving peer traffic') || undefined);
    return started;
  };
  const moved = await Promise.all([first, ...others].map(startEtcd));
  await expectFault(first, 'peer-urls-outdated', /m2 +10\.9\.0\.2:2380 .* https:\/\/10\.8\.0\.2:2380/u);

  await Promise.all(moved.map((member) => member.kill()));
  const rescued = await etcdscope(first, 'rescue --yes');
  assert.equal(rescued.code, 0, rescued.output);
  await startEtcd(first);
  await write();
  const joined = await etcdscope(second, 'rejoin https://10.8.0.1:2380 --yes');
  assert.equal(joined.code, 0, joined.output);
  await startEtcd(second);
  await first.run('etcdscope member promote https://10.8.0.2:2380 --wait --yes');
  assert.equal(await second.run('etcdctl get k --print-value-only'), 'v\n');
});
