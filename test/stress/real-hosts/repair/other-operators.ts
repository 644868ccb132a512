/** Somebody else works on the cluster at the same time. */

import assert from 'node:assert/strict';
import { etcdctl } from '../../../support/real-hosts/judge.js';
import type { RealHost } from '../../../support/real-hosts/lab.js';
import {
  assertDoubted,
  listFindingCodes,
  runRepair,
  waitUntilEnded,
} from '../../../support/real-hosts/repair.js';
import { onMaster, onThreeMasters, type RepairCase } from './case.js';
import { manifests, parkEtcd } from './changes.js';

export const otherOperatorCases: readonly RepairCase[] = [
  onMaster(
    'colleague-restores',
    'a colleague has parked the manifests, and is about to swap the data',
    async ({ judge, host }) => {
      await host.runAsRoot(
        `etcdscope snapshot save /root/backup.db; mv ${manifests}/*.yaml /etc/kubernetes/`,
      );
      await waitUntilEnded(host, 'etcd');
      await host.runAsRoot(`pkill -KILL -x kube-apiserver || true
      etcdscope utl snapshot restore /root/backup.db --data-dir /var/lib/etcd-restore --name m1 \\
        --initial-cluster m1=https://${host.address}:2380 --initial-advertise-peer-urls https://${host.address}:2380`);
      const output = await assertDoubted(host);
      assert.match(output, /\/var\/lib\/etcd-restore/u);
      assert.match(output, / ago\b/u);
      await host.run(`sudo test ! -e ${manifests}/etcd.yaml`);

      await runRepair(host, '--confirm m1');
      await judge.waitUntilWorking(host);
      // The colleague believes that etcd is stopped.
      const before = await listFindingCodes(host);
      await host.runAsRoot('mv /var/lib/etcd /var/lib/etcd.old; mv /var/lib/etcd-restore /var/lib/etcd');
      const { code, stdout } = await host.ssh('sudo etcdscope triage');
      assert.notEqual(code, 0, stdout);
      assert.match(stdout, /\/var\/lib\/etcd\.old/u);
      assert.ok(
        (await listFindingCodes(host)).some((each) => !before.includes(each)),
        stdout,
      );
    },
  ),

  onThreeMasters(
    'new-cluster-on-two-masters',
    '--new-cluster on two masters at once makes no split brain',
    async ({ first, second, third }) => {
      const survivors = [second, third];
      await Promise.all(survivors.map((host) => parkEtcd(host)));
      await first.cutPower();
      // Every kubeconfig leads to m1, so the repair cannot prove that Kubernetes works.
      const repair = (host: RealHost) => host.ssh('sudo etcdscope repair --new-cluster --yes 2>&1');
      const listWritable = async () => {
        const puts = await Promise.all(survivors.map((host) => host.ssh(`${etcdctl} put /probe x`)));
        return survivors.filter((_, index) => puts[index]?.code === 0);
      };
      const runs = await Promise.all(survivors.map(repair));
      // Each run may give way to the other.
      if ((await listWritable()).length === 0) {
        runs.push(await repair(second));
      }
      const writable = await listWritable();
      assert.equal(writable.length, 1, runs.map(({ stdout }) => stdout).join('\n'));
      await writable[0]?.run(
        `${etcdctl} get /registry/configmaps/default/witness --keys-only | grep witness`,
      );
    },
  ),
];
