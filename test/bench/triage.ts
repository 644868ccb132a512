import { Judge } from '../support/real-hosts/judge.js';
import { createCluster } from '../support/real-hosts/kubeadm.js';
import { findLabObstacle, Lab, type RealHost } from '../support/real-hosts/lab.js';
import type { Bench } from './bench.js';
import { baselineCommand, installBaseline, readBaseline } from './support/baseline.js';
import { fillMasterWalIfWanted } from './support/full-wal.js';
import { median } from './support/statistics.js';

/** With nine rounds, the ratio varied by a tenth between runs. */
const rounds = 21;
const masters = Number(process.env['ETCDSCOPE_MASTERS'] ?? 1);
/** The aims are ratios to release 23c60e38. */
const aims = { triage: 0.6, 'triage --kubernetes': 0.6, 'kube triage': 0.6 };

export const triage: Bench = {
  name: 'triage',
  summary:
    'a healthy triage on a real master, next to the one-file build in ETCDSCOPE_BASELINE; ETCDSCOPE_MASTERS=3 adds two masters',
  async run(report) {
    const [baseline, obstacle] = [await readBaseline(), findLabObstacle()];
    if (obstacle !== undefined) {
      throw new Error(obstacle);
    }
    using cleanup = new DisposableStack();
    const lab = cleanup.adopt(await Lab.start(masters), (started) => started.stop());
    const [host] = lab.hosts;
    await createCluster(lab);
    await fillMasterWalIfWanted(host);
    await (await Judge.prepare(lab.hosts)).waitUntilWorking(host);
    await installBaseline(host, baseline);
    for (const [command, aim] of Object.entries(aims)) {
      const [ours, peer]: [number[], number[]] = [[], []];
      for (let round = 0; round < rounds; round += 1) {
        ours.push(await measure(host, `etcdscope ${command}`));
        peer.push(await measure(host, `${baselineCommand} ${command}`));
      }
      report({
        what: command,
        ours: median(ours),
        peer: median(peer),
        peerName: 'baseline',
        unit: 'ms',
        better: 'less',
        goal: { must: 1.1, aim },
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
