import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { DatabaseSync } from 'node:sqlite';
import { after, test } from 'node:test';
import { chooseUnconnectedFlags } from '../../../../../source/commands/change/stopped-member.js';
import type { Invocation } from '../../../../../source/commands/shared/command.js';
import { commandFlagsOf, nameChosenCluster } from '../../../../../source/commands/shared/command-flags.js';
import { onLocalMember } from '../../../../../source/etcd/connect/discovery/chosen-member.js';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import {
  findLocalCluster,
  listLocalMembers,
} from '../../../../../source/etcd/connect/discovery/running/local-clusters.js';
import type { Resolved } from '../../../../../source/etcd/connect/resolve-connection.js';
import { keyOf } from '../../../../../source/etcd/distributions/installation.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { commandText } from '../../../../../source/messages/command-text.js';
import { onExamined, onThisHost, type TypedCommand } from '../../../../../source/messages/typed-command.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { addProcess, describeDocker, resolve } from '../../../../support/hosts/instances.js';
import { tree } from '../../../../support/hosts/searching.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../../support/seeded-random.js';

const authority = await createAuthority();
after(authority.remove);

const numbers = [1, 2, 3] as const;
const states = ['running', 'stopped', 'restarting', 'paused'] as const;
type State = (typeof states)[number];
const hasProcess = (state: State | undefined): boolean => state === 'running' || state === 'paused';

/** The way in which the members of a project address each other. */
const peerHosts = {
  aliases: (n: number) => `etcd${n}:2380`,
  addresses: (n: number) => `172.30.0.${n}:2380`,
  'host-network': (n: number) => `127.0.0.1:${n}2380`,
  'host-gateway': (n: number) => `host.docker.internal:${n}2380`,
};
type Layout = keyof typeof peerHosts;

interface Project {
  readonly name: 'shop' | 'blog';
  readonly layout?: Layout;
  /** By member. Undefined for a container that was removed. */
  readonly states?: readonly (State | undefined)[];
  readonly networks?: readonly string[];
  readonly hasLabels?: boolean;
  /** The last digits of the published client ports. */
  readonly published?: number | 'none';
  readonly args?: (n: number) => readonly string[];
}

const listFlags = (n: number, layout: Layout): readonly string[] => {
  const prefix = layout === 'host-network' ? n : '';
  return [
    `--name=etcd${n}`,
    `--listen-client-urls=http://0.0.0.0:${prefix}2379`,
    `--listen-peer-urls=http://0.0.0.0:${prefix}2380`,
    `--advertise-client-urls=http://${peerHosts[layout](n).replace(/2380$/u, '2379')}`,
    `--initial-advertise-peer-urls=http://${peerHosts[layout](n)}`,
    `--initial-cluster=${numbers.map((each) => `etcd${each}=http://${peerHosts[layout](each)}`).join()}`,
  ];
};

const pidOf = (name: Project['name'], n: number): number => (name === 'shop' ? 10 : 20) + n;
const addressOf = ({ name, layout }: Project, n: number): string =>
  layout === 'addresses' ? `172.30.0.${n}` : `172.18.0.${pidOf(name, n)}`;
const containerKey = (name: string, n: number): string => `docker container ${name}-etcd${n}`;

