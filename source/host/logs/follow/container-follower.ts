import { type FileHandle, open } from 'node:fs/promises';
import { readFlags } from '../../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { type HostFiles, statFile } from '../../host-files.js';
import { LineJoiner, lineBytesMax } from '../line-joiner.js';
import type { LogLine } from '../log.js';

const blockBytes = 64 * 1024;

export interface FollowedLine extends LogLine {
  /** True for a remark of the reader, such as a restart, which the container has not written. */
  readonly isRemark?: boolean;
}

export interface RunFile {
  readonly path: string;
  readonly restarts: number;
  readonly inode: number;
  readonly size: number;
  readonly writtenMs: number;
}

/** Resolves to undefined for a file that is gone: the kubelet renames and removes files at any time. */
export const unlessGone = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: unknown) =>
    ['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '') ? undefined : Promise.reject(error),
  );

/**
 * Lists a container's files in the order in which they were written. Each restart has a file `N.log`, which the kubelet
 * rotates to `N.log.20261226-120000`. The next rotation compresses that file, and it is no longer listed.
 */
export async function listRunFiles(host: HostFiles, directory: string): Promise<readonly RunFile[]> {
  const names = ((await unlessGone(host.list(directory))) ?? [])
    .filter((name) => /^\d{1,9}\.log(?:\.\d{8}-\d{6})?$/u.test(name))
    .toSorted((one, other) => Number(one.endsWith('.log')) - Number(other.endsWith('.log')));
  const files = await Promise.all(
    names.map(async (name) => {
      const path = `${directory}/${name}`;
      const stats = await unlessGone(statFile(host, path));
      if (stats?.isFile() !== true) {
        return [];
      }
      const { ino: inode, size, mtimeMs: writtenMs } = stats;
      return [{ path, restarts: Number.parseInt(name, 10), inode, size, writtenMs }];
    }),
  );
  return files.flat().toSorted((one, other) => one.restarts - other.restarts);
}

/**
 * Reads a container's log from one run on, block by block. It keeps its file open, so that it still gets the last
 * lines of a file that is renamed or removed. Rejects with the errors of `node:fs`.
 */
export class ContainerFollower {
  readonly #openHost: () => HostFiles;
  readonly #directory: string;
  readonly #isOneRun: boolean;
  #restarts: number;
  #file: { readonly handle: FileHandle; readonly inode: number } | undefined;
  #position = 0;
  /** The bytes after the last line end. */
  #rest = '';
  readonly #joiner = new LineJoiner();
  #linesToSkip = 0;

  /**
   * @param openHost is called for each listing, because an opened host remembers its directories
   * @param isOneRun false to continue with the later runs
   */
  constructor(openHost: () => HostFiles, directory: string, restarts: number, isOneRun: boolean) {
    this.#openHost = openHost;
    this.#directory = directory;
    this.#restarts = restarts;
    this.#isOneRun = isOneRun;
  }

