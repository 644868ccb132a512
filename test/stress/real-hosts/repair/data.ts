/** The repairs that replace data. */

import assert from 'node:assert/strict';
import { eventuallySucceeds } from '../../../support/eventually.js';
import type { Judge } from '../../../support/real-hosts/judge.js';
import { hostTimeoutScale, type Lab, type RealHost } from '../../../support/real-hosts/lab.js';
import {
  assertDoubted,
  listFindingCodes,
  makeLeader,
  reboot,
  runRepair,
  waitForFinding,
  waitUntilServing,
} from '../../../support/real-hosts/repair.js';
import { onMaster, onThreeMasters, type RepairCase } from './case.js';

const backup = '/var/backups/etcd.db';
const restore = `--from ${backup}`;
const manifest = '/etc/kubernetes/manifests/etcd.yaml';

const write = (host: RealHost, name: string): Promise<string> =>
  host.run(`kubectl create configmap ${name} --from-literal text=marker-of-${name}`);

/** Asks the API server of this host, because every kubeconfig leads to m1. */
async function assertWrites(host: RealHost, expected: Readonly<Record<string, boolean>>): Promise<void> {
  const list = `kubectl --server https://${host.address}:6443 get configmaps -o name`;
  const listed = await eventuallySucceeds(list, () => host.run(list), hostTimeoutScale);
  const found = Object.keys(expected).map((name) => [name, listed.includes(`configmap/${name}\n`)]);
  assert.deepEqual(Object.fromEntries(found), expected, `on ${host.name}`);
}

async function assertRefused(host: RealHost, option: string): Promise<void> {
  const { code, stdout, stderr } = await host.ssh('sudo etcdscope repair --yes');
  // The path is printed where sudo does not search the program's directory.
  const command = new RegExp(`sudo (?:/usr/local/bin/)?etcdscope repair ${option}`, 'u');
  assert.ok(code !== 0 && command.test(stdout), stdout + stderr);
}

async function saveBetweenWrites(host: RealHost): Promise<void> {
  await write(host, 'before-backup');
  await host.run(`sudo etcdscope snapshot save ${backup}`);
  await write(host, 'after-backup');
  // Triage recognizes a loss by the cluster that it has seen before.
  await listFindingCodes(host);
}

const join = '--join https://10.77.0.11:2380';

/** The output must end with the command for the other hosts. */
const assertJoinPrinted = (output: string): void => assert.ok(output.includes(` repair ${join}\n`), output);

/** Deletes the data of a member, which the kubelet then starts again. */
const wipe = (host: RealHost): Promise<string> =>
  host.runAsRoot('pkill -STOP -x etcd; rm -rf /var/lib/etcd/member; pkill -KILL -x etcd');

async function checkMasters(
  judge: Judge,
  { hosts }: Lab,
  expected: Readonly<Record<string, boolean>>,
): Promise<void> {
  await judge.waitUntilWorking(hosts[0]);
  for (const host of hosts) {
    await assertWrites(host, expected);
  }
}