async function addContainer(host: HostTree, project: Project, n: number, state: State): Promise<void> {
  const { name, layout = 'aliases', networks = [`${name}_default`], published = 2379 } = project;
  const args = [...listFlags(n, layout), ...(project.args?.(n) ?? [])];
  const pid = hasProcess(state) ? pidOf(name, n) : 0;
  const attachment = { Aliases: [`etcd${n}`], IPAddress: pid === 0 ? '' : addressOf(project, n) };
  const Labels = { 'com.docker.compose.project': name, 'com.docker.compose.service': `etcd${n}` };
  const isOnHost = layout === 'host-network';
  const config = {
    Driver: 'overlay2',
    State: { Pid: pid, Paused: state === 'paused', Restarting: state === 'restarting' },
    Config: { Image: 'etcd', Labels: project.hasLabels === false ? {} : Labels },
    NetworkSettings: { Networks: Object.fromEntries(networks.map((each) => [each, attachment])) },
    MountPoints: { '/tls': { Source: '/srv/tls' } },
  };
  const PortBindings = {
    ...(published !== 'none' && { '2379/tcp': [{ HostIp: '', HostPort: `${n}${published}` }] }),
    ...(layout === 'host-gateway' && { '2380/tcp': [{ HostIp: '', HostPort: `${n}2380` }] }),
  };
  const hostConfig = isOnHost
    ? { NetworkMode: 'host', PortBindings: {} }
    : { NetworkMode: networks[0], PortBindings, ExtraHosts: ['host.docker.internal:host-gateway'] };
  await rm(`${host.root}/proc/${pidOf(name, n)}`, { recursive: true, force: true });
  await host.write(describeDocker(`${name}-etcd${n}`, args, config, hostConfig));
  if (pid !== 0) {
    await addProcess(host, pid, args, { cgroup: `/docker/id-${name}-etcd${n}`, network: isOnHost ? 1 : pid });
    await host.write({ [`/proc/${pid}/net/fib_trie`]: `|-- ${addressOf(project, n)}\n /32 host LOCAL\n` });
  }
}

async function addProject(host: HostTree, project: Project): Promise<void> {
  for (const n of numbers) {
    const state = project.states === undefined ? 'running' : project.states[n - 1];
    if (state !== undefined) {
      await addContainer(host, project, n, state);
    }
  }
}

const listKeys = async ({ readHost }: Resolved) => (await readHost()).members?.map(keyOf);
const findEndpoints = ({ defaults }: Resolved) => defaults?.values.get('endpoints');
const findRoute = async ({ localRoutes }: Resolved, host: string, port: number) => {
  const route = await localRoutes?.find({ host, port });
  return route && ('code' in route ? route.code : `${route.host}:${route.port}`);
};
const withEndpoints = (endpoints: string, isListening = true) => ({
  flags: new Map([['endpoints', endpoints]]),
  acceptsConnections: async () => isListening,
});

/** Two copies of one Compose file. Only one process can have a port or an address. */
function generateTwins(random: SeededRandom): readonly [Project, Project] {
  const layout = random.pick(['aliases', 'addresses', 'host-network', 'host-gateway'] as const);
  const isShared = layout !== 'aliases' || random.chance(30);
  const hasLabels = random.chance(60);
  const generateStates = (): (State | undefined)[] => {
    const removed = hasLabels || !isShared ? random.below(8) : 0;
    return numbers.map((n) => (n === removed ? undefined : random.pick(states)));
  };
  const [ofShop, drawn] = [generateStates(), generateStates()];
  // Without labels, running containers that reach each other are one cluster.
  const mayRun = (at: number): boolean => !isShared || (hasLabels && !hasProcess(ofShop[at]));
  const ofBlog = drawn.map((state, at) => (hasProcess(state) && !mayRun(at) ? 'stopped' : state));
  const describe = (name: Project['name']) => ({
    name,
    layout,
    hasLabels,
    networks: [isShared ? 'shared' : `${name}_default`],
  });
  return [
    { ...describe('shop'), states: ofShop },
    { ...describe('blog'), states: ofBlog, published: isShared ? 2379 : 2479 },
  ];
}

test('two clusters with equal names and URLs are never mixed, and are whole if anything tells them apart', async (t) => {
  const random = seededRandom(testSeed());
  for (let round = 0; round < scaleRounds(100); round += 1) {
    const projects = generateTwins(random);
    const host = await tree(t);
    for (const project of projects) {
      await addProject(host, project);
    }
    const [files, situation] = [machineHostFiles(host.root), JSON.stringify(projects)];
    await assert.rejects(resolve(host), /several instances/u, situation);
    for (const project of projects) {
      const present = numbers.filter((n) => project.states?.[n - 1] !== undefined);
      const keys = present.map((n) => containerKey(project.name, n));
      const isDistinct = project.hasLabels || project.networks?.[0] !== 'shared';
      for (const key of keys) {
        const found = (await findLocalCluster(files, key)).map(keyOf).sort();
        assert.deepEqual(found, isDistinct ? keys : keys.filter((each) => found.includes(each)), situation);
      }
      if (isDistinct) {
        await assertRoutes(await onLocalMember(keys[0] ?? '', () => resolve(host)), project, situation);
      }
    }
  }
});

