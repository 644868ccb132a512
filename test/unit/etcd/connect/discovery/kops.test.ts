import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cp, readdir, readFile, rm } from 'node:fs/promises';
import { isManagedData } from '../../../../../source/actions/rescue/local-member.js';
import { startRun } from '../../../../../source/base/current-run.js';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { findEndpointMember } from '../../../../../source/etcd/connect/discovery/endpoint-member.js';
import { decodeManagerState } from '../../../../../source/etcd/connect/discovery/kops/state.js';
import { supervisorOf } from '../../../../../source/etcd/distributions/registry.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { findAliasAddress } from '../../../../../source/host/network/host-aliases.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import { readKubernetesHost } from '../../../../../source/triage/collect/kubernetes/host/read-host.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import {
  createKopsHost,
  type KopsHost,
  kopsEventsVolume,
  kopsStore,
  kopsSuffix,
  kopsVolume,
} from '../../../../support/hosts/kops-host.js';
import { printNewHost, printProcedure } from '../../../../support/printed-plans.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { test } from '../../../../support/untimed-test.js';

const names = ['etcd-b', 'etcd-a', 'etcd-c'];
const memberOf = async ({ root }: KopsHost) =>
  (await findMember(machineHostFiles(root))) ?? assert.fail('no member');

test('the state names the member of main and its data, next to other clusters and older data', async (t) => {
  const host = await createKopsHost(t, { names });
  await host.write({
    [`${kopsVolume}/data/first/member/snap/db`]: '',
    '/etc/kubernetes/manifests/etcd-cilium-a.manifest':
      'spec: {containers: [{command: [etcd-manager, --cluster-name=etcd-cilium, --backup-store=other]}]}',
  });
  await host.setToken('second');
  const { name, peerUrls, dataDirectory, installation } = await memberOf(host);
  assert.deepEqual(
    [name, peerUrls, dataDirectory],
    ['etcd-b', [`http://etcd-b${kopsSuffix}:2380`], `${kopsVolume}/data/second`],
  );
  assert.ok(JSON.stringify(installation).includes(kopsStore));
});

test('the data is unknown if two volumes fit, and is never the data of events', async (t) => {
  const host = await createKopsHost(t);
  const remove = (path: string) => rm(host.root + path, { recursive: true });
  await host.write({ [`${kopsVolume}/data/first/a`]: '', [`${kopsEventsVolume}/data/other/a`]: '' });
  await cp(host.root + kopsVolume, `${host.root}/mnt/disks/master-copy`, { recursive: true });
  assert.equal((await memberOf(host)).dataDirectory, undefined);
  await remove('/mnt/disks');
  await remove(`${kopsVolume}/state`);
  assert.equal((await memberOf(host)).dataDirectory, `${kopsVolume}/data/first`);
  await remove(kopsVolume);
  assert.equal((await memberOf(host)).dataDirectory, undefined);
});

test('a damaged state never throws, and never leads out of the volume', async (t) => {
  const host = await createKopsHost(t, { names });
  const intact = await readFile(`${host.root}${kopsVolume}/state`);
  const seed = testSeed();
  t.diagnostic(`TEST_SEED=${seed}`);
  const random = seededRandom(seed);
  for (let round = 0; round < 1000; round += 1) {
    const bytes = Buffer.from(intact.subarray(0, round % 4 === 0 ? random.below(intact.length) : undefined));
    bytes[random.below(random.pick([16, intact.length]))] = random.below(256);
    assert.doesNotMatch(decodeManagerState(bytes)?.token ?? '', /\/|^\./u);
  }
  await host.setToken('..');
  assert.equal((await memberOf(host)).dataDirectory, undefined);
});

test("only root's manager in the host's network gives addresses, and only in the cluster's domain", async (t) => {
  const host = await createKopsHost(t, { names });
  const [a, c] = [`etcd-a${kopsSuffix}`, `etcd-c${kopsSuffix}`];
  const resolve = () =>
    startRun({ environment: process.env }, async () => {
      await memberOf(host);
      return [a, c, 'other.test'].map(findAliasAddress);
    });
  await host.runManager(`192.0.2.8 ${a}`, { pid: 8, uid: 1000 });
  await host.runManager(`192.0.2.9 ${a}`, { pid: 9, network: 'net:[2]' });
  assert.deepEqual(await resolve(), [undefined, undefined, undefined]);
  await host.runManager(`192.0.2.1\tother.test ${a} # ${c}\r\n192.0.2.2 ${a}\nbad ${c}\n2001:db8::3 ${c}`);
  assert.deepEqual(await resolve(), ['192.0.2.1', '2001:db8::3', undefined]);
});

