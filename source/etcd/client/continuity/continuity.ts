import type { Client as GrpcClient } from '@grpc/grpc-js';
import type { WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { allKeys } from '../../../base/bytes/byte-string.js';
import { debugLog } from '../../../base/debug/debug-log.js';
import type { CallOptions, KvApi } from '../api.js';
import type { ClientEnvironment } from '../environment.js';
import { EtcdError, isAccessRefusal } from '../errors.js';
import type { ReadyEndpoint } from '../link.js';
import type { Pool } from '../pool.js';
import { findDiscontinuity, type QuietRange } from './check.js';
import { type Discontinuity, describeDiscontinuity } from './discontinuity.js';
import { type KvRequest, type KvResponse, SeenHistory, type SeenWrite } from './seen-history.js';

export interface ContinuityParts {
  readonly pool: Pick<Pool, 'onConnection' | 'pick'>;
  readonly range: KvApi['range'];
  readonly environment: ClientEnvironment;
  /** True for a file, which does not change, and for the drop-in, which behaves as etcdctl does. */
  readonly isOff: boolean;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
  listQuietRanges(): readonly QuietRange[];
  /** Called after the listeners. */
  resetWatches(found: Discontinuity): void;
}

type Listener = (found: Discontinuity) => void;

interface Shown {
  /** The newest revision that the connection has shown. */
  revision: number;
  isProxy?: boolean;
}

const recheckMs = 3_000;
/** Most readers have seen a write by then, and need no sample. */
const sample = { afterMs: 1_000, keysMax: 500 };
/** The revision of a store without writes, with which every history begins. */
const firstRevision = 1;

/**
 * Decides for all readers of a client whether a connection leads to the history that they have seen. A cluster id cannot
 * tell: a restore keeps it, and all clusters with default flags share one. Only watches and listeners cause checks.
 */
export class Continuity {
  readonly #parts: ContinuityParts;
  readonly #listeners = new Set<Listener>();
  #seen = new SeenHistory();
  /** The connections that lead to the seen history. */
  #proven = new WeakMap<GrpcClient, Shown>();
  readonly #checks = new Map<GrpcClient, Promise<EtcdError | undefined>>();
  #lastBreak: Discontinuity | undefined;
  #lastFound: Discontinuity | undefined;
  #stopRecheck: (() => void) | undefined;
  #stopSampling: (() => void) | undefined;

  constructor(parts: ContinuityParts) {
    this.#parts = parts;
    parts.closed.addEventListener('abort', () => {
      this.#stopRecheck?.();
      this.#stopSampling?.();
    });
    parts.pool.onConnection(({ kind }) => {
      if (kind === 'ready' && this.#listeners.size > 0) {
        // If the connection is lost again, the next one is checked.
        void parts.pool.pick({ signal: parts.closed }).then(
          (at) => this.check(at),
          () => undefined,
        );
      }
    });
  }

  listSeenWrites(): readonly SeenWrite[] {
    return this.#seen.listWrites();
  }

  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Resolves when the readers know whether this connection continues their history.
   * @returns the reason if that cannot be decided yet. The evidence then stays for the next check
   */
  async check(at: ReadyEndpoint): Promise<EtcdError | undefined> {
    return this.#parts.isOff || this.#isProven(at) ? undefined : this.#queueCheck(at, false);
  }

  async checkForListeners(signal: AbortSignal): Promise<void> {
    const failure =
      this.#listeners.size > 0
        ? await this.#checkIfPermitted(await this.#parts.pool.pick({ signal }))
        : undefined;
    if (failure !== undefined) {
      throw failure;
    }
  }

  /** A user may be allowed to write keys, but not to read them. */
  async #checkIfPermitted(at: ReadyEndpoint): Promise<EtcdError | undefined> {
    const failure = await this.check(at);
    return failure !== undefined && isAccessRefusal(failure) ? undefined : failure;
  }

  /**
   * Prepares the proof for the watches of a checked connection, which may see no write before it is lost.
   * @param isProxy true for a gRPC proxy. It hides its own reconnections, so the check repeats while the revision rises
   */
  follow(at: ReadyEndpoint, isProxy: boolean): void {
    const shown = this.#proven.get(at.client);
    if (shown !== undefined) {
      shown.isProxy = isProxy;
      this.#stopSampling?.();
      this.#stopSampling = this.#parts.environment.after(sample.afterMs, () => void this.#sample(at));
    }
  }

  /** Asks for another check, because a connection to a proxy outlasts the etcd behind it. */
  doubt({ client }: ReadyEndpoint): void {
    this.#proven.delete(client);
  }

  /**
   * Returns a `check` that holds back a change until the listeners have had the chance to cancel it. It throws the
   * EtcdError `other-cluster` if a break was found since this call.
   */
  createChangeGuard(
    verb: string,
    options: CallOptions,
  ): (at: ReadyEndpoint) => Promise<EtcdError | undefined> {
    const known = this.#lastBreak;
    return async (at) => {
      const failure = this.#listeners.size > 0 ? await this.#checkIfPermitted(at) : undefined;
      if (this.#lastBreak !== undefined && this.#lastBreak !== known) {
        const message = `${verb} was not sent to ${at.endpoint}, because ${describeDiscontinuity(this.#lastBreak)}.`;
        throw new EtcdError('other-cluster', message, 'broken history', at.endpoint);
      }
      if (this.#lastFound?.kind === 'unknown') {
        await options.checkUnknownHistory?.(this.#lastFound);
      }
      return failure;
    };
  }

  /** Call this before a request for keys is sent, and the result with each response. */
  observe(
    at: ReadyEndpoint,
    { endpoint }: CallOptions = {},
    request?: KvRequest,
  ): <Response extends KvResponse>(response: Response) => Response {
    // A call to one member may be meant for another cluster.
    if (!this.#parts.isOff && endpoint === undefined && !this.#isProven(at) && this.#listeners.size > 0) {
      void this.check(at);
    }
    const shown = this.#proven.get(at.client);
    const floor = shown?.revision ?? 0;
    return (response) => {
      if (shown === undefined || shown !== this.#proven.get(at.client)) {
        return response;
      }
      const { header } = response;
      const revision = header?.revision || floor;
      if (revision < floor) {
        this.#suspect(at);
      } else {
        this.#advance(at, shown, header);
        this.#seen.noteResponse(response, request);
      }
      return response;
    };
  }

  noteWatchResponse(at: ReadyEndpoint, { header }: WatchResponse, write?: KeyValue): void {
    const shown = this.#proven.get(at.client);
    if (shown !== undefined) {
      this.#advance(at, shown, header);
      this.#seen.noteWrite(write);
    }
  }

  #isProven({ client }: ReadyEndpoint): boolean {
    if (this.#seen.revision <= firstRevision && !this.#proven.has(client)) {
      this.#proven.set(client, { revision: 0 });
    }
    return this.#proven.has(client);
  }

  #advance(at: ReadyEndpoint, shown: Shown, header: KvResponse['header']): void {
    if (shown.isProxy === true && (header?.revision ?? 0) > shown.revision) {
      this.#suspect(at);
    }
    shown.revision = Math.max(shown.revision, header?.revision ?? 0);
    this.#seen.noteHeader(header);
  }

  /** Checks a connection that was not interrupted, at most once in `recheckMs`. */
  #suspect(at: ReadyEndpoint): void {
    const { environment, listQuietRanges, closed } = this.#parts;
    if (
      this.#stopRecheck === undefined &&
      !closed.aborted &&
      this.#listeners.size + listQuietRanges().length > 0
    ) {
      this.#seen.pinNewest();
      this.#stopRecheck = environment.after(recheckMs, () => {
        this.#stopRecheck = undefined;
        // A connection that is in doubt by now gets the full check.
        if (this.#proven.has(at.client)) {
          void this.#queueCheck(at, true);
        }
      });
    }
  }

  /** Reads one page of names from the watched range, or else from all keys. A failure only leaves the evidence empty. */
  async #sample({ endpoint }: ReadyEndpoint): Promise<void> {
    const { range, listQuietRanges } = this.#parts;
    const [watched] = listQuietRanges();
    for (const { key, rangeEnd } of watched === undefined ? [] : [watched, allKeys]) {
      if (this.#seen.revision > firstRevision && this.#seen.listWrites().length === 0) {
        const request = { key, rangeEnd, keysOnly: true, serializable: true, limit: sample.keysMax };
        await range(request, { endpoint, unexplained: true }).catch(() => undefined);
      }
    }
  }

  #queueCheck(at: ReadyEndpoint, isSuspicion: boolean): Promise<EtcdError | undefined> {
    const checking =
      this.#checks.get(at.client) ??
      this.#runCheck(at, isSuspicion)
        .then(
          () => undefined,
          (error: unknown) => (error instanceof EtcdError ? error : Promise.reject(error)),
        )
        .finally(() => this.#checks.delete(at.client));
    this.#checks.set(at.client, checking);
    return checking;
  }

  /** @param isSuspicion true if nothing was interrupted, so that only a break is worth a report */
  async #runCheck(at: ReadyEndpoint, isSuspicion: boolean): Promise<void> {
    const { range, listQuietRanges, resetWatches } = this.#parts;
    const [seen, options] = [this.#seen, { endpoint: at.endpoint, unexplained: true }];
    const found = await findDiscontinuity((request) => range(request, options), seen, listQuietRanges());
    if (seen !== this.#seen) {
      // The check of another connection has replaced the history meanwhile.
      return this.#runCheck(at, true);
    }
    debugLog?.event('continuity', { endpoint: at.endpoint, kind: found?.kind ?? 'continues' });
    if (found === undefined || (isSuspicion && found.kind === 'unknown')) {
      this.#proven.set(at.client, this.#proven.get(at.client) ?? { revision: 0 });
      return;
    }
    this.#seen = new SeenHistory();
    this.#seen.noteHeader(found);
    this.#proven = new WeakMap([[at.client, { revision: found.revision }]]);
    this.#lastFound = found;
    this.#lastBreak = found.kind === 'broken' ? found : this.#lastBreak;
    for (const listener of [...this.#listeners]) {
      listener(found);
    }
    resetWatches(found);
  }
}
