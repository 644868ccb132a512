import * as etcd from '../../../../proto/generated/etcdserverpb.js';
import { Event, Event_EventType, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { fromBytes, toBytes } from '../../../../source/base/bytes/byte-string.js';
import type { KvApi, WatchMessage } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { refuseStream } from '../../../support/network/refuse-stream.js';

interface Version {
  readonly modRevision: number;
  readonly createRevision: number;
  readonly version: number;
}

type Snapshot = ReadonlyMap<string, Version>;

/** Ranges of one request, which are answered at the same revision. */
interface Asked {
  readonly requests: readonly Partial<etcd.RangeRequest>[];
  readonly resolve: (responses: readonly etcd.RangeResponse[]) => void;
  readonly reject: (error: Error) => void;
}

const refuse = () => Promise.reject(new Error('not part of this test'));

/**
 * A simulated cluster that keeps all revisions. The test decides when it responds and when it sends watch
 * messages. A read sees the revision of the time at which it is answered, as from a slow member.
 */
export class VersionedCluster extends FakeClient {
  override readonly kv: KvApi = {
    range: async (request) => (await this.#ask([request]))[0] ?? etcd.RangeResponse.create(),
    rangeStream: refuseStream,
    put: refuse,
    deleteRange: refuse,
    txn: async ({ success = [] }) => {
      const ranges = await this.#ask(success.map(({ requestRange }) => requestRange ?? {}));
      const responses = ranges.map((responseRange) => etcd.ResponseOp.create({ responseRange }));
      return etcd.TxnResponse.create({ header: ranges[0]?.header, responses });
    },
    compact: refuse,
  };
  readonly #asked: Asked[] = [];
  readonly #untold: Event[] = [];
  readonly #snapshots: Snapshot[] = [new Map(), new Map()];
  compacted = 0;
  requests = 0;

  constructor() {
    super({ ...demoCluster, keys: {}, revision: 1 });
  }

  /** The revision from which a watch that begins now continues. */
  get revision(): number {
    return this.#snapshots.length - 1;
  }

  get keys(): Snapshot {
    return this.#snapshots.at(-1) ?? new Map();
  }

  get askedCount(): number {
    return this.#asked.length;
  }

  get untoldCount(): number {
    return this.#untold.length;
  }

  /** Writes keys without watch messages. For use before a watch begins. All of their revisions show all of them. */
  load(keys: Iterable<string>): void {
    const loaded = new Map(this.keys);
    for (const key of keys) {
      loaded.set(key, this.#nextVersion(key));
      this.#snapshots.push(loaded);
    }
    this.#untold.length = 0;
    this.store.revision = this.revision;
  }

  #nextVersion(key: string): Version {
    const before = this.keys.get(key);
    const revision = this.revision + 1;
    return {
      modRevision: revision,
      createRevision: before?.createRevision ?? revision,
      version: (before?.version ?? 0) + 1,
    };
  }

  put(key: string): void {
    const version = this.#nextVersion(key);
    this.#snapshots.push(new Map(this.keys).set(key, version));
    const kv = KeyValue.create({ key: toBytes(key), ...version });
    this.#untold.push(Event.create({ type: Event_EventType.PUT, kv }));
    this.store.revision = this.revision;
  }

  delete(key: string): void {
    if (!this.keys.has(key)) {
      return;
    }
    const next = new Map(this.keys);
    next.delete(key);
    this.#snapshots.push(next);
    const kv = KeyValue.create({ key: toBytes(key), modRevision: this.revision });
    this.#untold.push(Event.create({ type: Event_EventType.DELETE, kv }));
    this.store.revision = this.revision;
  }

  /** Sends the oldest outstanding changes to the watches. */
  tellChanges(count: number, receivedMs: number): void {
    const events = this.#untold.splice(0, count);
    const revision = events.at(-1)?.kv?.modRevision;
    if (revision === undefined) {
      return;
    }
    this.tell({ kind: 'events', revision, events, receivedMs } satisfies WatchMessage);
  }

  /** Loses changes, like a compaction between two connections. */
  loseChanges(): void {
    const fromRevision = this.#untold[0]?.kv?.modRevision;
    this.#untold.length = 0;
    if (fromRevision !== undefined) {
      this.tell({ kind: 'hole', fromRevision, toRevision: this.revision });
    }
  }

  /** Answers one waiting request, at the present or at the requested revision. */
  answer(which = 0): void {
    const [asked] = this.#asked.splice(which, 1);
    if (asked === undefined) {
      return;
    }
    this.requests += 1;
    const { requests, resolve, reject } = asked;
    const revision = requests[0]?.revision || this.revision;
    if (revision < this.compacted) {
      reject(new EtcdError('compacted', 'The revision is compacted.', 'etcdserver: mvcc: compacted'));
      return;
    }
    const at = this.#snapshots[revision] ?? new Map();
    resolve(requests.map((request) => this.#read(request, at)));
  }

  /** Fails the oldest waiting request. */
  fail(error: Error): void {
    this.#asked.shift()?.reject(error);
  }

  #ask(requests: readonly Partial<etcd.RangeRequest>[]): Promise<readonly etcd.RangeResponse[]> {
    return new Promise((resolve, reject) => this.#asked.push({ requests, resolve, reject }));
  }

  #read(
    { key, rangeEnd, limit = 0, countOnly }: Partial<etcd.RangeRequest>,
    at: Snapshot,
  ): etcd.RangeResponse {
    const from = fromBytes(key ?? new Uint8Array());
    const end = fromBytes(rangeEnd ?? new Uint8Array());
    const isIn = (each: string) =>
      end === '' ? each === from : each >= from && (end === '\0' || each < end);
    const found = [...at].filter(([each]) => isIn(each)).toSorted(([one], [other]) => (one < other ? -1 : 1));
    const kvs = found
      .slice(0, limit > 0 ? limit : found.length)
      .map(([each, version]) => KeyValue.create({ key: toBytes(each), ...version }));
    return etcd.RangeResponse.create({
      header: etcd.ResponseHeader.create({ revision: this.revision }),
      kvs: countOnly === true ? [] : kvs,
      count: found.length,
    });
  }
}