async function assertRoutes(resolved: Resolved, project: Project, situation: string): Promise<void> {
  for (const n of numbers.filter((each) => project.states?.[each - 1] !== undefined)) {
    const [name = '', port = ''] = peerHosts[project.layout ?? 'aliases'](n).split(':');
    const ofRunning = [`${addressOf(project, n)}:2380`, `127.0.0.1:${n}2380`];
    const expected = hasProcess(project.states?.[n - 1]) ? ofRunning : ['ECONNREFUSED'];
    const route = await findRoute(resolved, name, Number(port));
    assert.ok(expected.includes(route ?? ''), `etcd${n} at ${route}: ${situation}`);
  }
}

test('one cluster opens at a member that can respond, and has the state of each container', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['restarting', 'paused', 'running'] });
  const resolved = await resolve(host);
  assert.equal(findEndpoints(resolved), 'http://127.0.0.1:32379');
  assert.deepEqual(
    (await resolved.readHost()).members?.map(({ name, container }) => [name, container?.state]),
    [
      ['etcd3', 'running'],
      ['etcd1', 'restarting'],
      ['etcd2', 'paused'],
    ],
  );
  assert.equal(findEndpoints(await resolve(host, { keepsMember: true })), 'http://127.0.0.1:12379');
});

test('a cluster without ports opens although all its containers are stopped, and no name is resolved', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['stopped', 'stopped', 'stopped'], published: 'none' });
  const resolved = await resolve(host);
  assert.equal(findEndpoints(resolved), 'http://etcd1:2379');
  assert.equal(await findRoute(resolved, 'etcd1', 2379), 'ECONNREFUSED');
  assert.equal((await listKeys(resolved))?.length, 3);
});

test('data in the writable layer is the data directory only of a container without a process, and only if it is there', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['running', 'restarting', 'stopped'] });
  const inLayer = (n: number) => `/var/lib/docker/overlay2/layer${n}/diff/etcd${n}.etcd`;
  for (const n of numbers) {
    await host.write({
      [`/var/lib/docker/image/overlay2/layerdb/mounts/id-shop-etcd${n}/mount-id`]: `layer${n}`,
      // A tmpfs leaves only its mount point in the layer.
      [`${inLayer(n)}/${n === 3 ? 'other' : 'member/snap/db'}`]: '',
    });
  }
  const members = await findLocalCluster(machineHostFiles(host.root), containerKey('shop', 1));
  assert.deepEqual(
    members.map(({ dataDirectory, container }) => [dataDirectory, container?.dataInLayer]),
    [
      [undefined, inLayer(1)],
      [inLayer(2), inLayer(2)],
      [undefined, undefined],
    ],
  );
});

test('force-new-cluster is found in the command of a container', async (t) => {
  const host = await tree(t);
  const flags = ['--force-new-cluster', '--force-new-cluster=false', '--debug'];
  await addProject(host, { name: 'shop', args: (n) => flags.slice(n - 1, n) });
  const members = await findLocalCluster(machineHostFiles(host.root), containerKey('shop', 1));
  assert.deepEqual(
    members.map(({ forceNewClusterIn }) => forceNewClusterIn !== undefined),
    [true, false, false],
  );
});

