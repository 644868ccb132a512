import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmod } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { type HostFiles, machineHostFiles } from '../../../../../source/host/host-files.js';
import { readMember } from '../../../../../source/triage/collect/configuration/member.js';
import { checkAddresses } from '../../../../../source/triage/collect/configuration/network/lost-addresses.js';
import { findMove } from '../../../../../source/triage/collect/network/judge-move.js';
import { adviseOnCause } from '../../../../../source/triage/rules/start/correction.js';
import { adviseOnLostAddress } from '../../../../../source/triage/rules/steps/move-obstacle.js';
import { fakeNetwork, fakeOtherHosts } from '../../../../support/hosts/fake-network.js';
import { kubeadmManifest } from '../../../../support/hosts/host-tree.js';
import { tree } from '../../../../support/hosts/searching.js';
import { freePorts } from '../../../../support/network/free-ports.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

const [first, second, third] = ['198.51.100.1', '198.51.100.2', '198.51.100.3'];
const [port] = await freePorts(1);

const listFlags = (name: string, address: string) => ({
  name,
  'listen-client-urls': 'http://0.0.0.0:2379',
  'listen-peer-urls': `http://0.0.0.0:${port}`,
  'advertise-client-urls': `http://${address}:2379`,
  'initial-advertise-peer-urls': `http://${address}:${port}`,
  'initial-cluster': `m1=http://${first}:${port},m2=http://${second}:${port}`,
});
const ofSecond = listFlags('m2', second);
const ofFirst = { ...listFlags('m1', first), 'listen-peer-urls': `http://${first}:${port}` };

interface Host {
  readonly address?: string;
  readonly hasWal?: boolean;
  readonly isServing?: boolean;
  /** The address to which every name resolves. */
  readonly resolved?: string;
}

/** Examines a kubeadm master. Returns the titles of its causes, each with its steps. */
async function examine(t: TestContext, flags: Readonly<Record<string, string>>, given: Host = {}) {
  const { address = second, hasWal = false, isServing = false, resolved = '' } = given;
  const files = await tree(t, {
    '/etc/kubernetes/manifests/etcd.yaml': kubeadmManifest(
      Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
    ),
    '/fake/getent': `#!/bin/sh\necho '${resolved} STREAM'\n`,
    ...(hasWal && { '/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal': '' }),
  });
  await chmod(`${files.root}/fake/getent`, 0o755);
  await fakeNetwork(t, files, [`eth0 ${address}/24`]);
  const mounted = machineHostFiles(files.root);
  const host: HostFiles = {
    ...mounted,
    actualPath: async (path) => (path === '/' ? path : mounted.actualPath(path)),
  };
  const etcd = (await findMember(host)) ?? assert.fail();
  const results = await checkAddresses({ ...(await readMember(host, etcd, 0)), isServing });
  const causes = results.filter((each) => typeof each === 'object');
  const lines = causes.map((cause) => `${cause.title}\n${stepsText(adviseOnCause(cause, etcd).next)}`);
  return { text: lines.join('\n'), causes, host };
}

