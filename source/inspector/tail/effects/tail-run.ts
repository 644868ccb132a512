import { setImmediate as nextTurn } from 'node:timers/promises';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { prefixEnd } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { secondMs } from '../../../base/text/quantities.js';
import { searchRegistry } from '../../../keyspace/search/find-registry.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import { TailFollower } from '../../../kubernetes/tail/follow.js';
import { TailSelection } from '../../../kubernetes/tail/selection.js';
import {
  pacePictures,
  surveyModel,
  TailPicture,
  type TailSheet,
} from '../../../kubernetes/tail/tail-picture.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { joinFeed } from '../../effects/join-feed.js';
import { runInTurns } from '../../effects/run-in-turns.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { createSleep } from '../../effects/sleep.js';
import { Ticker } from '../../effects/ticker.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { LayoutRequest, TailEvent } from '../state.js';
import { CrashLogs } from './crash-logs.js';

/** Shortest time between two pictures, in milliseconds. Lines that change faster cannot be read. */
const pictureMs = 250;

/** Pictures of a part of the pods are rare, because they delay the read. */
const partialPictureMs = 1_500;

/** A pod can become overdue without any change, so a picture is made at least this often. */
const quietMs = 15_000;

/** Follows the pods of some namespaces, or of all, and sends pictures of them while they are shown. */
export class TailRun {
  readonly namespaces: readonly string[];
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
  #request: LayoutRequest | undefined;
  #isDrawing = false;
  /** True if the ticker has asked for a picture while another was being made. */
  #isOverdue = false;
  #isPartial = false;
  #cancelClock: () => void = () => {};

  constructor(services: Services, namespaces: readonly string[], dispatch: (event: TailEvent) => void) {
    this.namespaces = namespaces;
    this.#services = services;
    this.#dispatch = dispatch;
    this.#ticker = new Ticker(services, pictureMs, () => void this.#tick());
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

  /** Sends a new layout of the picture, unless another request comes first. */
  async layOut(request: LayoutRequest, picture: TailPicture | undefined): Promise<void> {
    this.#request = request;
    const layout = picture?.isLarge === true ? await this.#layOutInTurns(picture, request) : undefined;
    if (picture !== undefined && layout !== undefined) {
      this.#dispatch({ type: 'tail-laid-out', picture, layout });
    }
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
        'No Kubernetes objects were found in this etcd. Press 3 to watch the changes of its keys.',
      );
    }
    changeFeed(services).requestSpan({ from: root, to: prefixEnd(root) });
    const client = getDecryptingClient(services);
    this.#follower = new TailFollower({
      source: new EtcdObjects(
        {
          kv: client.kv,
          watch: joinFeed(client, changeFeed(services)),
          onDiscontinuity: (listener) => client.onDiscontinuity(listener),
        },
        root,
      ),
      namespaces: this.namespaces,
      signal,
      nowMs: () => services.nowMs(),
      sleep: (delayMs) => (delayMs === 0 ? nextTurn() : createSleep(services)(delayMs, signal)),
      onChange: () => this.#noteChange(),
    });
    await this.#follower.run();
  }

  /** The complete picture does not wait for the interval of the partial ones. */
  #noteChange(): void {
    if (this.#isPartial && this.#follower?.model !== undefined) {
      this.#isPartial = false;
      this.#ticker.runNow();
    } else if (sharedTicks(this.#services).isIdle) {
      sharedTicks(this.#services).schedule(this.#schedulePicture);
    } else {
      this.#schedulePicture();
    }
  }

  readonly #schedulePicture = (): void => this.#ticker.schedule();

  get #isWanted(): boolean {
    return this.#isShown && !this.#services.signal.aborted;
  }

  async #tick(): Promise<void> {
    this.#isOverdue = this.#isDrawing;
    if (this.#isDrawing) {
      return;
    }
    this.#cancelClock();
    if (!this.#isWanted || this.#follower === undefined) {
      return;
    }
    this.#isDrawing = true;
    await this.#sendPicture(this.#follower);
    this.#isDrawing = false;
    if (this.#isOverdue) {
      this.#ticker.schedule();
    }
  }

  async #sendPicture(follower: TailFollower): Promise<void> {
    const startMs = this.#services.nowMs();
    const nowMs = this.#services.dataTimeMs?.() ?? startMs;
    const { partialModel, model = partialModel, stream, cost, rereads, historyGaps } = follower;
    this.#isPartial = partialModel !== undefined;
    const survey =
      model && (await follower.hold(() => runInTurns(surveyModel(model, this.#selection, nowMs))));
    const logLines = this.hasLogLines ? this.#crashLogs.lines : undefined;
    const picture = new TailPicture(
      { model, stream, cost, rereads, historyGaps },
      this.#selection,
      nowMs,
      logLines,
      survey,
    );
    let layout: TailSheet | undefined;
    while (picture.isLarge && layout === undefined && this.#request !== undefined && this.#isWanted) {
      layout = await this.#layOutInTurns(picture, this.#request);
    }
    if (!this.#isWanted) {
      return;
    }
    if (this.hasLogLines) {
      void this.#crashLogs.update(picture.views ?? []);
    }
    this.#waitForClock(picture.hasClock ? secondMs : quietMs, startMs);
    this.#dispatch({ type: 'tail-ticked', picture, layout });
    const pacedMs = pacePictures(
      this.#isPartial ? partialPictureMs : pictureMs,
      this.#services.nowMs() - startMs,
    );
    this.#ticker.intervalMs = follower.model !== undefined && partialModel !== undefined ? 0 : pacedMs;
  }

  /** On an idle screen, ages advance as slowly as the clock. A change of a pod does not wait for that. */
  #waitForClock(delayMs: number, drawnMs: number): void {
    const services = this.#services;
    this.#cancelClock = services.after(delayMs, () => {
      const { isIdle, redrawMs } = sharedTicks(services);
      if (isIdle && services.nowMs() - drawnMs < redrawMs) {
        this.#waitForClock(secondMs, drawnMs);
      } else {
        this.#ticker.schedule();
      }
    });
  }

  #layOutInTurns(picture: TailPicture, request: LayoutRequest): Promise<TailSheet | undefined> {
    const steps = picture.layOutInSteps(request.room, request.arrangement);
    return runInTurns(steps, () => request === this.#request && !this.#stopped.signal.aborted);
  }
}
