/** Decides whether a cluster works, with etcdctl and kubectl alone. */

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { eventuallySucceeds } from '../eventually.js';
import { defineFlag } from './certificates.js';
import { hostTimeoutScale, type RealHost } from './lab.js';

export interface Judgement {
  /** The names of the members that do not serve a linearizable read. */
  readonly failingMembers: readonly string[];
  readonly canUseKubectl: boolean;
  readonly hasRunningPod: boolean;
}

export const isWorking = ({ failingMembers, canUseKubectl, hasRunningPod }: Judgement): boolean =>
  failingMembers.length === 0 && canUseKubectl && hasRunningPod;

export function describeJudgement({ failingMembers, canUseKubectl, hasRunningPod }: Judgement): string {
  const etcdctl = failingMembers.length === 0 ? '✔' : `✖ (${failingMembers.join(', ')})`;
  return `etcdctl ${etcdctl}  kubectl ${canUseKubectl ? '✔' : '✖'}  new pod ${hasRunningPod ? '✔' : '✖'}`;
}

export const etcdctl =
  'sudo /opt/judge/etcdctl --cacert /opt/judge/ca.crt --cert /opt/judge/client.crt --key /opt/judge/client.key';
const kubectl = 'timeout 10 kubectl';
/** Each check opens several ssh sessions, which would slow down the host that it waits for. */
const pollMs = 2_500;

export interface JudgeOptions {
  /** Runs each pod on the administrator's host, so that the scheduler's choice cannot change a result. */
  readonly isPinned?: boolean;
  /** A pod counts as soon as it has a node. The lab has no registry, so no pod starts under AlwaysPullImages. */
  readonly acceptsScheduled?: boolean;
}

export class Judge {
  readonly #hosts: readonly RealHost[];
  readonly #options: JudgeOptions;
  #deploymentCount = 0;

  /** Copies the API server's client certificate for etcd, so that a fault in the original does not look like a failing member. */
  static async prepare(hosts: readonly RealHost[], options: JudgeOptions = {}): Promise<Judge> {
    for (const host of hosts) {
      await host.runAsRoot(`${defineFlag}
        cp $(flag etcd-cafile) /opt/judge/ca.crt
        cp $(flag etcd-certfile) /opt/judge/client.crt
        cp $(flag etcd-keyfile) /opt/judge/client.key`);
    }
    return new Judge(hosts, options);
  }

  private constructor(hosts: readonly RealHost[], options: JudgeOptions) {
    this.#hosts = hosts;
    this.#options = options;
  }

  /**
   * Checks with a new Deployment until the result is enough or the time is up, and returns the last result.
   * @param desk the host on which the administrator runs kubectl
   */
  async check(desk: RealHost, timeoutMs: number, isEnough = isWorking): Promise<Judgement> {
    this.#deploymentCount += 1;
    const endMs = performance.now() + timeoutMs;
    for (;;) {
      const judgement = await this.checkAgain(desk);
      if (isEnough(judgement) || performance.now() > endMs) {
        return judgement;
      }
      await pause(pollMs);
    }
  }

  /** Checks once, with the Deployment of the last check. */
  async checkAgain(desk: RealHost): Promise<Judgement> {
    const name = `judge-${this.#deploymentCount}`;
    const definition = `${kubectl} create deployment ${name} --image localhost/app:1.0`;
    const pin = `s/^      containers:/      nodeSelector: {kubernetes.io\\/hostname: ${desk.name}}\\n&/`;
    // The oldest kubectl of the labs does not know --dry-run=client.
    const create = this.#options.isPinned
      ? `${definition} --dry-run -o yaml | sed '${pin}' | ${kubectl} create -f -`
      : definition;
    const read = this.#options.acceptsScheduled
      ? `${kubectl} get pods -l app=${name} --field-selector spec.nodeName!= -o name | grep -q . && printf 1`
      : `${kubectl} get deployment ${name} -o 'jsonpath={.status.readyReplicas}'`;
    const [nodes, deployment, ...reads] = await Promise.all([
      desk.ssh(`${kubectl} get nodes`),
      desk.ssh(`${read} || ${create}`),
      ...this.#hosts.map((host) =>
        host.isUp
          ? host.ssh(`${etcdctl} --endpoints https://${host.presentAddress}:2379 get judge`)
          : undefined,
      ),
    ]);
    return {
      failingMembers: this.#hosts.filter((_, index) => reads[index]?.code !== 0).map((host) => host.name),
      canUseKubectl: nodes.code === 0,
      hasRunningPod: deployment.stdout === '1',
    };
  }

  /** Rejects if the cluster does not work in time. */
  async waitUntilWorking(desk: RealHost): Promise<void> {
    this.#deploymentCount += 1;
    const attempt = async () => {
      const judgement = await this.checkAgain(desk);
      assert.ok(isWorking(judgement), describeJudgement(judgement));
    };
    await eventuallySucceeds('the cluster works', attempt, hostTimeoutScale);
  }
}
