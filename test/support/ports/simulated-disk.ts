import { posix } from 'node:path';
import type { Disk, DiskFile } from '../../../node-core/ports/disk.js';
import type { Entropy } from '../../../node-core/ports/entropy.js';
import { rethrowSyncFailure } from '../../../node-core/shared/disk-error.js';
import { SimulatedMedium, sectorBytes } from './simulated-medium.js';
import { SimulatedNames } from './simulated-names.js';

export type DiskOperation = keyof Disk | keyof DiskFile;

/** The error with which an operation fails. */
export interface DiskFault {
  /** The code of the error, such as `ENOSPC` or `EIO`. */
  readonly code: string;
  /**
   * Number of bytes that a failing write has written. The default is 0. It is rounded down to whole sectors,
   * because a disk writes only those.
   */
  readonly writtenBytes?: number;
}

interface Step<T> {
  readonly operation: DiskOperation;
  readonly path: string;
  /** Number of the boot in which the file was opened, or of the current one for operations on paths. */
  readonly boot: number;
  readonly effect: () => T;
  /** The partial effect of an operation that fails. */
  readonly partial?: (fault: DiskFault) => void;
}

/**
 * A disk in memory whose power can fail. Data that was not synced is then lost, kept or torn, as the entropy
 * decides. A file whose directory was not synced may disappear, even if the file itself was synced.
 */
export class SimulatedDisk implements Disk {
  /** Called before each operation, to make it fail. */
  faults: ((operation: DiskOperation, path: string) => DiskFault | undefined) | undefined;
  readonly #entropy: Entropy;
  readonly #directories = new Set<string>(['/']);
  readonly #names = new SimulatedNames();
  #isPowered = true;
  /** Increases with each power cut. Files that were opened in an earlier boot no longer work. */
  #boot = 0;
  #operationsToCut: number | undefined;

  constructor(entropy: Entropy) {
    this.#entropy = entropy;
  }

  get isPowered(): boolean {
    return this.#isPowered;
  }

  /** Makes every operation fail until `restart`. */
  cutPower(): void {
    this.#isPowered = false;
    this.#boot += 1;
    this.#operationsToCut = undefined;
    this.#names.cutPower(this.#entropy);
  }

  /** Cuts the power in the middle of the nth operation from now. The next one is number 1. */
  cutPowerAt(operation: number): void {
    this.#operationsToCut = operation;
  }

  restart(): void {
    this.#isPowered = true;
    this.#operationsToCut = undefined;
  }