test('force-new-cluster is found in the arguments of a process, and in the file of a template instance', async (t) => {
  const listArguments = (n: number) => [
    ...listFlags(n, 'host-network'),
    `--data-dir=/data/${n}`,
    `--force-new-cluster=${n === 2}`,
  ];
  const processes = await tree(t);
  const units = await tree(t, {
    '/etc/systemd/system/etcd@.service':
      '[Service]\nEnvironmentFile=/etc/store/%i.env\nExecStart=/usr/bin/etcd $FLAGS\n',
  });
  for (const n of numbers) {
    await processes.write({ [`/data/${n}/file`]: '' });
    await addProcess(processes, 10 + n, listArguments(n));
    await units.write({
      [`/etc/store/${n}.env`]: `FLAGS=${listArguments(n).join(' ')}\n`,
      [`/run/systemd/units/invocation:etcd@${n}.service`]: '',
    });
  }
  const listFiles = async ({ root }: HostTree) =>
    (await listLocalMembers(machineHostFiles(root))).map(({ forceNewClusterIn }) => forceNewClusterIn);
  assert.deepEqual(await listFiles(units), [undefined, ['/etc/store/2.env'], undefined]);
  assert.deepEqual(await listFiles(processes), [undefined, [], undefined]);
});

test('equal member lists are no cluster if the peer URLs lead elsewhere', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['running', 'running'], hasLabels: false });
  await addContainer(host, { name: 'blog', hasLabels: false }, 3, 'running');
  await assert.rejects(
    resolve(host),
    /cluster of \S+ \S+ shop-etcd1, \S+ \S+ shop-etcd2 .*--endpoints \S+:12379\n.*blog-etcd3 runs:/su,
  );
});

test('the list has one command for each cluster, and the cluster at 127.0.0.1:2379 needs none', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['stopped', 'running', 'running'] });
  await addProject(host, { name: 'blog', published: 379 });
  const error = await resolve(host).then(() => assert.fail(), String);
  assert.deepEqual(error.match(/(?<=etcdscope --endpoints )\S+/gu), [
    'http://127.0.0.1:1379',
    'http://127.0.0.1:22379',
  ]);
  const resolved = await resolve(host, { probeLoopback: async () => 'plain' });
  assert.deepEqual(
    await listKeys(resolved),
    [2, 1, 3].map((n) => containerKey('blog', n)),
  );
});

test('a cluster without a running member is listed with the commands that start its members', async (t) => {
  const host = await tree(t);
  const args = (n: number) => [`--data-dir=/tls/data${n}`];
  await addProject(host, { name: 'shop', states: ['stopped', 'stopped', 'stopped'], args });
  await addProject(host, { name: 'blog', published: 2479 });
  const error = await resolve(host).then(() => assert.fail(), String);
  assert.deepEqual(
    error.match(/(?<=etcdscope repair --data-dir )\S+/gu),
    numbers.map((n) => `/srv/tls/data${n}`),
  );
});

test('endpoints that lead to one member bring its peers, and are dialled as they are', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['running', 'running', 'stopped'] });
  const choose = async (endpoints: string, isListening?: boolean) =>
    (await (await resolve(host, withEndpoints(endpoints, isListening))).readHost()).etcd;
  assert.equal((await choose(':22379,:12379'))?.name, 'etcd2');
  assert.equal((await choose('172.18.0.11:2379'))?.name, 'etcd1');
  assert.equal((await choose(':32379', false))?.name, 'etcd3');
  assert.equal(await choose(':32379'), undefined, 'another server has the port');
  assert.equal(await choose('etcd1:2379'), undefined, 'the host may resolve the name to any server');
  assert.equal((await choose(':12379'))?.isChosenByEndpoint, undefined);

  await addProject(host, { name: 'blog', published: 2479 });
  assert.equal((await choose(':12379'))?.isChosenByEndpoint, true);
  assert.equal(await choose(':12379,:12479'), undefined);
  const resolved = await resolve(host, withEndpoints(':12479'));
  assert.equal(await findRoute(resolved, 'etcd3', 2379), '127.0.0.1:32479');
  assert.equal(await findRoute(resolved, '127.0.0.1', 12479), undefined);
});

