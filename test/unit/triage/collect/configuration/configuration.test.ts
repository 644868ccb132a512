import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, readFile, rm, symlink } from 'node:fs/promises';
import { after, type TestContext } from 'node:test';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { examineSetup } from '../../../../../source/triage/collect/configuration/examine-configuration.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import type { Examination } from '../../../../../source/triage/evidence/start/cause.js';
import { type CertificateRequest, createAuthority } from '../../../../support/etcd/certificates.js';
import { type HostTree, kubeadmManifest } from '../../../../support/hosts/host-tree.js';
import { tree } from '../../../../support/hosts/searching.js';
import { examineHost, listCommandLines } from '../../../../support/hosts/service-host.js';
import { freePorts } from '../../../../support/network/free-ports.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

const authority = await createAuthority();
after(authority.remove);
const hosts = ['localhost', '127.0.0.1', '198.51.100.1'];
const pair = await authority.issue({ commonName: 'm1', hosts });
const [client, peer] = await freePorts(2);

const pki = '/etc/kubernetes/pki/etcd';
const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const unit = '/etc/systemd/system/etcd.service';
const wal = '/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal';

const formatManifest = (...flags: readonly string[]): string =>
  kubeadmManifest([
    '--name=m1',
    '--advertise-client-urls=https://198.51.100.1:2379',
    '--initial-advertise-peer-urls=https://198.51.100.1:2380',
    '--initial-cluster=m1=https://198.51.100.1:2380,m2=https://198.51.100.2:2380',
    `--listen-client-urls=https://127.0.0.1:${client}`,
    `--listen-peer-urls=https://127.0.0.1:${peer}`,
    ...flags,
  ]);

/** A stopped member of two, with nothing wrong but these files. */
async function createMaster(t: TestContext, files: Readonly<Record<string, string>> = {}): Promise<HostTree> {
  const host = await tree(t, {
    [manifest]: formatManifest(),
    [wal]: '',
    [`${pki}/ca.crt`]: authority.certificate,
  });
  await host.writePair(`${pki}/server`, pair);
  await host.writePair(`${pki}/peer`, pair);
  await host.write(files);
  return host;
}

const examine = ({ root }: HostTree, nowMs?: number) => examineHost(machineHostFiles(root), nowMs);
const listIds = ({ causes }: Examination) => causes.map(({ id }) => id);

async function findCause(host: HostTree, id: string): Promise<string> {
  const examination = await examine(host);
  assert.deepEqual(listIds(examination), [id]);
  const [cause] = examination.causes;
  return [
    cause?.title,
    formatFacts(cause?.evidence),
    stepsText(cause?.advice.next),
    ...listCommandLines(examination),
  ].join('\n');
}

test('a stopped master has no cause, and nothing is unchecked', async (t) => {
  assert.deepEqual(await examine(await createMaster(t)), { causes: [], unchecked: [] });
});

test('a unit that has never run is told to change its listeners, and is not said to have moved', async (t) => {
  const url = 'http://203.0.113.54:2380';
  const host = await tree(t, {
    '/var/lib/etcd/.keep': '',
    [unit]: `[Service]\nExecStart=/usr/bin/etcd --name m1 --data-dir /var/lib/etcd --listen-client-urls http://127.0.0.1:${client} --advertise-client-urls http://127.0.0.1:${client} --listen-peer-urls ${url} --initial-advertise-peer-urls ${url} --initial-cluster m1=${url}\n`,
  });
  const text = await findCause(host, 'address-missing');
  assert.match(text, /in place of 203\.0\.113\.54 in .*listen-peer-urls.*never run.*restart etcd/su);
  assert.doesNotMatch(text, /no longer|new address/u);
});

test('a lost address is named in every file that has it, and not in comments or longer addresses', async (t) => {
  const host = await createMaster(t, {
    [manifest]: formatManifest('--listen-metrics-urls=http://198.51.100.1:2381'),
    '/etc/kubernetes/manifests/kube-apiserver.yaml': 'a: b\nc: --advertise-address=198.51.100.1\n',
    '/etc/kubernetes/kubelet.conf': 'server: https://198.51.100.1:6443\r\n',
    '/var/lib/kubelet/kubeadm-flags.env': 'ARGS="--node-ip=198.51.100.1"',
    '/etc/hosts': '# 198.51.100.1 old\n198.51.100.11 m11\n198.51.100.1 m1\n',
  });
  const text = await findCause(host, 'address-missing');
  for (const place of [
    'etcd.yaml:25,26,27,30',
    'kube-apiserver.yaml:2',
    'kubelet.conf:1',
    'kubeadm-flags.env:1',
    '/etc/hosts:3',
    'peer.crt (SAN)',
    'server.crt (SAN)',
  ]) {
    assert.ok(text.includes(place), `${place} in ${text}`);
  }
  assert.match(text, /etcdscope repair/u);
});

