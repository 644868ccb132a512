/** Keeps the gRPC code out of the inspector's start. */

import { errorMessage } from '../../../node-core/shared/error-message.js';
import { debugLog } from '../../base/debug/debug-log.js';
import type { ConnectOptions } from '../connect/options.js';
import type {
  ConnectionState,
  Endpoint,
  EtcdClient,
  WatchMessage,
  WatchOptions,
  WatchSubscription,
} from './api.js';
import type { Discontinuity } from './continuity/discontinuity.js';
import { EtcdError } from './errors.js';

/** The properties of a client that are known before its code is loaded. */
type LazyClientOptions = Pick<
  ConnectOptions,
  'endpoints' | 'commandTimeoutMs' | 'socketPath' | 'readKnownMembers' | 'localRoutes'
>;

/** The names of an API's methods that respond with a stream. */
type StreamNames<Api> = {
  [Name in keyof Api]: Api[Name] extends (...parameters: never[]) => AsyncIterable<unknown> ? Name : never;
}[keyof Api];

/**
 * Creates a client whose code is loaded by `load` at the first call, so that the first frame does not wait
 * for it. Calls that arrive while it loads are sent afterwards, in the same order. The connection is
 * `connecting` until then, and `down` when the code cannot be loaded.
 */
export function createLazyClient(
  options: LazyClientOptions,
  load: () => Promise<EtcdClient>,
  nowMs: () => number,
): EtcdClient {
  return new LazyClient(options, load, nowMs);
}