test('a connection follows its members, and never the address that one has left', async (t) => {
  const host = await tree(t);
  const shop: Project = { name: 'shop', published: 'none' };
  await addProject(host, shop);
  const resolved = await resolve(host);
  assert.equal(await findRoute(resolved, 'etcd2', 2379), '172.18.0.12:2379');
  await addContainer(host, shop, 1, 'stopped');
  await addProject(host, { name: 'blog' });
  await host.write({ '/proc/21/net/fib_trie': '|-- 172.18.0.11\n /32 host LOCAL\n' });
  assert.equal(await findRoute(resolved, '172.18.0.11', 2379), 'ECONNREFUSED');
  await rm(`${host.root}/var/lib/docker/containers/id-shop-etcd2`, { recursive: true });
  await rm(`${host.root}/proc/12`, { recursive: true });
  assert.equal(await findRoute(resolved, 'etcd2', 2379), 'ECONNREFUSED');
  assert.deepEqual(await listKeys(resolved), [containerKey('shop', 1), containerKey('shop', 3)]);
});

test("members that all advertise 127.0.0.1 are reached at their ports, and not at the host's", async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', args: () => ['--advertise-client-urls=http://127.0.0.1:2379'] });
  const resolved = await resolve(host);
  assert.equal(await resolved.localRoutes?.findClientUrl(['http://etcd2:2380']), 'http://127.0.0.1:22379');
  assert.equal(await findRoute(resolved, '127.0.0.1', 2379), 'EHOSTUNREACH');
});

test('each member is verified by its own certificate, also in a printed command', async (t) => {
  const host = await tree(t, { '/srv/tls/ca.crt': authority.certificate });
  for (const n of numbers) {
    const hosts = n === 3 ? ['127.0.0.1'] : [`etcd${n}`];
    await host.writePair(`/srv/tls/${n}`, await authority.issue({ commonName: 'etcd', hosts }));
  }
  const args = (n: number) => [
    '--listen-client-urls=https://0.0.0.0:2379',
    `--advertise-client-urls=https://etcd${n}:2379`,
    `--cert-file=/tls/${n}.crt`,
    '--peer-trusted-ca-file=/tls/ca.crt',
  ];
  await addProject(host, { name: 'shop', args });
  const { localRoutes = assert.fail(), defaults } = await resolve(host);
  assert.equal(defaults?.values.get('tls-server-name'), 'etcd1');
  const routes = await Promise.all(
    ['etcd2', 'etcd3'].map((name) => localRoutes.find({ host: name, port: 2379 })),
  );
  assert.deepEqual(routes, [
    { host: '127.0.0.1', port: 22379, serverName: 'etcd2' },
    { host: '127.0.0.1', port: 32379, serverName: '127.0.0.1' },
  ]);
  const flags = { ...noCommandFlags, withoutEndpoints: ['--tls-server-name=etcd1'], ...localRoutes };
  const print = (url: string) => commandText({ ...onExamined('status'), endpoints: [url] }, flags);
  assert.equal(
    print('https://etcd2:2379'),
    'etcdscope status --endpoints=https://127.0.0.1:22379 --tls-server-name=etcd2',
  );
  assert.equal(print('https://etcd3:2379'), 'etcdscope status --endpoints=https://127.0.0.1:32379');
  assert.equal(
    commandText(
      { program: 'etcdctl', words: ['defrag'], settings: { endpoints: 'https://etcd3:2379' } },
      flags,
    ),
    'etcdctl --endpoints=https://127.0.0.1:32379 defrag',
  );
});

test('a chosen member is the own member, and no other takes its place', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['running', 'stopped', 'running'] });
  await addProject(host, { name: 'blog', published: 2479 });
  await onLocalMember(containerKey('shop', 2), async () => {
    assert.equal((await findMember(machineHostFiles(host.root)))?.name, 'etcd2');
    assert.deepEqual(findEndpoints(await resolve(host))?.match(/\d2379/gu), ['22379', '12379', '32379']);
    await rm(`${host.root}/var/lib/docker/containers/id-shop-etcd2`, { recursive: true });
    assert.equal(await findMember(machineHostFiles(host.root)), undefined);
    await assert.rejects(resolve(host), /shop-etcd2 is gone/u);
  });
});

test('commands name the endpoints of a chosen member only if they would not find its cluster without them', async (t) => {
  const host = await tree(t);
  const needsEndpoints = (name: string) =>
    onLocalMember(containerKey(name, 1), async () => (await resolve(host)).needsEndpoints === true);
  await addProject(host, { name: 'shop' });
  assert.equal(await needsEndpoints('shop'), false);
  // The second member of this project has the default address.
  await addProject(host, { name: 'blog', published: 379 });
  assert.deepEqual([await needsEndpoints('shop'), await needsEndpoints('blog')], [true, false]);
});

