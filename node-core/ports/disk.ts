/** The file operations of node-core. Paths are absolute. Errors are Node's `ErrnoException`s. */
export interface Disk {
  /** Creates the directory and its missing parents. They survive a power cut. */
  makeDirectory(path: string): Promise<void>;
  /** Returns the sorted names in a directory. A missing directory counts as empty. */
  list(path: string): Promise<string[]>;
  /** `read` and `read-write` need an existing file. `create` creates the file, or empties it. */
  open(path: string, mode: 'read' | 'read-write' | 'create'): Promise<DiskFile>;
  readAll(path: string): Promise<Uint8Array>;
  /** Renames a file or a directory. Replaces the file at `to`, if there is one. */
  rename(from: string, to: string): Promise<void>;
  /** Removes one file. */
  remove(path: string): Promise<void>;
  /** Removes a directory with all that is in it. A missing directory is not an error. */
  removeDirectory(path: string): Promise<void>;
  /** After this, created, renamed and removed files in the directory survive a power cut. */
  syncDirectory(path: string): Promise<void>;
}

export interface DiskFile {
  size(): Promise<number>;
  /**
   * Returns fewer than `length` bytes only at the end of the file.
   * @param into a buffer of at least `length` bytes that may be used for the result
   */
  read(offset: number, length: number, into?: Uint8Array): Promise<Uint8Array>;
  write(offset: number, bytes: Uint8Array): Promise<void>;
  /** Resolves when all earlier writes are on the medium (fdatasync). */
  sync(): Promise<void>;
  /**
   * Writes and then syncs, in one step if the system can.
   * @throws SyncFailedError if the bytes were accepted but may not be on the medium, otherwise the error of
   * `write`
   */
  writeSynced(offset: number, bytes: Uint8Array): Promise<void>;
  /**
   * Extends the file to at least `length` bytes, by writing zeros. Later syncs then need not write metadata.
   * @param zerosFrom the file holds only zeros from here on; they are written again if the file has a hole
   */
  allocate(length: number, zerosFrom?: number): Promise<void>;
  truncate(length: number): Promise<void>;
  close(): Promise<void>;
}

/** Throws to refuse a write of `bytes`, after which the file would have `fileBytes`. */
export type GrowthCheck = (bytes: number, fileBytes: number) => void;
