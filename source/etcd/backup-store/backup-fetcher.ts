/** Makes a backup readable as a local file, wherever it lies, and also if it is encrypted. */

import { resolve } from 'node:path';
import { isS3Url } from '../s3/location.js';
import { ageBeginningBytes, isAgeFile, readIdentities } from '../snapshots/age.js';
import { isChainPath } from '../snapshots/gardener/is-chain.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import { readPadded } from '../snapshots/unpacker.js';
import type { CopyPorts, FetchPorts, LocalBackup, OnFetchProgress } from './local-backup.js';

/** Without a fetcher, only plain local files can be read. */
export interface Fetching {
  readonly fetcher?: BackupFetcher | undefined;
  /** True to refuse Gardener's deltas if they cannot be merged to their end, in place of a warning. */
  readonly needsWhole?: boolean;
}

interface SharedCopy {
  readonly copy: Promise<LocalBackup>;
  users: number;
}

/**
 * Create one instance for each run of a command, so that a backup is copied once, and an identity in a pipe
 * is read once.
 */
export class BackupFetcher {
  readonly ports: FetchPorts;
  readonly #copies = new Map<string, SharedCopy>();
  #identities: Promise<readonly string[]> | undefined;

  constructor(ports: FetchPorts) {
    this.ports = ports;
  }

  /**
   * Returns an uncompressed private copy of an object, of an encrypted file, or of Gardener's merged files. Any other
   * path is returned as it is.
   * @throws S3Error, ArchiveError, and the reason of the signal
   */
  async fetch(
    name: string,
    signal: AbortSignal,
    onProgress?: OnFetchProgress,
    needsWhole = false,
  ): Promise<LocalBackup> {
    const isChain = await isChainPath(name);
    if (!isS3Url(name) && !isChain && !isAgeFile(await readPadded(name, 0, ageBeginningBytes))) {
      return keepInPlace(name);
    }
    const shared = this.#copies.get(name) ?? {
      copy: this.#copy(name, isChain, { signal, onProgress, needsWhole }),
      users: 0,
    };
    this.#copies.set(name, shared);
    shared.users += 1;
    const copy = await shared.copy.catch((error: unknown) => {
      this.#copies.delete(name);
      throw error;
    });
    let closed: Promise<void> | undefined;
    const release = async (): Promise<void> => {
      shared.users -= 1;
      if (shared.users === 0) {
        this.#copies.delete(name);
        await copy.close();
      }
    };
    return { ...copy, close: () => (closed ??= release()) };
  }

  async #copy(
    name: string,
    isChain: boolean,
    task: Pick<CopyPorts, 'signal' | 'onProgress' | 'needsWhole'>,
  ): Promise<LocalBackup> {
    const { copyBackup } = await import('./copy-backup.js');
    const { identity } = this.ports;
    if (identity !== undefined) {
      this.#identities ??= readIdentities(identity, task.signal);
    }
    const ports = { ...this.ports, ...task, identities: await this.#identities };
    const merge = async () => (await import('./merge-backup.js')).mergeBackup(name, ports);
    return (isChain ? await merge() : undefined) ?? copyBackup(name, ports, merge);
  }
}

const keepInPlace = (path: string): LocalBackup => ({ name: path, path, close: () => Promise.resolve() });

export const fetchBackup = (
  name: string,
  { fetcher, signal, needsWhole }: Fetching & Pick<Task, 'signal'>,
  onProgress?: OnFetchProgress,
): Promise<LocalBackup> =>
  fetcher?.fetch(name, signal, onProgress, needsWhole) ?? Promise.resolve(keepInPlace(name));

/** Fetches a backup, and keeps it available while `use` runs. */
export async function withBackup<T>(
  name: string,
  task: Fetching & Pick<Task, 'signal'>,
  use: (backup: LocalBackup) => Promise<T>,
): Promise<T> {
  const backup = await fetchBackup(name, task);
  try {
    return await use(backup);
  } finally {
    await backup.close();
  }
}

/** Makes a path absolute, and leaves a URL as it is. */
export const resolveBackup = (name: string): string => (isS3Url(name) ? name : resolve(name));
