import { performance } from 'node:perf_hooks';
import { compareVersions } from '../../../node-core/shared/etcd-version.js';
import type { CallOptions } from './api.js';
import type { ClientEnvironment } from './environment.js';

/**
 * A member needs well under a millisecond to find one key or none. Costly reads vary widely, so after a slow read only
 * a much faster read counts as fast.
 */
const slowRead = { first: { roundTrips: 2, extraMs: 15 }, next: { roundTrips: 1.25, extraMs: 6 } } as const;
/** A few slow reads prove nothing, and a few fast reads do not end a costly time. */
const score = { first: 3, slow: 1, fast: -2, proven: 6, max: 10 } as const;
/** A buffer is slow to copy with about 100,000 keys. In a smaller database, slow reads have another cause, such as a busy host. */
const databaseBytesMin = 10_000_000;
/** A read that hangs must not hold up the others for its whole timeout. */
const waitMaxMs = 3_000;
/**
 * A write takes etcd's lock several times. Without a rest between two reads, it would wait for both. The slowest reads
 * meet a garbage collection of etcd, which the next read should not meet too.
 */
const rest = { provenMinMs: 100, maxMs: 500, perReadMs: 3 } as const;

/** Both times are monotonic, because a step of the wall clock would look like a slow read. */
interface ReadClock {
  nowMs(): number;
  /** The time that the event loop has spent waiting so far. */
  idleMs(): number;
}

const processClock: ReadClock = {
  nowMs: () => performance.now(),
  idleMs: () => performance.nodeTiming.idleTime,
};

/**
 * Sends serializable reads one at a time while every read is costly for etcd 3.4. That version copies its write buffer
 * for each read, and writes wait for all copies (etcd: mvcc/backend/tx_buffer.go). After a mass deletion, the buffer
 * keeps its size for as long as writes continue.
 */
export class ReadQueue {
  readonly #environment: Pick<ClientEnvironment, 'after'>;
  readonly #clock: ReadClock;
  readonly #listeners: (() => void)[] = [];
  #isProven = false;
  #hasSeenLargeDatabase = false;
  #roundTripMs = Number.POSITIVE_INFINITY;
  /** The evidence for costly reads, from the reads that found at most one key. */
  #score = 0;
  /** Resolves when all queued reads and their rests have ended. */
  #tail: Promise<void> = Promise.resolve();

  constructor(environment: Pick<ClientEnvironment, 'after'>, clock = processClock) {
    this.#clock = clock;
    this.#environment = environment;
  }

  /** True from the proof until the queue ends. */
  get areReadsCostly(): boolean {
    return this.#isProven;
  }

  onCostChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Takes the size of a member's database file, which a compaction does not reduce. */
  noteDatabaseSize(bytes: number): void {
    this.#hasSeenLargeDatabase ||= bytes >= databaseBytesMin;
    this.#setScore(this.#score);
  }

  /** Times a request that reads no key, so that a slow link is not taken for costly reads. */
  async timeRoundTrip<Response>(send: () => Promise<Response>): Promise<Response> {
    const startMs = this.#clock.nowMs();
    const response = await send();
    this.#roundTripMs = Math.min(this.#roundTripMs, this.#clock.nowMs() - startMs);
    return response;
  }

  /**
   * Times a range on a member of this version. A slow read starts the queue. It adds to the proof only if the time was the
   * member's: it was sent alone, needed no peer, and this process was waiting for it.
   */
  async timeRange<Response extends { readonly count: number }>(
    version: string | undefined,
    isSerializable: boolean,
    send: () => Promise<Response>,
  ): Promise<Response> {
    const [startMs, idleMs, isAlone] = [this.#clock.nowMs(), this.#clock.idleMs(), this.#score > 0];
    const response = await send();
    if (response.count <= 1) {
      const copiesBuffer = version !== undefined && compareVersions(version, '3.5') < 0;
      const { roundTrips, extraMs } = slowRead[this.#score === 0 ? 'first' : 'next'];
      const limitMs = roundTrips * this.#roundTripMs + extraMs;
      const isProof = isAlone && isSerializable && this.#clock.idleMs() - idleMs > limitMs;
      const raised = Math.max(score.first, this.#score + (isProof ? score.slow : 0));
      const next = this.#clock.nowMs() - startMs > limitMs ? raised : this.#score + score.fast;
      this.#setScore(copiesBuffer ? Math.max(0, Math.min(score.max, next)) : 0);
    }
    return response;
  }

  #setScore(value: number): void {
    const wasProven = this.#isProven;
    this.#score = value;
    this.#isProven = wasProven ? value > 0 : value >= score.proven && this.#hasSeenLargeDatabase;
    for (const listener of wasProven === this.#isProven ? [] : this.#listeners) {
      listener();
    }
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
    if (this.#score === 0 || signal?.aborted === true) {
      return read();
    }
    let startMs = 0;
    const send = (): Promise<Response> => {
      startMs = this.#clock.nowMs();
      return read();
    };
    const reading = isSerializable && endpoint === undefined ? this.#awaitTurn(signal).then(send) : send();
    const restAfter = () => this.#rest(this.#clock.nowMs() - startMs);
    this.#tail = Promise.all([this.#tail, reading.then(restAfter, restAfter)]).then(() => undefined);
    return reading;
  }

  #rest(readMs: number): Promise<void> {
    const minMs = this.areReadsCostly ? rest.provenMinMs : 0;
    const restMs = Math.min(rest.maxMs, Math.max(minMs, rest.perReadMs * readMs));
    return new Promise((resolve) => this.#environment.after(this.#score === 0 ? 0 : restMs, resolve));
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