/** Prints commands as they follow `--data-dir` for the first member of `shop`. */
const printChosen = (host: HostTree, ...commands: readonly TypedCommand[]) =>
  onLocalMember(containerKey('shop', 1), async () => {
    const resolved = await resolve(host);
    const found = commandFlagsOf({ ...resolved, flags: new Map(), shell: {} });
    const flags = resolved.needsEndpoints ? nameChosenCluster(found, resolved) : found;
    return { lines: commands.map((each) => commandText(each, flags)), notes: resolved.notes.join('\n') };
  });
const compact = { program: 'etcdctl', words: ['compact', '5'] } as const;

test('the commands for a stopped container without a published port never reach its twin', async (t) => {
  const host = await tree(t);
  const stopped = ['stopped', 'stopped', 'stopped'] as const;
  const shop = { name: 'shop', published: 'none', args: (n: number) => [`--data-dir=/tls/${n}`] } as const;
  await host.write({ '/srv/tls/1/file': '' });
  await addProject(host, { ...shop, states: stopped });
  assert.deepEqual((await printChosen(host, onExamined('triage'))).lines, ['etcdscope triage']);
  await addProject(host, { name: 'blog', published: 379 });
  const { lines, notes } = await printChosen(
    host,
    onExamined('disarm'),
    onThisHost('triage'),
    compact,
    { ...onExamined('defrag'), endpoints: ['http://0.0.0.0:2379'] },
    onExamined('repair'),
    onThisHost('rescue'),
    onExamined('rejoin', '--data-dir', '/srv/tls/2'),
  );
  assert.deepEqual(lines, [
    'etcdscope disarm --endpoints=URL',
    'etcdscope triage --endpoints=URL',
    'etcdctl --endpoints=URL compact 5',
    'etcdscope defrag --endpoints=URL',
    'etcdscope repair --data-dir /srv/tls/1',
    'etcdscope rescue --data-dir /srv/tls/1',
    'etcdscope rejoin --data-dir /srv/tls/2',
  ]);
  assert.match(notes, /replace URL .*\n.*docker inspect .* shop-etcd1$/u);
  await addProject(host, { ...shop, states: ['stopped', 'running', 'stopped'] });
  assert.deepEqual((await printChosen(host, onExamined('disarm'), compact)).lines, [
    'etcdscope disarm --endpoints=http://172.18.0.12:2379',
    'etcdctl --endpoints=http://172.18.0.12:2379 compact 5',
  ]);
});

test('the commands for a stopped container do not name a port that its twin has taken', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', states: ['stopped', 'stopped', 'stopped'] });
  await addProject(host, { name: 'blog' });
  assert.deepEqual((await printChosen(host, compact)).lines, ['etcdctl --endpoints=URL compact 5']);
});

test('a single stopped container without a port gets no connection to the server at the default address', async (t) => {
  const host = await tree(t);
  await addProject(host, { name: 'shop', published: 'none', states: ['stopped'] });
  await assert.rejects(printChosen(host), /another server listens at 127\.0\.0\.1:2379.*docker logs/su);
  // `rescue` and `rejoin` go on without a connection.
  const [etcd] = await listLocalMembers(machineHostFiles(host.root));
  const invocation = { flags: new Map([['write-out', 'json']]), io: { env: {} } } as unknown as Invocation;
  const flags = await chooseUnconnectedFlags(invocation, etcd);
  assert.deepEqual(
    [onExamined('triage'), compact].map((each) => commandText(each, flags)),
    ['etcdscope triage --endpoints=URL', 'etcdctl --endpoints=URL compact 5'],
  );
});