class LazyClient implements EtcdClient {
  readonly endpoints: readonly Endpoint[];
  readonly isPrivate: boolean;
  readonly commandTimeoutMs: number;
  readonly readKnownMembers: EtcdClient['readKnownMembers'];
  readonly localRoutes: EtcdClient['localRoutes'];
  readonly kv = createLazyApi<EtcdClient['kv']>(async () => (await this.#ready()).kv, { rangeStream: true });
  readonly lease = createLazyApi<EtcdClient['lease']>(async () => (await this.#ready()).lease, {});
  readonly cluster = createLazyApi<EtcdClient['cluster']>(async () => (await this.#ready()).cluster, {});
  readonly auth = createLazyApi<EtcdClient['auth']>(async () => (await this.#ready()).auth, {});
  readonly maintenance = createLazyApi<EtcdClient['maintenance']>(
    async () => (await this.#ready()).maintenance,
    {
      snapshot: true,
    },
  );
  readonly #load: () => Promise<EtcdClient>;
  /** Wall time. */
  readonly #nowMs: () => number;
  readonly #listeners = new Set<(state: ConnectionState) => void>();
  readonly #historyListeners = new Set<(found: Discontinuity) => void>();
  #loading: Promise<EtcdClient> | undefined;
  #client: EtcdClient | undefined;
  #connection: ConnectionState = { kind: 'connecting' };
  #isClosed = false;

  constructor(
    { endpoints, commandTimeoutMs, socketPath, readKnownMembers, localRoutes }: LazyClientOptions,
    load: () => Promise<EtcdClient>,
    nowMs: () => number,
  ) {
    this.endpoints = endpoints;
    this.isPrivate = socketPath !== undefined;
    this.commandTimeoutMs = commandTimeoutMs;
    this.readKnownMembers = readKnownMembers;
    this.localRoutes = localRoutes;
    this.#load = load;
    this.#nowMs = nowMs;
  }

  get connection(): ConnectionState {
    return this.#client?.connection ?? this.#connection;
  }

  onConnection(listener: (state: ConnectionState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onDiscontinuity(listener: (found: Discontinuity) => void): () => void {
    this.#historyListeners.add(listener);
    return () => this.#historyListeners.delete(listener);
  }

  listSeenWrites() {
    return this.#client?.listSeenWrites() ?? [];
  }

  watch(options: WatchOptions, listener: (message: WatchMessage) => void): WatchSubscription {
    let subscription: WatchSubscription | undefined;
    let isCancelled = false;
    const begin = (client: EtcdClient): void => {
      if (!isCancelled) {
        subscription = client.watch(options, listener);
      }
    };
    // When the client cannot be loaded, the state of the connection says so.
    this.#ready().then(begin, () => {});
    return {
      cancel() {
        isCancelled = true;
        subscription?.cancel();
      },
    };
  }

  async readCapabilities(...parameters: Parameters<EtcdClient['readCapabilities']>) {
    return (await this.#ready()).readCapabilities(...parameters);
  }

  async checkHistory(signal: AbortSignal) {
    return (await this.#ready()).checkHistory(signal);
  }

  async confirmRead(...parameters: Parameters<EtcdClient['confirmRead']>) {
    return (await this.#ready()).confirmRead(...parameters);
  }

  async servedCertificate(endpoint: Endpoint, signal?: AbortSignal) {
    return (await this.#ready()).servedCertificate(endpoint, signal);
  }

  async openBulkConnection(endpoint: Endpoint, signal: AbortSignal) {
    return (await this.#ready()).openBulkConnection(endpoint, signal);
  }

  async metricsPage(...parameters: Parameters<EtcdClient['metricsPage']>) {
    return (await this.#ready()).metricsPage(...parameters);
  }

  connectedSinceMs(endpoint: Endpoint): number | undefined {
    return this.#client?.connectedSinceMs(endpoint);
  }

  areReadsCostly(): boolean {
    return this.#client?.areReadsCostly() === true;
  }

  close(): void {
    this.#isClosed = true;
    this.#client?.close();
  }

  #ready(): Promise<EtcdClient> {
    this.#loading ??= this.#begin();
    return this.#loading;
  }

  async #begin(): Promise<EtcdClient> {
    try {
      const client = await this.#load();
      this.#client = client;
      client.onConnection((state) => this.#notifyListeners(state));
      client.onDiscontinuity((found) => {
        for (const listener of [...this.#historyListeners]) {
          listener(found);
        }
      });
      if (this.#isClosed) {
        client.close();
      }
      this.#notifyListeners(client.connection);
      return client;
    } catch (error) {
      debugLog?.error('error', error);
      const failure = asEtcdError(error);
      this.#connection = { kind: 'down', error: failure, sinceMs: this.#nowMs() };
      this.#notifyListeners(this.#connection);
      throw failure;
    }
  }

  #notifyListeners(state: ConnectionState): void {
    for (const listener of this.#listeners) {
      listener(state);
    }
  }
}

function asEtcdError(error: unknown): EtcdError {
  if (error instanceof EtcdError) {
    return error;
  }
  const detail = errorMessage(error);
  return new EtcdError(
    'internal',
    `The client could not be loaded (${detail}): start etcdscope again.`,
    detail,
  );
}

/**
 * Creates an API whose methods wait for the real API, then call it. `streams` names the methods that return a
 * stream.
 */
function createLazyApi<Api extends object>(
  ready: () => Promise<Api>,
  streams: { readonly [Name in StreamNames<Api>]: true },
): Api {
  const call = async (name: string | symbol, parameters: readonly unknown[]): Promise<unknown> => {
    const api = await ready();
    const method: unknown = Reflect.get(api as object, name);
    if (typeof method !== 'function') {
      throw new TypeError(`a client has no method ${String(name)}`);
    }
    return Reflect.apply(method, api, parameters);
  };
  async function* stream(name: string | symbol, parameters: readonly unknown[]): AsyncIterable<unknown> {
    yield* (await call(name, parameters)) as AsyncIterable<unknown>;
  }
  return new Proxy({} as Api, {
    get: (_, name) =>
      Object.hasOwn(streams, name)
        ? (...parameters: unknown[]) => stream(name, parameters)
        : (...parameters: unknown[]) => call(name, parameters),
  });
}
