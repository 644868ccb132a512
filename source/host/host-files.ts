import { access, type FileHandle, open, readdir, readlink, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readFlags } from '../../node-core/shared/bounded-read.js';
import { ExpectedError } from '../../node-core/shared/expected-error.js';
import { formatOwnCommand } from '../../node-core/shared/own-command.js';
import { locateWal } from '../../node-core/shared/wal-location.js';
import { oncePerRun } from '../base/current-run.js';
import { noteFailedRead, shareRead } from './failed-reads.js';

/**
 * The files of the inspected host. Rejects with the errors of `node:fs`, which have a `code`. An error that says nothing
 * about the file also leaves a gap, whatever the caller does with it: see `failed-reads.ts`.
 */
export interface HostFiles {
  /**
   * Reads a whole file of at most `fileBytesMax` bytes. Rejects with `EFBIG` for a larger file, `EISDIR` for
   * no file.
   */
  read(path: string): Promise<Buffer>;
  /** Reads the last `bytes` bytes of a file of any size, such as a log. */
  readEnd(path: string, bytes: number): Promise<Buffer>;
  /** Lists the names in a directory, sorted. */
  list(path: string): Promise<readonly string[]>;
  /** Returns true when the file exists and this user may see it. */
  exists(path: string): Promise<boolean>;
  /**
   * The path of the file for this process: always below the root of the search, also through symbolic links. Rejects
   * with `hungDiskCode` for the data of a member whose disk hangs, and so do `readEnd` and `list`.
   */
  actualPath(path: string): Promise<string>;
}

/** Largest file that is read. Manifests and certificates have a few kilobytes. */
export const fileBytesMax = 256 * 1024;
const pageBytes = 4_096;
/** The maximum number of names that are read from a directory. Directories of manifests or certificates have fewer. */
const namesMax = 1_000;

export const hungDiskCode = 'ETIMEDOUT';

/** The WAL directory of each data directory that discovery has found. */
const guarded = oncePerRun(() => new Map<string, string>());

/** Makes each opened host probe the member's disk before it gives out a path of its data. */
export function guardMemberData(dataDirectory: string, walDirectory = locateWal(dataDirectory)): void {
  guarded().set(dataDirectory, walDirectory);
}

/**
 * Opens the files of the host whose root directory is `root`: `/`, or the mount point of its disk, such as
 * `/host` in a debug pod. Each file is read once and then remembered. To see changes, open the host again.
 */
export function machineHostFiles(root: string): HostFiles {
  const linkAt = cacheByPath((path: string) => readlink(path).catch(() => undefined));
  const locate = cacheByPath((path: string) =>
    root === '/' ? Promise.resolve(path) : resolveBelow(root, path, linkAt),
  );
  const isHung = cacheByPath(async (data: string) =>
    (await import('./disk-probe.js')).isDiskHung(
      await locate(`${data}/member/snap`),
      await locate(guarded().get(data) ?? data),
    ),
  );
  const actualPath = async (path: string): Promise<string> => {
    for (const [data, wal] of guarded()) {
      const isData = path === data || [`${data}/member/`, `${wal}/`].some((at) => `${path}/`.startsWith(at));
      if (isData && (await isHung(data))) {
        throw createFileError(
          hungDiskCode,
          `the disk of ${data} does not respond: run ${formatOwnCommand('this-host', 'triage')}`,
        );
      }
    }
    return locate(path);
  };
  const read = cacheByPath(async (path: string) => readRegular(await locate(path), readBounded));
  const list = cacheByPath(async (path: string) =>
    (await readdir(await actualPath(path))).sort().slice(0, namesMax),
  );
  const find = cacheByPath(async (path: string) => access(await locate(path)));
  return {
    actualPath,
    read: (path) => noteFailedRead(path, read(path)),
    readEnd: async (path, bytes) => noteFailedRead(path, readLastBytes(await actualPath(path), bytes)),
    list: (path) => noteFailedRead(path, list(path)),
    exists: (path) =>
      noteFailedRead(path, find(path)).then(
        () => true,
        () => false,
      ),
  };
}

/** Opens the files of the inspected host: this machine, or the tree below `ETCDSCOPE_ROOT`. */
export const openHost = (environment: Readonly<Record<string, string | undefined>>): HostFiles =>
  machineHostFiles(environment['ETCDSCOPE_ROOT'] || '/');

/** Remembers each response, and each failure. */
function cacheByPath<T>(load: (path: string) => Promise<T>): (path: string) => Promise<T> {
  const results = new Map<string, Promise<T>>();
  return (path) => {
    const result = results.get(path) ?? load(path);
    results.set(path, result);
    return result;
  };
}