test('three processes are one cluster, also at one port of three loopback addresses', async (t) => {
  const host = await tree(t);
  for (const n of numbers) {
    await host.write({ [`/data/${n}/file`]: '' });
    await addProcess(host, 10 + n, [
      `--name=m${n}`,
      `--data-dir=/data/${n}`,
      `--listen-client-urls=http://127.0.0.${n}:4001`,
      `--listen-peer-urls=http://127.0.0.${n}:2380`,
      '--initial-cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380',
    ]);
  }
  assert.deepEqual(await listKeys(await resolve(host)), [
    'process /data/1',
    'process /data/2',
    'process /data/3',
  ]);
  assert.equal(
    (await listKeys(await resolve(host, withEndpoints('127.0.0.3:4001'))))?.[0],
    'process /data/3',
  );
});

test('the instances of a template are one cluster, with a stopped instance that is not enabled', async (t) => {
  const settings = (n: number) => `FLAGS=${listFlags(n, 'host-network').join(' ')}\n`;
  const host = await tree(t, {
    '/lib/systemd/system/etcd.service': '[Service]\nExecStart=/usr/bin/etcd\n',
    '/etc/systemd/system/etcd@.service': '[Service]\nEnvironmentFile=/etc/store/%i.env\n',
    '/etc/systemd/system/etcd@.service.d/start.conf':
      '[Service]\nExecStart=/usr/bin/etcd --data-dir /srv/%p/%i $FLAGS\n',
    '/etc/systemd/system/multi-user.target.wants/etcd@1.service': '',
    '/run/systemd/units/invocation:etcd@2.service': '',
    ...Object.fromEntries(numbers.map((n) => [`/etc/store/${n}.env`, settings(n)])),
  });
  const resolved = await resolve(host);
  assert.deepEqual(
    (await resolved.readHost()).members?.map((each) => [keyOf(each), each.dataDirectory]),
    numbers.map((n) => [`unit etcd@${n}`, `/srv/etcd/${n}`]),
  );
  assert.equal(findEndpoints(resolved), 'http://127.0.0.1:12379,http://127.0.0.1:22379');
  assert.equal(await findRoute(resolved, '127.0.0.1', 32379), 'ECONNREFUSED');
});

test("a package's enabled unit stays this host's member when it is stopped next to another cluster", async (t) => {
  const describeUnit = (n: number) =>
    `[Service]\nExecStart=/usr/bin/etcd ${listFlags(n, 'host-network').join(' ')}\n`;
  const files = {
    '/lib/systemd/system/etcd.service': '[Service]\nExecStart=/usr/bin/etcd --data-dir /var/lib/etcd\n',
    '/etc/systemd/system/multi-user.target.wants/etcd.service': '',
    '/var/lib/etcd/member/snap/db': '',
    ...Object.fromEntries(numbers.map((n) => [`/etc/systemd/system/etcd${n}.service`, describeUnit(n)])),
  };
  for (const running of ['etcd', 'etcd1']) {
    const host = await tree(t, { ...files, [`/run/systemd/units/invocation:${running}.service`]: '' });
    assert.equal((await findMember(machineHostFiles(host.root)))?.dataDirectory, '/var/lib/etcd', running);
  }
});

test('the units of two clusters stay apart, and the first is used', async (t) => {
  const describeUnit = (port: number) =>
    `[Service]\nExecStart=/usr/bin/etcd --name m1 --listen-client-urls http://127.0.0.1:${port} --listen-peer-urls http://127.0.0.1:${port + 1} --initial-cluster m1=http://127.0.0.1:${port + 1},m2=http://192.0.2.2:${port + 1}\n`;
  const host = await tree(t, {
    '/etc/systemd/system/etcd.service': describeUnit(4001),
    '/etc/systemd/system/etcd-events.service': describeUnit(5001),
  });
  const resolved = await resolve(host);
  assert.deepEqual([findEndpoints(resolved), await listKeys(resolved)], ['http://127.0.0.1:4001', undefined]);
});

