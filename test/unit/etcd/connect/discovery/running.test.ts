import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { chmod, symlink } from 'node:fs/promises';
import { DatabaseSync } from 'node:sqlite';
import { after, test } from 'node:test';
import { locateMember } from '../../../../../source/actions/rescue/situation.js';
import { requireMountedVolumes } from '../../../../../source/actions/rescue/volume-checks.js';
import { collectAll } from '../../../../../source/base/collections.js';
import { listInstances } from '../../../../../source/etcd/connect/discovery/running/list-instances.js';
import { listStopCommands } from '../../../../../source/etcd/distributions/printed-steps.js';
import { supervisorOf } from '../../../../../source/etcd/distributions/registry.js';
import { findAbsentMounts } from '../../../../../source/host/absent-mounts.js';
import { readPorts } from '../../../../../source/host/containers/containerd.js';
import { listPodmanContainers } from '../../../../../source/host/containers/podman.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { formatForRoot } from '../../../../../source/messages/command-text.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import { createAuthority, loopbackHosts } from '../../../../support/etcd/certificates.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { addProcess, describeDocker, resolve } from '../../../../support/hosts/instances.js';
import { tree } from '../../../../support/hosts/searching.js';

const authority = await createAuthority();
after(authority.remove);
const { certificate, key } = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
const certificates = {
  '/srv/tls/ca.crt': authority.certificate,
  '/srv/tls/etcd.crt': certificate,
  '/srv/tls/etcd.key': key,
};
const plain = (port: number, data = '/data') => [
  `--listen-client-urls=http://0.0.0.0:${port}`,
  `--data-dir=${data}`,
];
const secure = (directory: string) => [
  '--listen-client-urls=https://0.0.0.0:2379',
  '--data-dir=/data',
  `--cert-file=${directory}/etcd.crt`,
  `--key-file=${directory}/etcd.key`,
  `--trusted-ca-file=${directory}/ca.crt`,
];

const findSetting = async (host: HostTree, flag: 'endpoints' | 'key' = 'endpoints') =>
  (await resolve(host)).defaults?.values.get(flag);

