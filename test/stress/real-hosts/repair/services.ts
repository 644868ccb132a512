/** One master: services, manifests and a full database. */

import assert from 'node:assert/strict';
import { eventuallySucceeds } from '../../../support/eventually.js';
import type { Judge } from '../../../support/real-hosts/judge.js';
import { hostTimeoutScale, type RealHost } from '../../../support/real-hosts/lab.js';
import { runRepair, waitForFinding, waitUntilEnded } from '../../../support/real-hosts/repair.js';
import { onMaster, type RepairCase } from './case.js';
import { inspectorCases } from './inspector.js';

const manifests = '/etc/kubernetes/manifests';
const etcdctl =
  '/opt/judge/etcdctl --cacert /opt/judge/ca.crt --cert /opt/judge/client.crt --key /opt/judge/client.key';

export async function expectWorking(judge: Judge, host: RealHost): Promise<void> {
  await judge.waitUntilWorking(host);
  assert.equal(await host.run("kubectl get configmap witness -o 'jsonpath={.data.text}'"), 'kept');
}

export const serviceCases: readonly RepairCase[] = [
  onMaster('healthy', 'on a healthy master it does nothing', async ({ host }) => {
    const { outcome } = JSON.parse(await host.run('sudo etcdscope repair --yes -o json')) as {
      outcome: string;
    };
    assert.equal(outcome, 'needless');
  }),

  onMaster(
    'stopped-services',
    'a disabled kubelet and a stopped runtime',
    async ({ judge, host, repair }) => {
      await host.runAsRoot('systemctl disable --now kubelet; systemctl stop containerd');
      await repair(host);
      await host.run(
        'systemctl is-active kubelet && systemctl is-active containerd && systemctl is-enabled kubelet',
      );
      await expectWorking(judge, host);
    },
  ),

  onMaster('frozen-kubelet', 'a frozen kubelet', async ({ judge, host, repair }) => {
    await host.runAsRoot('kill -STOP $(pidof kubelet)');
    await repair(host);
    await expectWorking(judge, host);
  }),

  ...inspectorCases,

  onMaster('moved-manifests', 'all manifests were moved away', async ({ judge, host, repair }) => {
    await host.runAsRoot(`mkdir ${manifests}.bak; mv ${manifests}/*.yaml ${manifests}.bak/`);
    await waitUntilEnded(host, 'etcd');
    await repair(host);
    await expectWorking(judge, host);
  }),

  onMaster(
    'shadowing-copy',
    'a broken copy runs in place of the manifest of the API server',
    async ({ judge, host, repair }) => {
      const manifest = `${manifests}/kube-apiserver.yaml`;
      await host.runAsRoot(
        `sed 's/--allow-privileged/--no-such-flag/' ${manifest} >/root/copy; mv /root/copy ${manifest}.bak`,
      );
      await waitUntilEnded(host, 'kube-apiserver');
      await waitForFinding(host, /manifest-shadowed/u);
      await repair(host);
      await host.runAsRoot(
        `test ! -e ${manifest}.bak; grep -q no-such-flag /etc/kubernetes/kube-apiserver.yaml.bak.copy`,
      );
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'wrong-owner',
    'etcd runs as a user who does not own its data',
    async ({ judge, host, repair }) => {
      await host.runAsRoot(`
      chown 1234 /etc/kubernetes/pki/etcd/*
      sed 's/^  securityContext:$/&\\n    runAsUser: 1234/' ${manifests}/etcd.yaml >/root/copy
      mv /root/copy ${manifests}/etcd.yaml`);
      await waitForFinding(host, /wrong-owner/u);
      await repair(host);
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'failed-step',
    'a failed step says what is left, and a repair by hand makes it needless',
    async ({ judge, host }) => {
      await host.runAsRoot('systemctl mask --now kubelet');
      const { code, stdout } = await host.ssh('sudo etcdscope repair --yes -o json');
      assert.deepEqual([code, (JSON.parse(stdout) as { outcome: string }).outcome], [1, 'failed']);
      await waitForFinding(host, /repair-unfinished/u);
      await host.runAsRoot('systemctl unmask kubelet; systemctl start kubelet');
      await judge.waitUntilWorking(host);
      assert.doesNotMatch(await runRepair(host), /^step /mu);
    },
  ),

  onMaster('full-database', 'a full database', async ({ judge, host, repair }) => {
    await host.runAsRoot(`
      sed 's/^    - etcd$/&\\n    - --quota-backend-bytes=20000000/' ${manifests}/etcd.yaml >/root/copy
      mv /root/copy ${manifests}/etcd.yaml`);
    await eventuallySucceeds(
      'etcd has a small quota',
      () => host.runAsRoot(`pgrep -f '^etcd --quota-backend-bytes'; ${etcdctl} get x`),
      hostTimeoutScale,
    );
    await host.runAsRoot(`while head -c 1000000 /dev/zero | ${etcdctl} put /garbage; do :; done`);
    await waitForFinding(host, /nospace-alarm/u);
    await repair(host);
    await host.runAsRoot('test -s /root/.local/state/etcdscope/repairs/*/before-reclaim.db');
    await expectWorking(judge, host);
  }),
];
