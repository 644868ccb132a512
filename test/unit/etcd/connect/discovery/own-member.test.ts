import assert from 'node:assert/strict';
import { mkdir, symlink } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { listStartCommands } from '../../../../../source/etcd/distributions/printed-steps.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { problems, tree } from '../../../../support/hosts/searching.js';

type Files = Readonly<Record<string, string>>;

const find = async (t: TestContext, files: Files) =>
  findMember(machineHostFiles((await tree(t, files)).root));

const unitPath = '/etc/systemd/system/etcd.service';
const manifestPath = '/etc/kubernetes/manifests/etcd.yaml';
const listen = '--listen-client-urls=http://127.0.0.1:2379';
const unit = (flags: string, more = ''): string =>
  `[Service]\n${more}\nExecStart=/usr/bin/etcd ${listen} ${flags}\n`;

const pod = (...flags: readonly string[]): string => `spec:
  securityContext: {runAsUser: 1001}
  containers:
  - command: [etcd, --name=m1, --data-dir=/data/etcd, ${flags.join(', ')}]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, hostPath: {path: /mnt/disk}}]
`;

const debianUnit = `[Service]
Environment=DAEMON_ARGS=
Environment=ETCD_NAME=%H
Environment=ETCD_DATA_DIR=/var/lib/etcd/default
EnvironmentFile=-/etc/default/%p
User=etcd
ExecStart=/usr/bin/etcd $DAEMON_ARGS
`;

test('the name, directories and user of a member are those that its process has on the host', async (t) => {
  const cases: readonly (readonly [Files, readonly (string | undefined)[]])[] = [
    [{ [manifestPath]: pod('--wal-dir=/data/wal/') }, ['m1', '/mnt/disk/etcd', '/mnt/disk/wal', '1001']],
    [{ [unitPath]: unit('') }, ['default', '/default.etcd', undefined, undefined]],
    [
      { [unitPath]: unit('--name=a --wal-dir=../wal', 'WorkingDirectory=-/srv/etcd\nUser=db') },
      ['a', '/srv/etcd/a.etcd', '/srv/wal', 'db'],
    ],
    [{ [unitPath]: unit('--name=a', 'WorkingDirectory=~') }, ['a', undefined, undefined, undefined]],
    [
      {
        '/lib/systemd/system/etcd.service': debianUnit,
        '/etc/hostname': 'db1\n',
        '/var/lib/etcd/default/member/x': '',
      },
      ['db1', '/var/lib/etcd/default', undefined, 'etcd'],
    ],
    [
      {
        [unitPath]: `[Service]\nUser=ops\nExecStart=/usr/bin/docker run -v /srv/e:/data quay.io/coreos/etcd:v3.5 --data-dir=/data ${listen}\n`,
      },
      ['default', '/srv/e', undefined, undefined],
    ],
    [
      { '/var/lib/rancher/k3s/server/tls/etcd/client.crt': '' },
      [undefined, '/var/lib/rancher/k3s/server/db/etcd', undefined, undefined],
    ],
  ];
  for (const [files, expected] of cases) {
    const etcd = await find(t, files);
    assert.deepEqual([etcd?.name, etcd?.dataDirectory, etcd?.walDirectory, etcd?.user], expected);
  }
});

test('a manifest that was moved away is found, and the start command moves it back', async (t) => {
  const data = { '/mnt/disk/etcd/member/x': '' };
  for (const [path, more] of [
    ['/etc/kubernetes/etcd.yaml.stopped', {}],
    ['/etc/kubernetes/etcd.yaml', data],
    ['/root/etcd.yaml', data],
  ] as const) {
    const etcd = (await find(t, { [path]: pod(), ...more })) ?? assert.fail(path);
    assert.equal(etcd.installation.kind, 'kubeadm');
    assert.deepEqual(listStartCommands(etcd, 'down')[0]?.words, ['mv', '-n', path, manifestPath]);
  }
  assert.equal(await find(t, { '/root/etcd.yaml': pod() }), undefined);
  assert.equal(await find(t, { '/tmp/etcd.yaml': pod(), ...data }), undefined);
  for (const running of [{ [manifestPath]: pod() }, { [unitPath]: unit('') }]) {
    const etcd = (await find(t, { '/etc/kubernetes/etcd.yaml.stopped': pod(), ...running })) ?? assert.fail();
    assert.equal(etcd.parkedManifest, undefined);
  }
});

test('force-new-cluster is found in each file that can set it, and only where it counts', async (t) => {
  const [dropIn, variables, configuration] = [
    `${unitPath}.d/fix.conf`,
    '/etc/default/etcd',
    '/etc/etcd/c.yml',
  ];
  const withVariables = (text: string) => ({
    [unitPath]: unit('', `EnvironmentFile=${variables}`),
    [variables]: text,
  });
  const addresses = 'listen-client-urls: http://127.0.0.1:2379\n';
  const generated = '/var/lib/rancher/k3s/server/db/etcd/config';
  const k3s = '/etc/rancher/k3s/config.yaml';
  const cases: readonly (readonly [Files, string | undefined])[] = [
    [{ [manifestPath]: pod('--force-new-cluster') }, manifestPath],
    [{ [unitPath]: unit('--force-new-cluster=1') }, unitPath],
    [
      {
        [unitPath]: unit('', '# --force-new-cluster'),
        [dropIn]: '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true',
      },
      dropIn,
    ],
    [withVariables('ETCD_FORCE_NEW_CLUSTER="true"'), variables],
    [
      {
        [unitPath]: unit(`--config-file=${configuration}`),
        [configuration]: `${addresses}force-new-cluster: true`,
      },
      configuration,
    ],
    [{ [generated]: addresses, [k3s]: 'etcd-arg:\n- force-new-cluster=true' }, k3s],
    [{ [manifestPath]: pod('--force-new-cluster=false') }, undefined],
    [withVariables('#ETCD_FORCE_NEW_CLUSTER=true'), undefined],
    // With a configuration file, etcd ignores its flags.
    [
      { [unitPath]: unit(`--force-new-cluster --config-file=${configuration}`), [configuration]: addresses },
      undefined,
    ],
    // k3s leaves this after --cluster-reset, and writes the file again at its next start.
    [{ [generated]: `${addresses}force-new-cluster: true` }, undefined],
  ];
  for (const [files, path] of cases) {
    const etcd = (await find(t, files)) ?? assert.fail(JSON.stringify(files));
    assert.deepEqual(etcd.forceNewClusterIn, path && [path], JSON.stringify(files));
  }
});

test('a masked unit is called masked, and hides no other unit; a masked drop-in is empty', async (t) => {
  const host = await tree(t, { '/lib/systemd/system/etcd.service': unit('--name=a') });
  const [other, dropIns] = ['service', 'service.d'].map((end) => `/etc/systemd/system/etcd-member.${end}`);
  // Like the device, a directory is no regular file.
  await Promise.all(['/dev/null', dropIns].map((path) => mkdir(host.root + path, { recursive: true })));
  await symlink('/dev/null', host.root + unitPath);
  assert.match(await problems(host, 'service'), /etcd\.service is masked.*systemctl unmask etcd\.service/u);
  await host.write({ [`${other}`]: unit('--name=b') });
  await symlink('/dev/null', `${host.root}${dropIns}/off.conf`);
  assert.equal((await findMember(machineHostFiles(host.root)))?.name, 'b');
});