test("addresses are unchecked where the network may not be the host's", async (t) => {
  const flags = { [manifest]: formatManifest('--listen-metrics-urls=http://198.51.100.1:2381') };
  const [debugPod, rescueSystem] = [
    await createMaster(t, flags),
    await createMaster(t, { ...flags, '/etc/hostname': 'another-machine\n' }),
  ];
  await mkdir(`${debugPod.root}/proc/1/ns`, { recursive: true });
  await symlink('net:[1]', `${debugPod.root}/proc/1/ns/net`);
  for (const host of [debugPod, rescueSystem]) {
    const { causes, unchecked } = await examine(host);
    assert.deepEqual(causes, []);
    assert.match(unchecked.join(), /network namespace/u);
  }
});

const refused: Readonly<Record<string, readonly [id: string, request: Partial<CertificateRequest>]>> = {
  'another address': ['certificate-names', { hosts: ['198.51.100.99'] }],
  'a name only as its common name': ['certificate-names', { commonName: '198.51.100.1', hosts: [] }],
  'an end in the past': ['certificate-expired', { validFrom: new Date(0), validTo: new Date(86_400_000) }],
  'a start in the future': ['certificate-expired', { validFrom: new Date(Date.now() + 86_400_000) }],
  'no usage for clients': ['certificate-usage', { isForServersOnly: true }],
};

for (const [name, [id, request]] of Object.entries(refused)) {
  test(`a peer certificate with ${name} is a cause, except for a single member`, async (t) => {
    const host = await createMaster(t);
    await host.writePair(`${pki}/peer`, await authority.issue({ commonName: 'm1', hosts, ...request }));
    await findCause(host, id);
    assert.deepEqual(
      (await examine(host)).causes.map(({ path }) => path),
      [`${pki}/peer.crt`],
    );
    await host.write({ [manifest]: formatManifest('--initial-cluster=m1=https://198.51.100.1:2380') });
    assert.deepEqual(listIds(await examine(host)), []);
  });
}

test('a certificate from another CA is a cause, also when that CA has the same name', async (t) => {
  const other = await createAuthority();
  t.after(other.remove);
  const host = await createMaster(t);
  await host.writePair(`${pki}/peer`, await other.issue({ commonName: 'm1', hosts }));
  await findCause(host, 'certificate-authority');
});

test('a repair is advised only where the key of the CA is', async (t) => {
  const host = await createMaster(t);
  const later = Date.now() + 100 * 86_400_000;
  assert.deepEqual(listCommandLines(await examine(host, later)), []);
  await host.write({ [`${pki}/ca.key`]: '' });
  assert.deepEqual(listCommandLines(await examine(host, later)), ['etcdscope repair', 'etcdscope repair']);
});

test('files that the pod does not see are a cause, although the host has them', async (t) => {
  const outside = { '/srv/peer.key': pair.key, '/srv/etcd/member/wal/0.wal': '' };
  const withFlag = (flag: string) => createMaster(t, { ...outside, [manifest]: formatManifest(flag) });
  assert.match(
    await findCause(await withFlag('--peer-key-file=/srv/peer.key'), 'certificate-file'),
    /not mounted into the pod/u,
  );
  await findCause(await withFlag('--data-dir=/srv/etcd'), 'missing-volume');
  const linked = await createMaster(t, outside);
  await rm(`${linked.root}${pki}/peer.key`);
  await symlink('/srv/peer.key', `${linked.root}${pki}/peer.key`);
  await findCause(linked, 'certificate-file');
  const readOnly = formatManifest().replace('name: etcd-data', '$&\n      readOnly: true');
  await findCause(await createMaster(t, { [manifest]: readOnly }), 'read-only-directory');
});

