import * as etcd from '../../../proto/generated/etcdserverpb.js';
import type {
  AuthApi,
  ClusterApi,
  ConnectionState,
  Endpoint,
  EtcdClient,
  KvApi,
  LeaseApi,
  MaintenanceApi,
  ServedCertificate,
  WatchMessage,
  WatchOptions,
  WatchSubscription,
} from '../../../source/etcd/client/api.js';
import { type Capabilities, etcdCapabilities } from '../../../source/etcd/client/capabilities.js';
import type { Discontinuity } from '../../../source/etcd/client/continuity/discontinuity.js';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import { refuseStream } from '../network/refuse-stream.js';
import { type FakeCluster, FakeStore, type FakeValue } from './fake-cluster.js';

function refuse(name: string): Promise<never> {
  return Promise.reject(
    new EtcdError('unimplemented', `The simulated cluster has no ${name}.`, `no ${name}`),
  );
}

/** Refuses every call that has no scripted answer. */
function refusing<Api extends object>(area: string, answers: Partial<Api>): Api {
  return new Proxy(answers as Api, {
    // With a `then`, it would be taken for a promise.
    get: (target, name) =>
      name === 'then' ? undefined : (Reflect.get(target, name) ?? (() => refuse(`${area}.${String(name)}`))),
  });
}

/** Answers a transaction of ranges; refuses any other. */
function readsOf(store: FakeStore, { success = [] }: Partial<etcd.TxnRequest>): etcd.TxnResponse {
  const responses = success.map(({ requestRange }) => {
    if (requestRange === undefined) {
      throw new Error('The simulated cluster only reads.');
    }
    return etcd.ResponseOp.create({ responseRange: store.range(requestRange) });
  });
  return etcd.TxnResponse.create({ header: store.header(), succeeded: true, responses });
}

interface Watcher {
  readonly options: WatchOptions;
  readonly listener: (message: WatchMessage) => void;
}

/** A client of a scripted cluster, for tests of screens. */
export class FakeClient implements EtcdClient {
  readonly endpoints: readonly Endpoint[];
  readonly commandTimeoutMs = 5_000;
  readonly kv: KvApi;
  readonly lease: LeaseApi;
  readonly cluster: ClusterApi;
  readonly maintenance: MaintenanceApi;
  readonly auth: AuthApi = refusing<AuthApi>('auth', { limits: () => Promise.resolve(undefined) });
  readonly store: FakeStore;
  connection: ConnectionState = { kind: 'connecting' };
  readonly #cluster: FakeCluster;
  readonly #listeners = new Set<(state: ConnectionState) => void>();
  readonly #historyListeners = new Set<(found: Discontinuity) => void>();
  #refusesReplays = false;
  readonly #watchers = new Set<Watcher>();

