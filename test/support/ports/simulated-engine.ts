import { join } from 'node:path';
import type { BucketName } from '../../../node-core/formats/schema/buckets.js';
import { type ByteString, fromBytes, toBytes } from '../../../node-core/formats/schema/byte-string.js';
import type { Disk, DiskFile } from '../../../node-core/ports/disk.js';
import type {
  Engine,
  EngineEntry,
  EngineOptions,
  EngineView,
} from '../../../node-core/storage/backend/engine.js';
import {
  type BackendFile,
  lendAll,
  type TakeLent,
  type VisitEntry,
} from '../../../node-core/storage/backend/types.js';
import { type BufferedBucket, WriteBuffer } from '../../../node-core/storage/backend/write-buffer.js';

interface StoredEntry extends EngineEntry {
  readonly name: ByteString;
}

/** Entries sorted by key. A write makes a new array, so that views stay as they are. */
type Buckets = ReadonlyMap<BucketName, readonly StoredEntry[]>;

interface Content {
  readonly buckets: Buckets;
  /** No sync followed its write. */
  readonly isDraft: boolean;
}

const fileName = 'backend.mdb';
const pageBytes = 4096;
/** As LMDB's. */
const longestKey = 1978;
const noEntries: readonly StoredEntry[] = [];

/**
 * The databases of a simulated machine. Their content is in memory. The file on the simulated disk holds the number
 * of the content, in one sector, so that the disk decides which batch survives a power cut. A file that was written as a
 * draft may then name a content that is gone, as the pages of a real one may be.
 */
export class SimulatedDatabases {
  readonly #contents = new Map<number, Content>([[0, { buckets: new Map(), isDraft: false }]]);
  #last = 0;

  /** Opens the database in a directory, or creates an empty one there. */
  async open(
    disk: Disk,
    directory: string,
    { isDraft = false, file: received }: EngineOptions = {},
  ): Promise<Engine> {
    const path = join(directory, fileName);
    await disk.makeDirectory(directory);
    const isNew = !(await disk.list(directory)).includes(fileName);
    const file = await disk.open(path, isNew ? 'create' : 'read-write');
    if (isNew) {
      const first =
        received === undefined ? 0 : this.add({ buckets: await readContent(received), isDraft: false });
      await file.write(0, encodeNumber(first));
    }
    await disk.syncDirectory(directory);
    const number = decodeNumber(await file.read(0, 8));
    const content = this.#find(path, number);
    if (!isDraft && !content.isDraft) {
      // A process that ends during a sync does not stop it.
      await file.sync();
    }
    return new SimulatedEngine({ databases: this, path, file, isDraft }, number, content.buckets);
  }

  #find(path: string, number: number): Content {
    const content = this.#contents.get(number);
    if (content === undefined) {
      throw new Error(`${path} is damaged: the power was cut before all of it was synced`);
    }
    return content;
  }

  add(content: Content): number {
    this.#last += 1;
    this.#contents.set(this.#last, content);
    return this.#last;
  }

  forget(number: number): void {
    if (number > 0) {
      this.#contents.delete(number);
    }
  }
}

interface EngineParts {
  readonly databases: SimulatedDatabases;
  readonly path: string;
  readonly file: DiskFile;
  readonly isDraft: boolean;
}

class SimulatedEngine implements Engine {
  readonly path: string;
  readonly longestKey = longestKey;
  readonly #databases: SimulatedDatabases;
  readonly #file: DiskFile;
  readonly #isDraft: boolean;
  #number: number;
  #content: Buckets;
  #sizeBytes = 0;

  constructor({ databases, path, file, isDraft }: EngineParts, number: number, content: Buckets) {
    this.path = path;
    this.#databases = databases;
    this.#file = file;
    this.#isDraft = isDraft;
    this.#number = number;
    this.#content = content;
    this.#sizeBytes = this.sizeInUseBytes;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get sizeInUseBytes(): number {
    let pages = 2;
    for (const entries of this.#content.values()) {
      const bytes = entries.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
      pages += Math.ceil(bytes / pageBytes);
    }
    return pages * pageBytes;
  }

  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    return findEntry(this.#content, bucket, key);
  }

  lend(bucket: BucketName, key: Uint8Array, take: TakeLent): number {
    const value = this.get(bucket, key);
    if (value === undefined) {
      return -1;
    }
    take(value, value.length);
    return value.length;
  }

