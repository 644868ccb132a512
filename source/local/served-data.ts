/** Reads data through a server that this program has started. */

import type { FileContents, LogOptions } from '../../node-core/offline/open/file-contents.js';
import { allKeys } from '../base/bytes/byte-string.js';
import { formatProgress } from '../base/text/quantities.js';
import type { Fetching } from '../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../etcd/client/api.js';
import { systemEnvironment } from '../etcd/client/environment.js';
import { localConnection } from '../etcd/connect/options.js';
import type { Task } from '../etcd/snapshots/restore-snapshot.js';
import { type FileServer, startFileServer } from './file-server.js';

/** Reading or hashing a whole database takes minutes on a slow disk. */
const wholeReadTimeoutMs = 30 * 60_000;

export async function connectToSocket(socketPath: string, commandTimeoutMs: number): Promise<EtcdClient> {
  const { createEtcdClient } = await import('../etcd/client/client.js');
  return createEtcdClient({ ...localConnection('local'), socketPath, commandTimeoutMs }, systemEnvironment);
}

/** Checks a backup's SHA-256. The contents of a damaged one then have a `salvage`. */
export const checkedBackup: LogOptions = {
  salvage: { backups: [], includesGuesses: false, isFallback: true },
};

export interface ServedData extends Pick<FileServer, 'checksum'> {
  readonly client: EtcdClient;
  readonly contents: FileContents;
  close(): Promise<void>;
}

/**
 * Serves a snapshot or the data directory of a stopped member.
 * @throws Error with a sentence that says why the data cannot be read
 */
export async function serveData(
  path: string,
  log: LogOptions,
  { signal, onProgress, fetcher }: Task & Fetching,
): Promise<ServedData> {
  const server = await startFileServer({
    path,
    log,
    signal,
    fetcher,
    onProgress: (step, share) => onProgress(`${step} the data: ${formatProgress(share)}`),
  });
  const contents = await server.contents;
  const client = await connectToSocket(server.socketPath, wholeReadTimeoutMs);
  const close = (): Promise<void> => {
    client.close();
    return server.stop();
  };
  return { client, contents, checksum: server.checksum, close };
}

/** Serves the data while `use` runs. */
export async function withServedData<T>(
  path: string,
  log: LogOptions,
  task: Task & Fetching,
  use: (client: EtcdClient, contents: FileContents) => Promise<T>,
): Promise<T> {
  const { client, contents, close } = await serveData(path, log, task);
  try {
    return await use(client, contents);
  } finally {
    await close();
  }
}

/** The data of a server at one revision. */
export interface Digest {
  readonly revision: number;
  readonly keys: number;
  /** etcd's HashKV, over all keys and their history. */
  readonly hash: number;
}

export const isSameDigest = (one: Digest, other: Digest): boolean =>
  one.revision === other.revision && one.keys === other.keys && one.hash === other.hash;

/** @param revision 0 for the newest */
export async function countKeys(
  { kv }: Pick<EtcdClient, 'kv'>,
  revision: number,
  signal: AbortSignal,
): Promise<Omit<Digest, 'hash'>> {
  const options = { signal, timeoutMs: wholeReadTimeoutMs };
  const { count, header } = await kv.range({ ...allKeys, revision, countOnly: true }, options);
  return { revision: header?.revision ?? 0, keys: count };
}

export async function readDigest(client: EtcdClient, revision: number, signal: AbortSignal): Promise<Digest> {
  const options = { signal, timeoutMs: wholeReadTimeoutMs };
  const counted = await countKeys(client, revision, signal);
  // etcd before 3.6 refuses the revision of the last compaction, unless it is asked for the newest revision.
  const newest = await client.maintenance.hashKv(0, options);
  const { hash } =
    newest.header?.revision === revision ? newest : await client.maintenance.hashKv(revision, options);
  // A lease of a backup may expire meanwhile, which makes a new revision.
  return { revision: Math.min(revision, counted.revision), keys: counted.keys, hash };
}
