import assert from 'node:assert/strict';
import { PutRequest, RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { allKeys, prefixEnd } from '../../../../source/base/bytes/byte-string.js';
import { isCompacted } from '../../../../source/etcd/client/read-failure.js';
import { collect } from '../../collect.js';
import { bytes, text } from '../../etcd/connect.js';
import type { Cluster } from './cluster.js';

export interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
  /** Set for a pod and a Deployment. */
  readonly isReady?: boolean;
  /** True if the key has a lease, or if the operator has confirmed its deletion in this history. */
  readonly canVanish?: boolean;
}

export interface Write {
  readonly key: string;
  readonly revision: number;
}

/** A deletion has no value. */
export type Change = Write & Partial<Entry>;

export interface FreshRead {
  /** The test's own changes in this history, the oldest first. */
  readonly changes: readonly Change[];
  readonly revision: number;
  readonly entries: readonly (Entry & Write)[];
}

export interface Backup {
  readonly snapshot: Uint8Array;
  readonly entries: ReadonlyMap<string, Entry>;
}

/** A path that ends with a slash is a directory. */
export const covers = (path: string, key: string): boolean =>
  path.endsWith('/') ? key.startsWith(path) : key === path;

/** Writes to the cluster, and keeps the model of what it must then hold. */
export class Store {
  /** The writes of this history that the Watch log has yet to account for. */
  readonly writes: Write[] = [];
  readonly #cluster: Cluster;
  #entries = new Map<string, Entry>();
  #changes: Change[] = [];
  #selected = '';

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Writes the entries in one revision, and returns that revision. */
  async put(entries: readonly Entry[], ttlSeconds?: number): Promise<number> {
    const { header } = await this.#cluster.send(async (client) => {
      const lease = ttlSeconds === undefined ? 0n : (await client.lease.grant({ ttl: ttlSeconds })).id;
      const success = entries.map(({ key, value }) =>
        RequestOp.create({ requestPut: PutRequest.create({ key: bytes(key), value, lease }) }),
      );
      return client.kv.txn({ success });
    });
    const revision = header?.revision ?? 0;
    for (const entry of entries) {
      this.#entries.set(entry.key, { ...entry, canVanish: ttlSeconds !== undefined });
      this.#record({ ...entry, revision });
    }
    return revision;
  }

  async delete(path: string): Promise<void> {
    const range = { key: bytes(path), rangeEnd: bytes(path.endsWith('/') ? prefixEnd(path) : '') };
    const { header, prevKvs } = await this.#cluster.send(({ kv }) =>
      kv.deleteRange({ ...range, prevKv: true }),
    );
    this.#entries = new Map([...this.#entries].filter(([key]) => !covers(path, key)));
    for (const { key } of prevKvs) {
      this.#record({ key: text(key), revision: header?.revision ?? 0 });
    }
  }

  #record(change: Change): void {
    this.writes.push(change);
    this.#changes.push(change);
  }

  /** The operator has chosen this key in the present history. */
  select(key: string): void {
    this.#selected = key;
  }

  /** The selection also holds in another history, once the screen shows the value that the key has there. */
  selectIfShown(key: string, frame: string): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined && frame.includes(text(entry.value))) {
      this.select(key);
    }
  }

  /** The operator has confirmed a deletion. Only the selected key may vanish, and nothing in another history. */
  allowDeletion(): void {
    const entry = this.#entries.get(this.#selected);
    if (entry !== undefined) {
      this.#entries.set(entry.key, { ...entry, canVanish: true });
    }
  }

  async compact(): Promise<void> {
    const { revision } = await this.read();
    await this.#cluster.send(({ kv }) =>
      kv.compact({ revision }).catch((error: unknown) => isCompacted(error) || Promise.reject(error)),
    );
  }

  async backUp(): Promise<Backup> {
    // A member can lag until it has served a linearizable read.
    await this.read();
    const chunks = await this.#cluster.send(({ maintenance }) => collect(maintenance.snapshot()));
    return { snapshot: Buffer.concat(chunks.map(({ blob }) => blob)), entries: new Map(this.#entries) };
  }

  /** Begins another history: from a backup, or without keys. */
  async replace(backup?: Backup): Promise<void> {
    await this.#cluster.replaceData(backup?.snapshot);
    this.#entries = new Map(backup?.entries);
    this.#selected = '';
    this.#changes = [];
    this.writes.length = 0;
  }

  /** Reads all keys, and fails if the inspector has made a change that the operator did not choose. */
  async read(): Promise<FreshRead> {
    const { header, kvs } = await this.#cluster.send(({ kv }) => kv.range(allKeys));
    const entries = kvs.map(({ key, value, modRevision }) => {
      const entry = this.#entries.get(text(key));
      assert.ok(entry && Buffer.compare(entry.value, value) === 0, `nobody chose to write ${text(key)}`);
      return { ...entry, revision: modRevision };
    });
    const present = new Set(entries.map(({ key }) => key));
    for (const { key, canVanish } of this.#entries.values()) {
      assert.ok(present.has(key) || canVanish, `nobody chose to delete ${key} from this store`);
    }
    return { revision: header?.revision ?? 0, entries, changes: this.#changes };
  }
}
