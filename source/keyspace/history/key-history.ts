import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { type AbsenceFound, AbsenceSearch, middle, type Presence } from './absence-search.js';
import { findLifeEnd } from './log/find-life-end.js';
import { BeyondReachError, UnknownPastError } from './log/past-errors.js';
import { type HistoryPorts, VersionPrefetch } from './version-prefetch.js';

export type HistoryStep =
  | { readonly kind: 'written'; readonly kv: KeyValue }
  | {
      readonly kind: 'deleted';
      readonly revision: number;
      /** The number of revisions after it that were not checked, until the key existed again or until now. */
      readonly unseen: number;
      /** Only the WAL distinguishes the end of a lease from a deletion. */
      readonly isLeaseEnd?: boolean;
    };

/** The reason why a history has no older steps. */
export type HistoryEnd = EndKind & {
  /** A sentence that says why the write-ahead log has nothing older, if it was asked. */
  readonly reason?: string;
};

type EndKind =
  /** Everything before the oldest readable revision is compacted. */
  | { readonly kind: 'compacted'; readonly oldest: number }
  /** The key did not exist before, as far as was checked. `unseen` revisions were not checked. */
  | { readonly kind: 'created'; readonly oldest: number; readonly unseen: number; readonly isLogged?: true }
  /** The WAL does not have the state at `revision`. If `isPresent`, the key existed, with a value from before the WAL. */
  | { readonly kind: 'unknown'; readonly revision: number; readonly isPresent: boolean }
  /** The limit for requests was reached. */
  | { readonly kind: 'stopped'; readonly requests: number };

export interface HistoryCost {
  readonly requests: number;
  /** The size of the values that were read. */
  readonly bytes: number;
  /** Time spent waiting for responses. */
  readonly ms: number;
}

export interface HistoryStart {
  readonly key: ByteString;
  /** The newest revision to read. Defaults to the current revision. */
  readonly revision?: number | undefined;
  /**
   * No further step begins after this number of reads, also if several share a request. One step takes at most about
   * a hundred.
   */
  readonly requestsMax: number;
  /** The number of steps that the caller expects to take. Their versions are prefetched if the ports have a batch. */
  readonly expectedSteps?: number;
}

/** The server's responses contradict each other. Without this error the history would be read forever. */
export class UnreadableHistoryError extends ExpectedError {
  override readonly name = 'UnreadableHistoryError';
}

/**
 * Reads the history of one key step by step, newest first. Each state names the revision that made it, and
 * the state before that is read at the revision before. All reads are serializable, only of this key, and
 * rate-limited by a budget.
 */
export class KeyHistory {
  readonly #key: Uint8Array;
  readonly #ports: HistoryPorts;
  readonly #requestsMax: number;
  readonly #prefetch: VersionPrefetch | undefined;
  #stepsLeft: number;
  #reads = 0;
  /** The version of the last step, unless that was a deletion. */
  #newer: KeyValue | undefined;
  #cost: HistoryCost = { requests: 0, bytes: 0, ms: 0 };
  #end: HistoryEnd | undefined;
  /** The revision to read next; 0 is the current one. */
  #revision = 0;
  /** The oldest revision that was read. */
  #readable = 0;
  #head: number | undefined;
  /** The reason why the WAL could not respond to a read. */
  #reason: string | undefined;

  constructor({ key, revision = 0, requestsMax, expectedSteps = 0 }: HistoryStart, ports: HistoryPorts) {
    this.#key = toBytes(key);
    this.#revision = revision;
    this.#ports = ports;
    this.#requestsMax = requestsMax;
    this.#stepsLeft = expectedSteps;
    this.#prefetch =
      ports.batch && new VersionPrefetch(ports, ports.batch, (bytes, ms) => this.#spend(bytes, ms));
  }

  /** The reason why there are no older steps. Undefined while there may be some. */
  get end(): HistoryEnd | undefined {
    return this.#end;
  }

  get cost(): HistoryCost {
    return this.#cost;
  }

  /** The newest revision of the store at the first read. */
  get head(): number | undefined {
    return this.#head;
  }

  /**
   * Reads the next older step. Undefined at the end. Rejects as the range does, and the same step can then be
   * read again.
   */
  async next(signal?: AbortSignal): Promise<HistoryStep | undefined> {
    if (this.#end !== undefined) {
      return undefined;
    }
    if (this.#reads >= this.#requestsMax) {
      return this.#over({ kind: 'stopped', requests: this.#reads });
    }
    try {
      return await this.#readStep(signal);
    } catch (error) {
      if (!(error instanceof UnknownPastError)) {
        throw error;
      }
      return this.#over({ kind: 'unknown', revision: this.#revision, isPresent: error.isPresent });
    }
  }

  async #readStep(signal: AbortSignal | undefined): Promise<HistoryStep | undefined> {
    const response =
      (await this.#readPrefetched(signal)) ?? (await this.#read(this.#revision, false, signal));
    if (response === undefined) {
      return this.#compacted(signal);
    }
    const [kv] = response.kvs;
    const at = this.#revision || (response.header?.revision ?? 0);
    this.#readable = at;
    this.#newer = kv;
    this.#stepsLeft -= 1;
    return kv === undefined ? this.#absent(at, signal) : this.#written(kv);
  }

  async #readPrefetched(signal: AbortSignal | undefined): Promise<RangeResponse | undefined> {
    const newer = this.#newer && { ...this.#newer, seenAt: this.#readable };
    const response = newer && (await this.#prefetch?.readBefore(newer, this.#stepsLeft, signal));
    if (response === undefined) {
      return undefined;
    }
    this.#reads += 1;
    return validateResponse(response, this.#revision);
  }

  #over(end: HistoryEnd): undefined {
    this.#end = this.#reason === undefined ? end : { ...end, reason: this.#reason };
    return undefined;
  }

  #written(kv: KeyValue): HistoryStep {
    this.#revision = kv.modRevision - 1;
    if (this.#revision < 1) {
      this.#end = { kind: 'created', oldest: 1, unseen: 0 };
    }
    return { kind: 'written', kv };
  }

