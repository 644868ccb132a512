/** Proves that a backup brings the cluster back. */

import { randomUUID } from 'node:crypto';
import { access, constants } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ArchiveError, DamagedPackingError } from '../../archive/errors.js';
import type { SnapshotFile } from '../../archive/snapshot-file.js';
import type { EtcdClient } from '../../client/api.js';
import { errorMessage } from '../../client/error-message.js';
import { readFreeSpace } from '../../files/free-space.js';
import { findFreePorts } from '../../local/free-port.js';
import { makeTemporaryData, removeTemporaryData } from '../../local/temporary-data.js';
import { prepareThrowAwayMember, type ThrowAwayMember } from '../../local/throw-away-member.js';
import { byteSize, duration, formatNumber } from '../../presentation/quantities.js';
import { safeText } from '../../presentation/safe-text.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { localConnection, openClient, openFile } from '../shared/connection.js';
import { parseOutputFormat } from '../shared/output/format.js';
import { jsonText } from '../shared/output/json.js';
import { write } from '../shared/output/write.js';
import { ProgressLine } from '../shared/progress.js';
import { withSnapshot } from './open-snapshot.js';
import { restoreSnapshot } from './restore.js';
import { verifySnapshot } from './verify.js';

const failed = 1;
/** Says nothing about the backup. */
const notTried = 3;

/** The data of a server at one revision. */
interface Contents {
  readonly revision: number;
  readonly keys: number;
  /** etcd's HashKV, over all keys and their history. */
  readonly hash: number;
}

interface Outcome {
  readonly server: string;
  readonly tookMs: number;
  readonly expected: Contents;
  readonly restored: Contents;
}

/**
 * `snapshot drill FILE`: restores the file into a member of its own, compares what it serves with the file, and
 * removes everything.
 */
export async function runDrill(invocation: Invocation, path: string): Promise<number> {
  const { io, flags } = invocation;
  const startedMs = io.now();
  let hasBegun = false;
  let outcome: Outcome;
  try {
    const etcd = flags.has('etcd') ? await findEtcd(io) : undefined;
    outcome = await withSnapshot(path, io, async (file) => {
      await requireRoom(file);
      hasBegun = true;
      const expected = await readFile(file, invocation);
      return { ...(await tryOut(file, etcd, expected, invocation)), tookMs: io.now() - startedMs, expected };
    });
  } catch (error) {
    return hasBegun || (error instanceof Error && error.cause instanceof DamagedPackingError)
      ? reportFailure(error, 'this backup would not bring the cluster back', failed, io)
      : reportFailure(error, 'the drill could not begin', notTried, io);
  }
  await report(path, outcome, invocation);
  return isSame(outcome) ? 0 : failed;
}

async function reportFailure(error: unknown, what: string, code: number, io: CommandIo): Promise<number> {
  io.signal.throwIfAborted();
  await write(io.stderr, `etcdscope: ${what}: ${safeText(errorMessage(error))}\n`);
  return code;
}

const isSame = ({ expected, restored }: Outcome): boolean =>
  restored.revision === expected.revision &&
  restored.keys === expected.keys &&
  restored.hash === expected.hash;

