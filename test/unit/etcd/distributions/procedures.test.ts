/** The procedures of Talos and k0s run in a shell, with stand-ins that fail or are interrupted in turn. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Installation } from '../../../../source/etcd/distributions/installation.js';
import { findRecoveryProcedure } from '../../../../source/etcd/distributions/procedures/procedure.js';
import { tree } from '../../../support/hosts/searching.js';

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
  return findRecoveryProcedure(etcd, lost)?.steps ?? [];
}

function type(root: string, programs: string, lines: readonly string[]): readonly string[] {
  const script = [programs, ...lines]
    .join('\n')
    .replaceAll(/\/root\/|\/var\/lib\/|\/etc\/k0s/gu, `${root}$&`);
  return spawnSync('bash', ['-c', script], { cwd: root, encoding: 'utf8' })
    .stdout.split('\n')
    .filter(Boolean);
}

test('Talos: every node is wiped once, and only after a copy was checked', async (t) => {
  const lines = listSteps({ kind: 'talos' }).flatMap((step) => step.lines);
  const wipe = 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL';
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

test('k0s: the survivor is restored once, keeps its old data, and does not start after a failure', async (t) => {
  const lines = listSteps({ kind: 'k0s' }).flatMap((step) =>
    step.text.startsWith('Here') ? step.lines : [],
  );
  const expected = { none: ['stop', 'restore', 'start'], backup: [], restore: ['stop', 'stop'] };
  for (const [failing, calls] of Object.entries(expected)) {
    const { root } = await tree(t, { '/var/lib/k0s/etcd/member/snap/db': 'old data' });
    const programs = `systemctl() { echo "$1"; }
k0s() { case $1 in
  ${failing}) return 1;;
  backup) echo data | gzip > "\${3#*=}/k0s_backup_1.tar.gz";;
  restore) test -s "$3" && mkdir /var/lib/k0s/etcd && echo restore;;
esac; }`;
    assert.deepEqual(type(root, programs, [...lines, ...lines]), calls, failing);
    assert.deepEqual(
      globSync(`${root}/**/snap/db`).map((path) => readFileSync(path, 'utf8')),
      ['old data'],
    );
  }
});

test('k0s: another controller gives up its data only with a new token, and once', async (t) => {
  const lines = listSteps({ kind: 'k0s', unitFlags: [['enable-worker', 'true']] }).at(-1)?.lines ?? [];
  const host = await tree(t, { '/var/lib/k0s/etcd/member/snap/db': 'old data' });
  const programs =
    'systemctl() { :; }\nk0s() { echo "$1" $5; test ! -e /var/lib/k0s/etcd || test "$1" != start || echo OLD; }';
  assert.deepEqual(type(host.root, programs, lines), []);
  await host.write({ '/etc/k0s/join-token.new': 'token' });
  assert.deepEqual(type(host.root, programs, [...lines, ...lines]), [
    'install --enable-worker=true',
    'start',
  ]);
  assert.equal(globSync(`${host.root}/**/snap/db`).length, 1);
});
