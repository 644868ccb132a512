/** Restores a snapshot into a member of its own, to see what that member serves. */

import { randomUUID } from 'node:crypto';
import { access, constants } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { walSegmentBytes } from '../../node-core/formats/wal/segment-size.js';
import { readFreeSpace } from '../base/files/free-space.js';
import { byteSize, duration } from '../base/text/quantities.js';
import { safeText } from '../base/text/safe-text.js';
import type { EtcdClient } from '../etcd/client/api.js';
import { checkFileWrite, describeTemporary } from '../etcd/files/write-guard.js';
import { ArchiveError } from '../etcd/snapshots/errors.js';
import { restoreSnapshot, type Task } from '../etcd/snapshots/restore-snapshot.js';
import type { SnapshotFile } from '../etcd/snapshots/snapshot-file.js';
import { connectToSocket, type Digest, readDigest } from './served-data.js';
import { ServerFailureError } from './server-failure.js';
import { makeTemporaryData, removeTemporaryData } from './temporary-data.js';
import { prepareThrowAwayMember, type ThrowAwayMember } from './throw-away-member.js';

export interface TrialOptions extends Task {
  /** The `etcd` to run. Undefined: the bundled server. */
  readonly etcd: string | undefined;
  /** The revision at which the member's data is read. */
  readonly revision: number;
}

export interface Trial {
  /** Such as `etcd 3.6.4`. */
  readonly server: string;
  readonly restored: Digest;
}

/** Finds the program as a shell does. @throws ArchiveError */
export async function findEtcdProgram(searchPath = ''): Promise<string> {
  for (const directory of searchPath.split(delimiter).filter((each) => each !== '')) {
    const path = join(directory, 'etcd');
    if (await canRun(path)) {
      return path;
    }
  }
  throw new ArchiveError('there is no etcd in PATH: leave out --etcd to use the bundled server');
}

const canRun = (path: string): Promise<boolean> =>
  access(path, constants.X_OK).then(
    () => true,
    () => false,
  );

/** The restored copy, and what a server makes of it. */
const spaceFactor = 2.5;
const memoryBytesMax = 256 * 1024 ** 2;

/**
 * A trial on a master must not take the disk or the memory from its etcd.
 * @returns a sentence if the temporary directory has no space for it
 */
export async function findLackOfSpace(databaseBytes: number): Promise<string | undefined> {
  const needed = databaseBytes * spaceFactor + 2 * walSegmentBytes;
  const refusal = await checkFileWrite(tmpdir(), needed, describeTemporary('the data of the drill'));
  if (refusal !== undefined) {
    return refusal;
  }
  const { isInMemory } = await readFreeSpace(tmpdir());
  return isInMemory && databaseBytes * spaceFactor > memoryBytesMax
    ? `${tmpdir()} is in memory, and the drill needs ${byteSize(needed)}: set TMPDIR to a directory on a disk, such as /var/tmp`
    : undefined;
}

class MemberEndedError extends ArchiveError {
  readonly end: string;

  constructor(end: string) {
    super(`a member did not start on the restored data: ${end}`);
    this.end = end;
  }
}

/**
 * The caller has checked the file's SHA-256. Nothing is left of the member, however this program ends.
 * @throws ServerFailureError if the member's end is not caused by the data
 */
export async function tryRestore(file: SnapshotFile, options: TrialOptions): Promise<Trial> {
  try {
    return await runMember(file, options);
  } catch (error) {
    if (error instanceof MemberEndedError) {
      await requireWorkingServer(error.end, options);
    }
    throw error;
  }
}

/** The data is at fault only if the same server starts without it. */
async function requireWorkingServer(end: string, options: TrialOptions): Promise<void> {
  if (/SIGKILL|out of memory|no space left|ENOSPC/iu.test(end)) {
    throw new ServerFailureError(`the member was killed, or lacks memory or disk space: ${end}`);
  }
  await runMember(undefined, { ...options, revision: 1, onProgress: () => undefined }).catch(
    (error: unknown) => {
      const advice =
        options.etcd === undefined
          ? 'the bundled server does not run on this host, so add --etcd to use the etcd in PATH'
          : 'the etcd in PATH does not run on this host, so leave out --etcd to use the bundled server';
      throw new ServerFailureError(`${advice}: ${error instanceof MemberEndedError ? error.end : end}`);
    },
  );
}

/** @param file undefined for an empty member */
async function runMember(file: SnapshotFile | undefined, options: TrialOptions): Promise<Trial> {
  const directory = await makeTemporaryData();
  let member: ThrowAwayMember | undefined;
  try {
    const name = 'drill';
    const dataDirectory = join(directory, 'data');
    member = prepareThrowAwayMember({ directory, name, dataDirectory, etcd: options.etcd });
    const target = {
      // The token makes the cluster's id unique, so that no member can join it.
      member: { name, peerUrls: new Map([[name, [member.peerUrl]]]), clusterToken: randomUUID() },
      bumpRevision: 0,
      dataDirectory,
      walDirectory: undefined,
      skipsHashCheck: true,
      withoutAuth: true,
    };
    if (file !== undefined) {
      await restoreSnapshot(file, target, options);
    }
    member.start();
    return await readMember(member, options);
  } finally {
    await member?.stop();
    await removeTemporaryData(directory);
  }
}

const statusTimeoutMs = 5_000;

async function readMember(member: ThrowAwayMember, options: TrialOptions): Promise<Trial> {
  const { etcd, revision, signal, onProgress } = options;
  const client = await connectToSocket(member.socketPath, statusTimeoutMs);
  try {
    const version = await waitUntilReady(client, member, options);
    onProgress('comparing what it serves');
    const restored = await readDigest(client, revision, signal);
    return { server: etcd === undefined ? 'the bundled server' : `etcd ${safeText(version)}`, restored };
  } finally {
    client.close();
  }
}

const pollMs = 200;

/** Waits as long as the member runs: a large database takes minutes. @returns its version */
async function waitUntilReady(
  client: EtcdClient,
  member: ThrowAwayMember,
  { signal, onProgress }: Task,
): Promise<string> {
  const startedMs = performance.now();
  for (;;) {
    signal.throwIfAborted();
    const ended = member.describeEnd();
    if (ended !== undefined) {
      throw new MemberEndedError(ended);
    }
    onProgress(`starting a member on the restored data: ${duration(performance.now() - startedMs)}`);
    const status = await client.maintenance.status({ signal }).catch(() => undefined);
    if (status !== undefined && status.leader !== 0n) {
      return status.version;
    }
    await pause(pollMs, undefined, { signal }).catch(() => undefined);
  }
}
