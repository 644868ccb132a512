/** Decides whether this member may use a data directory, and locks it. */

import { statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ConfigError } from './config/errors.js';
import type { NodeConfig } from './config/node-config.js';
import { hasWal } from './formats/wal/read.js';
import { requireConsent } from './offline/take-over/consent.js';
import { formatMinute } from './offline/take-over/describe.js';
import { takeOver } from './offline/take-over/take-over.js';
import { realClock } from './ports/real-clock.js';
import { realDisk } from './ports/real-disk.js';
import { lockFileName, realLocker } from './ports/real-lock.js';
import type { Logger } from './server/logger.js';
import { errorCode } from './shared/disk-error.js';
import { errorMessage } from './shared/error-message.js';
import { FileLockedError, lockFile } from './shared/file-lock.js';
import { makeDirectory } from './shared/make-directory.js';
import { shellWord } from './shared/shell-word.js';
import {
  type EtcdDatabase,
  type EtcdPlaces,
  findEtcdDatabase,
  inspectEtcdDatabase,
  type RestoredCluster,
} from './storage/import/import-database.js';

/** Directories of a member's data. They exist and are locked. */
export interface DataDirectories {
  readonly directory: string;
  readonly walDirectory: string | undefined;
  /** The cluster that a snapshot was restored for, if the member starts there for the first time. */
  readonly restored: RestoredCluster | undefined;
  /** Releases the locks. */
  release(): Promise<void>;
}

/**
 * Shows a text about the new data, and asks whether to continue.
 * @throws Error when the response is no
 */
export type Confirm = (text: string) => Promise<void>;

interface Surroundings {
  readonly logger: Logger;
  /** Stops the copy of an etcd's database. */
  readonly signal: AbortSignal;
  /** Undefined when no operator is there. */
  readonly confirm: Confirm | undefined;
}

interface Lock {
  release(): Promise<void>;
}

/**
 * Creates and locks the directories of a member. The data of an etcd is taken over if the operator has allowed it.
 * Directories that this member must not use are refused before anything is written there.
 * @throws ConfigError, DirectoryLockedError, TakeOverError, ImportError, the reason of the signal, and the error of `confirm`
 */
export async function openDataDirectories(
  config: NodeConfig,
  { logger, signal, confirm }: Surroundings,
): Promise<DataDirectories> {
  const directory = resolve(config.dataDirectory);
  const walDirectory = config.walDirectory === undefined ? undefined : resolve(config.walDirectory);
  const member = join(directory, 'member');
  const places = { member, wal: walDirectory ?? join(member, 'wal'), disk: realDisk };
  const locks: Lock[] = [];
  const release = async () => {
    await Promise.all(locks.map((lock) => lock.release()));
  };
  try {
    locks.push(await keepEtcdAway(directory, member));
    const found = await requireUsable(directory, places, config);
    const isNew = !(await isDataDirectory(directory));
    const earlier = isNew ? await findEarlierData(directory) : [];
    if (earlier.length > 0) {
      await confirm?.(describeNewData(directory, earlier));
    }
    await createDirectory('--data-dir', directory);
    locks.push(await realLocker.acquire(directory));
    if (walDirectory !== undefined && walDirectory !== directory) {
      await createDirectory('--wal-dir', walDirectory);
      locks.push(await realLocker.acquire(walDirectory));
    }
    if (isNew) {
      logNewData(directory, earlier, logger);
    }
    if (found.kind === 'used') {
      await takeOverData(places, config, logger, signal);
    }
    const restored = found.kind === 'restored' ? found.cluster : undefined;
    return { directory, walDirectory, restored, release };
  } catch (error) {
    await release();
    throw error;
  }
}

/**
 * Holds the lock of etcd's database, if there is one. An etcd that is started on the directory waits for it.
 * @throws ConfigError if an etcd runs there, and DirectoryLockedError if another server of this kind does
 */
async function keepEtcdAway(directory: string, member: string): Promise<Lock> {
  try {
    return await lockFile(findEtcdDatabase(member));
  } catch (error) {
    if (error instanceof FileLockedError) {
      await requireNoOtherServer(directory);
      const holder = error.holderPid === undefined ? 'another process' : `process ${error.holderPid}`;
      throw new ConfigError(
        `an etcd is running on ${directory}: ${holder} has its database open. Stop it first, or use another --data-dir`,
      );
    }
    switch (errorCode(error)) {
      case 'ENOENT':
      case 'ENOTDIR':
        return { release: async () => undefined };
      case 'EACCES':
        throw new ConfigError(
          `${directory} belongs to another user: run etcdscope node as that user, or use another --data-dir`,
        );
      default:
        throw error;
    }
  }
}

/** Another server of this kind also holds etcd's lock. @throws DirectoryLockedError, which names it */
async function requireNoOtherServer(directory: string): Promise<void> {
  if ((await realDisk.list(directory)).includes(lockFileName)) {
    const lock = await realLocker.acquire(directory);
    await lock.release();
  }
}

/**
 * Checks that this member may use the directory. Nothing is written.
 * @returns the data of an etcd, which is to be taken over if it is used
 */
