import assert from 'node:assert/strict';
import { chmod, lchown, lstat, mkdir, rename, symlink, utimes, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { findMember } from '../../../source/etcd/connect/discovery/discover.js';
import { findRunningPod } from '../../../source/etcd/connect/discovery/static-pod.js';
import { type HostFiles, machineHostFiles } from '../../../source/host/host-files.js';
import { findManifestDirectory, readManifests } from '../../../source/host/manifests/directory.js';
import { selectRunning } from '../../../source/host/manifests/manifest.js';
import { listMovedManifests } from '../../../source/host/manifests/moved-copies.js';
import { findProgram } from '../../../source/host/manifests/pod.js';
import { createHostTree, kubeadmManifest, kubeadmUrls } from '../../support/hosts/host-tree.js';

type Files = Readonly<Record<string, string>>;

const manifests = '/etc/kubernetes/manifests';
const peerCertificate = { '/etc/kubernetes/pki/etcd/peer.crt': '' };
const etcd = (data = '/var/lib/etcd') =>
  kubeadmManifest(kubeadmUrls).replace('path: /var/lib/etcd', `path: ${data}`);
const rejected = etcd().replace('name: etcd-data', 'name: no-volume');
const podOf = (name: string, container: object, volumes: readonly object[] = []) =>
  JSON.stringify({ kind: 'Pod', metadata: { name }, spec: { containers: [container], volumes } });

async function createHost(t: TestContext, files: Files) {
  const { root, write, remove } = await createHostTree();
  t.after(remove);
  await write(files);
  const open = () => machineHostFiles(root);
  return {
    root,
    write,
    open,
    listMoved: async () => (await listMovedManifests(open(), 'etcd')).map(({ path }) => path),
    findParked: async () => (await findMember(open()))?.parkedManifest,
    setWritten: (path: string, seconds: number) => utimes(root + path, seconds, seconds),
    /** File times are coarse, so this waits until the file system's clock has advanced. */
    async move(from: string, to: string) {
      const stamp = async () => {
        await writeFile(`${root}/clock`, 'x');
        return (await lstat(`${root}/clock`)).ctimeMs;
      };
      for (const before = await stamp(); (await stamp()) === before;) {
        // The loop ends with the next tick of the kernel.
      }
      await rename(root + from, root + to);
    },
  };
}

test('the kubelet’s flag takes precedence over its configuration file', async (t) => {
  const configured = { '/var/lib/kubelet/config.yaml': '\uFEFFstaticPodPath: "/etc/kubelet.d/"\r\n' };
  const cases: readonly (readonly [Files, string])[] = [
    [{}, manifests],
    [{ '/var/lib/kubelet/config.yaml': 'staticPodPath: [' }, manifests],
    [configured, '/etc/kubelet.d'],
    [{ ...configured, '/etc/default/kubelet': '# --pod-manifest-path=/old' }, '/etc/kubelet.d'],
    [{ ...configured, '/etc/default/kubelet': 'KUBELET_EXTRA_ARGS="--pod-manifest-path=/pods/"' }, '/pods'],
    [
      {
        '/etc/systemd/system/kubelet.service.d/20.conf':
          '[Service]\nExecStart=kubelet --pod-manifest-path /pods --v=2',
      },
      '/pods',
    ],
  ];
  for (const [files, expected] of cases) {
    assert.equal(await findManifestDirectory((await createHost(t, files)).open()), expected);
  }
  const flagged = await createHost(t, {
    '/var/lib/kubelet/config.yaml': '',
    '/etc/default/kubelet': 'KUBELET_EXTRA_ARGS=--pod-manifest-path=/pods',
    '/pods/etcd.yaml': etcd(),
  });
  assert.equal((await findMember(flagged.open()))?.dataDirectory, '/var/lib/etcd');
});

test('the kubelet reads all but hidden files, and runs the last valid manifest of a pod', async (t) => {
  const host = await createHost(t, {
    [`${manifests}/.etcd.yaml`]: etcd(),
    [`${manifests}/etcd.yaml`]: etcd(),
    [`${manifests}/etcd.yaml.bak`]: `\uFEFF${etcd('/old').replaceAll('\n', '\r\n')}`,
    [`${manifests}/etcd.yaml.new`]: rejected,
    [`${manifests}/etcd.yaml.orig`]: 'spec: [',
    [`${manifests}/etcd.yaml~`]: '',
    [`${manifests}/old/etcd.yaml`]: etcd(),
  });
  const all = await readManifests(host.open());
  assert.deepEqual(
    all.map(({ path, rejection }) => [path.slice(manifests.length + 1), rejection?.kind]),
    [
      ['etcd.yaml', undefined],
      ['etcd.yaml.bak', undefined],
      ['etcd.yaml.new', 'lacks-volume'],
      ['etcd.yaml.orig', 'invalid-yaml'],
      ['etcd.yaml~', 'no-containers'],
      ['old', undefined],
    ],
  );
  assert.equal(selectRunning(all)?.text, etcd('/old'));
  assert.equal((await findRunningPod(host.open(), 'etcd', 'test'))?.path, `${manifests}/etcd.yaml.bak`);
});

test('a pod names the host paths that it mounts, and its processes', async (t) => {
  const volumes = [
    { name: 'admin', hostPath: { path: '/etc/kubernetes/admin.conf' } },
    { name: 'pki', hostPath: { path: '/etc/pki' } },
    { name: 'unused', hostPath: { path: '/unused' } },
    { name: 'scratch', emptyDir: {} },
  ];
  const volumeMounts = [
    { name: 'admin', mountPath: '/kubeconfig' },
    { name: 'pki', mountPath: '/ca.crt', subPath: 'ca.crt' },
    { name: 'scratch', mountPath: '/tmp' },
  ];
  const host = await createHost(t, {
    [`${manifests}/a.json`]: podOf(
      'a',
      { image: 'r.example:5000/kube-vip:v1@sha256:0', args: ['manager'], volumeMounts },
      volumes,
    ),
    [`${manifests}/b.json`]: podOf('b', {
      name: 'haproxy',
      command: ['sh', '-c', 'exec /sbin/haproxy -f x'],
    }),
    [`${manifests}/c.json`]: podOf('c', { name: 'c', command: ['/bin/bash', '/run.sh'] }),
    [`${manifests}/d.json`]: podOf('d', {
      command: ['/bin/kube-scheduler', '--config=$(FILE)', '--master=$(UNKNOWN)'],
      env: [{ name: 'FILE', value: '/c.yaml' }],
    }),
  });
  const all = await readManifests(host.open());
  assert.deepEqual(
    all[0]?.containers.flatMap(({ mounts }) => mounts.flatMap(({ outside }) => outside ?? [])),
    ['/etc/kubernetes/admin.conf', '/etc/pki/ca.crt'],
  );
  assert.deepEqual(
    all.map(({ containers }) => containers[0]?.processName),
    ['kube-vip', 'haproxy', undefined, 'kube-scheduler'],
  );
  const settings = findProgram(all[3] ?? assert.fail(), 'kube-scheduler')?.settings;
  assert.deepEqual(Object.fromEntries(settings ?? []), { config: '/c.yaml', master: '$(UNKNOWN)' });
});

test('moved manifests are found among clutter, and outdated copies come last', async (t) => {
  const current = [
    '/etc/kubernetes/etcd.yaml.stopped',
    '/etc/kubernetes/manifests.off/etcd.yaml',
    `${manifests}/.etcd.yaml`,
    '/home/ops/backup/etcd.yaml',
    '/home/ops/etcd.yml',
    '/root/old-etcd.yaml.bak',
    '/tmp/etcd.yaml',
    '/var/tmp/manifests/etcd.yaml',
  ];
  const outdated = [
    '/etc/kubernetes/etcd.yaml.copy.~1~',
    '/etc/kubernetes/tmp/kubeadm-backup-manifests-2026/etcd.yaml',
  ];
  const host = await createHost(t, {
    ...Object.fromEntries([...current, ...outdated].map((path) => [path, etcd()])),
    [`${manifests}/etcd.yaml.bak`]: etcd(),
    '/root/project/etcd.yaml': etcd(),
    '/root/etcd.yaml.rejected': rejected,
    '/root/etcd-mirror.yaml': etcd().replace('annotations:', '$&\n    kubernetes.io/config.mirror: 5a1e'),
    '/root/etcd-client.json': podOf('client', { command: ['etcdctl'] }),
    '/tmp/etcd.log': 'containers: [',
    '/tmp/etcd-backup/member/x': '',
  });
  await symlink('/tmp/etcd.loop', `${host.root}/tmp/etcd.loop`);
  await symlink('/tmp', `${host.root}/root/backup`);
  const moved = await listMovedManifests(host.open(), 'etcd');
  const paths = moved.map(({ path }) => path);
  assert.deepEqual(paths.slice(0, current.length).toSorted(), current);
  assert.deepEqual(paths.slice(current.length).toSorted(), outdated);
  assert.deepEqual(
    moved.map(({ isOutdated }) => isOutdated),
    paths.map((path) => outdated.includes(path)),
  );
});

test('the last move counts, also the rename of a directory, but not a new file next to a copy', async (t) => {
  const host = await createHost(t, { [`${manifests}/etcd.yaml`]: etcd(), '/a': etcd(), '/b': '' });
  await mkdir(`${host.root}/root/backup`, { recursive: true });
  await host.move('/a', '/root/backup/etcd.yaml');
  await host.move(manifests, `${manifests}.off`);
  await host.move('/b', '/root/backup/snapshot.db');
  assert.deepEqual(await host.listMoved(), [`${manifests}.off/etcd.yaml`, '/root/backup/etcd.yaml']);
});

test('a copy that others may write does not count, and a link counts only if it can be moved', async (t) => {
  const host = await createHost(t, {
    '/tmp/etcd.group': etcd(),
    '/tmp/etcd.all': etcd(),
    '/srv/a': etcd(),
    '/srv/b': etcd(),
  });
  await chmod(`${host.root}/tmp/etcd.group`, 0o620);
  await chmod(`${host.root}/tmp/etcd.all`, 0o602);
  await symlink('/srv/a', `${host.root}/tmp/etcd.absolute`);
  await symlink('../srv/b', `${host.root}/tmp/etcd.relative`);
  assert.deepEqual(await host.listMoved(), ['/tmp/etcd.absolute']);
});

const needsRoot = { skip: process.geteuid?.() !== 0 && 'only root can give a file to another user' };

test('a file or a link of another user does not count', needsRoot, async (t) => {
  const host = await createHost(t, {
    '/tmp/etcd.yaml': etcd(),
    '/srv/a/etcd.yaml': etcd(),
    '/srv/b': etcd(),
  });
  await symlink('/srv/a', `${host.root}/tmp/manifests`);
  await symlink('/srv/b', `${host.root}/srv/hop`);
  await symlink('/srv/hop', `${host.root}/tmp/etcd.link`);
  assert.equal((await host.listMoved()).length, 3);
  for (const path of ['/tmp/etcd.yaml', '/tmp/manifests', '/srv/hop']) {
    await lchown(host.root + path, 1234, 1234);
  }
  assert.deepEqual(await host.listMoved(), []);
});

test('discovery takes the copy whose data was written last, and then the copy that was moved last', async (t) => {
  const [oldData, wal] = ['/var/lib/etcd/member/snap/db', '/ssd/member/wal/0-0.wal'];
  const host = await createHost(t, {
    '/tmp/etcd.yaml': etcd('/ssd'),
    '/root/a': etcd(),
    '/root/b': etcd('/ssd'),
    '/root/c': etcd('/ssd'),
    '/root/etcd.yaml.gone': etcd('/gone'),
    [oldData]: '',
    [wal]: '',
  });
  await host.move('/root/a', '/root/etcd.yaml');
  await host.setWritten(oldData, 1000);
  await host.setWritten(wal, 2000);
  assert.equal(await host.findParked(), '/tmp/etcd.yaml');
  await host.move('/root/b', '/root/etcd.yaml.bak');
  await host.move('/root/c', '/root/etcd.yaml.copy');
  assert.equal(await host.findParked(), '/root/etcd.yaml.bak');
  await host.setWritten(oldData, 3000);
  assert.equal(await host.findParked(), '/root/etcd.yaml');
  // In the middle of a restore, the stopped member has no data.
  await host.write({ '/etc/kubernetes/etcd.yaml.stopped': etcd('/restoring') });
  assert.equal(await host.findParked(), '/etc/kubernetes/etcd.yaml.stopped');
});

test('discovery takes neither an outdated copy nor another etcd for the member', async (t) => {
  const host = await createHost(t, {
    ...peerCertificate,
    '/var/lib/etcd/member/snap/db': '',
    '/etc/kubernetes/tmp/kubeadm-backup-manifests-2026/etcd.yaml': etcd(),
    '/root/etcd-events.yaml': etcd().replace('name: etcd\n', 'name: etcd-events\n'),
  });
  assert.equal(await findMember(host.open()), undefined);
});

test('discovery reads only two manifests on a master, and searches no copies if etcd runs elsewhere', async (t) => {
  const apiServer = {
    [`${manifests}/kube-apiserver.yaml`]: podOf('api', {
      command: ['kube-apiserver', '--etcd-servers=http://10.0.0.9:2379'],
    }),
    [`${manifests}/kube-scheduler.yaml`]: podOf('scheduler', { command: ['kube-scheduler'] }),
    '/var/lib/kubelet/config.yaml': `staticPodPath: ${manifests}`,
  };
  const trace = async (files: Files) => {
    const host = (await createHost(t, files)).open();
    const [read, listed] = [new Set<string>(), new Set<string>()];
    const traced: HostFiles = {
      ...host,
      read: (path) => read.add(path) && host.read(path),
      list: (path) => listed.add(path) && host.list(path),
    };
    await findMember(traced);
    return { read: [...read], listed: [...listed] };
  };
  const stacked = await trace({ ...apiServer, ...peerCertificate, [`${manifests}/etcd.yaml`]: etcd() });
  assert.deepEqual(stacked, {
    read: [`${manifests}/etcd.yaml`, `${manifests}/kube-apiserver.yaml`],
    listed: [manifests],
  });
  const { read, listed } = await trace(apiServer);
  assert.deepEqual(
    [...read, ...listed].filter((path) => /^\/(?:home|tmp|root)|kubeadm-flags/u.test(path)),
    [],
  );
});