test('an empty directory is a cause when fstab or a unit should have mounted it', async (t) => {
  const fstab = '/dev/a / ext4 defaults\n# /dev/b /var/lib/etcd xfs\n/dev/c /var/lib/etcd2 xfs\n';
  const host = await createMaster(t, { '/etc/fstab': `${fstab}UUID=7\t/var/lib/etcd/ xfs nofail\n` });
  assert.match(
    (await examine(host)).unchecked.join(),
    /\/etc\/fstab:4/u,
    'with data, the line may be obsolete',
  );
  await rm(`${host.root}/var/lib/etcd/member`, { recursive: true });
  assert.match(
    await findCause(host, 'unmounted-directory'),
    /\/etc\/fstab:4.*\|\| mount \/var\/lib\/etcd$/su,
  );
  await host.write({ '/etc/fstab': fstab });
  assert.deepEqual(listIds(await examine(host)), []);
  await host.write({ '/etc/systemd/system/var-lib.mount': '[Mount]\nWhat=/dev/d\nWhere=/var/lib\n' });
  assert.match(
    await findCause(host, 'unmounted-directory'),
    /var-lib.mount:3.*systemctl start var-lib.mount$/su,
  );
});

test('a disk that is not mounted is a cause also when the WAL is on another one', async (t) => {
  const host = await createMaster(t, {
    [manifest]: formatManifest('--wal-dir=/etc/kubernetes/pki/etcd/wal'),
    [`${pki}/wal/0000000000000000-0000000000000000.wal`]: '',
    '/etc/fstab': '/dev/b /var/lib/etcd xfs nofail\n',
  });
  await rm(`${host.root}/var/lib/etcd/member`, { recursive: true });
  assert.match(await findCause(host, 'unmounted-directory'), /\/var\/lib\/etcd has no database/u);
});

test('a manifest that is broken, empty or there twice is a cause', async (t) => {
  assert.match(
    await findCause(await createMaster(t, { [manifest]: 'spec:\n  a: b\n\tc: d\n' }), 'invalid-manifest'),
    /line 3/u,
  );
  await findCause(await createMaster(t, { [manifest]: '' }), 'invalid-manifest');
  await findCause(
    await createMaster(t, { [`${manifest}.bak`]: formatManifest('--pre-vote') }),
    'duplicate-manifest',
  );
  const harmless = {
    [`${manifest}.bak`]: formatManifest(),
    '/etc/kubernetes/manifests/.etcd.yaml.swp': formatManifest('--pre-vote'),
    '/etc/kubernetes/manifests/events.yaml': formatManifest().replace('name: etcd\n', 'name: etcd-events\n'),
  };
  assert.deepEqual(listIds(await examine(await createMaster(t, harmless))), []);
});

test('a manifest in a directory that the kubelet does not read is a cause', async (t) => {
  const moved = { '/var/lib/kubelet/config.yaml': 'staticPodPath: /etc/kubelet.d\n' };
  assert.match(await findCause(await createMaster(t, moved), 'kubelet-config'), /staticPodPath/u);
  const overridden = {
    ...moved,
    '/etc/default/kubelet': 'KUBELET_EXTRA_ARGS=--pod-manifest-path=/etc/kubernetes/manifests',
  };
  assert.deepEqual(listIds(await examine(await createMaster(t, overridden))), []);
});

test('a removed flag leaves the manifest, and its backup is not where the kubelet looks', async (t) => {
  const upgraded = (...flags: readonly string[]) =>
    formatManifest(...flags).replace('etcd:3.5', 'etcd:3.6.4-0');
  const host = await createMaster(t, { [manifest]: upgraded('--enable-v2=true') });
  assert.match(
    await findCause(host, 'unknown-flag'),
    /^--enable-v2 was removed in etcd 3\.6\n--enable-v2 in \S+etcd\.yaml:30;/u,
  );
  execFileSync('sh', [
    '-ec',
    listCommandLines(await examine(host))
      .join('\n')
      .replaceAll(' /etc/', ` ${host.root}/etc/`),
  ]);
  assert.equal(await readFile(`${host.root}${manifest}`, 'utf8'), upgraded());
  assert.deepEqual(listIds(await examine(host)), []);
  await host.write({ [manifest]: upgraded('--proxy=on') });
  assert.deepEqual(
    listCommandLines(await examine(host)),
    [],
    'without the flag, a proxy would become a member',
  );
});

const urls = `--listen-client-urls=http://127.0.0.1:${client} --advertise-client-urls=http://m1:2379 --listen-peer-urls=http://127.0.0.1:${peer}`;
const createService = (t: TestContext, lines: string, files: Readonly<Record<string, string>> = {}) =>
  tree(t, { [unit]: `[Service]\n${lines}\n`, [wal]: '', ...files });
const start = `ExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd ${urls}`;

