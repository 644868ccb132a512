/** Reads the values that keys have had from a member's files or a backup, with or without a running etcd. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { WalOutline } from '../../../node-core/formats/wal/outline.js';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { InternalRaftRequest } from '../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import { tryRead } from '../failed-reads.js';
import { withFile } from '../read-file.js';

/** As this process sees them. */
export interface DataPaths {
  readonly snap: string;
  readonly wal: string;
}

interface Scan {
  /** Only such records are decoded. */
  readonly mayHaveKey: (record: Uint8Array) => boolean;
  readonly take: (pair: Pick<KeyValue, 'key' | 'value'>) => void;
  readonly signal: AbortSignal;
}

/** Passes the writes in one file to `take`, the oldest first. */
export type ScanFile = (scan: Scan) => Promise<void>;

/** etcd keeps five segments of 64 MB, and more while it cannot purge them. */
const segmentsMax = 8;

/** Lists the WAL, the newest segment first, and then the database. The WAL still has a key that was deleted and compacted. */
export async function listDataFiles({ snap, wal }: DataPaths): Promise<readonly ScanFile[]> {
  const segments = findSegments((await tryRead(wal, () => readdir(wal))) ?? []).slice(-segmentsMax);
  return [
    ...segments.toReversed().map(
      ({ file }) =>
        (scan: Scan) =>
          scanSegment(join(wal, file), scan),
    ),
    (scan) => withFile(join(snap, 'db'), (file) => scanDatabase(file, scan)),
  ];
}

/** Reads each file at most once, for all keys together, and only when a key is not found in the files before it. */
export class StoredValues {
  readonly #keyEnds: readonly string[];
  readonly #signal: AbortSignal;
  readonly #scans = new Map<ScanFile, Promise<readonly (readonly [keyEnd: string, Uint8Array])[]>>();

  /** @param keyEnds the ends of the keys, because the API server's prefix may be unknown. A final `/` stands for all keys below */
  constructor(keyEnds: readonly string[], signal: AbortSignal) {
    this.#keyEnds = keyEnds;
    this.#signal = signal;
  }

  /**
   * Yields the values of one key, the newest first. A damaged or changing file yields the values before the damage.
   * @throws the reason of the signal
   */
  async *read(files: readonly ScanFile[], keyEnd: string): AsyncGenerator<Uint8Array> {
    for (const file of files) {
      const scanning = this.#scans.get(file) ?? this.#scan(file);
      this.#scans.set(file, scanning);
      const found = await scanning;
      this.#signal.throwIfAborted();
      yield* found.flatMap(([end, value]) => (end === keyEnd ? [value] : [])).toReversed();
    }
  }

  async #scan(file: ScanFile) {
    const found: (readonly [string, Uint8Array])[] = [];
    const wanted = this.#keyEnds.map((end) => Buffer.from(end));
    await file({
      mayHaveKey: (record) => wanted.some((bytes) => bufferOf(record).includes(bytes)),
      take: ({ key, value }) => {
        const name = bufferOf(key).toString();
        const end = this.#keyEnds.find((each) =>
          each.endsWith('/') ? name.includes(each) : name.endsWith(each),
        );
        found.push(
          ...(end === undefined || value.length === 0 ? [] : [[end, Uint8Array.from(value)] as const]),
        );
      },
      signal: this.#signal,
    }).catch(() => undefined);
    return found;
  }
}

/** The API server writes each object with a transaction of one put. */
function scanSegment(path: string, { mayHaveKey, take, signal }: Scan): Promise<void> {
  const outline = new WalOutline({
    onEntry({ data }) {
      signal.throwIfAborted();
      const { txn, put } = mayHaveKey(data) ? InternalRaftRequest.decode(data) : {};
      const pair = put ?? txn?.success[0]?.requestPut;
      if (pair) {
        take(pair);
      }
    },
  });
  return withFile(path, (file) => outline.read(file, path, true));
}

export async function scanDatabase(file: ReadAt, { mayHaveKey, take, signal }: Scan): Promise<void> {
  const keys = await (await openDatabase(file)).findBucket('key');
  for await (const batch of keys?.entries() ?? []) {
    signal.throwIfAborted();
    for (const { value } of batch.filter((entry) => mayHaveKey(entry.value))) {
      take(KeyValue.decode(value));
    }
  }
}