/**
 * Makes a reader that runs once for each opened host, so that all checks of an examination judge the same result.
 * @param keyOf says which calls are the same
 */
export function oncePerHost<Args extends readonly unknown[], T>(
  read: (host: HostFiles, ...args: Args) => Promise<T>,
  keyOf: (...args: Args) => unknown = (...args) => args[0],
): typeof read {
  const byHost = new WeakMap<HostFiles, Map<unknown, () => Promise<T>>>();
  return (host, ...args) => {
    const results = byHost.get(host) ?? new Map<unknown, () => Promise<T>>();
    const result = results.get(keyOf(...args)) ?? shareRead(() => read(host, ...args));
    byHost.set(host, results.set(keyOf(...args), result));
    return result();
  };
}

/** Lists the matching names in a directory. Empty when it does not exist, or this user may not read it. */
export async function listNames(host: HostFiles, directory: string, pattern = /^/u): Promise<string[]> {
  return (await host.list(directory).catch(() => [])).filter((name) => pattern.test(name));
}

/** Never remembered. Rejects with the errors of `node:fs`. */
export const statFile = async (host: HostFiles, path: string) =>
  noteFailedRead(path, stat(await host.actualPath(path)));

export const hasAny = async (host: HostFiles, paths: readonly string[]): Promise<boolean> =>
  (await Promise.all(paths.map((path) => host.exists(path)))).includes(true);

/** Empty when the file does not exist, or cannot be read. */
export const readText = (host: HostFiles, path: string): Promise<string> =>
  host.read(path).then(String, () => '');

/** The maximum number of symbolic links in one path, as in Linux. */
const linksMax = 40;

/** Follows symbolic links as a process with the root directory `root` would: absolute links begin there. */
export async function resolveBelow(
  root: string,
  path: string,
  linkAt: (path: string) => Promise<string | undefined>,
): Promise<string> {
  const left = path.split('/').toReversed();
  let names: string[] = [];
  let links = 0;
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    if (name === '' || name === '.') {
      continue;
    }
    if (name === '..') {
      names.pop();
      continue;
    }
    // A missing or unreadable file stays in the path, so that opening it reports the reason.
    const target = await linkAt(join(root, ...names, name));
    if (target === undefined) {
      names.push(name);
      continue;
    }
    links += 1;
    if (links > linksMax) {
      throw createFileError('ELOOP', 'its symbolic links form a loop');
    }
    if (target.startsWith('/')) {
      names = [];
    }
    left.push(...target.split('/').toReversed());
  }
  return join(root, ...names);
}

/** Opens a regular file, and closes it after `read`. */
async function readRegular(
  path: string,
  read: (file: FileHandle, size: number) => Promise<Buffer>,
): Promise<Buffer> {
  const file = await open(path, readFlags);
  try {
    const stats = await file.stat();
    if (!stats.isFile()) {
      throw createFileError('EISDIR', 'is not a file');
    }
    return await read(file, stats.size);
  } finally {
    await file.close();
  }
}

/** `size` is only a first guess: a file can grow, and the files in /proc have the size 0. */
async function readBounded(file: FileHandle, size: number): Promise<Buffer> {
  let bytes = Buffer.alloc(Math.min(Math.max(size, pageBytes), fileBytesMax) + 1);
  let length = 0;
  // The buffer has room for more than `size`, so a read that stops there has met the end.
  const isAtEnd = (more: number): boolean => more === 0 || (more > 0 && length === size);
  for (let more = -1; !isAtEnd(more) && length <= fileBytesMax; length += more) {
    if (length === bytes.length) {
      bytes = Buffer.concat([bytes], fileBytesMax + 1);
    }
    more = (await file.read(bytes, length, bytes.length - length)).bytesRead;
  }
  if (length > fileBytesMax) {
    throw createFileError('EFBIG', `larger than ${fileBytesMax / 1024} KiB`);
  }
  return Buffer.from(bytes.subarray(0, length));
}

const readLastBytes = (path: string, bytes: number): Promise<Buffer> =>
  readRegular(path, async (file, size) => {
    const buffer = Buffer.alloc(Math.min(bytes, size));
    const { bytesRead } = await file.read(buffer, 0, buffer.length, size - buffer.length);
    return buffer.subarray(0, bytesRead);
  });

function createFileError(code: string, message: string): Error {
  return Object.assign(new ExpectedError(message), { code });
}
