import { Judge } from '../support/real-hosts/judge.js';
import { createCluster } from '../support/real-hosts/kubeadm.js';
import { findLabObstacle, Lab, type RealHost } from '../support/real-hosts/lab.js';
import type { Bench } from './bench.js';
import { fillMasterWalIfWanted } from './support/full-wal.js';
import { median } from './support/statistics.js';

/** With nine rounds, the ratio varied by a tenth between runs. */
const rounds = 21;
const masters = Number(process.env['ETCDSCOPE_MASTERS'] ?? 1);
const commands = ['triage', 'triage --kubernetes', 'kube triage'];

const etcdctl =
  '/opt/judge/etcdctl --endpoints=127.0.0.1:2379 --cacert=ca.crt --cert=healthcheck-client.crt --key=healthcheck-client.key';
const kubectl = 'kubectl --kubeconfig=/etc/kubernetes/admin.conf';
/** The checks that an operator makes by hand. They cover only a part of what triage reads. */
const manualChecks = [
  `${etcdctl} endpoint health --cluster`,
  `${etcdctl} endpoint status --cluster`,
  `${etcdctl} alarm list`,
  `${kubectl} get --raw /readyz`,
  `${kubectl} get nodes`,
  `${kubectl} get pods -A`,
  'kubeadm certs check-expiration',
];
const goal = { must: 3, aim: 2 };

export const triage: Bench = {
  name: 'triage',
  summary:
    'a healthy triage on a real master, next to checks with etcdctl, kubectl and kubeadm; ETCDSCOPE_MASTERS=3 adds two masters',
  async run(report) {
    const obstacle = findLabObstacle();
    if (obstacle !== undefined) {
      throw new Error(obstacle);
    }
    using cleanup = new DisposableStack();
    const lab = cleanup.adopt(await Lab.start(masters), (started) => started.stop());
    const [host] = lab.hosts;
    await createCluster(lab);
    await fillMasterWalIfWanted(host);
    await (await Judge.prepare(lab.hosts)).waitUntilWorking(host);
    for (const command of commands) {
      const [ours, peer]: [number[], number[]] = [[], []];
      for (let round = 0; round < rounds; round += 1) {
        ours.push(await measure(host, `etcdscope ${command}`));
        peer.push(await measureManualChecks(host));
      }
      report({
        what: command,
        ours: median(ours),
        peer: median(peer),
        peerName: 'by hand',
        unit: 'ms',
        better: 'less',
        goal,
      });
    }
  },
};

/**
 * Measures the time to the verdict on the host, so that the login does not count. Triage then waits for the last hour.
 * A warning about the machine's disk is accepted.
 */
async function measure(host: RealHost, command: string): Promise<number> {
  const timer = "{ grep -q -m1 ' checks in ' && echo $(($(date +%s%3N) - start)); cat > /dev/null; }";
  return Number(
    await host.runAsRoot(`set -o pipefail; start=$(date +%s%3N); ${command} | ${timer} || [ $? = 1 ]`),
  );
}

async function measureManualChecks(host: RealHost): Promise<number> {
  const checks = manualChecks.map((check) => `${check} > /dev/null`).join(' && ');
  return Number(
    await host.runAsRoot(
      `cd /etc/kubernetes/pki/etcd && start=$(date +%s%3N) && ${checks} && echo $(($(date +%s%3N) - start))`,
    ),
  );
}
