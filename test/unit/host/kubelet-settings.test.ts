import assert from 'node:assert/strict';
import { symlink } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { listEvictionThresholds } from '../../../source/host/kubelet/eviction.js';
import { findKubeletKubeconfig, readKubeletSettings } from '../../../source/host/kubelet/settings.js';
import { createHostTree } from '../../support/hosts/host-tree.js';

const config = '/var/lib/kubelet/config.yaml';
const extra = '/etc/default/kubelet';

/** The unit and the drop-in of kubeadm's Debian packages. */
const packaged = {
  '/lib/systemd/system/kubelet.service': '[Service]\nExecStart=/usr/bin/kubelet\n',
  '/lib/systemd/system/kubelet.service.d/10-kubeadm.conf': `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=${config}"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-${extra}
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`,
  [config]: 'kind: KubeletConfiguration\ncgroupDriver: systemd\n',
};

async function openHost(t: TestContext, files: Readonly<Record<string, string>>) {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({ ...packaged, ...files });
  return machineHostFiles(tree.root);
}

const readDriver = async (t: TestContext, files: Readonly<Record<string, string>>) =>
  (await readKubeletSettings(await openHost(t, files))).get('cgroupDriver');

test('the last flag wins over the last drop-in, which wins over the configuration file', async (t) => {
  assert.deepEqual(await readDriver(t, {}), { kind: 'set', value: 'systemd', file: config });
  const dropIns = {
    [extra]: 'KUBELET_EXTRA_ARGS=--config-dir=/d',
    '/d/1.conf': 'cgroupDriver: first',
    '/d/2.conf': 'cgroupDriver: second',
    '/d/3.conf.bak': 'cgroupDriver: ignored',
  };
  assert.deepEqual(await readDriver(t, dropIns), { kind: 'set', value: 'second', file: '/d/2.conf' });
  const flags = {
    ...dropIns,
    '/var/lib/kubelet/kubeadm-flags.env': 'KUBELET_KUBEADM_ARGS="--cgroup-driver=early"',
    [extra]: 'KUBELET_EXTRA_ARGS="--config-dir=/d\n  --cgroup-driver late"\n',
  };
  assert.deepEqual(await readDriver(t, flags), { kind: 'set', value: 'late', file: undefined });
});

test('drop-ins in subdirectories apply in the order of a walk, which follows no link to a directory', async (t) => {
  const host = await openHost(t, {
    [extra]: 'KUBELET_EXTRA_ARGS=--config-dir=/d',
    '/d/10-a/z.conf': 'cgroupDriver: below\nhealthzPort: 1',
    '/d/10-a.conf': 'healthzPort: 2',
    '/other/a.conf': 'cgroupDriver: linked',
  });
  await symlink('../other', await host.actualPath('/d').then((path) => `${path}/20-link`));
  const { get } = await readKubeletSettings(host);
  assert.deepEqual(get('cgroupDriver'), { kind: 'set', value: 'below', file: '/d/10-a/z.conf' });
  assert.equal(get('healthzPort').value, '2');
});

test('text that the kubelet does not read sets nothing', async (t) => {
  const unused = {
    [config]: 'kind: KubeletConfiguration # cgroupDriver: comment\nother:\n  cgroupDriver: nested\n',
    [extra]: 'OLD_ARGS=--cgroup-driver=unused',
    '/etc/systemd/system/kubelet.service.d/20.conf.bak':
      '[Service]\nEnvironment=KUBELET_KUBEADM_ARGS=--cgroup-driver=copy',
  };
  assert.deepEqual(await readDriver(t, unused), { kind: 'absent' });
});

test('a setting is unknown if a file that may have it is lost, unreadable or not valid', async (t) => {
  const cases = [
    [{ [config]: 'cgroupDriver: [' }, config],
    [{ [config]: '' }, config],
    [{ [extra]: 'KUBELET_EXTRA_ARGS=--config=/lost.yaml' }, '/lost.yaml'],
    [{ [config]: 'kind: KubeletConfiguration', [`${extra}/makes-a-directory`]: '' }, extra],
  ] as const;
  for (const [files, unread] of cases) {
    assert.deepEqual(await readDriver(t, files), { kind: 'unknown', unread });
  }
});

test('the kubeconfig is the file of the flag, unless the kubelet is joining', async (t) => {
  const moved = { [extra]: 'KUBELET_EXTRA_ARGS=--kubeconfig=/srv/node.conf' };
  assert.equal(await findKubeletKubeconfig(await openHost(t, moved)), '/srv/node.conf');
  const joining = await openHost(t, { '/etc/kubernetes/bootstrap-kubelet.conf': '' });
  assert.equal(await findKubeletKubeconfig(joining), undefined);
});

test('an IPv6 address keeps its colons, with or without quotes', async (t) => {
  for (const written of ['::1', '"::1"', "'::1' # loopback"]) {
    const host = await openHost(t, { [config]: `healthzBindAddress: ${written}\n` });
    assert.equal((await readKubeletSettings(host)).get('healthzBindAddress').value, '::1', written);
  }
});

test('eviction thresholds are merged as the kubelet merges them', async (t) => {
  const list = async (main: string, dropIn = '', flag = '') => {
    const host = await openHost(t, {
      [config]: `kind: KubeletConfiguration\n${main}`,
      [extra]: `KUBELET_EXTRA_ARGS="--config-dir=/etc/k.d ${flag}"`,
      '/etc/k.d/a.conf': dropIn,
    });
    return listEvictionThresholds(await readKubeletSettings(host))?.filter((each) =>
      each.startsWith('imagefs'),
    );
  };
  const [own, merge] = ['evictionHard: {imagefs.available: 1Gi}\n', 'mergeDefaultEvictionSettings: true\n'];
  const [space, inodes] = ['imagefs.available<1Gi', 'imagefs.inodesFree<5%'];
  assert.deepEqual(await list(''), ['imagefs.available<15%', inodes]);
  assert.deepEqual(await list(own), [space]);
  assert.deepEqual(await list(own + merge), [space, inodes]);
  assert.deepEqual(await list('', own), [space, inodes]);
  assert.deepEqual(await list(own, merge), [space]);
  assert.deepEqual(await list(merge, '', `--eviction-hard=${space}`), [space]);
  assert.equal(await list(own, 'a: ['), undefined);
});