  makeDirectory(path: string): Promise<void> {
    return this.#onPath('makeDirectory', path, () => {
      for (let made = path; !this.#directories.has(made); made = posix.dirname(made)) {
        this.#directories.add(made);
      }
    });
  }

  list(path: string): Promise<string[]> {
    const prefix = path === '/' ? path : `${path}/`;
    return this.#onPath('list', path, () => {
      const inside = [...this.#names.paths(), ...this.#directories].filter(
        (each) => each.startsWith(prefix) && each !== prefix,
      );
      // A directory that was renamed is only known by its files.
      const names = inside.map((each) => each.slice(prefix.length).replace(/\/.*/, ''));
      return [...new Set(names)].sort();
    });
  }

  open(path: string, mode: 'read' | 'read-write' | 'create'): Promise<DiskFile> {
    return this.#onPath('open', path, () => {
      const medium = mode === 'create' ? this.#emptyFile(path) : this.#existing(path);
      return this.#file(path, medium, mode !== 'read');
    });
  }

  readAll(path: string): Promise<Uint8Array> {
    return this.#onPath('readAll', path, () => {
      const medium = this.#existing(path);
      return medium.read(0, medium.size);
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.#onPath('rename', from, () => {
      if (this.#names.below(from).length === 0) {
        this.#names.change([from, undefined], [to, this.#existing(from)]);
      } else {
        this.#names.renameDirectory(from, to);
        this.#forgetDirectory(from);
      }
    });
  }

  remove(path: string): Promise<void> {
    return this.#onPath('remove', path, () => {
      this.#existing(path);
      this.#names.change([path, undefined]);
    });
  }

  removeDirectory(path: string): Promise<void> {
    return this.#onPath('removeDirectory', path, () => {
      this.#names.removeDirectory(path);
      this.#forgetDirectory(path);
    });
  }

  syncDirectory(path: string): Promise<void> {
    return this.#onPath('syncDirectory', path, () => this.#names.syncDirectory(path));
  }

  /** Forgets the empty directory. One that has files exists as long as they do. */
  #forgetDirectory(path: string): void {
    for (const directory of this.#directories) {
      if (directory === path || directory.startsWith(`${path}/`)) {
        this.#directories.delete(directory);
      }
    }
  }

  #existing(path: string): SimulatedMedium {
    return this.#names.get(path) ?? fail('ENOENT', `no such file or directory, '${path}'`);
  }

  #emptyFile(path: string): SimulatedMedium {
    const found = this.#names.get(path);
    if (found !== undefined) {
      found.resize(0);
      return found;
    }
    const directory = posix.dirname(path);
    if (!this.#directories.has(directory) && this.#names.below(directory).length === 0) {
      fail('ENOENT', `no such file or directory, '${path}'`);
    }
    const made = new SimulatedMedium();
    this.#names.change([path, made]);
    return made;
  }

  #file(path: string, medium: SimulatedMedium, writable: boolean): DiskFile {
    const boot = this.#boot;
    const performOperation = <T>(
      operation: keyof DiskFile,
      effect: () => T,
      partial: (fault: DiskFault) => void = () => {},
    ) => this.#perform({ operation, path, boot, effect, partial });
    const requireWritable = (length: number) =>
      writable ? length : fail('EBADF', `bad file descriptor, '${path}'`);
    const write = (offset: number, bytes: Uint8Array) => {
      const given = bytes.slice();
      const writePrefix = (length: number) => medium.write(offset, given.subarray(0, length));
      return performOperation(
        'write',
        () => writePrefix(requireWritable(given.length)),
        ({ writtenBytes = 0 }) => writePrefix(wholeSectors(offset, Math.min(writtenBytes, given.length))),
      );
    };
    const sync = () =>
      performOperation(
        'sync',
        () => medium.sync(),
        () => medium.failSync(this.#entropy),
      );
    return {
      size: () => performOperation('size', () => medium.size),
      read: (offset, length) => performOperation('read', () => medium.read(offset, length)),
      write,
      sync,
      // Consists of two operations, so that each can fail or lose power.
      writeSynced: async (offset, bytes) => {
        await write(offset, bytes);
        await rethrowSyncFailure(sync());
      },
      allocate: (length) =>
        performOperation('allocate', () => medium.resize(requireWritable(Math.max(medium.size, length)))),
      truncate: (length) => performOperation('truncate', () => medium.resize(requireWritable(length))),
      close: () => performOperation('close', () => undefined),
    };
  }

  #onPath<T>(operation: keyof Disk, path: string, effect: () => T): Promise<T> {
    return this.#perform({ operation, path, boot: this.#boot, effect });
  }

  /**
   * Runs an operation asynchronously, so that callers cannot rely on an instant result. If the power fails in
   * it, a sync has no effect, and any other operation has its effect: its data was not synced, and may be
   * lost anyway.
   */
  async #perform<T>({ operation, path, boot, effect, partial }: Step<T>): Promise<T> {
    await Promise.resolve();
    this.#requirePower(boot);
    const fault = this.faults?.(operation, path);
    if (fault !== undefined) {
      partial?.(fault);
      fail(fault.code, `${operation} failed, '${path}'`);
    }
    const powerGoes = this.#countDown();
    if (powerGoes && (operation === 'sync' || operation === 'syncDirectory')) {
      this.cutPower();
    }
    this.#requirePower(boot);
    const result = effect();
    if (powerGoes) {
      this.cutPower();
    }
    this.#requirePower(boot);
    return result;
  }

  #countDown(): boolean {
    if (this.#operationsToCut === undefined) {
      return false;
    }
    this.#operationsToCut -= 1;
    return this.#operationsToCut === 0;
  }

  #requirePower(boot: number): void {
    if (!this.#isPowered || boot !== this.#boot) {
      fail('EIO', 'the power was cut');
    }
  }
}

/** @returns the number of bytes that are written if a write of `length` bytes stops at the end of a sector */
function wholeSectors(offset: number, length: number): number {
  return Math.max(0, length - ((offset + length) % sectorBytes));
}

function fail(code: string, what: string): never {
  throw Object.assign(new Error(`${code}: ${what}`), { code });
}
