import { compareVersions } from '../../../node-core/shared/etcd-version.js';
import type { CallOptions } from './api.js';
import type { ClientEnvironment } from './environment.js';

/** A member needs well under a millisecond to find one key or none. */
const slowReadMs = 15;
/** A read that hangs must not hold up the others for its whole timeout. */
const waitMaxMs = 2_000;

/**
 * Sends serializable reads one at a time while every read is costly for etcd 3.4. That version copies its write buffer
 * for each read, and writes wait for all copies (etcd: mvcc/backend/tx_buffer.go). After a mass deletion, the buffer
 * keeps its size for as long as writes continue.
 */
export class ReadQueue {
  readonly #environment: ClientEnvironment;
  #roundTripMs = Number.POSITIVE_INFINITY;
  /** The duration of the last read that found at most one key, or 0 if a later version of etcd served it. */
  #smallReadMs = 0;
  /** Resolves when all queued reads have ended. */
  #tail: Promise<unknown> = Promise.resolve();

  constructor(environment: ClientEnvironment) {
    this.#environment = environment;
  }

  /** Times a request that reads no key, so that a slow link is not taken for costly reads. */
  async timeRoundTrip<Response>(send: () => Promise<Response>): Promise<Response> {
    const startMs = this.#environment.nowMs();
    const response = await send();
    this.#roundTripMs = Math.min(this.#roundTripMs, this.#environment.nowMs() - startMs);
    return response;
  }

  /** Times a range on a member of this version. */
  async timeRange<Response extends { readonly count: number }>(
    version: string | undefined,
    send: () => Promise<Response>,
  ): Promise<Response> {
    const startMs = this.#environment.nowMs();
    const response = await send();
    if (response.count <= 1) {
      const copiesBuffer = version !== undefined && compareVersions(version, '3.5') < 0;
      this.#smallReadMs = copiesBuffer ? this.#environment.nowMs() - startMs : 0;
    }
    return response;
  }

  /** Runs a read in its turn. The probe of one member never waits, because its time is a measurement. */
  run<Response>({ endpoint, signal }: CallOptions, read: () => Promise<Response>): Promise<Response> {
    if (endpoint !== undefined || this.#smallReadMs <= 2 * this.#roundTripMs + slowReadMs) {
      return read();
    }
    const reading = this.#awaitTurn(signal).then(read);
    this.#tail = Promise.allSettled([this.#tail, reading]).then(() => undefined);
    return reading;
  }

  #awaitTurn(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        stopTimer();
        signal?.removeEventListener('abort', end);
        resolve();
      };
      const stopTimer = this.#environment.after(waitMaxMs, end);
      signal?.addEventListener('abort', end);
      void this.#tail.then(end);
    });
  }
}