test('flags that shadow variables are one cause, and the variables stay', async (t) => {
  const flags = `--name=\${ETCD_NAME} --snapshot-count \${ETCD_SNAPSHOT_COUNT}`;
  const findWith = async (directory: string) =>
    findCause(
      await createService(t, `${start} ${flags}\nEnvironmentFile=/etc/etcd.env`, {
        '/etc/etcd.env': `ETCD_NAME=a\nETCD_SNAPSHOT_COUNT=5\nETCD_DATA_DIR=${directory}\n`,
      }),
      'conflicting-flags',
    );
  assert.match(
    await findWith('/var/lib/etcd'),
    /^remove the flags, and keep ETCD_DATA_DIR, ETCD_NAME and ETCD_SNAPSHOT_COUNT\nsystemctl daemon-reload$/mu,
  );
  assert.match(await findWith('/other'), /^ETCD_DATA_DIR differs[^.]*\. Remove the flags/mu);
});

test('a setting is named with the drop-in, environment file or key that sets it', async (t) => {
  const twice = await createService(t, `${start}\nEnvironmentFile=/etc/etcd.env`, {
    [`${unit}.d/name.conf`]: `[Service]\nExecStart=\n${start} \\\n  --name=a\n`,
    '/etc/etcd.env': '#ETCD_NAME=a\nETCD_NAME=b\n',
  });
  assert.match(
    await findCause(twice, 'conflicting-flags'),
    /--name in \S+name\.conf:4; ETCD_NAME in \/etc\/etcd\.env:2/u,
  );
  const inFile = await createService(t, 'ExecStart=/usr/bin/etcd --config-file /etc/e.yml', {
    '/etc/e.yml': `data-dir: /var/lib/etcd
listen-client-urls: http://127.0.0.1:${client}
listen-peer-urls: http://127.0.0.1:${peer}
client-transport-security:
  trusted-ca-file: /unused
peer-transport-security:
  trusted-ca-file: /gone
`,
  });
  assert.match(await findCause(inFile, 'certificate-file'), /\/etc\/e\.yml:7/u);
  await inFile.write({ '/etc/e.yml': 'name: [' });
  await findCause(inFile, 'invalid-config-file');
  await rm(`${inFile.root}/etc/e.yml`);
  await findCause(inFile, 'missing-file');
  await findCause(await createService(t, `${start}\nEnvironmentFile=/etc/gone`), 'missing-file');
});

test('what the files do not say is unchecked, and no cause', async (t) => {
  const doubts: Readonly<Record<string, RegExp>> = {
    [`${start} --enable-v2`]: /version of etcd is not known.*--enable-v2 in \S+:2/u,
    [`${start} --snapshot-count=$COUNT`]: /a variable that no file has/u,
    [`${start} --peer-trusted-ca-file=%d/ca`]: /a script or a variable/u,
    [`ExecStart=/bin/sh -c ". /etc/more; exec etcd --listen-client-urls=https://127.0.0.1:${client}"`]:
      /a script/u,
    [`${start}\nUser=ldap-user`]: /no user ldap-user/u,
    [`${start}\nUser=54321\nStateDirectory=etcd`]: /sets or overrides them/u,
  };
  for (const [lines, reason] of Object.entries(doubts)) {
    const { causes, unchecked } = await examine(await createService(t, lines));
    assert.deepEqual(causes, [], lines);
    assert.match(unchecked.join(), reason);
  }
});

test('chown leaves other files in the data directory alone', async (t) => {
  const host = await createService(t, `${start}\nUser=54321`, { '/var/lib/etcd/ca.key': '' });
  assert.deepEqual(listCommandLines(await examine(host)), [
    'chown -R 54321 /var/lib/etcd/member',
    'chown 54321 /var/lib/etcd',
  ]);
});

test('one correction of the owner includes a wal-dir inside the data directory', async (t) => {
  const data = '/var/lib/etcd';
  const segment = `${data}/wal/0000000000000000-0000000000000000.wal`;
  for (const [other, expected] of [
    ['wal/before-rejoin-20260101T000000Z/x', [`chown -R 54321 ${data}`]],
    ['ca.key', [`chown -R 54321 ${data}/member ${data}/wal`, `chown 54321 ${data}`]],
  ] as const) {
    const host = await createService(t, `${start} --wal-dir=${data}/wal\nUser=54321`, {
      [segment]: '',
      [`${data}/${other}`]: '',
    });
    await chmod(host.root + data, 0o700);
    assert.deepEqual(listCommandLines(await examine(host)), expected);
  }
});

