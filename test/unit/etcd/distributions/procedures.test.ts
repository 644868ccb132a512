/** The procedures of Talos, k0s and RKE2 run in a shell, with stand-ins that fail or are interrupted in turn. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Installation } from '../../../../source/etcd/distributions/installation.js';
import { listStopCommands } from '../../../../source/etcd/distributions/printed-steps.js';
import { describeTalosJoin } from '../../../../source/etcd/distributions/procedures/talos.js';
import { distributionOf } from '../../../../source/etcd/distributions/registry.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { search, tree } from '../../../support/hosts/searching.js';
import { printProcedure, printScript } from '../../../support/printed-plans.js';

const member = (n: number) => ({ name: `m${n}`, peerUrls: [`https://10.0.0.${n}:2380`], clientUrls: [] });

function listSteps(installation: Installation) {
  const etcd = {
    installation,
    name: 'm1',
    peerUrls: [],
    clientUrls: [],
    metricsUrls: [],
    quotaBytes: undefined,
  };
  const lost = { survivor: member(1), isSurvivorHere: true, others: [member(2)] };
  return printProcedure(etcd, lost)?.steps ?? [];
}

function type(root: string, programs: string, lines: readonly string[]): readonly string[] {
  const script = ['date() { echo 1; }', programs, ...lines]
    .join('\n')
    .replaceAll(/\/root\/|\/var\/lib\/|\/etc\//gu, `${root}$&`);
  return spawnSync('bash', ['-c', script], { cwd: root, encoding: 'utf8' })
    .stdout.split('\n')
    .filter(Boolean);
}

test('Talos: every node is wiped once, and only after a copy was checked', async (t) => {
  const lines = listSteps({ kind: 'talos' }).flatMap((step) => step.lines);
  const wipe = 'reset --graceful=false --reboot --system-labels-to-wipe=LABELS';
  for (const [copied, checked] of [
    [0, 0],
    [1, 0],
    [0, 1],
  ]) {
    const programs = `etcdscope() { return ${checked}; }
talosctl() { case $3 in
  cp) echo data > "$5/db"; return ${copied};;
  reset) echo "$*";;
  bootstrap) test -s "\${5#*=}" && echo "$2 $3";;
esac; }`;
    assert.deepEqual(
      type((await tree(t)).root, programs, [...lines, ...lines]),
      copied === 0 && checked === 0
        ? [`-n 10.0.0.2 ${wipe}`, `-n 10.0.0.1 ${wipe}`, '10.0.0.1 bootstrap']
        : [],
    );
  }
});

test('Talos: no wipe assumes where the data is, and the type of its volume is shown before', () => {
  const newHost = { member: member(2), cluster: [], otherHost: '', version: undefined };
  for (const lines of [
    listSteps({ kind: 'talos' }).flatMap((step) => step.lines),
    describeTalosJoin(newHost),
  ]) {
    const text = printScript(lines).join('\n');
    assert.match(
      text,
      /EPHEMERAL,ETCD .*partition.*talosctl -n 10\.0\.0\.2\S* get volumestatus ETCD\n.*wipe=LABELS/su,
    );
    assert.doesNotMatch(text, /wipe=EPHEMERAL/u);
  }
});

/** As in k0s' pkg/backup: the restore opens two files of the archive, and refuses a directory with data. */
const standInForK0s = (failing = 'none') => `systemctl() { echo "$1"; }
etcdscope() { test ${failing} != save && cp "$5/member/snap/db" "$3"; }
k0s() { case $1 in
  backup|${failing}) return 1;;
  config) echo defaults;;
  restore) test "$(tar -xzOf "$3" etcd-snapshot.db)" = 'old data' && tar -xzOf "$3" k0s.yaml && mkdir /var/lib/k0s/etcd;;
esac; }`;

const listSurvivorLines = (installation: Installation) =>
  listSteps(installation).flatMap((step) => (step.text.startsWith('Here') ? step.lines : []));

test('k0s: the survivor is restored once, keeps its old data, and does not start after a failure', async (t) => {
  const lines = listSurvivorLines({ kind: 'k0s' });
  const expected = { none: ['defaults', 'start'], config: [], save: [], restore: [] };
  for (const [failing, calls] of Object.entries(expected)) {
    const { root } = await tree(t, { '/var/lib/k0s/etcd/member/snap/db': 'old data' });
    const programs = standInForK0s(failing);
    const typed = type(root, programs, [...lines, ...lines]);
    assert.deepEqual(typed.slice(typed.lastIndexOf('stop') + 1), calls, failing);
    assert.deepEqual(
      typed.filter((call) => call !== 'stop'),
      calls,
      failing,
    );
    assert.deepEqual(
      globSync(`${root}/**/snap/db`).map((path) => readFileSync(path, 'utf8')),
      ['old data'],
    );
  }
});

test('k0s: a configuration of any name reaches the restore, and the defaults do not replace a missing file of another name', async (t) => {
  for (const [flag, config, calls] of [
    ['/etc/k0s/k0s.yaml', '/etc/k0s/k0s.yaml', ['stop', 'stop', 'own', 'start']],
    ['/etc/k0s/prod.yaml', '/etc/k0s/prod.yaml', ['stop', 'stop', 'own', 'start']],
    ['/etc/k0s/prod.yaml', '/etc/k0s/k0s.yaml', ['stop', 'stop']],
  ] as const) {
    const { root } = await tree(t, { [config]: 'own\n', '/var/lib/k0s/etcd/member/snap/db': 'old data' });
    const lines = listSurvivorLines({ kind: 'k0s', unitFlags: [['config', flag]] });
    assert.deepEqual(type(root, standInForK0s(), [...lines, ...lines]), calls);
  }
});

