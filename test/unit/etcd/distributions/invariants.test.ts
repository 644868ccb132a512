/** Every vendor's procedure runs in a shell on two hosts, with stand-ins that destroy the data that they replace. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { LostQuorum } from '../../../../source/etcd/distributions/procedures/script.js';
import { distributionOf } from '../../../../source/etcd/distributions/registry.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { tree } from '../../../support/hosts/searching.js';
import { printScript } from '../../../support/printed-plans.js';

const vendors = [
  { kind: 'k3s', site: 'docs.k3s.io', data: '/var/lib/rancher/k3s/server/db/etcd' },
  { kind: 'rke2', site: 'docs.rke2.io', data: '/var/lib/rancher/rke2/server/db/etcd' },
  { kind: 'k0s', site: 'docs.k0sproject.io', data: '/var/lib/k0s/etcd' },
  { kind: 'openshift', site: 'docs.redhat.com', data: '/var/lib/etcd' },
  { kind: 'rke1', site: 'rke.docs.rancher.com', data: '/var/lib/etcd' },
  { kind: 'talos', site: 'www.talos.dev', data: '/var/lib/etcd' },
] as const;
type Vendor = (typeof vendors)[number];

const member = (name: string) => ({ name, peerUrls: [`https://${name}:2380`], clientUrls: [] });

const listSteps = ({ kind }: Vendor, choice: Partial<LostQuorum>) =>
  distributionOf({ kind }).describeRecovery?.({
    survivor: member('m1'),
    isSurvivorHere: true,
    others: [member('m2')],
    ...choice,
  })?.steps ?? [];

/** Each host is a directory below the working directory. */
const standIns = (data: string) => `
DB=${data}/member/snap/db
replace() { test -s "$1" && cat "$1" > restored && rm -f m?$DB; }
reset() { last=\${*: -1}; case $last in *restore-path=*) cat "\${last#*=}";; *) cat m1$DB;; esac > restored; rm m1$DB; }
date() { echo 1; }
systemctl() { test "$*" != 'start k0scontroller' || test ! -e m2/etc/k0s/join-token || rm -f m2$DB; }
oc() { :; }
rke2-killall.sh() { :; }
k3s() { reset "$@"; }
rke2() { reset "$@"; }
k0s() { case $1 in restore) tar -xzOf "$3" etcd-snapshot.db > restored; rm -f m1$DB;; esac; }
rke() { replace m1/opt/rke/etcd-snapshots/restore*; }
sudo() { case $2 in
  *quorum-restore.sh) replace m1$DB;;
  *cluster-restore.sh) tar -tzf "$3"/static_kuberesources*.tar.gz static-pod-resources && replace "$3"/snapshot*.db;;
  *disable-etcd.sh) ;;
  *) "$@";;
esac; }
talosctl() { case $3 in
  cp) from=$2\${4#m1}; test -d "$from" && from=$from/.; mkdir -p "$5"; cp -r "$from" "$5";;
  reset) rm $2$DB;;
  bootstrap) replace "\${5#*=}";;
esac; }
etcdscope() { test $2 = status || cp "\${5:-m1$DB}" "$3" || cp "$5/member/snap/db" "$3"; }`;

async function follow(t: TestContext, vendor: Vendor, choice: Partial<LostQuorum>) {
  const scripts = ['quorum-restore', 'disable-etcd'].map((name) => `/m1/usr/local/bin/${name}.sh`);
  const { root } = await tree(t, {
    ...Object.fromEntries([
      ...scripts.map((path) => [path, '']),
      ...['m1', 'm2'].flatMap((name) => [
        [`/${name}${vendor.data}/member/snap/db`, `data of ${name}`],
        [`/${name}${vendor.data}/name`, name],
        [`/${name}/root/.profile`, ''],
        [`/${name}/home/core/.profile`, ''],
      ]),
    ]),
    '/m1/etc/kubernetes/static-pod-resources/etcd-pod-1': '',
    '/m1/opt/rke/etcd-snapshots/daily': 'data of yesterday',
    '/m1/var/old data/member/snap/db': 'older data',
    '/m1/var/my backup.zip': 'older data',
    '/m2/etc/k0s/join-token.new': 'token',
    [`/m2/etc/rancher/${vendor.kind}/config.yaml`]: 'server: https://m1',
  });
  for (const path of scripts) {
    chmodSync(root + path, 0o755);
  }
  const steps = listSteps(vendor, choice).map(({ text, lines }) =>
    printScript(lines)
      .join('\n')
      .replaceAll(
        /(?<=[ '=])\/(?!dev\/)/gu,
        renderPlain(text).startsWith('On the host of m2') ? 'm2/' : 'm1/',
      ),
  );
  spawnSync('bash', ['-c', [standIns(vendor.data), ...steps].join('\n')], { cwd: root });
  return (pattern: string) =>
    globSync(`${root}/${pattern}`)
      .map((path) => readFileSync(path, 'utf8'))
      .toSorted();
}

for (const vendor of vendors) {
  const { kind, site, data } = vendor;

  test(`${kind}: each procedure begins with one line that says it was never run, and links to the vendor`, () => {
    const host = { member: member('m2'), cluster: [], otherHost: 'm1', version: undefined };
    for (const lines of [
      distributionOf({ kind }).describeJoin?.(host, []) ?? [],
      ...[{}, { others: [] }, { source: '/old' }].map((each) =>
        listSteps(vendor, each).flatMap((step) => step.lines),
      ),
    ]) {
      assert.deepEqual(
        printScript(lines).filter((line) => line.includes('never run')),
        [printScript(lines)[0]],
      );
      assert.match(printScript(lines)[0] ?? '', new RegExp(String.raw`^# .* https://${site}/\S+$`, 'u'));
    }
  });

  test(`${kind}: the chosen data is restored, and the present data of every host is kept`, async (t) => {
    for (const choice of [
      {},
      { source: '/var/my backup.zip' },
      { source: '/var/old data', hasQuorum: true },
      { source: '/var/old data', salvage: { stop: [], base: undefined } },
    ]) {
      const read = await follow(t, vendor, choice);
      assert.deepEqual(read('restored'), [choice.source === undefined ? 'data of m1' : 'older data']);
      assert.deepEqual(read(`m?${data}/member/snap/db`), []);
      assert.deepEqual(read('**/*.before-*/**/snap/db'), ['data of m1', 'data of m2']);
    }
  });

  test(`${kind}: an unreadable source replaces nothing on this host`, async (t) => {
    const read = await follow(t, vendor, { source: '/var/missing' });
    assert.deepEqual([read('restored'), read(`m1${data}/member/snap/db`)], [[], ['data of m1']]);
  });
}
