import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import { ChangeTimes } from '../../../keyspace/history/change-times.js';
import { type HistoryStep, KeyHistory } from '../../../keyspace/history/key-history.js';
import { revisionOf } from '../../../keyspace/history/step-revision.js';
import { BypassCheck } from '../../../keyspace/history/timeline/bypass-check.js';
import { Budget, type BudgetRates } from '../../../keyspace/tree/budget.js';
import { changesSpec, describeRevision, type StepPair } from '../../../keyspace/values/describe-revision.js';
import { isLarge } from '../../../keyspace/values/document.js';
import { compareMasked } from '../../../keyspace/watch/describe-change.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../../kubernetes/encryption/decrypting-client.js';
import { getSessionPast } from '../../effects/past.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import type { HistoryEvent } from '../history.js';

/** Fast enough for a user who steps through a history. */
const rates: BudgetRates = { requestsPerSecond: 50, keysPerSecond: 50_000, savedSeconds: 2 };

/** The maximum number of revisions of a history that are kept, and their size. */
const stepsMax = 200;
const bytesMax = 32_000_000;
/** One read for each revision, and some to find the oldest revision and earlier lives of the key. */
const requestsMax = 500;

/** Reads the history of a key, newest revision first, and reports each revision. */
export class HistoryRun {
  readonly #services: Services;
  readonly #dispatch: (event: HistoryEvent) => void;
  readonly #describes: boolean;
  readonly #end = new AbortController();

  constructor(services: Services, dispatch: (event: HistoryEvent) => void, describes: boolean) {
    this.#describes = describes;
    this.#services = services;
    this.#dispatch = dispatch;
  }

  stop(): void {
    this.#end.abort();
  }

  /** Reads backwards from `revision`, or from the present. */
  async read(key: ByteString, revision?: number): Promise<void> {
    const { signal } = this.#end;
    try {
      await this.#read(key, revision, signal);
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      this.#dispatch({ type: 'history-failed', reason: explainError(error) });
    }
  }

  #describe(key: ByteString, pair: StepPair | undefined): void {
    if (!this.#describes || pair === undefined || this.#end.signal.aborted) {
      return;
    }
    const { step, older } = pair;
    // Key presses would wait for the comparison of large values.
    const isSlow =
      step.kind === 'written' &&
      older?.kind === 'written' &&
      [step, older].some(({ kv }) => isLarge(kv.value));
    this.#dispatch({
      type: 'history-described',
      revision: revisionOf(step),
      change: isSlow
        ? 'a large value: ⏎ compares it'
        : describeRevision(key, pair, false, (before, after) => compareMasked({ key, before, after })),
      isSpec: !isSlow && changesSpec(pair),
    });
  }

  async #read(key: ByteString, revision: number | undefined, signal: AbortSignal): Promise<void> {
    const session = getSessionPast(this.#services);
    const pastClient = session.createClient();
    const client = createDecryptingClient(pastClient, this.#services.openKeyring);
    const clock = { nowMs: () => this.#services.nowMs(), sleep: createSleep(this.#services) };
    const times = new ChangeTimes({
      stored: createDecryptingClient(pastClient.past.storedClient, this.#services.openKeyring),
      client,
      past: pastClient.past,
      roots: likelyRoots(this.#services.registryRoot),
      signal,
    });
    let [oldest, newest] = [1, 0];
    const history = new KeyHistory(
      { key, revision, requestsMax, expectedSteps: stepsMax },
      {
        range: (request, options) => client.kv.range(request, options),
        batch: new RangeBatch(client.kv),
        past: pastClient.past,
        budget: new Budget(rates, clock),
        nowMs: clock.nowMs,
      },
    );
    let newer: HistoryStep | undefined;
    for (let steps = 0; steps < stepsMax && history.cost.bytes < bytesMax; steps += 1) {
      const step = await history.next(signal);
      if (signal.aborted) {
        return;
      }
      if (step === undefined) {
        break;
      }
      this.#describe(key, newer && { step: newer, older: step, end: undefined });
      newer = step;
      oldest = revisionOf(step);
      newest ||= oldest;
      this.#dispatch({ type: 'history-read', step });
      const writtenAfterMs = await times.dateStep(step);
      if (writtenAfterMs !== undefined && !signal.aborted) {
        this.#dispatch({ type: 'history-dated', revision: oldest, writtenAfterMs });
      }
    }
    this.#describe(key, newer && { step: newer, older: undefined, end: history.end });
    const bypassUsers = await new BypassCheck(pastClient.past, signal).findUsers(key, {
      fromRevision: oldest,
      toRevision: newest,
    });
    const origin = await session.findOrigin(pastClient);
    if (!signal.aborted) {
      this.#dispatch({ type: 'history-ended', end: history.end ?? { kind: 'full' }, origin, bypassUsers });
    }
  }
}
