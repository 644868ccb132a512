/** The files of a member that ran a random workload, in memory. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DatabaseEntry } from '../../../node-core/formats/bbolt/entry.js';
import { writeDatabase } from '../../../node-core/formats/bbolt/writer.js';
import { type BucketName, bucketNames } from '../../../node-core/formats/schema/buckets.js';
import { encodeLease, leaseKey } from '../../../node-core/formats/schema/lease-record.js';
import { encodeCompactRevision, encodeCounter, metaKeys } from '../../../node-core/formats/schema/meta.js';
import { encodeRevisionKey } from '../../../node-core/formats/schema/revision-key.js';
import { RecordEncoder } from '../../../node-core/formats/wal/record-encoder.js';
import { segmentName } from '../../../node-core/formats/wal/segment-name.js';
import { AlarmMember, AlarmType, Metadata } from '../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { ConfChange, ConfChangeType, ConfState, Entry, EntryType } from '../../../proto/generated/raftpb.js';
import { SimulatedDisk } from '../ports/simulated-disk.js';
import { SimulatedEntropy } from '../ports/simulated-entropy.js';
import { seededRandom } from '../seeded-random.js';
import { Model } from './model.js';
import { Workload } from './workload.js';

/** By path in the data directory. */
export type Files = Map<string, Buffer>;
export type Buckets = Partial<Record<BucketName, readonly DatabaseEntry[]>>;

export const databasePath = 'member/snap/db';
export const memberId = 0xa1n;
const memberJson = Buffer.from(`{"id":${memberId},"peerURLs":["http://m1:2380"]}`);
const term = 2;

export interface History {
  /** The state after the last entry. */
  readonly model: Model;
  readonly files: Files;
  /** The database at earlier times, the oldest first. */
  readonly earlier: readonly Buffer[];
}

export interface HistoryOptions {
  /** The number of requests in the workload. */
  readonly requests?: number;
  /** The data of the entries before the workload. */
  readonly firstRequests?: readonly Uint8Array[];
  /** The contents that those entries leave in the database. */
  readonly buckets?: Buckets;
  /** True for the log of a restored cluster. */
  readonly isRestored?: boolean;
}

const entriesPerSegment = 70;
const snapshotIndex = 300;

export async function runHistory(seed: number, options: HistoryOptions = {}): Promise<History> {
  const { requests = 400 } = options;
  const random = seededRandom(seed);
  const model = new Model();
  const workload = new Workload(model, random);
  const log = new LogFiles(options.isRestored === true);
  for (const data of [new Uint8Array(0), ...(options.firstRequests ?? [])]) {
    log.append(data);
  }
  const stored = Math.max(0, requests - random.below(20));
  const times = [100, 250, stored - 20, stored - 3, stored];
  const databases: Buffer[] = [];
  for (let count = 0; count <= requests; count += 1) {
    if (count > 0) {
      log.append(workload.next());
    }
    if (times.includes(count)) {
      databases.push(await encodeDatabase({ ...listBuckets(model, log.index), ...options.buckets }));
    }
  }
  const files = log.finish().set(databasePath, databases.pop() ?? Buffer.of());
  return { model, files, earlier: databases };
}

export function writeFiles(directory: string, files: Files): void {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  for (const [name, bytes] of files) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), bytes);
  }
}

export const listSegments = (files: Files): string[] =>
  [...files.keys()].filter((name) => name.endsWith('.wal')).sort();

export function listBuckets({ changes, leases, compacted, isFull }: Model, index: number): Buckets {
  const compaction = [metaKeys.finishedCompaction, metaKeys.scheduledCompaction].map((key) => ({
    key,
    value: encodeCompactRevision(compacted),
  }));
  return {
    alarm: isFull
      ? [{ key: AlarmMember.encode({ memberID: 1n, alarm: AlarmType.NOSPACE }), value: Buffer.of() }]
      : [],
    key: changes.map(({ main, sub, kv }) => ({
      key: encodeRevisionKey(main, sub, kv.version === 0),
      value: KeyValue.encode(kv),
    })),
    lease: [...leases]
      .sort((one, other) => Number(one - other))
      .map((id) => ({
        key: leaseKey(id),
        value: encodeLease({ id, ttlSeconds: 600, remainingTtlSeconds: 0 }),
      })),
    members: [{ key: Buffer.from(memberId.toString(16)), value: memberJson }],
    meta: [
      { key: metaKeys.consistentIndex, value: encodeCounter(index) },
      ...(compacted > 0 ? compaction : []),
      { key: metaKeys.term, value: encodeCounter(term) },
    ],
  };
}

export async function encodeDatabase(buckets: Buckets): Promise<Buffer> {
  const file = await new SimulatedDisk(new SimulatedEntropy(1)).open('/db', 'create');
  const sizeBytes = await writeDatabase(
    file,
    bucketNames.map((name) => ({ name, entries: buckets[name] ?? [] })),
  );
  return Buffer.from(await file.read(0, sizeBytes));
}

export class LogFiles {
  index = 1;
  readonly #files: Files = new Map();
  readonly #encoder = new RecordEncoder();
  #name = segmentName(0, 0);

  constructor(isRestored: boolean) {
    const change = ConfChange.encode({
      type: ConfChangeType.ConfChangeAddNode,
      nodeId: memberId,
      context: memberJson,
    });
    this.#begin(0);
    this.#encoder.snapshot({ index: 0, term: 0, confState: undefined });
    this.#encoder.entry({ type: EntryType.EntryConfChange, term: 1, index: 1, data: change });
    this.#encoder.hardState({ term: 1, vote: memberId, commit: 1 });
    if (isRestored) {
      this.#encoder.snapshot({ index: 1, term: 1, confState: ConfState.create({ voters: [memberId] }) });
    }
  }

  append(data: Uint8Array): void {
    if (this.index % entriesPerSegment === 0) {
      this.#save(0);
      this.#name = segmentName(this.#name.seq + 1, this.index + 1);
      this.#begin(this.#encoder.crc);
    }
    this.index += 1;
    this.#encoder.entry(Entry.create({ term, index: this.index, data }));
    this.#encoder.hardState({ term, vote: memberId, commit: this.index - 1 });
    if (this.index === snapshotIndex + 1) {
      this.#encoder.snapshot({
        index: snapshotIndex,
        term,
        confState: ConfState.create({ voters: [memberId] }),
      });
    }
  }

  finish(): Files {
    this.#save(8192);
    return this.#files;
  }

  #begin(crc: number): void {
    this.#encoder.start(crc);
    this.#encoder.segmentHead(Metadata.encode({ nodeID: memberId, clusterID: 7n }), undefined);
  }

  #save(reservedBytes: number): void {
    this.#files.set(
      `member/wal/${this.#name.file}`,
      Buffer.concat([this.#encoder.bytes, Buffer.alloc(reservedBytes)]),
    );
  }
}