  range(bucket: BucketName, start: Uint8Array, end: Uint8Array | undefined): Iterable<EngineEntry> {
    return findEntries(this.#content, bucket, start, end);
  }

  scan(bucket: BucketName, visit: VisitEntry): void {
    for (const { key, value } of this.#content.get(bucket) ?? noEntries) {
      visit(lendAll(key), lendAll(value));
    }
  }

  async write(batch: WriteBuffer): Promise<void> {
    const content = new Map(this.#content);
    for (const [name, bucket] of batch) {
      content.set(name, applyWrites(content.get(name) ?? noEntries, bucket));
    }
    const number = this.#databases.add({ buckets: content, isDraft: this.#isDraft });
    await this.#file.write(0, encodeNumber(number));
    if (!this.#isDraft) {
      await this.#file.sync();
    }
    this.#databases.forget(this.#number);
    this.#number = number;
    this.#content = content;
    this.#sizeBytes = Math.max(this.#sizeBytes, this.sizeInUseBytes);
  }

  append(bucket: BucketName, entries: readonly EngineEntry[]): Promise<void> {
    const batch = new WriteBuffer();
    for (const { key, value } of entries) {
      batch.set(bucket, fromBytes(key), Uint8Array.from(value));
    }
    return this.write(batch);
  }

  openView(): EngineView {
    const content = this.#content;
    return {
      get: (bucket, key) => findEntry(content, bucket, key),
      range: (bucket, start, end) => findEntries(content, bucket, start, end),
      close: () => undefined,
    };
  }

  async openFile(): Promise<BackendFile> {
    const bytes = writeContent(this.#content);
    return {
      format: 'simulated',
      sizeBytes: bytes.length,
      read: async (offset, length) => bytes.subarray(offset, offset + length),
      close: async () => undefined,
    };
  }

  async defragment(): Promise<void> {
    await this.#file.sync();
    this.#sizeBytes = this.sizeInUseBytes;
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}

function writeContent(content: Buckets): Buffer {
  const buckets = [...content].map(([bucket, entries]) => [
    bucket,
    entries.map(({ key, value }) => [
      Buffer.from(key).toString('base64'),
      Buffer.from(value).toString('base64'),
    ]),
  ]);
  return Buffer.from(JSON.stringify(buckets));
}

async function readContent(chunks: AsyncIterable<Uint8Array>): Promise<Buckets> {
  const bytes: Uint8Array[] = [];
  for await (const chunk of chunks) {
    bytes.push(chunk);
  }
  const buckets: [BucketName, [string, string][]][] = JSON.parse(Buffer.concat(bytes).toString());
  return new Map(
    buckets.map(([bucket, entries]) => [
      bucket,
      entries.map(([key, value]) => {
        const keyBytes = Buffer.from(key, 'base64');
        return { name: fromBytes(keyBytes), key: keyBytes, value: Buffer.from(value, 'base64') };
      }),
    ]),
  );
}

function applyWrites(entries: readonly StoredEntry[], bucket: BufferedBucket): readonly StoredEntry[] {
  const changed = [...entries];
  for (const [name, value] of bucket.writes()) {
    const position = lowerBound(changed, name);
    const replaced = changed[position]?.name === name ? 1 : 0;
    if (value === undefined) {
      changed.splice(position, replaced);
    } else {
      changed.splice(position, replaced, { name, key: toBytes(name), value });
    }
  }
  return changed;
}

function findEntry(content: Buckets, bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
  const name = fromBytes(key);
  const entries = content.get(bucket) ?? noEntries;
  const found = entries[lowerBound(entries, name)];
  return found?.name === name ? found.value : undefined;
}

function findEntries(
  content: Buckets,
  bucket: BucketName,
  start: Uint8Array,
  end: Uint8Array | undefined,
): Iterable<EngineEntry> {
  const entries = content.get(bucket) ?? noEntries;
  const to = end === undefined ? entries.length : lowerBound(entries, fromBytes(end));
  return entries.slice(lowerBound(entries, fromBytes(start)), to);
}

/** Returns the position of the first entry that is not below `name`. */
function lowerBound(entries: readonly StoredEntry[], name: ByteString): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const entry = entries[middle];
    if (entry !== undefined && entry.name < name) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

function encodeNumber(number: number): Uint8Array {
  return new Uint8Array(Float64Array.of(number).buffer);
}

function decodeNumber(bytes: Uint8Array): number {
  return new Float64Array(bytes.slice().buffer)[0] ?? 0;
}
