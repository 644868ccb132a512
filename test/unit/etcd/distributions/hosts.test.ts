import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { HostEtcd, Installation } from '../../../../source/etcd/distributions/installation.js';
import { distributionOf } from '../../../../source/etcd/distributions/registry.js';
import { search, tree } from '../../../support/hosts/searching.js';
import { printNewHost, printProcedure } from '../../../support/printed-plans.js';

const run = promisify(execFile);

const manifest = '/etc/kubernetes/manifests/etcd.yaml';

const installations: readonly Installation[] = [
  { kind: 'kubeadm', manifest },
  { kind: 'kubeadm', manifest, isExternal: true },
  { kind: 'static-pod', manifest },
  { kind: 'k3s' },
  { kind: 'rke2', dataDirectory: '/mnt/my disk' },
  { kind: 'service', unit: 'etcd' },
  { kind: 'k0s' },
  { kind: 'rke1' },
  { kind: 'talos' },
  { kind: 'openshift' },
  { kind: 'kops' },
];

const settings = new Map([
  ['name', 'm1'],
  ['data-dir', '/var/lib/etcd/m1.etcd'],
  ['cert-file', '/etc/ssl/etcd/member-m1.pem'],
  ['initial-cluster-state', 'new'],
  ['listen-client-urls', 'https://10.0.0.1:2379'],
  ['listen-metrics-urls', 'http://10.0.0.1:2381'],
  ['listen-client-http-urls', 'https://10.0.0.1:2382'],
  ['quota-backend-bytes', '8589934592'],
  ['peer-cert-allowed-cn', "it's m10"],
]);

const etcdOf = (installation: Installation): HostEtcd => ({
  installation,
  name: 'm1',
  peerUrls: ['https://10.0.0.1:2380'],
  clientUrls: ['https://127.0.0.1:2379'],
  metricsUrls: [],
  quotaBytes: undefined,
  settings,
});

const member = { name: 'm3', peerUrls: ['https://10.0.0.3:2380'], clientUrls: ['https://10.0.0.3:2379'] };
const cluster = [1, 2, 3].map((each) => `m${each}=https://10.0.0.${each}:2380`);
const newHost = { member, cluster, otherHost: '10.0.0.1', version: '3.6.16' };

/** All that is printed about this member, as a new one, as the survivor and as one of the others. */
function listTexts(like: HostEtcd | undefined, about = member): readonly (readonly string[])[] {
  const procedures = [
    { isSurvivorHere: false },
    ...[undefined, 'BACKUP', `/old/${about.name}`].map((source) => ({ isSurvivorHere: true, source })),
  ].map((each) => like && printProcedure(like, { ...each, survivor: about, others: [about] }));
  return [
    printNewHost(like, { ...newHost, member: about, otherHost: about.name }),
    ...procedures.flatMap(
      (each) => each?.steps.map(({ text, lines }) => [`# ${each.title}`, `# ${text}`, ...lines]) ?? [],
    ),
  ];
}

test('every line for a host can be pasted into a shell, and none edits a file, loops or removes a directory', async () => {
  for (const like of [undefined, ...installations.map(etcdOf)]) {
    const text = listTexts(like).flat().join('\n');
    await run('/bin/sh', ['-n', '-c', text]);
    assert.doesNotMatch(text, /force-new-cluster|\bsed |>> |; do |rm -r|kubeadm reset/u);
  }
});

test('a distribution that manages etcd has a procedure, and no other installation has one', () => {
  for (const installation of installations) {
    const procedure = printProcedure(etcdOf(installation), {
      survivor: member,
      isSurvivorHere: true,
      others: [],
    });
    assert.equal(procedure !== undefined, distributionOf(installation).isManaged, installation.kind);
  }
});

/** The words that a shell passes to etcd. */
async function wordsOf(lines: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await run('/bin/sh', ['-c', `etcd() { printf '%s\\n' "$@"; }\n${lines.join('\n')}`]);
  return stdout.trimEnd().split('\n');
}

