/** Triage raises no alarm on three real masters that work. Each scenario continues with the hosts of the previous scenario. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { listAlarms, triage } from '../../support/real-hosts/alarms.js';
import { Judge } from '../../support/real-hosts/judge.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { reboot, startHosts } from '../../support/real-hosts/repair.js';

/** The leftovers of a few months. Faults of the users' own workloads are no faults of the cluster. */
const everydayWork = `
  set -e
  app=localhost/app:1.0
  kubectl create namespace shop
  kubectl create namespace old
  kubectl -n old create deployment old --image $app
  kubectl -n shop create deployment web --image $app --replicas 2
  kubectl -n shop expose deployment web --port 80
  kubectl -n shop create poddisruptionbudget web --selector app=web --min-available 1
  kubectl -n shop create deployment typo --image localhost/no-such-image
  kubectl -n shop create job failed --image $app -- /no-such-program
  kubectl -n shop create cronjob nightly --image $app --schedule '0 3 * * *'
  kubectl -n shop run too-large --image $app --override-type strategic \\
    --overrides '{"spec": {"containers": [{"name": "too-large", "resources": {"requests": {"cpu": "64"}}}]}}'
  kubectl create -f - <<'YAML'
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: unbound, namespace: shop},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
 spec: {group: example.com, scope: Namespaced, names: {plural: widgets, kind: Widget},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
YAML
  head -c 500000 /dev/urandom > large
  for round in 1 2 3; do
    kubectl -n shop create secret generic release-$round --from-file large
    kubectl -n shop set env deployment/web ROUND=$round
  done
  kubectl -n shop rollout status deployment/web
  kubectl delete namespace old
  kubectl cordon m3
  sudo kubeadm token create --ttl 1s > /dev/null
  sudo kubeadm certs renew all
  sudo cp /etc/kubernetes/admin.conf .kube/config
  sudo cp -a /etc/kubernetes/manifests /etc/kubernetes/manifests.before-upgrade
  sudo etcdscope snapshot save /var/backups/etcd.db
  sudo etcdscope move-leader m2 --yes
  sudo etcdscope defrag --yes
  sudo systemctl restart containerd kubelet`;

/** Runs triage in a network namespace whose only way out is one forwarded port. */
const behindTunnel = `sudo bash -ec '
  ip netns add laptop
  ip link add tunnel type veth peer name eth0 netns laptop
  ip address add 10.79.0.1/24 dev tunnel
  ip link set tunnel up
  ip -n laptop address add 10.79.0.2/24 dev eth0
  ip -n laptop link set eth0 up
  ip -n laptop link set lo up
  ssh-keygen -q -t ed25519 -N "" -f /root/key
  cat /root/key.pub >> /home/op/.ssh/authorized_keys
  ip netns exec laptop ssh -i /root/key -o StrictHostKeyChecking=no -fN -L 12379:127.0.0.1:2379 op@10.79.0.1 &> /root/ssh.log
  mkdir /root/laptop
  cd /etc/kubernetes/pki/etcd
  ip netns exec laptop env ETCDSCOPE_ROOT=/root/laptop HOME=/root/laptop ${triage} --endpoints https://127.0.0.1:12379 \\
    --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key'`;

test('no false alarm on three real masters', async (t) => {
  const lab = await startHosts(t, 3);
  if (lab === undefined) {
    return;
  }
  const [first] = lab.hosts;
  const expectNoAlarm = async (): Promise<void> =>
    assert.deepEqual((await Promise.all(lab.hosts.map((host) => listAlarms(host)))).flat(), []);

  await t.test('while kubeadm joins the second and the third master', async (each) => {
    const alarms = new Set<string>();
    let runs = 0;
    await createCluster(lab, async (joining) => {
      let hasJoined = false;
      const watch = async (): Promise<void> => {
        for (; !hasJoined; runs += 1) {
          for (const alarm of await listAlarms(first)) {
            alarms.add(alarm);
          }
          await pause(1_000);
        }
      };
      await Promise.all([watch(), joining.finally(() => (hasJoined = true))]);
    });
    each.diagnostic(`triage ran ${runs} times`);
    assert.deepEqual([...alarms], []);
  });

  const judge = await Judge.prepare(lab.hosts);
  await t.test('fresh', async () => {
    await judge.waitUntilWorking(first);
    await expectNoAlarm();
  });

  await t.test('lived-in', async () => {
    await first.run(everydayWork);
    await judge.waitUntilWorking(first);
    await expectNoAlarm();
  });

  await t.test('behind a tunnel', async () => assert.deepEqual(await listAlarms(first, behindTunnel), []));

  await t.test('just rebooted', async () => {
    await Promise.all(lab.hosts.map((host) => reboot(host)));
    await judge.waitUntilWorking(first);
    for (const host of lab.hosts) {
      await first.run(
        `until kubectl --server https://${host.address}:6443 get --raw /readyz; do sleep 1; done`,
      );
    }
    await expectNoAlarm();
  });
});