  /** Moves to the last `count` lines of the run. It counts the lines of ever larger ends, and keeps none of them. */
  async seekTail(count: number): Promise<void> {
    const files = (await this.#list()).filter(({ restarts }) => restarts === this.#restarts);
    const size = files.reduce((sum, file) => sum + file.size, 0);
    for (let bytes = blockBytes; ; bytes *= 4) {
      const counter = new ContainerFollower(this.#openHost, this.#directory, this.#restarts, true);
      let found = 0;
      try {
        await counter.#seek(files, size - bytes);
        for (let lines = await counter.read(); lines !== undefined; lines = await counter.read()) {
          found += lines.length;
        }
        found += counter.flush().length;
      } finally {
        await counter.close();
      }
      // The first line of the file, and of each of the two streams, may lack its beginning.
      if (bytes >= size || found >= count + 3) {
        await this.#seek(files, size - bytes);
        this.#linesToSkip = Math.max(0, found - count);
        return;
      }
    }
  }

  /** Returns the lines of the next block, which may be none. Undefined if nothing more is written yet. */
  async read(): Promise<readonly FollowedLine[] | undefined> {
    const lines = await this.#readBlock();
    if (lines !== undefined) {
      return lines;
    }
    const files = await this.#list();
    const at = files.findIndex(({ inode }) => inode === this.#file?.inode);
    const next = files[at + 1];
    if (next === undefined || (next.size === 0 && next.restarts === this.#restarts)) {
      // The runtime writes to the rotated file until it has opened the new file.
      return this.#rewindIfTruncated(files[at]);
    }
    // The last lines may have arrived during the listing.
    return (await this.#readBlock()) ?? this.#continueWith(next, this.#file !== undefined && at < 0);
  }

  /** Returns the lines that have no end, after the last read. */
  flush(): readonly LogLine[] {
    const last = this.#rest === '' ? undefined : this.#joiner.add(this.#rest);
    this.#rest = '';
    return this.#skip([...(last === undefined ? [] : [last]), ...this.#joiner.flush()]);
  }

  async close(): Promise<void> {
    await this.#file?.handle.close();
  }

  /** Lists the files from the current run on. */
  async #list(): Promise<readonly RunFile[]> {
    const own = await this.#file?.handle.stat();
    // A static pod whose manifest was moved away and back has the same directory, and counts from 0 again.
    const isLater = ({ restarts, writtenMs }: RunFile): boolean =>
      restarts > this.#restarts || (own?.nlink === 0 && writtenMs >= own.mtimeMs);
    return (await listRunFiles(this.#openHost(), this.#directory)).filter(
      (file) => file.restarts === this.#restarts || (!this.#isOneRun && isLater(file)),
    );
  }

  /** @param offset counts from the beginning of the first file */
  async #seek(files: readonly RunFile[], offset: number): Promise<void> {
    let left = Math.max(0, offset);
    for (const file of files) {
      if (left <= file.size) {
        this.#position = (await this.#open(file)) ? left : 0;
        return;
      }
      left -= file.size;
    }
  }

  /** Returns false if the file was renamed or removed since the listing. */
  async #open({ path, inode }: RunFile): Promise<boolean> {
    const handle = await unlessGone(open(await this.#openHost().actualPath(path), readFlags));
    if (handle === undefined || (await handle.stat()).ino !== inode) {
      await handle?.close();
      return false;
    }
    await this.close();
    this.#file = { handle, inode };
    this.#position = 0;
    return true;
  }

  async #continueWith(next: RunFile, isLastFileGone: boolean): Promise<readonly FollowedLine[] | undefined> {
    if (!(await this.#open(next))) {
      return undefined;
    }
    const remark = (text: string): FollowedLine => ({ text, atMs: undefined, isRemark: true });
    // A rotation always leaves one rotated file, which would come first.
    const isReplaced = isLastFileGone && next.path.endsWith('.log');
    if (next.restarts === this.#restarts && !isReplaced) {
      return isLastFileGone ? [remark('the log was rotated more than once, so lines may be missing')] : [];
    }
    const text =
      next.restarts > this.#restarts
        ? `the container restarted (restart ${next.restarts})`
        : 'the container started with a new log';
    this.#restarts = next.restarts;
    const unfinished = this.flush();
    this.#linesToSkip = 0;
    return [...unfinished, remark(text)];
  }

  /** Operators truncate logs to free a full disk. */
  #rewindIfTruncated(file: RunFile | undefined): readonly FollowedLine[] | undefined {
    if (file === undefined || file.size >= this.#position) {
      return undefined;
    }
    this.#position = 0;
    return this.flush();
  }

  async #readBlock(): Promise<readonly LogLine[] | undefined> {
    const block = Buffer.allocUnsafe(blockBytes);
    const { bytesRead = 0 } = (await this.#file?.handle.read(block, 0, blockBytes, this.#position)) ?? {};
    if (bytesRead === 0) {
      return undefined;
    }
    this.#position += bytesRead;
    const raws = (this.#rest + block.toString('latin1', 0, bytesRead)).split('\n');
    this.#rest = (raws.at(-1) ?? '').length < lineBytesMax ? (raws.pop() ?? '') : '';
    return this.#skip(raws.flatMap((raw) => this.#joiner.add(raw) ?? []));
  }

  #skip(lines: readonly LogLine[]): readonly LogLine[] {
    const count = Math.min(this.#linesToSkip, lines.length);
    this.#linesToSkip -= count;
    return lines.slice(count);
  }
}