test('k0s: another controller gives up its data only with a new token, and once', async (t) => {
  const lines = listSteps({ kind: 'k0s', unitFlags: [['enable-worker', 'true']] }).at(-1)?.lines ?? [];
  const host = await tree(t, {
    '/var/lib/k0s/etcd/member/snap/db': 'old data',
    '/var/lib/k0s/pki/ca.key': 'key',
    '/etc/systemd/system/k0scontroller.service':
      '[Unit]\n[Service]\nExecStart=k0s\nEnvironment="HTTP_PROXY=a b"\n',
  });
  // k0s 1.28 ignores its token if it has the CA's key. `k0s start` refuses a unit that has failed.
  const programs = `systemctl() { test "$*" != 'start k0scontroller' || { echo start; ls -d /var/lib/k0s/etcd /var/lib/k0s/pki/ca.key; }; }
k0s() { test "$1" != start && echo "$1" $5; }`;
  assert.deepEqual(type(host.root, programs, lines), []);
  await host.write({ '/etc/k0s/join-token.new': 'token' });
  assert.deepEqual(type(host.root, programs, [...lines, ...lines]), [
    'install --enable-worker=true',
    'start',
  ]);
  assert.equal(globSync(`${host.root}/**/snap/db`).length, 1);
  assert.equal(globSync(`${host.root}/**/ca.key`).length, 1);
  assert.deepEqual(
    globSync(`${host.root}/etc/systemd/system/k0scontroller.service.d/*.conf`).map((path) =>
      readFileSync(path, 'utf8'),
    ),
    ['[Service]\nEnvironment="HTTP_PROXY=a b"\n'],
  );
});

test('RKE2: the renewal and the stop of etcd use the name, the program and the data directory of the unit', async (t) => {
  const directory = '/var/lib/opt/bin';
  const host = await tree(t, {
    '/etc/systemd/system/rke2-prod.service': `[Service]\nExecStart=${directory}/rke2 server -d /data --node-ip=10.0.0.1`,
    '/data/server/db/etcd/config': 'listen-client-urls: http://127.0.0.1:2379\n',
  });
  for (const name of ['rke2', 'rke2-killall.sh']) {
    await host.write({ [`${directory}/${name}`]: `#!/bin/sh\necho ${name} $* $RKE2_DATA_DIR; exit 1` });
    chmodSync(`${host.root}${directory}/${name}`, 0o755);
  }
  const etcd = (await search(host)).etcd ?? assert.fail('no member');
  const run = (lines: readonly string[]) => type(host.root, 'systemctl() { echo "$*"; }', lines);
  assert.deepEqual(run([distributionOf(etcd.installation).renewal.command ?? '']), [
    'stop rke2-prod',
    'rke2 certificate rotate --data-dir=/data',
    'start rke2-prod',
  ]);
  assert.deepEqual(run(listStopCommands(etcd).map((each) => formatForRoot(each))), [
    'stop rke2-prod',
    'rke2-killall.sh /data',
  ]);
});

test('OpenShift: a crashing member keeps its machine, and its data moves once and only on its host', async (t) => {
  const lines =
    distributionOf({ kind: 'openshift' }).describeJoin?.(
      { member: member(2), cluster: [], otherHost: '', version: undefined },
      [],
    ) ?? [];
  const files = { '/var/lib/etcd/member/snap/db': 'data', '/etc/kubernetes/manifests/etcd-pod.yaml': '' };
  const host = await tree(t, files);
  const run = (address: string) =>
    type(host.root, `ip() { echo "2: eth0 inet ${address}/24"; }; oc() { echo "$*"; }`, printScript(lines));
  const count = () =>
    ['etcd', 'etcd.before-*'].map((name) => globSync(`${host.root}/var/lib/${name}/member`).length);
  run('10.0.0.22');
  assert.deepEqual(count(), [1, 0]);
  assert.match(
    run('10.0.0.2').join('\n'),
    /Etcd":true.*etcd-peer-m2.*"forceRedeploymentReason":"[\w-]+\d".*:null/su,
  );
  assert.deepEqual(count(), [0, 1]);
  await host.write(files);
  run('10.0.0.2');
  assert.deepEqual(count(), [1, 1]);
});

test('RKE2: programs outside of PATH are found by the unit, and nothing is stopped without them', async (t) => {
  const directory = '/var/lib/opt/rke2/bin';
  const host = await tree(t, {
    '/etc/systemd/system/rke2-server.service': `[Service]\nExecStart=${directory}/rke2 server`,
    '/var/lib/rancher/rke2/server/db/etcd/config': 'listen-client-urls: http://127.0.0.1:2379\n',
    '/var/lib/rancher/rke2/server/db/etcd/name': 'm1',
  });
  const { installation } = (await search(host)).etcd ?? assert.fail('no member');
  const reset = () => type(host.root, 'systemctl() { echo "$1"; }', listSurvivorLines(installation));
  assert.deepEqual(reset(), []);
  for (const name of ['rke2', 'rke2-killall.sh']) {
    await host.write({ [`${directory}/${name}`]: `#!/bin/sh\necho ${name}` });
    chmodSync(`${host.root}${directory}/${name}`, 0o755);
  }
  assert.deepEqual(reset(), ['stop', 'rke2-killall.sh', 'rke2', 'start']);
});

test('kops: the deletion of a lease has the flag without which del refuses a key of Kubernetes', () => {
  const lines = listSteps({ kind: 'kops' }).flatMap((step) => step.lines);
  assert.match(lines.find((line) => line.includes(' del /registry/')) ?? '', / --bypass-kubernetes/u);
});
