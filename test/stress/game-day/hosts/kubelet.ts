/** A stand-in for the kubelet and `crictl`. It runs etcd's static pod, and those that `addPod` names. */

import { waitUntil } from '../limits.js';
import type { Host } from './host.js';
import { PodWorker } from './pod-worker.js';
import { manifestDirectory } from './static-pod.js';
import { type Supervisor, succeed, type ToolResult } from './supervisor.js';

const parkedManifest = '/etc/kubernetes/etcd.yaml.stopped';

export class Kubelet extends PodWorker implements Supervisor {
  readonly retriesForever = true;
  readonly #host: Host;
  readonly #pods: PodWorker[] = [this];

  constructor(host: Host) {
    super(host, 'etcd');
    this.#host = host;
  }

  /** The host must have the pod's image. */
  addPod(name: string): PodWorker {
    const pod = new PodWorker(this.#host, name);
    this.#pods.push(pod);
    return pod;
  }

  /** Puts a parked manifest back. */
  async start(): Promise<void> {
    const path = `${manifestDirectory}/etcd.yaml`;
    await this.#host.run(`[ -e ${path} ] || mv ${parkedManifest} ${path}`);
    this.boot();
  }

  async stop(): Promise<void> {
    await this.#host.run(`mv ${manifestDirectory}/etcd.yaml ${parkedManifest}`);
    await waitUntil(60_000, () => !this.isRunning);
  }

  async runTool(tool: string, args: readonly string[]): Promise<ToolResult | undefined> {
    const line = [tool, ...args].join(' ');
    if (/^systemctl (?:re)?start kubelet/u.test(line)) {
      for (const pod of this.#pods) {
        pod.boot();
      }
      return succeed();
    }
    const named = this.#pods.filter(({ containerId }) => args.includes(containerId));
    if (line.startsWith('crictl stop') && named.length > 0) {
      await Promise.all(named.map((pod) => pod.process?.stop()));
      return succeed(named.map(({ containerId }) => `${containerId}\n`).join(''));
    }
    return line.startsWith('crictl ps') ? succeed(this.#listContainers(line, args)) : undefined;
  }

  #listContainers(line: string, args: readonly string[]): string {
    const pattern = new RegExp(/--name[ =](\S+)/u.exec(line)?.[1] ?? '', 'u');
    const listed = this.#pods.filter(
      (pod) => pattern.test(pod.name) && (pod.isRunning || (args.includes('-a') && pod.hasManifest)),
    );
    const rows = args.includes('-q')
      ? listed.map(({ containerId }) => containerId)
      : [
          'CONTAINER       STATE     NAME',
          ...listed.map(
            (pod) => `${pod.containerId}   ${pod.isRunning ? 'Running' : 'Exited '}   ${pod.name}`,
          ),
        ];
    return rows.map((row) => `${row}\n`).join('');
  }
}
