import type { KvApi } from '../../etcd/client/api.js';
import { perSession } from './per-session.js';
import type { Services } from './services.js';
import { createSleep } from './sleep.js';

const yieldMs = 1_000;

/** Sends the hundreds of reads that nobody has asked for, such as the surveys after the start. */
class BackgroundReads implements Pick<KvApi, 'range' | 'txn'> {
  readonly #services: Services;
  #pause: Promise<void> | undefined;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Leaves the CPU to the first screen of the past. Only the first call does, because a survey has a deadline. */
  yieldOnce(): void {
    this.#pause ??= createSleep(this.#services)(yieldMs, this.#services.signal).catch(() => undefined);
  }

  readonly range: KvApi['range'] = async (request, options) => {
    await this.#pause;
    return this.#services.client.kv.range(request, options);
  };

  readonly txn: KvApi['txn'] = async (request, options) => {
    await this.#pause;
    return this.#services.client.kv.txn(request, options);
  };
}

export const getBackgroundReads = perSession((services) => new BackgroundReads(services));