async function requireUsable(
  directory: string,
  places: EtcdPlaces,
  config: NodeConfig,
): Promise<EtcdDatabase> {
  const { disk, member, wal } = places;
  const names = await disk.list(directory).catch((error: unknown) => {
    const reason = errorCode(error) === 'ENOTDIR' ? 'it is not a directory' : errorMessage(error);
    throw new ConfigError(`--data-dir ${directory} cannot be used: ${reason}`);
  });
  if (!names.includes('member')) {
    await requireNoDataNearby(directory, names);
  }
  const found = await inspectEtcdDatabase(places);
  if (found.kind === 'used') {
    await requireConsent(places, config.consent);
  }
  const isAlone = config.peers === undefined && !config.consent.forcesNewCluster;
  if (found.kind === 'restored' && found.cluster.members.length > 1 && isAlone) {
    throw new ConfigError(
      `${directory} was restored for a cluster of ${found.cluster.members.length} members: start each with the --initial-cluster of the restore, or copy the directory, and then start this one alone with --force-new-cluster`,
    );
  }
  const own = await disk.list(member);
  if (
    found.kind === 'absent' &&
    !own.includes('format') &&
    !own.includes('backend') &&
    (await hasWal(disk, wal))
  ) {
    throw new ConfigError(
      `${wal} has the write-ahead log of an etcd, and its database ${findEtcdDatabase(member)} is missing: use the --data-dir that the log belongs to, or restore a snapshot`,
    );
  }
  return found;
}

/** A new cluster must not be set up by a mistake in the path. */
async function requireNoDataNearby(directory: string, names: readonly string[]): Promise<void> {
  if (basename(directory) === 'member' && names.includes('snap')) {
    throw new ConfigError(
      `${directory} is a part of a data directory: use --data-dir ${shellWord(dirname(directory))}`,
    );
  }
  for (const name of names) {
    const inner = join(directory, name);
    if (await isDataDirectory(inner)) {
      throw new ConfigError(
        `--data-dir ${directory} would be a new cluster, but there is data in ${inner}: use that, or an empty directory`,
      );
    }
  }
}

interface EarlierData {
  readonly path: string;
  /** Wall time in milliseconds. */
  readonly writtenMs: number;
}

/** Finds data that was moved away from a directory, such as `default.etcd.before`. The newest comes first. */
async function findEarlierData(directory: string): Promise<readonly EarlierData[]> {
  const parent = dirname(directory);
  const base = basename(directory);
  const names = await realDisk.list(parent).catch((): string[] => []);
  const earlier: EarlierData[] = [];
  for (const name of names) {
    const path = join(parent, name);
    // The data in `m10` does not belong to `m1`.
    const isNamedAfter = name.startsWith(base) && /^[^\p{L}\p{N}]/u.test(name.slice(base.length));
    if (isNamedAfter && (await isDataDirectory(path))) {
      earlier.push({ path, writtenMs: await findLastChange(join(path, 'member')) });
    }
  }
  return earlier.toSorted((one, other) => other.writtenMs - one.writtenMs);
}

async function findLastChange(member: string): Promise<number> {
  let latestMs = statSync(member, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  for (const folder of ['snap', 'backend', 'wal'].map((name) => join(member, name))) {
    for (const name of await realDisk.list(folder).catch((): string[] => [])) {
      latestMs = Math.max(latestMs, statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0);
    }
  }
  return latestMs;
}

function describeNewData(directory: string, earlier: readonly EarlierData[]): string {
  return [
    `This sets up a new member without any keys, in ${directory}.`,
    'There is earlier data, which the new member will lack:',
    ...earlier.map(({ path, writtenMs }) => `  ${path}: last written ${formatMinute(writtenMs)}`),
    'It stays as it is. To continue with it, name it with --data-dir.',
  ].join('\n');
}

function logNewData(directory: string, earlier: readonly EarlierData[], logger: Logger): void {
  if (earlier.length > 0) {
    logger('warn', 'the data directory is new, and there is earlier data next to it', {
      'data-dir': directory,
      'earlier-data': earlier.map(({ path }) => path),
    });
  } else {
    logger('info', 'the data directory is new', { 'data-dir': directory });
  }
}

async function isDataDirectory(path: string): Promise<boolean> {
  const names = await realDisk.list(join(path, 'member')).catch((): string[] => []);
  return names.includes('snap') || names.includes('backend');
}

async function createDirectory(flag: string, directory: string): Promise<void> {
  await makeDirectory(directory).catch((error: unknown) => {
    throw new ConfigError(`${flag} ${directory} cannot be created: ${errorMessage(error)}`);
  });
}

const progressEveryMs = 1_000;

async function takeOverData(
  places: EtcdPlaces,
  config: NodeConfig,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  let lastReportMs = realClock.monotonicMs();
  logger('info', 'taking over the data of etcd', { member: places.member });
  const { replayed, dropped, removedMembers } = await takeOver({
    ...places,
    clock: realClock,
    signal,
    peerUrls: config.advertisePeerUrls,
    bcryptCost: config.auth.bcryptCost,
    onProgress: (entries) => {
      if (realClock.monotonicMs() - lastReportMs >= progressEveryMs) {
        lastReportMs = realClock.monotonicMs();
        logger('info', 'copying the database of etcd', { entries });
      }
    },
  });
  logger('info', 'took over the data of etcd', {
    'replayed-entries': replayed,
    'dropped-entries': dropped,
    'removed-members': removedMembers,
  });
}