  async #compacted(signal: AbortSignal | undefined): Promise<undefined> {
    let gone = this.#revision;
    let readable = this.#readable;
    const logged = this.#ports.past?.reach?.oldestRevision;
    if (logged !== undefined && gone < logged && logged <= readable) {
      readable = logged;
    }
    while (readable - gone > 1) {
      const revision = middle(gone, readable);
      if ((await this.#probe(revision, signal)) === 'compacted') {
        gone = revision;
      } else {
        readable = revision;
      }
    }
    return this.#over({ kind: 'compacted', oldest: readable });
  }

  async #absent(at: number, signal: AbortSignal | undefined): Promise<HistoryStep | undefined> {
    const { lifeEnd, oldest, unseen, logged } = await this.#searchEarlierLife(at, signal);
    if (lifeEnd === undefined) {
      return this.#over({ kind: 'created', oldest, unseen, ...(logged && { isLogged: true }) });
    }
    this.#revision = lifeEnd;
    return { kind: 'deleted', revision: lifeEnd + 1, unseen, ...logged };
  }

  /** Probes revisions of etcd. Once the WAL is open and covers them, it is searched instead. */
  async #searchEarlierLife(at: number, signal: AbortSignal | undefined): Promise<AbsenceFound> {
    const { past } = this.#ports;
    const search = new AbsenceSearch(at);
    for (let probe = search.next(); probe !== undefined; probe = search.next()) {
      search.recordPresence(probe, await this.#probe(probe, signal));
      if (past?.reach !== undefined && past.reach.oldestRevision <= probe) {
        return findLifeEnd(past, this.#key, at, signal);
      }
    }
    return search.found;
  }

  /** A state that the WAL does not prove counts as present, so that the next step ends there and says so. */
  async #probe(revision: number, signal: AbortSignal | undefined): Promise<Presence> {
    try {
      return presenceOf(await this.#read(revision, true, signal));
    } catch (error) {
      if (!(error instanceof UnknownPastError)) {
        throw error;
      }
      return 'present';
    }
  }

  /** Returns undefined when the revision is compacted. */
  async #read(
    revision: number,
    keysOnly: boolean,
    signal: AbortSignal | undefined,
  ): Promise<RangeResponse | undefined> {
    const { range, budget, nowMs } = this.#ports;
    await budget.waitForRequest(signal);
    const startMs = nowMs();
    const request = { key: this.#key, revision, keysOnly, limit: 1, serializable: true };
    try {
      const response = await range(request, { signal });
      this.#head ??= response.header?.revision;
      this.#reads += 1;
      this.#spend(response.kvs[0]?.value.length ?? 0, nowMs() - startMs);
      return validateResponse(response, revision);
    } catch (error) {
      if (!isCompacted(error)) {
        throw error;
      }
      this.#reads += 1;
      this.#spend(0, nowMs() - startMs);
      this.#reason = error instanceof BeyondReachError ? error.reason : undefined;
      return undefined;
    }
  }

  #spend(bytes: number, ms: number): void {
    const spent = this.#cost;
    this.#cost = { requests: spent.requests + 1, bytes: spent.bytes + bytes, ms: spent.ms + ms };
  }
}

function presenceOf(response: RangeResponse | undefined): Presence {
  if (response === undefined) {
    return 'compacted';
  }
  return response.kvs.length > 0 ? 'present' : 'absent';
}

/** @throws UnreadableHistoryError when this response would not lead to an older revision. */
function validateResponse(response: RangeResponse, revision: number): RangeResponse {
  const at = revision || (response.header?.revision ?? 0);
  const [kv] = response.kvs;
  const isSound = at > 0 && (kv === undefined || (kv.modRevision > 0 && kv.modRevision <= at));
  if (isSound) {
    return response;
  }
  throw new UnreadableHistoryError(
    `The server says that revision ${at} holds a change of revision ${kv?.modRevision ?? 0}; check that the endpoint is an etcd.`,
  );
}