/** A peer port that responds as etcd does, or hangs up if it has no member. */
async function servePeerPort(t: TestContext, name?: string) {
  const server = createServer(({ socket }, response) => {
    const members = [{ id: 1, name, peerURLs: [`http://${first}:${port}`] }];
    return name === undefined
      ? socket.destroy()
      : response.writeHead(200, { 'x-etcd-cluster-id': 'c1' }).end(JSON.stringify(members));
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return { [first]: (server.address() as AddressInfo).port };
}

const givesBack = /give the host 198\.51\.100\.1 again|bring 198\.51\.100\.1 up/iu;

for (const flag of ['listen-client-urls', 'listen-peer-urls', 'listen-metrics-urls']) {
  test(`--${flag} with the address of a member that does not respond gets the own address`, async (t) => {
    const { text, causes } = await examine(t, { ...ofSecond, [flag]: `http://${first}:${port}` });
    assert.match(text, new RegExp(`^--${flag} in \\S+/etcd\\.yaml:\\d+ has the address of m1\n`, 'u'));
    assert.match(text, /put 198\.51\.100\.2 in place of 198\.51\.100\.1.*extraArgs/isu);
    assert.deepEqual(
      causes.map(({ realName }) => realName),
      [undefined],
    );
  });
}

test('the settings of another member get the name and the address of this host', async (t) => {
  const { text, causes } = await examine(t, ofFirst);
  assert.match(text, /--name to m2.*198\.51\.100\.2 in place of .*--initial-advertise-peer-urls/su);
  assert.equal(causes[0]?.realName, 'm2');
});

for (const [listeners, flags] of Object.entries({ its: ofFirst, all: listFlags('m1', first) })) {
  test(`a new host with the settings of a running member that listens on ${listeners} addresses is not started`, async (t) => {
    fakeOtherHosts(t, await servePeerPort(t, 'm1'));
    const { text, causes } = await examine(t, flags, { address: third });
    assert.match(text, /never start etcd here as m1/iu);
    assert.equal(causes[0]?.realName, 'etcd');
  });
}

test('a member that only its peer port names is the holder too', async (t) => {
  fakeOtherHosts(t, await servePeerPort(t, 'm7'));
  const flags = { ...ofSecond, 'initial-cluster': '', 'listen-client-urls': `http://${first}:2379` };
  assert.match((await examine(t, flags)).text, /has the address of m7/u);
});

test('a host that has moved may get its address back', async (t) => {
  const { text } = await examine(t, ofFirst, { address: third, hasWal: true });
  assert.match(text, /no longer has the address.*again, if no other host has it.*etcdscope repair/su);
});

test('members that share a host move together', async (t) => {
  const flags = { ...ofFirst, 'initial-cluster': `m1=http://${first}:${port},m2=http://${first}:1` };
  assert.match((await examine(t, flags, { address: third, hasWal: true })).text, givesBack);
});

test('a host moves away from an address that another machine has taken', async (t) => {
  const [closed = 0] = await freePorts(1);
  fakeOtherHosts(t, { [first]: closed });
  const { text, host } = await examine(t, ofFirst, { address: third, hasWal: true });
  assert.match(text, /in use on another host.*etcdscope repair/su);
  const ofApiServer = adviseOnLostAddress(
    first,
    await findMove(host, undefined, first, { port: 6443 }),
    'move',
  );
  assert.doesNotMatch(text + stepsText(ofApiServer), givesBack);
});

test('an open port at the old address may be the original of this host', async (t) => {
  fakeOtherHosts(t, await servePeerPort(t));
  const { text, causes } = await examine(t, ofFirst, { address: third, hasWal: true });
  assert.match(text, /if this host is a clone, do not start etcd/iu);
  assert.doesNotMatch(text, /etcdscope repair|give the host/iu);
  assert.equal(causes[0]?.realName, 'm1');
});

const serving = { hasWal: true, isServing: true };

test('an advertised name that resolves to another member is reported, and prevents no start', async (t) => {
  const flags = { ...ofSecond, 'advertise-client-urls': 'http://m2.example:2379' };
  const { text, causes } = await examine(t, flags, { ...serving, resolved: first });
  assert.match(
    text,
    /^--advertise-client-urls .* of m1\n.*m2\.example is meant to be this host, correct it in DNS/su,
  );
  assert.equal(causes[0]?.isNoFailure, true);
});

for (const [name, flags] of Object.entries({
  'an address of NAT': { 'advertise-client-urls': 'http://203.0.113.9:2379' },
  'a forwarded port of another member’s host': { 'advertise-client-urls': `http://${first}:12379` },
  'a peer URL that etcd no longer reads': { 'initial-advertise-peer-urls': `http://${first}:${port}` },
})) {
  test(`${name} is no fault`, async (t) => {
    assert.equal((await examine(t, { ...ofSecond, ...flags }, serving)).text, '');
  });
}
