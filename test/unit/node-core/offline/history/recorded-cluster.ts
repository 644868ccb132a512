/** The oracle: the server's own state machine, which shares no logic with the solver, and a record of all that it did. */

import { writeFileSync } from 'node:fs';
import { writeDatabase } from '../../../../../node-core/formats/bbolt/writer.js';
import { bucketNames } from '../../../../../node-core/formats/schema/buckets.js';
import { fromBytes } from '../../../../../node-core/formats/schema/byte-string.js';
import { encodeCounter, metaKeys } from '../../../../../node-core/formats/schema/meta.js';
import {
  decodeRevisionKey,
  encodeRevisionKey,
} from '../../../../../node-core/formats/schema/revision-key.js';
import type { CommittedLog } from '../../../../../node-core/offline/history/committed-log.js';
import type { LivePorts } from '../../../../../node-core/offline/history/log-history.js';
import { FileBackend } from '../../../../../node-core/offline/open/file-backend.js';
import { closeStores, openStores } from '../../../../../node-core/offline/open/open-state.js';
import { EntryReplay } from '../../../../../node-core/offline/replay/replay.js';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { Turns } from '../../../../../node-core/ports/turns.js';
import { etcdVersion } from '../../../../../node-core/server/version.js';
import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import { contains, keyRange } from '../../../../../node-core/storage/mvcc/key-range.js';
import {
  AlarmType,
  InternalRaftRequest,
  RangeRequest,
  type RangeResponse,
  ResponseHeader,
  StatusResponse,
} from '../../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { Entry } from '../../../../../proto/generated/raftpb.js';
import { emptyBytes } from '../../../../../proto/wire.js';
import { SimulatedDisk } from '../../../../support/ports/simulated-disk.js';
import { SimulatedEntropy } from '../../../../support/ports/simulated-entropy.js';

export interface TrueChange {
  readonly isDeletion: boolean;
  readonly kv: KeyValue;
  readonly previous: KeyValue | undefined;
}

const identity = { clusterId: 7n, memberId: 1n };

export class RecordedCluster {
  readonly state = openStores(new FileBackend({ database: undefined }), {
    turns: new Turns(realClock, setImmediate),
    maxFragmentBytes: 1 << 20,
  });
  readonly entries: Entry[] = [];
  readonly revisions = new Map<number, { readonly index: number; readonly changes: TrueChange[] }>();
  readonly keys = new Map<string, KeyValue>();
  /** By index: the revision after the entry. */
  readonly revisionAfter = [1];
  /** So many of the newest entries are committed, but reads do not see them yet. */
  unapplied = 0;
  readonly #replay = new EntryReplay(this.state);

  get revision(): number {
    return this.state.store.revision;
  }

  get applied(): { readonly index: number; readonly revision: number } {
    const index = Math.max(0, this.entries.length - this.unapplied);
    return { index, revision: this.revisionAfter[index] ?? 1 };
  }

  apply(request: Partial<InternalRaftRequest>): void {
    const entry = Entry.create({
      index: this.entries.length + 1,
      term: 2,
      data: InternalRaftRequest.encode(request),
    });
    const next = this.revision + 1;
    this.entries.push(entry);
    this.#replay.apply(entry);
    this.revisionAfter.push(this.revision);
    if (this.revision === next) {
      const stored = [...this.state.backend.range('key', { start: encodeRevisionKey(next, 0, false) })];
      const changes = stored.map(({ key, value }) => {
        const kv = { ...KeyValue.decode(value), modRevision: next };
        const previous = this.keys.get(fromBytes(kv.key));
        return note(this.keys, { isDeletion: decodeRevisionKey(key).tombstone, kv, previous });
      });
      this.revisions.set(next, { index: entry.index, changes });
    }
  }

  /** Returns the keys of a range at a revision, in their order. */
  keysAt(revision: number, key: Uint8Array, rangeEnd: Uint8Array): KeyValue[] {
    const keys = revision === this.revision ? this.keys : new Map<string, KeyValue>();
    for (let earlier = 2; keys !== this.keys && earlier <= revision; earlier += 1) {
      for (const change of this.revisions.get(earlier)?.changes ?? []) {
        note(keys, change);
      }
    }
    const range = keyRange(key, rangeEnd);
    const names = [...keys.keys()].filter((name) => contains(range, name)).sort();
    return names.flatMap((name) => keys.get(name) ?? []);
  }