test('the data of both clusters is managed, and a copy is not', async (t) => {
  const host = await createKopsHost(t);
  const paths = [`${kopsVolume}/data/first`, `${kopsEventsVolume}/data/other`, '/root/copy'];
  await host.write(Object.fromEntries(paths.map((path) => [`${path}/a`, ''])));
  const etcd = await memberOf(host);
  const results = paths.map((path) => isManagedData(machineHostFiles(host.root), etcd, host.root + path));
  assert.deepEqual(await Promise.all(results), [true, true, false]);
});

test('the join empties only the volume of the stopped member, and keeps its files', async (t) => {
  const host = await createKopsHost(t, { names });
  const etcd = await memberOf(host);
  const list = async (path: string) => (await readdir(host.root + path)).toSorted().join();
  const paste = (name: string, listener = '') => {
    const member = { name, peerUrls: [`http://${name}${kopsSuffix}:2380`], clientUrls: [] };
    const lines = printNewHost(etcd, { member, cluster: [], otherHost: '', version: undefined });
    const script = lines.join('\n').replaceAll(/ (?=\/mnt|\/etc)/gu, ' .');
    const mocks = `ss() { echo ${listener}; }; pkill() { printf restarted; }`;
    return spawnSync('sh', ['-c', `${mocks}\n${script}`], { cwd: host.root, encoding: 'utf8' }).stdout;
  };
  assert.deepEqual(
    [paste('etcd-a'), paste('etcd-b', 'LISTEN'), await list(kopsVolume)],
    ['', '', 'data,state'],
  );
  assert.deepEqual([paste('etcd-b'), paste('etcd-b')], ['restarted', '']);
  assert.equal(await list(`${kopsVolume}/${await list(kopsVolume)}`), 'data,state');
  assert.equal(await list(kopsEventsVolume), 'data,state');
});

test('the certificates in the directory of each program are read', async (t) => {
  const [host, authority] = [await createKopsHost(t), await createAuthority()];
  t.after(authority.remove);
  for (const commonName of ['kube-apiserver', 'kube-scheduler']) {
    await host.writePair(`/srv/kubernetes/${commonName}/server`, await authority.issue({ commonName }));
  }
  const found = await readKubernetesHost(machineHostFiles(host.root));
  assert.deepEqual(
    found?.evidence.certificates.map(({ user }) => user),
    ['the API server', 'the scheduler'],
  );
});

test('the port of events chooses its member, and no step for it touches main', async (t) => {
  const { root } = await createKopsHost(t);
  const find = async (endpoints: string) => {
    const readFlag = (name: string) => ({ endpoints, cacert: '/my ca' })[name];
    return (
      await findEndpointMember(machineHostFiles(root), await findMember(machineHostFiles(root)), {
        nowMs: 0,
        readFlag,
        acceptsConnections: assert.fail,
      })
    )?.etcd;
  };
  assert.deepEqual([await find('127.0.0.1:4001'), await find('other.test:4002')], [undefined, undefined]);
  const etcd = (await find('localhost:4002')) ?? assert.fail();
  assert.deepEqual(await find(`etcd-events-b${kopsSuffix}:4002`), etcd);
  assert.deepEqual([etcd.name, etcd.dataDirectory], ['etcd-events-a', `${kopsEventsVolume}/data/other`]);
  const member = { name: 'etcd-events-a', peerUrls: etcd.peerUrls, clientUrls: [] };
  const steps = [true, false].flatMap(
    (hasQuorum) =>
      printProcedure(etcd, { survivor: member, isSurvivorHere: false, others: [], hasQuorum })?.steps ?? [],
  );
  const script = [
    ...printNewHost(etcd, { member, cluster: [], otherHost: '', version: undefined }),
    ...steps.flatMap(({ text, lines }) => [text, ...lines]),
    ...Object.values(supervisorOf(etcd).commands).map(renderPlain),
  ].join('\n');
  assert.match(script, /etcd-manager-events\/.*--cluster-name=etcd-events.*\/events restore-backup/su);
  assert.doesNotMatch(script, /\bmain\b|name=etcd\(|\^etcd-manager\$|etcd\.log|masterleases/u);
  assert.doesNotMatch(script, /etcdscope (?!.*--endpoints http:\/\/127.0.0.1:4002 --cacert '\/my ca')/u);
});
