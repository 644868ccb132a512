import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BucketName } from '../../formats/schema/buckets.js';
import { realDisk } from '../../ports/real-disk.js';
import { copyEntries } from './copy-entries.js';
import type { Engine, EngineEntry, EngineOptions, EngineView } from './engine.js';
import { LmdbEnvironment } from './lmdb-environment.js';
import { openLmdbFile, writeLmdbFile } from './lmdb-file.js';
import type { BackendFile, TakeLent, VisitEntry } from './types.js';
import type { WriteBuffer } from './write-buffer.js';

/*
 * LMDB does its own file I/O, which a simulated disk cannot replace. Its files are therefore always on the
 * real disk, whatever disk the rest of the server uses.
 */

export const lmdbFileName = 'backend.mdb';
/**
 * Name of a defragmented copy. Each defragmentation of a run adds its number, such as `.1`, because each copy
 * needs its own lock file.
 */
const copyPrefix = `${lmdbFileName}.defrag`;

/** LMDB's limit with 4 KiB pages; bytes. */
const longestKey = 1978;

/** @throws when the directory or the file cannot be opened */
export async function openLmdbEngine(directory: string, options?: EngineOptions): Promise<Engine> {
  await realDisk.makeDirectory(directory);
  await removeLeftovers(directory);
  if (options?.file !== undefined) {
    await writeLmdbFile(join(directory, lmdbFileName), options.file);
  }
  const engine = new LmdbEngine(directory, options);
  await realDisk.syncDirectory(directory);
  return engine;
}

class LmdbEngine implements Engine {
  readonly longestKey = longestKey;
  readonly path: string;
  readonly #directory: string;
  readonly #retiring = new Set<Promise<void>>();
  #environment: LmdbEnvironment;
  #defragmentations = 0;

  constructor(directory: string, options?: EngineOptions) {
    this.#directory = directory;
    this.path = join(directory, lmdbFileName);
    this.#environment = new LmdbEnvironment(this.path, options);
  }

  get sizeBytes(): number {
    return this.#environment.sizes().totalBytes;
  }

  get sizeInUseBytes(): number {
    return this.#environment.sizes().inUseBytes;
  }

  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    return this.#environment.get(bucket, key);
  }

  lend(bucket: BucketName, key: Uint8Array, take: TakeLent): number {
    return this.#environment.lend(bucket, key, take);
  }

  range(bucket: BucketName, start: Uint8Array, end: Uint8Array | undefined): Iterable<EngineEntry> {
    return this.#environment.range(bucket, start, end);
  }

  scan(bucket: BucketName, visit: VisitEntry): void {
    this.#environment.scan(bucket, visit);
  }

  write(batch: WriteBuffer): Promise<void> {
    return this.#environment.write(batch);
  }

  append(bucket: BucketName, entries: readonly EngineEntry[]): Promise<void> {
    return this.#environment.append(bucket, entries);
  }

  openView(): EngineView {
    return this.#environment.openView();
  }

  openFile(): Promise<BackendFile> {
    return openLmdbFile(this.path, this.#environment.sizes());
  }

  /**
   * Replaces the file by a compact copy. A crash at any step is safe. Before the rename the old file is the
   * database, and the next start removes the copy. After the rename the copy is the database, and it was
   * synced before. Windows cannot rename over an open file: there defragmentation fails, and the old file
   * stays.
   */
  async defragment(): Promise<void> {
    this.#defragmentations += 1;
    const copyPath = join(this.#directory, `${copyPrefix}.${this.#defragmentations}`);
    try {
      await this.#replaceBy(copyPath);
    } catch (error) {
      await rm(copyPath, { force: true });
      throw error;
    }
    await realDisk.syncDirectory(this.#directory);
  }

  async close(): Promise<void> {
    await Promise.all(this.#retiring);
    await this.#environment.close();
  }

  async #replaceBy(copyPath: string): Promise<void> {
    const copy = await copyEntries(this.#environment, copyPath);
    try {
      await realDisk.rename(copyPath, this.path);
    } catch (error) {
      await copy.close();
      throw error;
    }
    this.#retire(this.#environment);
    this.#environment = copy;
  }

  #retire(environment: LmdbEnvironment): void {
    const closing = environment.close().finally(() => this.#retiring.delete(closing));
    this.#retiring.add(closing);
  }
}

/**
 * Removes the copy of an interrupted defragmentation, and the lock files that every defragmentation leaves.
 */
async function removeLeftovers(directory: string): Promise<void> {
  const names = await realDisk.list(directory);
  const leftovers = names.filter((name) => name.startsWith(copyPrefix));
  await Promise.all(leftovers.map((name) => realDisk.remove(join(directory, name))));
}