export const dataCases: readonly RepairCase[] = [
  onMaster(
    'damaged-wal',
    'a damaged WAL needs --new-cluster, and loses no write',
    async ({ judge, host, repair }) => {
      await write(host, 'damaged');
      await write(host, 'later');
      await host.runAsRoot(`
      wal=$(echo /var/lib/etcd/member/wal/*.wal)
      offset=$(grep --text --byte-offset --only-matching --max-count 1 marker-of-damaged "$wal" | head -1 | cut -d: -f1)
      printf M | dd of="$wal" bs=1 seek="$offset" conv=notrunc`);
      await reboot(host);
      await waitForFinding(host, /damaged-wal/u);
      await assertRefused(host, '--new-cluster');
      await repair(host, '--new-cluster');
      await judge.waitUntilWorking(host);
      await assertWrites(host, { damaged: true, later: true });
    },
  ),

  onMaster('restore', '--from takes the working cluster back', async ({ judge, host, repair }) => {
    await saveBetweenWrites(host);
    await repair(host, `--from ${backup}`);
    await judge.waitUntilWorking(host);
    await assertWrites(host, { 'before-backup': true, 'after-backup': false });
  }),

  onMaster(
    'data-not-mounted',
    '--from is refused while the pod does not mount the data directory',
    async ({ judge, host }) => {
      await saveBetweenWrites(host);
      const edit = (from: string, to: string) =>
        host.runAsRoot(`sed 's,--data-dir=${from}$,--data-dir=${to},' ${manifest} > /root/copy; mv /root/copy ${manifest}
        pkill -KILL -x kube-apiserver; systemctl restart kubelet`);
      await host.run(`sudo etcdscope utl snapshot restore ${backup} --data-dir /var/lib/restored`);
      await edit('/var/lib/etcd', '/var/lib/restored');
      await waitForFinding(host, /member-files-deleted.*(?:revision-went-back|cluster-reinitialized)/u);
      const { code, stdout } = await host.ssh(`sudo etcdscope repair --yes -o json ${restore}`);
      assert.deepEqual([code, JSON.parse(stdout).outcome], [1, 'refused']);
      await edit('/var/lib/restored', '/var/lib/etcd');
      await judge.waitUntilWorking(host);
    },
  ),

  onMaster(
    'emptied-cluster',
    '--from replaces the empty cluster that etcd has started without its data',
    async ({ judge, host, repair }) => {
      await saveBetweenWrites(host);
      // The restore changes the cluster ID. etcd on an empty data directory gets the original cluster ID again.
      await runRepair(host, restore);
      await host.runAsRoot('systemctl stop kubelet; pkill -KILL -x etcd; rm -r /var/lib/etcd/*');
      await reboot(host);
      await waitForFinding(host, /cluster-reinitialized/u);
      await eventuallySucceeds(
        'the API server has written to the empty cluster',
        () => host.run('sudo etcdscope kube get namespace default'),
        hostTimeoutScale,
      );
      const { code, stderr } = await host.ssh(`sudo etcdscope repair --yes ${restore}`);
      assert.ok(code === 1 && stderr.includes('--allow-other-cluster'), stderr);
      await repair(host, `${restore} --allow-other-cluster`);
      await judge.waitUntilWorking(host);
      await assertWrites(host, { 'before-backup': true });
    },
  ),

  onThreeMasters(
    'wiped-member',
    'a wiped member joins again without a choice',
    async ({ lab, judge, first, third, repair }) => {
      await write(first, 'before-wipe');
      await makeLeader(first);
      await wipe(third);
      await waitForFinding(third, /empty-directory|lost-entries/u);
      await repair(third);
      await checkMasters(judge, lab, { 'before-wipe': true });
    },
  ),

  onThreeMasters(
    'removed-member',
    'a removed member joins again after a doubt',
    async ({ lab, judge, first, second, repair }) => {
      await write(first, 'before-removal');
      await first.run('sudo etcdscope member remove m2 --yes');
      await waitForFinding(second, /removed-member/u);
      await assertDoubted(second);
      await repair(second, `--confirm ${second.name}`);
      await checkMasters(judge, lab, { 'before-removal': true });
    },
  ),

  onThreeMasters(
    'damaged-database',
    'a member with a damaged database joins again without a choice',
    async ({ lab, judge, first, third, repair }) => {
      await write(first, 'before-damage');
      await third.runAsRoot(`pkill -STOP -x etcd
      dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc
      pkill -KILL -x etcd`);
      await waitForFinding(third, /damaged-database/u);
      await repair(third);
      await checkMasters(judge, lab, { 'before-damage': true });
    },
  ),

  onThreeMasters(
    'restore-three',
    '--from takes the working cluster back, with one command on each host',
    async ({ lab, judge, first, second, third, repair }) => {
      await saveBetweenWrites(first);
      assertJoinPrinted(await repair(first, `--from ${backup}`));
      await waitUntilServing(first);
      await assertRefused(second, '--join');
      await repair(second, join);
      await repair(third, join);
      await checkMasters(judge, lab, { 'before-backup': true, 'after-backup': false });
    },
  ),

  onThreeMasters(
    'lost-quorum',
    'a lost quorum needs --new-cluster, and then one command on each other host',
    async ({ lab, judge, first, second, third, repair }) => {
      await write(first, 'before-loss');
      for (const host of [second, third]) {
        // A wiped member that starts again counts as running, so that rescue refuses.
        await host.runAsRoot(`mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.stopped
        while pidof etcd; do sleep 0.2; done
        rm -rf /var/lib/etcd/member`);
      }
      // After a reboot, the kubelet has reached no API server, and then does not stop a pod whose manifest is gone.
      await reboot(first);
      await eventuallySucceeds('etcd runs', () => first.run('pidof etcd'), hostTimeoutScale);
      await waitForFinding(first, /quorum-lost|no-member-responds/u);
      await assertRefused(first, '--new-cluster');
      assertJoinPrinted(await repair(first, '--new-cluster'));
      await waitUntilServing(first);
      await repair(second, join);
      await repair(third, join);
      await checkMasters(judge, lab, { 'before-loss': true });
    },
  ),
];