test('a new member gets the settings of the others, with its own name and addresses', async () => {
  assert.deepEqual(await wordsOf(printNewHost(etcdOf({ kind: 'service', unit: 'etcd' }), newHost)), [
    '--name=m3',
    `--initial-cluster=${cluster.join()}`,
    '--initial-cluster-state=existing',
    '--data-dir=/var/lib/etcd/m3.etcd',
    '--initial-advertise-peer-urls=https://10.0.0.3:2380',
    '--listen-peer-urls=https://10.0.0.3:2380',
    '--advertise-client-urls=https://10.0.0.3:2379',
    '--listen-client-urls=https://10.0.0.3:2379,https://127.0.0.1:2379',
    '--cert-file=/etc/ssl/etcd/member-m3.pem',
    '--quota-backend-bytes=8589934592',
    "--peer-cert-allowed-cn=it's m10",
    '--peer-cert-file=/PATH/TO/peer-server.crt',
    '--peer-key-file=/PATH/TO/peer-server.key',
    '--peer-trusted-ca-file=/PATH/TO/peer-ca.crt',
  ]);
});

test('a member with a name in its URL listens on all addresses, because etcd wants one', async () => {
  const named = {
    name: 'm3',
    peerUrls: ['https://m3.example:2380'],
    clientUrls: ['https://m3.example:2379'],
  };
  const words = await wordsOf(printNewHost(undefined, { ...newHost, member: named }));
  assert.ok(words.includes('--listen-peer-urls=https://0.0.0.0:2380'));
  assert.ok(words.includes('--listen-client-urls=https://0.0.0.0:2379'));
  assert.ok(words.includes('--advertise-client-urls=https://m3.example:2379'));
});

test('the command for a new member starts no etcd on old data or an old log', async (t) => {
  for (const [file, output] of [
    ['/data/lost+found/x', 'started'],
    ['/data/member/snap/db', ''],
    ['/log/0-0.wal', ''],
  ] as const) {
    const { root } = await tree(t, { [file]: '' });
    const own = new Map([
      ['data-dir', `${root}/data`],
      ['wal-dir', `${root}/log`],
    ]);
    const lines = printNewHost({ ...etcdOf({ kind: 'service', unit: 'etcd' }), settings: own }, newHost);
    const { stdout } = await run('/bin/sh', ['-c', `etcd() { echo started; }\n${lines.join('\n')}`]);
    assert.equal(stdout.includes('started'), output === 'started', file);
  }
});

test('the etcd of kubeadm is external unless the API server of its host uses it as its local one', async (t) => {
  const apiServer = (servers: string) => ({
    '/etc/kubernetes/controller-manager.conf': '',
    '/etc/kubernetes/manifests/kube-apiserver.yaml': `spec: {containers: [{command: [kube-apiserver, "--etcd-servers=${servers}"]}]}`,
  });
  for (const [files, isExternal] of [
    [{}, true],
    [apiServer('https://10.0.0.1:2379,https://10.0.0.2:2379'), true],
    [apiServer('https://127.0.0.1:2379'), undefined],
    [{ '/etc/kubernetes/controller-manager.conf': '' }, undefined],
  ] as const) {
    const host = await tree(t, { ...files, [manifest]: 'spec: {containers: [{command: [etcd]}]}' });
    const installation = (await search(host)).etcd?.installation;
    assert.ok(installation?.kind === 'kubeadm');
    assert.equal(installation.isExternal, isExternal, JSON.stringify(files));
  }
});

test('names from a cluster cannot act on a terminal or a shell', async (t) => {
  const { root } = await tree(t);
  const evil = `m\u001b[2J\u202e\n$(touch ${root}/pwned)'$(touch ${root}/pwned)`;
  for (const like of [undefined, ...installations.map(etcdOf)]) {
    const about = { name: evil, peerUrls: ['https://$(touch pwned):2380'], clientUrls: [evil] };
    const lines = listTexts(like, about).flat();
    assert.doesNotMatch(lines.join(''), /[\u001b\u202e\n]/u);
    // No program is found, and each counts as a success, so that the shell expands every command of a chain.
    const programs = `PATH=/nonexistent\ncommand_not_found_handle() { :; }\ntest() { :; }\ntouch() { echo pwned >&3; }\nexec 3>&1 >/dev/null`;
    const { stdout } = await run('bash', ['-c', `${programs}\n${lines.join('\n')}\ntrue`], { cwd: root });
    assert.equal(stdout, '', like?.installation.kind);
  }
});
