import { setImmediate as nextTurn } from 'node:timers/promises';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { searchRegistry } from '../../../keyspace/search/find-registry.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import { TailFollower } from '../../../kubernetes/tail/follow.js';
import { TailSelection } from '../../../kubernetes/tail/selection.js';
import { pacePictures, TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import { Ticker } from '../../effects/ticker.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { TailEvent } from '../tail.js';
import { CrashLogs } from './crash-logs.js';

/** Shortest time between two pictures, in milliseconds. Lines that change faster cannot be read. */
const pictureMs = 250;

/** A pod can become overdue without any change, so a picture is made at least this often. */
const quietMs = 15_000;

/** Follows the pods of one namespace, or of all, and sends pictures of them while they are shown. */
export class TailRun {
  readonly namespace: string | undefined;
  hasFailed = false;
  hasLogLines = false;
  readonly #crashLogs: CrashLogs;
  readonly #services: Services;
  readonly #dispatch: (event: TailEvent) => void;
  readonly #stopped = new AbortController();
  readonly #ticker: Ticker;
  readonly #selection = new TailSelection([{ kind: 'Pod' }]);
  #follower: TailFollower | undefined;
  #isShown = false;
  #cancelClock: () => void = () => {};

  constructor(services: Services, namespace: string | undefined, dispatch: (event: TailEvent) => void) {
    this.namespace = namespace;
    this.#services = services;
    this.#dispatch = dispatch;
    this.#ticker = new Ticker(services, pictureMs, () => this.#sendPicture());
    this.#crashLogs = new CrashLogs(services.environment, () => this.#ticker.schedule());
    const signal = AbortSignal.any([this.#stopped.signal, services.signal]);
    this.#follow(signal).catch((error: unknown) => {
      this.hasFailed = true;
      this.setShown(false);
      if (!signal.aborted) {
        dispatch({ type: 'tail-failed', problem: explainError(error) });
      }
    });
  }

  setShown(isShown: boolean): void {
    this.#isShown = isShown;
    this.#ticker.schedule();
  }

  stop(): void {
    this.setShown(false);
    this.#stopped.abort();
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const services = this.#services;
    const place = { likelyRoot: services.registryRoot, signal };
    const root = await searchRegistry(services.client, getListingPorts(services), place);
    if (root === undefined) {
      throw new ExpectedError(
        'No Kubernetes objects were found in this etcd. Press w for the list of changes.',
      );
    }
    this.#follower = new TailFollower({
      source: new EtcdObjects(getDecryptingClient(services), root),
      namespace: this.namespace,
      signal,
      nowMs: () => services.nowMs(),
      sleep: (delayMs) => (delayMs === 0 ? nextTurn() : createSleep(services)(delayMs, signal)),
      onChange: () => this.#ticker.schedule(),
    });
    await this.#follower.run();
  }

  #sendPicture(): void {
    this.#cancelClock();
    if (!this.#isShown || this.#follower === undefined || this.#services.signal.aborted) {
      return;
    }
    const startMs = this.#services.nowMs();
    const nowMs = this.#services.dataTimeMs?.() ?? startMs;
    const picture = new TailPicture(
      this.#follower,
      this.#selection,
      nowMs,
      this.hasLogLines ? this.#crashLogs.lines : undefined,
    );
    if (this.hasLogLines) {
      void this.#crashLogs.update(picture.views ?? []);
    }
    this.#cancelClock = this.#services.after(picture.hasClock ? 1_000 : quietMs, () =>
      this.#ticker.schedule(),
    );
    this.#dispatch({ type: 'tail-ticked', picture });
    this.#ticker.intervalMs = pacePictures(pictureMs, this.#services.nowMs() - startMs);
  }
}
