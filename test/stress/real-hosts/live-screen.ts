/** Overview, the pod tail and a piped tail stay open on a real master, while its etcd is restarted and restored. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventuallySucceeds } from '../../support/eventually.js';
import { openCommand } from '../../support/program/terminal.js';
import { etcdctl, Judge } from '../../support/real-hosts/judge.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { hostTimeoutScale, type RealHost } from '../../support/real-hosts/lab.js';
import { startHosts, waitUntilEnded } from '../../support/real-hosts/repair.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
];
const notice = /went back|history .* has changed/u;

const retry = (what: string, attempt: () => Promise<unknown>) =>
  eventuallySucceeds(what, attempt, hostTimeoutScale);

async function deploy(host: RealHost, name: string): Promise<void> {
  const create = `kubectl get deployment ${name} || kubectl create deployment ${name} --image localhost/app:1.0`;
  await retry(`${name} runs`, () => host.run(`${create} && kubectl rollout status deployment/${name}`));
}

async function restore(host: RealHost): Promise<void> {
  const peerUrl = `https://${host.address}:2380`;
  await host.runAsRoot('mv /etc/kubernetes/manifests/*.yaml /root/');
  for (const program of ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
    await waitUntilEnded(host, program);
  }
  await host.runAsRoot(`mv /var/lib/etcd /root/lost
    $(find /var/lib/containerd -name etcdutl -print -quit) snapshot restore /root/backup.db --data-dir /var/lib/etcd \\
      --name m1 --initial-cluster m1=${peerUrl} --initial-advertise-peer-urls ${peerUrl}
    mv /root/etcd.yaml /root/kube-*.yaml /etc/kubernetes/manifests/
    systemctl restart kubelet`);
}

test('open screens say that etcd was restored, and then agree with kubectl', async (t) => {
  const lab = await startHosts(t, 1);
  if (lab === undefined) {
    return;
  }
  const [host] = lab.hosts;
  await createCluster(lab);
  await (await Judge.prepare(lab.hosts)).waitUntilWorking(host);
  await deploy(host, 'web');
  await host.run(`${etcdctl} --endpoints https://${host.address}:2379 snapshot save /root/backup.db`);

  const open = (command: string, size: (typeof sizes)[number]) => {
    const terminal = openCommand(...host.loginCommand(), size);
    t.after(() => terminal.kill());
    terminal.type(`${command}\r`);
    return terminal;
  };
  const overviews = sizes.map((size) => open('sudo etcdscope', size));
  const tails = sizes.map((size) => open('sudo etcdscope', size));
  const piped = open('sudo etcdscope tail pods | cat', { columns: 240, rows: 200 });
  const all = [...overviews, ...tails, piped];
  const show = () => console.log(all.map((each) => each.screen().trimEnd()).join('\n\n'));
  for (const each of [...overviews, ...tails]) {
    await each.see('Pods ─');
    await each.see(/workloads \d+ of/u);
  }
  for (const tail of tails) {
    tail.type('p');
  }
  await Promise.all([...tails, piped].map((each) => each.see('default/web')));

  await host.runAsRoot('kill $(pidof etcd)');
  await deploy(host, 'unsaved');
  await Promise.all([...tails, piped].map((each) => each.see('default/unsaved'))).finally(show);
  for (const each of all) {
    assert.doesNotMatch(each.screen(), notice);
    assert.doesNotMatch(each.screen(), /unknown whether/u);
  }

  await restore(host);
  await retry('all screens report the restore', async () => {
    for (const each of all) {
      assert.match(each.screen(), notice);
    }
  }).finally(show);
  await retry('web scales', () => host.run('kubectl scale deployment/web --replicas 3'));
  await host.run('kubectl set env deployment/web ROUND=2 && kubectl rollout status deployment/web');
  show();
  await retry('all screens are current, and agree with kubectl', async () => {
    const count = async (kinds: string) => (await host.run(`kubectl get ${kinds} -A -o name | wc -l`)).trim();
    const [pods, workloads] = [await count('pods'), await count('deploy,ds,sts')];
    for (const overview of overviews) {
      assert.match(overview.screen(), new RegExp(`Pods ─[^─]* ${pods} `, 'u'));
      assert.match(overview.screen(), new RegExp(`workloads.* ${workloads} of ${workloads} `, 'u'));
    }
    for (const tail of tails) {
      assert.match(tail.screen(), /default\/web +3\/3/u);
      assert.doesNotMatch(tail.screen(), /default\/unsaved +1\/1/u);
    }
    assert.match(piped.screen(), /default\/web .*3\/3/u);
    for (const each of all) {
      assert.doesNotMatch(each.screen(), /stale \d/u);
    }
  }).finally(show);
});