test('a container has its unit, unless that runs the whole project or has not started it', async (t) => {
  const describeUnit = (command: string) => `[Service]\nExecStart=/usr/bin/docker ${command}\n`;
  const host = await tree(t, {
    '/etc/systemd/system/store@.service': describeUnit('start -a shop-etcd%i'),
    '/etc/systemd/system/multi-user.target.wants/store@1.service': '',
    '/etc/systemd/system/multi-user.target.wants/store@2.service': '',
    '/etc/systemd/system/shop.service': describeUnit('compose up shop-etcd3'),
    '/run/systemd/units/invocation:store@1.service': '',
  });
  await addProject(host, { name: 'shop' });
  const members = await listLocalMembers(machineHostFiles(host.root));
  assert.deepEqual(
    members.map(({ container }) => container?.unit),
    ['store@1', undefined, undefined],
  );
});

test('a unit whose container is gone stays in the cluster of the containers of the other units', async (t) => {
  const describeUnit = (n: number) =>
    `[Service]\nExecStart=/usr/bin/docker run --rm --name shop-etcd${n} --network shop_default --network-alias etcd${n} -p ${n}2379:2379 etcd:v3 etcd ${listFlags(n, 'aliases').join(' ')}\n`;
  const host = await tree(t, {
    ...Object.fromEntries(numbers.map((n) => [`/etc/systemd/system/etcd${n}.service`, describeUnit(n)])),
    '/run/systemd/units/invocation:etcd1.service': '',
    '/run/systemd/units/invocation:etcd2.service': '',
  });
  await addProject(host, { name: 'shop', states: ['running', 'running'], hasLabels: false });
  const resolved = await resolve(host);
  assert.deepEqual(await listKeys(resolved), ['unit etcd1', 'unit etcd2', 'unit etcd3']);
  assert.equal(findEndpoints(resolved), 'http://127.0.0.1:12379');
  assert.equal(await findRoute(resolved, 'etcd3', 2379), 'ECONNREFUSED');
});

test("Podman's SQLite database has the networks, the policy and the labels of podman-compose", async (t) => {
  const root = '/var/lib/containers/storage';
  const host = await tree(t, { [`${root}/db.sql`]: '' });
  const database = new DatabaseSync(`${host.root}${root}/db.sql`);
  database.exec(
    'CREATE TABLE ContainerConfig (ID TEXT, JSON TEXT); CREATE TABLE ContainerState (ID TEXT, JSON TEXT)',
  );
  for (const n of numbers) {
    const id = String(n).repeat(64);
    await host.write({
      [`${root}/overlay-containers/${id}/userdata/config.json`]: JSON.stringify({
        process: {
          args: ['etcd', ...listFlags(n, 'aliases'), `--force-new-cluster=${n === 3}`],
          user: { uid: 1001 },
        },
        annotations: { 'io.container.manager': 'libpod' },
        linux: { namespaces: [{ type: 'network' }] },
      }),
    });
    const labels = {
      PODMAN_SYSTEMD_UNIT: 'podman-compose@shop.service',
      'com.docker.compose.project': 'shop',
      'com.docker.compose.project.working_dir': '/srv/shop',
      'com.docker.compose.project.config_files': 'compose.yaml',
      'com.docker.compose.service': `etcd${n}`,
    };
    const newNetworks = { shop_default: { aliases: [`etcd${n}`] } };
    const config = { name: `shop_etcd${n}_1`, labels, newNetworks, restart_policy: 'always' };
    database.prepare('INSERT INTO ContainerConfig VALUES (?, ?)').run(id, JSON.stringify(config));
    database.prepare('INSERT INTO ContainerState VALUES (?, ?)').run(id, '{"state":6,"restartCount":4}');
  }
  database.close();
  const { members = [] } = await (await resolve(host)).readHost();
  assert.equal(members.length, 3);
  assert.deepEqual(
    members.map(({ forceNewClusterIn }) => forceNewClusterIn),
    [undefined, undefined, []],
  );
  assert.deepEqual(members[2]?.container, {
    state: 'stopped',
    restartPolicy: 'always',
    restartCount: 4,
    hasOwnNetwork: true,
    uid: 1001,
    compose: {
      project: 'shop',
      service: 'etcd3',
      files: ['/srv/shop/compose.yaml'],
      directory: '/srv/shop',
      environmentFiles: [],
      isSelfContained: false,
    },
    unit: undefined,
  });
});
