import { join } from 'node:path';
import type { Disk, DiskFile } from '../../ports/disk.js';
import { reservedFile, type SegmentName } from './segment-name.js';

/**
 * A file of zeros that can become the next segment. Reserving the space is slow, so it happens ahead of need,
 * while the WAL still writes to the current segment.
 */
export class ReservedSegment {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #bytes: number;
  readonly #isSparse: boolean;
  #reserving: Promise<DiskFile> | undefined;

  constructor(disk: Disk, directory: string, bytes: number, isSparse = false) {
    this.#disk = disk;
    this.#directory = directory;
    this.#bytes = bytes;
    this.#isSparse = isSparse;
  }

  /** Begins to reserve the space, unless that has begun. `publish` reports the errors. */
  prepare(): void {
    this.#ensureReserved().catch(() => undefined);
  }

  /**
   * Turns the reserved file into a segment that begins with `head`. The caller syncs the directory. After an
   * error there is no such segment, and the space is free again.
   */
  async publish(head: Uint8Array, name: SegmentName): Promise<DiskFile> {
    const reserving = this.#ensureReserved();
    this.#reserving = undefined;
    const file = await reserving;
    try {
      await file.write(0, head);
      await file.sync();
      await this.#disk.rename(this.#path, join(this.#directory, name.file));
      return file;
    } catch (error) {
      await this.#discard(file);
      throw error;
    }
  }

  /** Removes the reserved file. */
  async close(): Promise<void> {
    const file = await this.#reserving?.catch(() => undefined);
    this.#reserving = undefined;
    if (file !== undefined) {
      await this.#discard(file);
    }
  }

  #ensureReserved(): Promise<DiskFile> {
    this.#reserving ??= this.#reserve();
    return this.#reserving;
  }

  get #path(): string {
    return join(this.#directory, reservedFile);
  }

  async #reserve(): Promise<DiskFile> {
    const file = await this.#disk.open(this.#path, 'create');
    try {
      await (this.#isSparse ? file.truncate(this.#bytes) : file.allocate(this.#bytes));
      await file.sync();
      return file;
    } catch (error) {
      await this.#discard(file);
      throw error;
    }
  }

  /** A file that cannot be removed now is truncated by the next `create` under the same name. */
  async #discard(file: DiskFile): Promise<void> {
    await file.close().catch(() => undefined);
    await this.#disk.remove(this.#path).catch(() => undefined);
  }
}