test('a process gives the connection and the member, unless endpoints or files name another', async (t) => {
  const host = await tree(t, certificates);
  await addProcess(host, 7, secure('/srv/tls'));
  const { ownMember } = await resolve(host);
  assert.deepEqual([ownMember?.name, ownMember?.dataDirectory], ['m1', '/data']);
  assert.equal(await findSetting(host, 'key'), `${host.root}/srv/tls/etcd.key`);
  const named = await resolve(host, { flags: new Map([['endpoints', '127.0.0.1:2379']]) });
  assert.deepEqual([named.defaults, (await named.readHost()).etcd], [undefined, undefined]);
  await host.write({ '/etc/etcd.env': 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:4001' });
  assert.equal(await findSetting(host), 'http://127.0.0.1:4001');
});

test('a server at 127.0.0.1:2379 stays the cluster, and only its own process describes it', async (t) => {
  const bindings = { PortBindings: { '2379/tcp': [{ HostPort: '2379' }] } };
  const host = await tree(t, describeDocker('stopped', plain(2379), {}, bindings));
  await addProcess(host, 7, plain(4001));
  const connect = () => resolve(host, { probeLoopback: async () => 'plain' });
  assert.equal((await connect()).defaults?.values.get('endpoints'), 'http://127.0.0.1:2379');
  assert.equal((await connect()).ownMember, undefined);
  await addProcess(host, 8, plain(2379));
  assert.deepEqual((await connect()).ownMember?.clientUrls, ['http://127.0.0.1:2379']);
});

test('processes of tenants, other users, other networks and tests are never chosen', async (t) => {
  const host = await tree(t);
  await addProcess(host, 2, plain(4002), { cgroup: '/kubepods/pod0c9f1b52-7d1e-4a6b-9c3d-5e8f7a6b4c2d/a' });
  await addProcess(host, 3, plain(4003), { uid: 54_321 });
  await addProcess(host, 4, plain(4004), { network: 2 });
  await addProcess(host, 5, plain(4005, '/tmp/data'));
  await addProcess(host, 6, ['grpc-proxy', 'start']);
  await assert.rejects(resolve(host), /found no etcd.*in a pod.*user 54321.*network namespace.*:4005/su);
  await addProcess(host, 7, plain(4007));
  assert.equal(await findSetting(host), 'http://127.0.0.1:4007');
});

test('no container is chosen on a Kubernetes node, or in a pod', async (t) => {
  const onNode = (path: string) => tree(t, { ...describeDocker('app', plain(2379)), [path]: '' });
  await assert.rejects(resolve(await onNode('/etc/kubernetes/kubelet.conf')), { fault: 'worker' });
  await assert.rejects(resolve(await onNode('/var/lib/rancher/k3s/agent/client-ca.crt')), /found no etcd/u);
  const inPod = describeDocker('app', plain(2379), { Config: { Labels: { 'io.kubernetes.pod.uid': 'a' } } });
  await assert.rejects(resolve(await tree(t, inPod)), /found no etcd/u);
});

test('a process of the user etcd gets no key that this user may not read, and no data of others', async (t) => {
  const host = await tree(t, { ...certificates, '/etc/passwd': 'etcd:x:54321:54321::/:/bin/false\n' });
  await addProcess(host, 7, secure('/srv/tls'), { uid: 54_321 });
  for (const path of ['', 'tls', 'tls/ca.crt', 'tls/etcd.crt']) {
    await chmod(`${host.root}/srv/${path}`, 0o755);
  }
  await assert.rejects(resolve(host), /give --cert and --key/u);
  await chmod(`${host.root}/srv/tls/etcd.key`, 0o644);
  assert.equal(await findSetting(host, 'key'), `${host.root}/srv/tls/etcd.key`);
  assert.equal((await resolve(host)).ownMember?.dataDirectory, undefined);
});

test("Docker's records lead to the port, certificates, data and log of a stopped container", async (t) => {
  const host = await tree(t, { ...certificates, ...describeDocker('app-etcd-1', secure('/tls')) });
  const etcd = (await resolve(host)).ownMember ?? assert.fail();
  assert.equal(await findSetting(host), 'https://127.0.0.1:12379');
  assert.equal(await findSetting(host, 'key'), `${host.root}/srv/tls/etcd.key`);
  assert.equal(etcd.dataDirectory, '/var/lib/docker/volumes/app-etcd-1/_data');
  assert.deepEqual(supervisorOf(etcd).log, { kind: 'file', path: '/logs/app-etcd-1-json.log' });
  assert.deepEqual(
    listStopCommands(etcd).map((each) => formatForRoot(each)),
    ['docker stop app-etcd-1'],
  );

  const ports = { environment: { ETCDSCOPE_ROOT: host.root } };
  assert.equal((await locateMember(ports, { dataDirectory: host.root + etcd.dataDirectory })).name, 'm1');
  await assert.rejects(locateMember(ports, {}), /give --data-dir/u);
});

test('no command stops a container that a stop would delete', async (t) => {
  const host = await tree(t, describeDocker('etcd', plain(2379), {}, { AutoRemove: true }));
  assert.deepEqual(listStopCommands((await resolve(host)).ownMember ?? assert.fail()), []);
});

test("a container's paths and links never lead to files of the host outside its volumes", async (t) => {
  const mounts = { MountPoints: { '/volume': { Source: '/srv/volume' } } };
  const host = await tree(t, { ...certificates, '/srv/volume/file': '', '/data/file': '' });
  await symlink('/srv/tls', `${host.root}/srv/volume/absolute`);
  await symlink('../tls', `${host.root}/srv/volume/relative`);
  for (const directory of ['/srv/tls', '/volume/../tls', '/volume/absolute', '/volume/relative']) {
    await host.write(describeDocker('etcd', secure(directory), mounts));
    const { defaults, ownMember } = await resolve(host);
    assert.deepEqual([...(defaults?.values.keys() ?? [])], ['endpoints'], directory);
    assert.equal(ownMember?.dataDirectory, undefined);
  }
});

test('a port that is not published is reached at the address of the container', async (t) => {
  const host = await tree(t, {
    ...describeDocker('etcd', [], { State: { Pid: 7 }, Path: '/start.sh' }),
    '/proc/7/net/fib_trie': ['127.0.0.1', '172.17.0.2']
      .map((ip) => `  |-- ${ip}\n     /32 host LOCAL\n`)
      .join(''),
  });
  await addProcess(host, 7, plain(4001), { uid: 54_321, cgroup: '/docker/id-etcd', network: 2 });
  assert.deepEqual((await resolve(host)).ownMember?.clientUrls, ['http://172.17.0.2:4001']);
});

test('a stopped container without a published port is the member, but never gets the port of another server', async (t) => {
  const host = await tree(t, describeDocker('store', plain(2379), {}, { PortBindings: {} }));
  const { ownMember, defaults } = await resolve(host, { acceptsConnections: async () => false });
  // A connection with TLS would not probe the member's clear-text URL.
  assert.match(defaults?.values.get('endpoints') ?? '', /^http:/u);
  assert.equal(ownMember?.dataDirectory, '/var/lib/docker/volumes/store/_data');
  await assert.rejects(resolve(host, { probeLoopback: async () => 'tls' }), /store is stopped/u);
  assert.equal((await resolve(host, { probeLoopback: async () => 'plain' })).ownMember, undefined);
});

test('the etcd next to a crashed container does not take its place', async (t) => {
  const host = await tree(t, describeDocker('main', plain(2379)));
  await addProcess(host, 7, plain(4001));
  await assert.rejects(resolve(host), /several.*docker logs main.*--endpoints http:\/\/127\.0\.0\.1:4001/su);
});

test("Podman's SQLite database has the name and a range of ports", async (t) => {
  const [root, id] = ['/var/lib/containers/storage', 'a'.repeat(64)];
  const host = await tree(t, {
    [`${root}/overlay-containers/${id}/userdata/config.json`]: JSON.stringify({
      process: { args: ['/run/podman-init', '--', 'etcd', ...plain(2379)] },
      mounts: [{ destination: '/data', type: 'bind', source: '/srv/data' }],
      annotations: { 'io.container.manager': 'libpod' },
      linux: { namespaces: [{ type: 'network' }] },
    }),
  });
  const config =
    '{"name":"store","newPortMappings":[{"host_ip":"10.0.0.1","container_port":2378,"host_port":5000,"range":2,"protocol":"tcp"}]}';
  const database = new DatabaseSync(`${host.root}${root}/db.sql`);
  database.exec('CREATE TABLE ContainerConfig (ID TEXT, JSON TEXT)');
  database.prepare('INSERT INTO ContainerConfig VALUES (?, ?)').run(id, Buffer.from(config));
  database.close();
  const { ownMember } = await resolve(host);
  assert.deepEqual(
    [ownMember?.clientUrls, ownMember?.dataDirectory],
    [['http://10.0.0.1:5001'], '/srv/data'],
  );
  assert.equal(renderPlain(supervisorOf(ownMember).commands.log), 'podman logs store');
});

test('a container is found while Podman rewrites its spec', async (t) => {
  const path = `/var/lib/containers/storage/overlay-containers/${'a'.repeat(64)}/userdata/config.json`;
  const spec = JSON.stringify({
    process: { args: ['etcd', ...plain(2379)] },
    annotations: { 'io.container.manager': 'libpod' },
  });
  for (const state of ['removed', 'empty']) {
    const host = await tree(t, { [path]: '' });
    if (state === 'removed') {
      rmSync(host.root + path);
    }
    const files = machineHostFiles(host.root);
    // Podman finishes just after the first read.
    const read = (file: string) =>
      files.read(file).finally(() => file === path && writeFileSync(host.root + path, spec));
    const containers = await collectAll(listPodmanContainers({ ...files, read }));
    assert.deepEqual(
      containers.map(({ command }) => command[0]),
      ['etcd'],
      state,
    );
  }
});

test('a record with any field of a wrong type does not hide the other containers', async (t) => {
  const host = await tree(t, describeDocker('sound', plain(2379)));
  const records = describeDocker('odd', secure('/tls'));
  for (const [path, text] of Object.entries(records)) {
    for (const field of ['', ...(text.match(/[^"]+(?=":)/gu) ?? [])]) {
      for (const odd of [null, -1, '\0\u001B', [{}]]) {
        const changed = JSON.stringify(JSON.parse(text), (name, value) => (name === field ? odd : value));
        await host.write({ ...records, [path]: changed });
        assert.equal(
          (await listInstances(machineHostFiles(host.root))).at(-1)?.label,
          'docker container sound',
        );
      }
    }
  }
});

test('an endpoint chooses its container, unless that is in doubt', async (t) => {
  const bindings = { PortBindings: { '2379/tcp': [{ HostPort: '22379' }] } };
  const host = await tree(t, {
    ...describeDocker('a', plain(2379)),
    ...describeDocker('b', plain(2379), {}, bindings),
  });
  await assert.rejects(
    resolve(host),
    /logs a\s+etcdscope --endpoints \S+:12379.*logs b\s+etcdscope --endpoints \S+:22379/su,
  );
  const choose = async (endpoints: string, isListening = false) => {
    const flags = new Map([['endpoints', endpoints]]);
    const { readHost, defaults } = await resolve(host, {
      flags,
      acceptsConnections: async () => isListening,
    });
    assert.equal(defaults, undefined);
    return (await readHost()).etcd?.dataDirectory?.split('/').at(-2);
  };
  assert.equal(await choose('http://127.0.0.1:12379'), 'a');
  assert.equal(await choose('192.0.2.1:12379, localhost:22379,'), 'b');
  assert.equal(await choose(':12379,:22379'), undefined);
  assert.equal(await choose(':2379'), undefined);
  assert.equal(await choose(':12379', true), undefined, 'another server has the port');
  await host.write(describeDocker('new', plain(2379), { State: { Pid: 7 } }));
  await addProcess(host, 7, plain(2379), { cgroup: '/docker/id-new', network: 2 });
  assert.equal(await choose(':12379', true), 'new');
  await host.write({ '/etc/kubernetes/kubelet.conf': '' });
  assert.equal(await choose(':22379'), undefined);
});

test('a configuration file that cannot be parsed is named in the first line', async (t) => {
  const host = await tree(t, { '/etc/etcd/etcd.yml': 'name: m1\nlisten-client-urls: "http://a\n' });
  await assert.rejects(resolve(host), /^[^\n]*\/etc\/etcd\/etcd\.yml [^\n]*cannot be parsed, line \d/u);
});

const volume = '/var/lib/docker/volumes/etcd';
const describeVolume = (MountType: string, MountOpts: string, MountDevice: string) => ({
  [`${volume}/opts.json`]: JSON.stringify({ MountType, MountOpts, MountDevice, Quota: { Size: 0 } }),
});

test('the bare mount point of a Docker volume is neither taken for the data nor written to', async (t) => {
  const point = `${volume}/_data`;
  for (const [files, directory, absent, refusal] of [
    [describeVolume('', '', ''), `${point}/m1`, [], undefined],
    [describeVolume('none', 'rw,bind', '/srv/etcd'), '/srv/etcd/m1', [], /use \/srv\/etcd\/m1 /u],
    [describeVolume('tmpfs', '', 'tmpfs'), undefined, [], /is a tmpfs/u],
    [
      describeVolume('xfs', 'noatime', '/dev/sdb'),
      `${point}/m1`,
      [point],
      /mount -t xfs -o noatime \/dev\/sdb .*umount /u,
    ],
    [describeVolume('nfs', 'addr=nas,rw', ':/etcd'), `${point}/m1`, [point], / nas:\/etcd /u],
    [
      describeVolume('cifs', 'password=sEcReT', '//nas/etcd'),
      `${point}/m1`,
      [point],
      /^(?!.*sEcReT).*mount -t cifs/u,
    ],
  ] as const) {
    const host = await tree(t, { ...describeDocker('etcd', plain(2379, '/data/m1')), ...files });
    const member = (await resolve(host)).ownMember ?? assert.fail();
    const listAbsent = async () =>
      (await findAbsentMounts(machineHostFiles(host.root), member)).map((each) => each.point);
    assert.deepEqual([member.dataDirectory, await listAbsent()], [directory, absent]);
    const checking = requireMountedVolumes({ data: `${host.root}${point}/m1`, wal: undefined });
    await (refusal === undefined ? assert.doesNotReject(checking) : assert.rejects(checking, refusal));
    await host.write({
      '/proc/1/mountinfo': `1 0 8:1 / / rw - xfs /dev/sda rw\n2 1 8:16 / ${point} rw - xfs /dev/sdb rw`,
    });
    assert.deepEqual(await listAbsent(), []);
  }
});

test('the empty mount point of a volume plugin is no data directory', async (t) => {
  const MountPoints = { '/data': { Source: '/mnt/ebs', Name: 'etcd', Driver: 'rexray' } };
  const host = await tree(t, describeDocker('etcd', plain(2379), { MountPoints }));
  assert.equal((await resolve(host)).ownMember?.dataDirectory, undefined);
  await host.write({ '/mnt/ebs/member/snap/db': '' });
  assert.equal((await resolve(host)).ownMember?.dataDirectory, '/mnt/ebs');
});

test('Podman’s database has the device of a volume', async (t) => {
  const root = '/var/lib/containers/storage';
  const host = await tree(t, { [`${root}/db.sql`]: '' });
  const database = new DatabaseSync(`${host.root}${root}/db.sql`);
  database.exec(`CREATE TABLE VolumeConfig (Name TEXT, JSON TEXT); INSERT INTO VolumeConfig VALUES
    ('disk', '{"volumeOptions":{"device":"/dev/sdb","type":"xfs"}}'), ('plain', '{"volumeOptions":{"o":"uid=5","UID":"5"}}')`);
  database.close();
  const absent = await findAbsentMounts(machineHostFiles(host.root), {
    dataDirectory: `${root}/volumes/plain/_data`,
    walDirectory: `${root}/volumes/disk/_data/wal`,
  });
  assert.deepEqual(
    absent.map(({ device }) => device),
    ['/dev/sdb'],
  );
});

test('nerdctl has the ports in a file, and before 2.1.3 in a label', async (t) => {
  const publish = (HostPort: number) => [{ HostPort, ContainerPort: 2379, Protocol: 'tcp', HostIP: '' }];
  const host = await tree(t, { '/new/network-config.json': JSON.stringify({ portMappings: publish(1) }) });
  const read = (labels: Readonly<Record<string, string>>) =>
    readPorts(machineHostFiles(host.root), async (name) => labels[name] ?? '');
  assert.deepEqual(await read({ 'nerdctl/state-dir': '/new' }), publish(1));
  assert.deepEqual(
    await read({ 'nerdctl/state-dir': '/old', 'nerdctl/ports': JSON.stringify(publish(2)) }),
    publish(2),
  );
});