/** Finds the program as a shell does. @throws ArchiveError */
async function findEtcd({ env }: CommandIo): Promise<string> {
  for (const directory of (env['PATH'] ?? '').split(delimiter).filter((each) => each !== '')) {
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
const roomFactor = 2.5;
const memoryBytesMax = 256 * 1024 ** 2;

/** A drill on a master must not take the disk or the memory from its etcd. @throws ArchiveError */
async function requireRoom(file: SnapshotFile): Promise<void> {
  const needed = file.database.size * roomFactor;
  const { freeBytes, isInMemory } = await readFreeSpace(tmpdir());
  if (freeBytes < needed) {
    throw new ArchiveError(
      `${tmpdir()} has ${byteSize(freeBytes)} free, and the drill needs ${byteSize(needed)}: set TMPDIR to a directory on a larger disk`,
    );
  }
  if (isInMemory && needed > memoryBytesMax) {
    throw new ArchiveError(
      `${tmpdir()} is in memory, and the drill needs ${byteSize(needed)}: set TMPDIR to a directory on a disk, such as /var/tmp`,
    );
  }
}

/** Reads all of the file, and what a server should serve from it. */
async function readFile(file: SnapshotFile, invocation: Invocation): Promise<Contents> {
  const { totalKey } = await verifySnapshot(file, invocation);
  const target = await openFile(file.path, invocation);
  const client = await openClient(target.options);
  const progress = new ProgressLine(invocation.io);
  try {
    progress.show('hashing the keys of the file');
    const contents = await readContents(client, target.file?.revision ?? 0, invocation.io.signal);
    return { ...contents, keys: totalKey };
  } finally {
    progress.end();
    client.close();
    await target.close?.();
  }
}

const everyKey = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
/** Servers read the whole database for a hash. */
const hashTimeoutMs = 30 * 60_000;

async function readContents(client: EtcdClient, revision: number, signal: AbortSignal): Promise<Contents> {
  const options = { signal, timeoutMs: hashTimeoutMs };
  const { count, header } = await client.kv.range({ ...everyKey, revision, countOnly: true }, options);
  // A lease of the backup may end meanwhile, which makes a new revision.
  return { revision: Math.min(revision, header?.revision ?? 0), keys: count, hash: await readHash() };

  /** etcd before 3.6 refuses the revision of the last compaction, unless it is asked for the newest one. */
  async function readHash(): Promise<number> {
    const newest = await client.maintenance.hashKv(0, options);
    const isSame = newest.header?.revision === revision;
    return (isSame ? newest : await client.maintenance.hashKv(revision, options)).hash;
  }
}

/** Restores the file, starts a member on it, and reads what that serves. Nothing is left. */
async function tryOut(
  file: SnapshotFile,
  etcd: string | undefined,
  { revision }: Contents,
  invocation: Invocation,
): Promise<Pick<Outcome, 'server' | 'restored'>> {
  const { io } = invocation;
  const directory = await makeTemporaryData();
  let member: ThrowAwayMember | undefined;
  try {
    const [port] = await findFreePorts(1);
    const name = 'drill';
    const peerUrl = `http://127.0.0.1:${port}`;
    const dataDirectory = join(directory, 'data');
    member = prepareThrowAwayMember({ directory, name, dataDirectory, peerUrl, etcd });
    await restoreSnapshot(file, invocation, {
      // The token makes the cluster's id unlike that of any other, so that no member can join it.
      member: { name, peerUrls: new Map([[name, [peerUrl]]]), clusterToken: randomUUID() },
      bumpRevision: 0,
      dataDirectory,
      walDirectory: undefined,
      withoutAuth: true,
    });
    member.start();
    return await readMember(member, etcd !== undefined, revision, io);
  } finally {
    await member?.stop();
    await removeTemporaryData(directory);
  }
}

async function readMember(
  member: ThrowAwayMember,
  isEtcd: boolean,
  revision: number,
  io: CommandIo,
): Promise<Pick<Outcome, 'server' | 'restored'>> {
  const client = await openClient({ ...localConnection('drill'), socketPath: member.socketPath });
  const progress = new ProgressLine(io);
  try {
    const version = await waitUntilReady(client, member, progress, io);
    progress.show('comparing what it serves');
    const restored = await readContents(client, revision, io.signal);
    return { server: isEtcd ? `etcd ${safeText(version)}` : 'the bundled server', restored };
  } finally {
    progress.end();
    client.close();
  }
}

const askEveryMs = 200;

/** Waits as long as the member runs: a large database takes minutes. @returns its version */
async function waitUntilReady(
  client: EtcdClient,
  member: ThrowAwayMember,
  progress: ProgressLine,
  { signal, now }: CommandIo,
): Promise<string> {
  const startedMs = now();
  for (;;) {
    signal.throwIfAborted();
    const ended = member.describeEnd();
    if (ended !== undefined) {
      throw new ArchiveError(`a member did not start on the restored data: ${ended}`);
    }
    progress.show(`starting a member on the restored data: ${duration(now() - startedMs)}`);
    const status = await client.maintenance.status({ signal }).catch(() => undefined);
    if (status !== undefined && status.leader !== 0n) {
      return status.version;
    }
    await pause(askEveryMs, undefined, { signal }).catch(() => undefined);
  }
}

async function report(path: string, outcome: Outcome, { io, flags }: Invocation): Promise<void> {
  const { server, tookMs, expected, restored } = outcome;
  const isGood = isSame(outcome);
  if (parseOutputFormat(flags, 'simple') === 'json') {
    await write(
      io.stdout,
      `${jsonText({ path, good: isGood, server, tookMs, file: { ...expected }, restored: { ...restored } })}\n`,
    );
    return;
  }
  const compare = (what: string, want: string, have: string): string =>
    want === have ? `  ✔ ${what} ${want}` : `  ✖ ${what} ${have}, and the file has ${want}`;
  const lines = [
    `${safeText(path)}: ${server} started on it, and serves`,
    compare('revision', formatNumber(expected.revision), formatNumber(restored.revision)),
    compare('keys', formatNumber(expected.keys), formatNumber(restored.keys)),
    compare('HashKV', String(expected.hash), String(restored.hash)),
    isGood
      ? `This backup brings the cluster back. The drill took ${duration(tookMs)}, and its data is removed.`
      : 'This backup would not bring the cluster back: use another one. The data of the drill is removed.',
  ];
  await write(io.stdout, `${lines.join('\n')}\n`);
}