test('no secret and no control character is shown, and a named pipe is not waited for', async (t) => {
  const flags = [
    '--passwd=s3cret',
    '"--token s3cret"',
    '--listen-metrics-urls=http://u:s3cret@h/',
    '"--\\e[2J"',
    `--key-file=${pki}/pipe`,
  ];
  const host = await createMaster(t, { [manifest]: formatManifest(...flags) });
  execFileSync('mkfifo', [`${host.root}${pki}/pipe`, `${host.root}/etc/fstab`]);
  const examination = await examine(host);
  assert.deepEqual(listIds(examination), ['unknown-flag', 'invalid-flag', 'certificate-file']);
  assert.doesNotMatch(JSON.stringify(examination), /s3cret|\\u001b/u);
});

test('no check fails on damaged files', async (t) => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const files = [
    [manifest, formatManifest('--enable-v2', '--listen-metrics-urls=http://[2001:db8::1]:2381')],
    [`${pki}/peer.crt`, pair.certificate],
    [`${pki}/peer.key`, pair.key],
    ['/etc/fstab', 'UUID=7 /var/lib/etcd xfs\n'],
  ] as const;
  const pieces = [
    '',
    ' ',
    ',',
    '=',
    '[',
    '(',
    '%',
    '\\',
    ':',
    '::',
    '/',
    '..',
    '-',
    '*',
    '"',
    '\n',
    '\u001b',
    '\u202e',
  ];
  const damage = (text: string, at = random.below(text.length)) =>
    `${text.slice(0, at)}${random.pick(pieces)}${text.slice(at + random.below(3))}`;
  const host = await createMaster(t);
  for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? scaleRounds(15)); round += 1) {
    await host.write(
      Object.fromEntries(
        files.map(([path, text]) => [path, random.chance(50) ? text : damage(damage(text))]),
      ),
    );
    const text = JSON.stringify(await examine(host));
    assert.doesNotMatch(text, /\\u001b|\u202e|undefined|NaN|Invalid|is not a function/u, `TEST_SEED=${seed}`);
  }
});

test('a member that responds needs its advertised address in its server certificate', async (t) => {
  const host = await createMaster(t);
  const listSetupIds = async (...outdatedPeerUrls: readonly string[]) => {
    const files = machineHostFiles(host.root);
    const etcd = await findMember(files);
    assert.ok(etcd);
    return listIds(
      await examineSetup(
        files,
        etcd,
        { provenUrls: [`https://127.0.0.1:${client}`], outdatedPeerUrls },
        Date.now(),
      ),
    );
  };
  assert.deepEqual(await listSetupIds(), []);
  assert.deepEqual(await listSetupIds('https://203.0.113.9:2380'), ['address-missing']);
  await host.writePair(`${pki}/server`, await authority.issue({ commonName: 'm1', hosts: ['127.0.0.1'] }));
  assert.deepEqual(await listSetupIds(), ['certificate-names']);
  assert.deepEqual(listIds(await examine(host)), [], 'it is no reason for a failed start');
});

test('the matching key is named if a rotation has left the old key in place', async (t) => {
  const renewed = await authority.issue({ commonName: 'm1', hosts });
  const host = await createMaster(t);
  await host.writePair(`${pki}/server`, { ...renewed, key: pair.key });
  assert.doesNotMatch(await findCause(host, 'key-mismatch'), /matching key/u);
  await host.writePair(`${pki}/server-new`, renewed);
  assert.match(await findCause(host, 'key-mismatch'), /matching key is \S+\/server-new\.key/u);
});

test('a deleted manifest is named on a host where kubeadm has set up a member', async (t) => {
  const host = await createMaster(t, { '/var/lib/kubelet/config.yaml': '' });
  await rm(host.root + manifest);
  assert.match(await findCause(host, 'missing-file'), /manifests\/etcd\.yaml/u);
  await rm(`${host.root}${pki}/peer.crt`);
  assert.deepEqual(listIds(await examine(host)), []);
});

test('a member that serves from a directory which no volume covers is not in order', async (t) => {
  const files = machineHostFiles(
    (await createMaster(t, { [manifest]: formatManifest('--data-dir=/srv/none') })).root,
  );
  const urls = { provenUrls: [`https://127.0.0.1:${client}`], outdatedPeerUrls: [] };
  const examined = await examineSetup(files, (await findMember(files)) ?? assert.fail(), urls, Date.now());
  assert.deepEqual(listIds(examined), ['missing-volume']);
});
