import { compareVersions } from '../../../node-core/shared/etcd-version.js';
import type { CallOptions } from './api.js';
import type { ClientEnvironment } from './environment.js';

/** A member needs well under a millisecond to find one key or none. */
const slowReadMs = 15;
/** A read that hangs must not hold up the others for its whole timeout. */
const waitMaxMs = 3_000;
/** A write takes etcd's lock several times. Without a rest between two reads, it would wait for both. */
const restMs = 50;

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
  /** Resolves when all queued reads and their rests have ended. */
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

  /**
   * Runs a read in its turn. A probe of one member and a linearizable read never wait, because triage judges their
   * time. The other reads wait for them too.
   */
  run<Response>(
    isSerializable: boolean,
    { endpoint, signal }: CallOptions,
    read: () => Promise<Response>,
  ): Promise<Response> {
    if (this.#smallReadMs <= 2 * this.#roundTripMs + slowReadMs) {
      return read();
    }
    const reading = isSerializable && endpoint === undefined ? this.#awaitTurn(signal).then(read) : read();
    this.#tail = Promise.allSettled([this.#tail, reading]).then(
      () => new Promise<void>((resolve) => this.#environment.after(restMs, resolve)),
    );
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
