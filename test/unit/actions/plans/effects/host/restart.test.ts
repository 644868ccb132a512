import { once } from 'node:events';
import { open, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { hostname } from 'node:os';
import { findMember } from '../../../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../../../source/host/host-files.js';
import type { MemberEvidence } from '../../../../../../source/triage/evidence/cluster/evidence.js';
import { fakeNetwork } from '../../../../../support/hosts/fake-network.js';
import { kubeadmManifest } from '../../../../../support/hosts/host-tree.js';
import {
  clusterOf,
  hostOf,
  membersOf,
  notRead,
  silentMember,
} from '../../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks, assertObjections } from '../assert-checks.js';
import { checkOnHost, createHost } from './example-hosts.js';

const restart = { kind: 'restarts-member' } as const;
const onM1 = (members: readonly MemberEvidence[]) => clusterOf(members, { host: hostOf() });
const degraded = onM1([...membersOf(2), silentMember(3)]);

test('a restart passes if the quorum survives, and is refused if a missing voter makes it an outage', async () => {
  assertChecks(await checkOnHost(restart, { cluster: onM1(membersOf(3)) }), [
    'passed',
    /survives a restart of m1/u,
  ]);
  const unlisted = { ...onM1(membersOf(3)), membership: notRead('no list') };
  assertChecks(await checkOnHost(restart, { cluster: unlisted }), ['caution', /member list was not read/u]);
  assertChecks(await checkOnHost(restart, { cluster: degraded }), [
    'failed',
    /the quorum needs m1.*repair m3 first/u,
  ]);
});

test('the quorum does not count if it is lost or unknown, or if the operator gives the cluster up', async () => {
  const down = { ...onM1([1, 2, 3].map((each) => silentMember(each))), quorumRead: notRead('refused') };
  assertChecks(await checkOnHost(restart, { cluster: down }));
  assertChecks(await checkOnHost(restart));
  assertChecks(await checkOnHost(restart, { cluster: degraded, hasChoice: true }));
});

test('the restart of the only voter is a doubt, unless the host has lost its address', async (t) => {
  const cluster = onM1(membersOf(1));
  assertChecks(await checkOnHost(restart, { cluster }), [
    'doubt pauses-cluster',
    /no writes while m1 restarts/u,
  ]);
  const host = await createHost(t);
  await fakeNetwork(t, host, ['eth0 192.0.2.51/24']);
  const move = { kind: 'changes-address', from: '192.0.2.1', to: '192.0.2.51', port: undefined } as const;
  assertObjections(await host.check([restart, move], { cluster }), [
    'caution',
    /no writes while m1 restarts/u,
  ]);
});

test('the only voter may pause for the removal of a stray copy of its manifest', async (t) => {
  const file = '/etc/kubernetes/manifests/etcd.yaml';
  const { check } = await createHost(t, {
    [file]: kubeadmManifest([]),
    [`${file}.bak`]: kubeadmManifest([]),
  });
  const removal = { kind: 'removes-manifest', program: 'etcd', file } as const;
  assertObjections(await check([restart, removal], { cluster: onM1(membersOf(1)) }), [
    'caution',
    /no writes while m1 restarts/u,
  ]);
});

test('a member whose open database was deleted is not restarted', async (t) => {
  // This process stands in for etcd: it listens on the member's port, and has the database open.
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { root, check } = await createHost(t, {
    '/etc/hostname': hostname(),
    '/etc/kubernetes/manifests/etcd.yaml': kubeadmManifest([
      `--listen-client-urls=${url}`,
      `--listen-peer-urls=${url}`,
    ]),
    '/var/lib/etcd/member/snap/db': '',
    '/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal': '',
  });
  const database = await open(`${root}/var/lib/etcd/member/snap/db`);
  t.after(() => database.close());
  const etcd = await findMember(machineHostFiles(root));
  assertChecks(await check(restart, { etcd }));
  await rm(`${root}/var/lib/etcd/member`, { recursive: true });
  assertChecks(await check(restart, { etcd }), [
    'failed',
    new RegExp(
      `would lose writes: process ${process.pid} has .*/snap/db \\(deleted\\) open.*etcdscope triage`,
      'u',
    ),
  ]);
});
