/** The part of the kubelet's stand-in that keeps one static pod running. It makes no probes. */

import { createHash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from './host.js';
import { openPodLog } from './pod-log.js';
import { failingProgram, ServerProcess } from './server-process.js';
import { buildContainerCommand, findManifest, type Manifest } from './static-pod.js';

const syncMs = 100;
/** The container outlives its manifest by this time, so that the next typed command may find it running. */
const stopDelayMs = 700;
/** The kubelet's back-off goes from 10 s to 5 min. */
const backOff = { firstMs: 500, longestMs: 4_000 };

export class PodWorker {
  readonly name: string;
  readonly containerId: string;
  process: ServerProcess | undefined;
  /** The output of all runs. */
  output = '';
  /** Makes the next start fail. */
  willFailOnce = false;
  readonly #host: Host;
  #manifest: Manifest | undefined;
  #launched: Manifest | undefined;
  #backOffMs = backOff.firstMs;
  #nextStartMs = Number.POSITIVE_INFINITY;

  constructor(host: Host, name: string) {
    this.name = name;
    this.containerId = createHash('md5').update(name).digest('hex').slice(0, 13);
    this.#host = host;
    this.#manifest = findManifest(host, name);
    void this.#syncForever();
  }

  get hasManifest(): boolean {
    return this.#manifest !== undefined;
  }

  get isRunning(): boolean {
    return this.process?.hasExited === false;
  }

  /** True while the container of an outdated manifest runs. */
  get isRestarting(): boolean {
    return this.isRunning && findManifest(this.#host, this.name)?.changedMs !== this.#launched?.changedMs;
  }

  boot(): void {
    this.#backOffMs = backOff.firstMs;
    this.#nextStartMs = 0;
  }

  endBackOff(): boolean {
    const isDue =
      !this.isRunning &&
      Number.isFinite(this.#nextStartMs) &&
      findManifest(this.#host, this.name) !== undefined;
    if (isDue) {
      this.#nextStartMs = 0;
    }
    return isDue;
  }

  /** The pod is left in its longest back-off. `boot` or a change of the manifest ends it. */
  async crash(): Promise<void> {
    this.#nextStartMs = Number.POSITIVE_INFINITY;
    await this.process?.kill();
  }

  async #syncForever(): Promise<never> {
    for (;;) {
      const manifest = findManifest(this.#host, this.name);
      if (manifest?.changedMs !== this.#manifest?.changedMs) {
        this.#manifest = manifest;
        this.boot();
        if (this.isRunning) {
          await pause(stopDelayMs);
          await this.process?.stop();
        }
      } else if (manifest !== undefined && !this.isRunning && performance.now() >= this.#nextStartMs) {
        this.#launch(manifest);
      }
      await pause(syncMs);
    }
  }

  #launch(manifest: Manifest): void {
    this.#launched = manifest;
    const log = openPodLog(this.#host, manifest);
    this.process = new ServerProcess(this.#host, {
      program: this.willFailOnce ? failingProgram : buildContainerCommand(manifest),
      variables: (manifest.pod.spec.containers[0].env ?? []).map(
        ({ name, value = '' }) => `${name}=${value}`,
      ),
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
}
