/** Upgrades the masters of an `upgrade` lab as Kubernetes' guide does, and judges triage on all of them meanwhile. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { eventuallySucceeds } from '../../support/eventually.js';
import { listAlarms, triage } from '../../support/real-hosts/alarms.js';
import { hostTimeoutScale, type RealHost } from '../../support/real-hosts/lab.js';
import { waitForMirrorPods } from '../../support/real-hosts/saved-hosts.js';
import { isKubeadmRunning, startKubeadm, upgradeKubelet } from '../../support/real-hosts/upgrade.js';

interface Diagnosis {
  readonly findings: readonly {
    readonly code: string;
    readonly severity: string;
    readonly title: string;
    readonly next: string;
    readonly commands: readonly string[];
  }[];
  readonly remedy?: unknown;
}

const intervalMs = 10_000;
const runningMax = 5;

/** The commands that only read. Any other command counts as a change. */
const reading =
  /^(?:sudo )?(?:sh -c ')?(?:etcdscope (?:triage|members|recover|kube (?:get|describe|logs|triage))|pgrep|tail|journalctl|systemctl status|kubectl (?:\S+ )*(?:get|describe|logs))\b/u;
const misleading = /--revert|compare --etcd-servers|etcdscope repair/iu;

const listProblems = ({ findings }: Diagnosis) =>
  findings.filter(({ severity }) => severity === 'warning' || severity === 'critical');

function listChangingSteps(diagnosis: Diagnosis): readonly string[] {
  return [
    ...(diagnosis.remedy ? [`a remedy: ${JSON.stringify(diagnosis.remedy)}`] : []),
    ...listProblems(diagnosis)
      .filter(
        ({ code, next, commands }) =>
          code === 'port-in-use' || misleading.test(next) || commands.some((each) => !reading.test(each)),
      )
      .map(({ code, next }) => `[${code}] ${next}`),
  ];
}

export class UpgradePlay {
  readonly #hosts: readonly [RealHost, ...RealHost[]];
  readonly #directory: string;

  /** @param directory gets each output of triage */
  constructor(hosts: readonly [RealHost, ...RealHost[]], directory: string) {
    this.#hosts = hosts;
    this.#directory = directory;
  }

  async expectHealthy(): Promise<void> {
    for (const host of this.#hosts) {
      const expectNoAlarm = async () => assert.deepEqual(await listAlarms(host), []);
      await eventuallySucceeds(`${host.name} is healthy`, expectNoAlarm, hostTimeoutScale);
    }
  }

  /** Upgrades the control plane of each master, and then each kubelet. */
  async upgradeAll(): Promise<void> {
    const faults: string[] = [];
    for (const host of this.#hosts) {
      await startKubeadm(host, host === this.#hosts[0] ? 'apply' : 'node');
      faults.push(...(await this.#watch(host, 'kubeadm', () => isKubeadmRunning(host))));
    }
    for (const host of this.#hosts) {
      await host.runAsRoot(upgradeKubelet);
      const endMs = Date.now() + 4 * intervalMs;
      faults.push(...(await this.#watch(host, 'kubelet', async () => Date.now() < endMs)));
      await host.run(
        'until kubectl --server https://$(hostname -I | cut -d" " -f1):6443 get --raw /readyz; do sleep 2; done',
      );
    }
    assert.deepEqual(faults, []);
  }

  /** The ClusterConfiguration has a feature gate that the new version has removed, and kubeadm is killed while it waits. */
  async stopHalfWay(): Promise<void> {
    const [host] = this.#hosts;
    const gate = 'PodDisruptionConditions=true';
    await host.runAsRoot(`export KUBECONFIG=/etc/kubernetes/admin.conf
      kubectl -n kube-system get cm kubeadm-config -o jsonpath={.data.ClusterConfiguration} |
        sed 's/^apiServer: {}/apiServer: {extraArgs: [{name: feature-gates, value: "${gate}"}]}/' > /root/cluster.yaml
      kubeadm init phase upload-config kubeadm --config /root/cluster.yaml`);
    await startKubeadm(host, 'apply');
    const isWaiting = async () =>
      (await isKubeadmRunning(host)) &&
      (await host.ssh('sudo grep -rqs "unrecognized feature gate" /var/log/pods')).code !== 0;
    assert.deepEqual(await this.#watch(host, 'before-failure', isWaiting), []);

    const during = await this.#triage(host, 'failing');
    assert.deepEqual(listChangingSteps(during), []);
    assert.match(during.findings[0]?.title ?? '', /kubeadm.*--feature-gates/u);
    assert.match(during.findings[0]?.next ?? '', /rolled back.*ClusterConfiguration/u);

    await host.run('sudo systemctl stop upgrade');
    await this.#expectHalfDone('killed');
    await host.run('sudo etcdscope repair --revert --yes');
    await waitForMirrorPods(host);
    await this.#expectHalfDone('reverted');
  }

  async #expectHalfDone(phase: string): Promise<void> {
    const { findings } = await this.#triage(this.#hosts[0], phase);
    const { next = '' } = findings.find(({ code }) => code === 'kube-version-skew') ?? {};
    assert.match(next, /ClusterConfiguration.*kubeadm upgrade apply v1\./u);
    assert.match(next, /--feature-gates/u);
  }

  /** Runs triage on the upgraded host, and on one of the others in turn. Returns what is wrong with the results. */
  async #watch(
    upgraded: RealHost,
    phase: string,
    isBusy: () => Promise<boolean>,
  ): Promise<readonly string[]> {
    const others = this.#hosts.filter((host) => host !== upgraded);
    const faults: string[] = [];
    const judge = async (host: RealHost): Promise<void> => {
      const diagnosis = await this.#triage(host, `${phase}-on-${upgraded.name}`);
      const [headline] = listProblems(diagnosis);
      const isUnexplained =
        host === upgraded && (headline?.code ?? 'upgrade-under-way') !== 'upgrade-under-way';
      // While no new pod is ready, other masters cannot tell the upgrade from a fault. They must repair nothing.
      const isUnaware =
        host !== upgraded &&
        upgraded === this.#hosts[0] &&
        phase !== 'kubelet' &&
        !diagnosis.findings.some(({ code }) => code === 'upgrade-under-way');
      const found = [
        ...listChangingSteps(isUnaware ? { ...diagnosis, findings: [] } : diagnosis),
        ...(isUnexplained ? [`headline: ${headline?.title}`] : []),
      ];
      faults.push(...found.map((fault) => `${host.name}, during ${phase} on ${upgraded.name}: ${fault}`));
    };
    // A triage that keeps looking for a cause delays no other sample. A starved machine gets fewer, or they would pile up.
    const running = new Set<Promise<unknown>>();
    for (let round = 0; await isBusy(); round += 1) {
      const hosts = [upgraded, others[round % others.length] ?? []].flat();
      for (const host of hosts.slice(0, runningMax - running.size)) {
        const sample: Promise<unknown> = judge(host)
          .catch((error) => faults.push(`${host.name}: ${error}`))
          .finally(() => running.delete(sample));
        running.add(sample);
      }
      await pause(intervalMs);
    }
    await Promise.all(running);
    return faults;
  }

  /** Also saves the JSON. */
  async #triage(host: RealHost, phase: string): Promise<Diagnosis> {
    const name = `${new Date().toISOString().slice(11, 19)}-${host.name}-${phase}.json`;
    const { stdout, stderr } = await host.ssh(`sudo ${triage}`);
    writeFileSync(join(this.#directory, name), stdout);
    assert.notEqual(stdout, '', stderr);
    return JSON.parse(stdout);
  }
}
