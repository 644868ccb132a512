/** Finds out quickly whether a member has the cluster's newest data. */

import type { CallOptions, Confirmation, ConfirmOptions, Endpoint, KvApi } from './api.js';
import { localReadPolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError } from './errors.js';
import type { Pool } from './pool.js';

interface Parts {
  readonly caller: Caller;
  readonly pool: Pool;
  readonly kv: KvApi;
  readonly environment: ClientEnvironment;
  readonly commandTimeoutMs: number;
}

/** A healthy cluster nearby has responded by then, and gets no further request. */
const hedgeAfterMs = 250;
/** The least time that a quorum gets. etcd's followers give up a leader that is silent for 1 s. */
const quorumWaitMsMin = 1_250;

/**
 * Makes a linearizable read at the member in use. If that member refuses or is late, the other endpoints are asked too,
 * and the client continues with the first member that succeeds.
 * @throws EtcdError if the member cannot be reached, or serves no serializable read either
 */
export async function confirmRead(
  parts: Parts,
  key: Uint8Array,
  { isRequired, signal }: ConfirmOptions,
): Promise<Confirmation> {
  const { caller, pool, kv } = parts;
  if (isRequired) {
    return { kind: 'confirmed', revision: await readRevision(kv, { key, serializable: false }, { signal }) };
  }
  const { endpoint, hasRaft } = await caller.call(
    { ...localReadPolicy('get'), needsNoRaft: true },
    { signal },
    async (attempt) => ({ ...(await caller.readCapabilities(attempt)), endpoint: attempt.endpoint }),
  );
  if (!hasRaft) {
    return { kind: 'confirmed', revision: undefined };
  }
  const ended = new AbortController();
  const attempt = new Attempt(parts, key, AbortSignal.any([ended.signal, signal]));
  try {
    const found = await attempt.findMember(endpoint);
    pool.prefer(found.endpoint);
    return { kind: 'confirmed', revision: found.revision, isSameMember: found.endpoint === endpoint };
  } catch (error) {
    const own: unknown = error instanceof AggregateError ? error.errors[0] : error;
    if (!(own instanceof EtcdError) || own.kind === 'cancelled' || own.kind === 'unauthenticated') {
      throw own;
    }
    if (own.kind === 'timeout' && !attempt.isResponding) {
      throw own;
    }
    return { kind: 'unconfirmed', endpoint, error: own };
  } finally {
    ended.abort();
  }
}

/**
 * Counts one key, and returns the member's revision. etcd checks permissions after it has asked the quorum, so a user who
 * may not read the key gets the same proof, but no revision.
 */
async function readRevision(
  kv: KvApi,
  request: { readonly key: Uint8Array; readonly serializable: boolean },
  options: CallOptions,
): Promise<number | undefined> {
  try {
    return (await kv.range({ ...request, countOnly: true }, { ...options, unexplained: true })).header
      ?.revision;
  } catch (error) {
    if (error instanceof EtcdError && error.kind === 'permission-denied') {
      return undefined;
    }
    throw error;
  }
}

interface Found {
  readonly endpoint: Endpoint;
  readonly revision: number | undefined;
}

class Attempt {
  /** True once the first member has served a serializable read. */
  isResponding = false;
  readonly #parts: Parts;
  readonly #key: Uint8Array;
  readonly #signal: AbortSignal;
  readonly #quorumWaitMs: number;

  constructor(parts: Parts, key: Uint8Array, signal: AbortSignal) {
    this.#parts = parts;
    this.#key = key;
    this.#signal = signal;
    this.#quorumWaitMs = Math.max(quorumWaitMsMin, parts.commandTimeoutMs / 4);
  }

  /** Rejects with an AggregateError, whose first error is the error of `first`. */
  findMember(first: Endpoint): Promise<Found> {
    const hedge = this.#pause(hedgeAfterMs);
    const own = Promise.race([this.#ask(first), hedge.then(() => this.#giveUp(first))]);
    const refusal = own.then(
      () => hedge,
      () => undefined,
    );
    const askOthers = (): Promise<Found> =>
      Promise.any(
        this.#parts.pool
          .listConnected()
          .filter((endpoint) => endpoint !== first)
          .map((endpoint) => this.#ask(endpoint, { timeoutMs: this.#quorumWaitMs })),
      );
    return Promise.any([own, Promise.race([hedge, refusal]).then(askOthers)]);
  }

  /** A call to a named endpoint does not wait for an election. */
  async #ask(endpoint: Endpoint, limit: Pick<CallOptions, 'timeoutMs'> = {}): Promise<Found> {
    const options = { ...limit, endpoint, signal: this.#signal };
    const read = () => readRevision(this.#parts.kv, { key: this.#key, serializable: false }, options);
    const revision = await read().catch((error: unknown) =>
      error instanceof EtcdError && error.detail === 'etcdserver: leader changed'
        ? read()
        : Promise.reject(error),
    );
    return { endpoint, revision };
  }

  /**
   * A leader that was just cut off, and a proxy, do not refuse a linearizable read. Serializable reads tell them from a
   * slow cluster: a distant or busy member is slow at these too, and a member with a slow disk still applies writes.
   */
  async #giveUp(endpoint: Endpoint): Promise<never> {
    const { kv, environment } = this.#parts;
    const options = { endpoint, signal: this.#signal, allowsCache: true };
    const read = () => readRevision(kv, { key: this.#key, serializable: true }, options);
    const startMs = environment.nowMs();
    let revision = await read();
    this.isResponding = true;
    const waitMs = this.#quorumWaitMs + 2 * (environment.nowMs() - startMs);
    for (;;) {
      await this.#pause(waitMs);
      const before = revision;
      revision = await read();
      if (revision === before) {
        throw new EtcdError('timeout', `get at ${endpoint} got no response from a quorum.`, 'late', endpoint);
      }
    }
  }

  /** Never resolves once the attempt has ended. */
  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#signal.aborted) {
        this.#signal.addEventListener('abort', this.#parts.environment.after(delayMs, resolve));
      }
    });
  }
}
