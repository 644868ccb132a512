import { safeText } from '../../base/text/safe-text.js';
import { EtcdError, isTransient } from '../../etcd/client/errors.js';
import { findDropReason } from '../plans/same-cluster.js';

export interface RetrierPorts {
  nowMs(): number;
  pause(ms: number): Promise<void>;
  /** Called with the reason before the first retry of a call. */
  readonly onWait: (reason: string) => Promise<void>;
  readonly stop: AbortSignal;
}

const retryDelayMs = 1_000;
const giveUpMs = 10 * 60_000;
/** After control-C the operator waits. */
const giveUpStoppedMs = 10_000;

/** Retries calls while a cluster does not respond. A copy runs for hours, and both clusters have elections. */
export class Retrier {
  readonly #ports: RetrierPorts;

  constructor(ports: RetrierPorts) {
    this.#ports = ports;
  }

  /** @param call must be idempotent: it is retried after an unknown outcome */
  async call<T>(call: () => Promise<T>): Promise<T> {
    const { nowMs, pause, onWait, stop } = this.#ports;
    const startMs = nowMs();
    let isRetry = false;
    for (;;) {
      try {
        return await call();
      } catch (error) {
        const canRetry = error instanceof EtcdError && isTransient(error);
        if (!canRetry || nowMs() - startMs > (stop.aborted ? giveUpStoppedMs : giveUpMs)) {
          throw error;
        }
        if (!isRetry) {
          isRetry = true;
          await onWait(safeText(error.message));
        }
        await pause(retryDelayMs);
        if (findDropReason(stop) !== undefined) {
          throw error;
        }
      }
    }
  }
}