  constructor(cluster: FakeCluster) {
    this.#cluster = cluster;
    this.store = new FakeStore(cluster);
    this.endpoints = cluster.members.map(({ endpoint }) => endpoint);
    this.kv = refusing<KvApi>('kv', {
      range: (request) => this.#whenUp(() => this.store.range(request)),
      rangeStream: refuseStream,
      txn: (request) => this.#whenUp(() => this.#txn(request)),
      compact: () => this.#whenUp(() => etcd.CompactionResponse.create({ header: this.store.header() })),
    });
    this.lease = refusing<LeaseApi>('lease', {
      timeToLive: (request) => this.#whenUp(() => this.store.timeToLive(request)),
    });
    this.cluster = refusing<ClusterApi>('cluster', {
      memberList: () => this.#whenUp(() => this.store.memberList()),
    });
    this.maintenance = refusing<MaintenanceApi>('maintenance', {
      status: (options) =>
        this.#whenUp(() => this.store.status(options?.endpoint ?? this.endpoints[0] ?? '')),
      alarm: () => this.#whenUp(() => etcd.AlarmResponse.create({ header: this.store.header() })),
      defragment: () => this.#whenUp(() => etcd.DefragmentResponse.create({ header: this.store.header() })),
      hashKv: (revision) =>
        this.#whenUp(() =>
          etcd.HashKVResponse.create({ header: this.store.header(), hash: 0x5eed, hashRevision: revision }),
        ),
    });
  }

  onConnection(listener: (state: ConnectionState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  readonly listSeenWrites = () => [];
  readonly checkHistory = async () => {};

  onDiscontinuity(listener: (found: Discontinuity) => void): () => void {
    this.#historyListeners.add(listener);
    return () => this.#historyListeners.delete(listener);
  }

  /** Reports a reconnection after which the history is not proven to continue. */
  reset(discontinuity: Discontinuity): void {
    for (const listener of [...this.#historyListeners]) {
      listener(discontinuity);
    }
    this.tell({ kind: 'reset', discontinuity });
    this.tell({ kind: 'created', revision: discontinuity.revision, endpoint: this.endpoints[0] ?? '' });
  }

  /** The script has no past changes. After this, a replay learns that at once. Otherwise it waits for a write. */
  refuseReplays(): this {
    this.#refusesReplays = true;
    return this;
  }

  watch(options: WatchOptions, listener: (message: WatchMessage) => void): WatchSubscription {
    const watcher = { options, listener };
    this.#watchers.add(watcher);
    // A silent replay is given up by a real timer, which would end it at any point of a slow test.
    options.onDelay?.(new Promise(() => {}));
    const [endpoint = ''] = this.endpoints;
    setImmediate(() => {
      if (this.#watchers.has(watcher)) {
        listener({ kind: 'created', revision: this.store.revision, endpoint });
        if (this.#refusesReplays && options.isReplay === true) {
          listener({
            kind: 'hole',
            fromRevision: options.startRevision ?? 1,
            toRevision: this.store.revision,
          });
        }
      }
    });
    return { cancel: () => void this.#watchers.delete(watcher) };
  }

  async confirmRead() {
    return { kind: 'confirmed', revision: undefined } as const;
  }

  readCapabilities(): Promise<Capabilities> {
    return Promise.resolve(etcdCapabilities);
  }

  servedCertificate(): Promise<ServedCertificate | undefined> {
    return Promise.resolve(this.#cluster.certificate);
  }

  openBulkConnection(): Promise<never> {
    return Promise.reject(new Error('the script writes no load'));
  }

  metricsPage(endpoint: Endpoint): Promise<string> {
    return this.#whenUp(() => this.store.metricsPage(endpoint));
  }

  areReadsCostly(): boolean {
    return false;
  }

  connectedSinceMs(): undefined {
    return undefined;
  }

  close(): void {
    this.#watchers.clear();
    this.#listeners.clear();
  }

  /** Sets the state of the connection. */
  connect(state: ConnectionState): void {
    this.connection = state;
    for (const listener of this.#listeners) {
      listener(state);
    }
  }

  /** Connects to the first member. */
  up(): this {
    const [endpoint = ''] = this.endpoints;
    this.connect({ kind: 'ready', endpoint });
    return this;
  }

  /** Loses the connection: no member responds. */
  down(sinceMs: number): void {
    const [endpoint = ''] = this.endpoints;
    const sentence = `No member responds at ${endpoint} (connection refused); is etcd running there?`;
    const error = new EtcdError('unreachable', sentence, 'ECONNREFUSED', endpoint);
    this.connect({ kind: 'down', error, sinceMs });
    this.tell({ kind: 'interrupted', error, nextRevision: this.store.revision + 1 });
  }

  /** Sends a message to every watch. A watch gets only the changes of its own keys. */
  tell(message: WatchMessage): void {
    for (const { options, listener } of this.#watchers) {
      if (message.kind !== 'events') {
        listener(message);
        continue;
      }
      const events = message.events
        .filter(({ kv }) => kv !== undefined && inRange(kv.key, options))
        .map((event) => (options.prevKv ? event : { ...event, prevKv: undefined }));
      if (events.length > 0) {
        listener({ ...message, events });
      }
    }
  }

  /** Writes or deletes a key, and sends the change to the watches. */
  write(key: string, value: FakeValue | undefined, receivedMs: number): void {
    const event = this.store.write(key, value);
    this.tell({ kind: 'events', revision: this.store.revision, events: [event], receivedMs });
  }

  #txn(request: Partial<etcd.TxnRequest>): etcd.TxnResponse {
    return request.compare === undefined ? readsOf(this.store, request) : this.#swap(request);
  }

  /** Answers a transaction of one comparison by revision and one write, as the inspector sends it. */
  #swap({ compare = [], success = [] }: Partial<etcd.TxnRequest>): etcd.TxnResponse {
    const [condition] = compare;
    const put = success[0]?.requestPut;
    const key = put?.key ?? success[0]?.requestDeleteRange?.key ?? new Uint8Array();
    const found = this.store.range({ key });
    const isSame = (found.kvs[0]?.modRevision ?? 0) === condition?.modRevision;
    if (!isSame) {
      const responses = [etcd.ResponseOp.create({ responseRange: found })];
      return etcd.TxnResponse.create({ header: this.store.header(), responses });
    }
    this.write(Buffer.from(key).toString('latin1'), put?.value, Date.now());
    return etcd.TxnResponse.create({ header: this.store.header(), succeeded: true });
  }

  async #whenUp<Answer>(answer: () => Answer): Promise<Answer> {
    if (this.connection.kind === 'down') {
      throw this.connection.error;
    }
    if (this.connection.kind === 'connecting') {
      return new Promise(() => {});
    }
    return answer();
  }
}

function inRange(key: Uint8Array, { key: from, rangeEnd }: WatchOptions): boolean {
  if (rangeEnd === undefined || rangeEnd.length === 0) {
    return Buffer.compare(key, from) === 0;
  }
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return Buffer.compare(key, from) >= 0 && (isOpen || Buffer.compare(key, rangeEnd) < 0);
}
