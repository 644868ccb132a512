/** A stand-in for the kubelet and `crictl`. It runs etcd's static pod, and no other. */

import { setTimeout as pause } from 'node:timers/promises';
import { waitUntil } from '../limits.js';
import { EtcdProcess, failingProgram } from './etcd-process.js';
import type { Host } from './host.js';
import { openPodLog } from './pod-log.js';
import { buildContainerCommand, findManifest, type Manifest, manifestDirectory } from './static-pod.js';
import { type Supervisor, succeed, type ToolResult } from './supervisor.js';

const syncMs = 100;
/** The container outlives its manifest by this time, so that the next typed command may find etcd running. */
const stopDelayMs = 700;
/** The kubelet's back-off goes from 10 s to 5 min. */
const backOff = { firstMs: 500, longestMs: 4_000 };
const containerId = 'e7cd0c0ffee00';

export class Kubelet implements Supervisor {
  process: EtcdProcess | undefined;
  output = '';
  readonly retriesForever = true;
  willFailOnce = false;
  readonly #host: Host;
  #manifest: Manifest | undefined;
  #launched: Manifest | undefined;
  #backOffMs = backOff.firstMs;
  #nextStartMs = Number.POSITIVE_INFINITY;

  constructor(host: Host) {
    this.#host = host;
    this.#manifest = findManifest(host);
    void this.#syncForever();
  }

  get isRestarting(): boolean {
    return this.#isRunning() && findManifest(this.#host)?.changedMs !== this.#launched?.changedMs;
  }

  boot(): void {
    this.#backOffMs = backOff.firstMs;
    this.#nextStartMs = 0;
  }

  async stop(): Promise<void> {
    await this.#host.run(`mv ${manifestDirectory}/etcd.yaml /etc/kubernetes/etcd.yaml.stopped`);
    await waitUntil(60_000, () => !this.#isRunning());
  }

  /** The pod is left in its longest back-off. `boot`, a change of the manifest or a restart of the kubelet ends it. */
  async crash(): Promise<void> {
    this.#nextStartMs = Number.POSITIVE_INFINITY;
    await this.process?.kill();
  }

  #isRunning(): boolean {
    return this.process?.hasExited === false;
  }

  async #syncForever(): Promise<never> {
    for (;;) {
      const manifest = findManifest(this.#host);
      if (manifest?.changedMs !== this.#manifest?.changedMs) {
        this.#manifest = manifest;
        this.boot();
        if (this.#isRunning()) {
          await pause(stopDelayMs);
          await this.process?.stop();
        }
      } else if (manifest !== undefined && !this.#isRunning() && performance.now() >= this.#nextStartMs) {
        this.#launch(manifest);
      }
      await pause(syncMs);
    }
  }

  #launch(manifest: Manifest): void {
    this.#launched = manifest;
    const log = openPodLog(this.#host, manifest);
    this.process = new EtcdProcess(this.#host, {
      program: this.willFailOnce ? failingProgram : buildContainerCommand(manifest),
      variables: [],
      onLine: (line, stream) => {
        this.output += `${line}\n`;
        log(line, stream);
      },
    });
    this.willFailOnce = false;
    void this.process.exit.then(() => {
      this.#nextStartMs = Math.max(this.#nextStartMs, performance.now() + this.#backOffMs);
      this.#backOffMs = Math.min(backOff.longestMs, this.#backOffMs * 2);
    });
  }

  async runTool(tool: string, args: readonly string[]): Promise<ToolResult | undefined> {
    const line = [tool, ...args].join(' ');
    if (/^systemctl (?:re)?start kubelet/u.test(line)) {
      this.boot();
      return succeed();
    }
    if (line.startsWith('crictl stop') && args.includes(containerId)) {
      await this.process?.stop();
      return succeed(`${containerId}\n`);
    }
    if (!line.startsWith('crictl ps')) {
      return undefined;
    }
    const isListed = this.#isRunning() || (args.includes('-a') && this.#manifest !== undefined);
    const row = args.includes('-q') ? '' : `   ${this.#isRunning() ? 'Running' : 'Exited '}   etcd`;
    const header = args.includes('-q') ? '' : 'CONTAINER       STATE     NAME\n';
    return succeed(`${header}${isListed ? `${containerId}${row}\n` : ''}`);
  }
}