  /** Responds as etcd 3.7, without leases among mere keys, but with at most `pageKeys`. */
  range(fields: Partial<RangeRequest>, pageKeys: number): RangeResponse {
    const { key, rangeEnd, limit, keysOnly, countOnly, revision } = RangeRequest.create(fields);
    if (revision > 0 && revision < this.state.store.compactRevision) {
      throw Object.assign(new ExpectedError('required revision has been compacted'), { kind: 'compacted' });
    }
    const all = this.keysAt(revision || this.applied.revision, key, rangeEnd);
    const page = countOnly ? [] : all.slice(0, Math.min(limit || all.length, pageKeys));
    return {
      header: ResponseHeader.create({ ...identity, revision: this.applied.revision }),
      kvs: page.map((kv) => (keysOnly ? { ...kv, value: emptyBytes, lease: 0n } : kv)),
      more: !countOnly && page.length < all.length,
      count: all.length,
    };
  }

  status(): StatusResponse {
    const header = ResponseHeader.create({ ...identity, revision: this.applied.revision });
    const errors = this.state.alarms.list(AlarmType.NONE).map(({ alarm }) => `alarm:${alarm}`);
    return StatusResponse.create({
      header,
      errors,
      version: etcdVersion,
      raftIndex: this.entries.length,
      raftAppliedIndex: this.applied.index,
      raftTerm: 2,
    });
  }

  get ports(): LivePorts {
    return {
      readLive: async (request) => this.range(request, 1000),
      readStatus: async () => this.status(),
      isAuthOff: async () => !this.state.auth.isEnabled,
    };
  }

  /** Has no term, as a backup of etcd 3.4. */
  async saveBackup(path: string, consistentIndex = this.entries.length): Promise<void> {
    const { backend } = this.state;
    backend.put('meta', metaKeys.consistentIndex, encodeCounter(consistentIndex));
    const buckets = bucketNames.map((name) => ({ name, entries: [...backend.range(name, {})] }));
    const file = await new SimulatedDisk(new SimulatedEntropy(1)).open('/db', 'create');
    writeFileSync(path, await file.read(0, await writeDatabase(file, buckets)));
  }

  close(): Promise<void> {
    return closeStores(this.state);
  }
}

function note(keys: Map<string, KeyValue>, change: TrueChange): TrueChange {
  if (change.isDeletion) {
    keys.delete(fromBytes(change.kv.key));
  } else {
    keys.set(fromBytes(change.kv.key), change.kv);
  }
  return change;
}

const entriesPerFile = 50;

/** The log of a recorded cluster from `oldestIndex` on. It stays `lag` entries behind. */
export class RecordedLog implements CommittedLog {
  readonly identity = identity;
  readonly fileEnds = [];
  readonly snapshots = [];
  firstIndex: number;
  lastIndex: number;
  readonly #entries: readonly Entry[];
  readonly #oldestIndex: number;
  readonly #lag: number;

  constructor({ entries }: RecordedCluster, oldestIndex: number, lag = 0) {
    this.#entries = entries;
    this.#oldestIndex = oldestIndex;
    this.#lag = lag;
    this.lastIndex = Math.max(oldestIndex - 1, entries.length - lag);
    this.firstIndex = Math.max(oldestIndex, this.lastIndex - entriesPerFile);
  }

  get hasBeginning(): boolean {
    return this.firstIndex === 1;
  }

  get scannedBytes(): number {
    return this.lastIndex + 1 - this.firstIndex;
  }

  get totalBytes(): number {
    return this.lastIndex + 1 - this.#oldestIndex;
  }

  listRareEntries(): number[] {
    return [];
  }

  countNewest(bytes: number): number {
    return Math.min(Math.floor(bytes), this.scannedBytes);
  }

  extendBack(): boolean {
    const before = this.firstIndex;
    this.firstIndex = Math.max(this.#oldestIndex, before - entriesPerFile);
    return this.firstIndex < before;
  }

  follow(): boolean {
    this.lastIndex = Math.max(this.lastIndex, this.#entries.length - this.#lag);
    return true;
  }

  *read(from: number, to: number): Generator<Entry, void> {
    if (from < this.firstIndex || to > this.lastIndex) {
      throw new RangeError(`entries ${from} to ${to} were not scanned`);
    }
    yield* this.#entries.slice(from - 1, to);
  }

  close(): void {}
}
