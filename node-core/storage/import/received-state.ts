/** Replaces a member's data with the leader's data, so that a power cut leaves either the old or the new state. */

import { join } from 'node:path';
import type { SnapshotMetadata } from '../../../proto/generated/raftpb.js';
import { readAhead, readFromFile } from '../../formats/bbolt/read-at.js';
import { openDatabase } from '../../formats/bbolt/reader.js';
import { decodeCounter, metaKeys } from '../../formats/schema/meta.js';
import { hasWal, readWal } from '../../formats/wal/read.js';
import type { Clock } from '../../ports/clock.js';
import type { Disk } from '../../ports/disk.js';
import { writeChunks } from '../../ports/write-chunks.js';
import { ExpectedError } from '../../shared/expected-error.js';
import type { OpenEngine } from '../backend/engine.js';
import { openLmdbEngine } from '../backend/lmdb-engine.js';
import { Cluster } from '../membership/cluster.js';
import { copyDatabase } from './copy-database.js';
import { dropEtcdDatabase } from './import-database.js';

/**
 * A state that the leader has sent waits next to the member's own, in a directory with the index of its last entry.
 * Raft may have no use for it, because the log has caught up meanwhile. If it has, the directory is renamed before the
 * log continues from there. The next start adopts such a state if the log does so, and removes all others.
 */
const receivedName = 'backend.received-';
const chosenPattern = /^backend\.chosen-(\d+)$/;
const unfinishedName = 'backend.receiving';
/** The start removes files with such a name. */
const databaseName = 'stream-0.db.tmp';

export interface ReceiveOptions {
  /** The directory `member` in the data directory. */
  readonly member: string;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly openEngine?: OpenEngine | undefined;
  /** The leader has sent the file of its own engine, and not a database of etcd. */
  readonly isEngineFile?: boolean;
  readonly signal: AbortSignal;
}

/** Stores the database that the leader has sent. The member's own state stays as it is. */
export async function storeReceived(
  database: AsyncIterable<Uint8Array>,
  metadata: SnapshotMetadata,
  options: ReceiveOptions,
): Promise<void> {
  const { disk, member } = options;
  await removeReceived(disk, member);
  const store = options.isEngineFile === true ? storeEngineFile : convertDatabase;
  const unfinished = join(member, unfinishedName);
  try {
    await store(stopAtSignal(database, options.signal), metadata, options);
  } catch (error) {
    // The WAL may need its space: perhaps the disk is full.
    await disk.removeDirectory(unfinished);
    throw error;
  }
  await disk.rename(unfinished, join(member, receivedName + metadata.index));
  await disk.syncDirectory(member);
}

async function storeEngineFile(
  file: AsyncIterable<Uint8Array>,
  { index }: SnapshotMetadata,
  { member, openEngine = openLmdbEngine }: ReceiveOptions,
): Promise<void> {
  const engine = await openEngine(join(member, unfinishedName), { file });
  try {
    const received = decodeCounter(engine.get('meta', metaKeys.consistentIndex));
    if (received !== index) {
      throw new ExpectedError(
        `the leader has announced its state at entry ${index}, and sent that at ${received}`,
      );
    }
  } finally {
    await engine.close();
  }
}

async function convertDatabase(
  database: AsyncIterable<Uint8Array>,
  { index, term, confState }: SnapshotMetadata,
  { disk, member, openEngine, clock, signal }: ReceiveOptions,
): Promise<void> {
  const path = join(member, 'snap', databaseName);
  const file = await disk.open(path, 'create');
  try {
    await writeChunks(file, database);
    const target = { directory: join(member, unfinishedName), openEngine, clock };
    const copied = { withMembers: true, signal };
    await copyDatabase(await openDatabase(readAhead(await readFromFile(file))), target, copied, (backend) => {
      if (confState !== undefined) {
        new Cluster(backend).setConfState(confState);
      }
      backend.setConsistent({ index, term });
    });
  } finally {
    await file.close();
    await disk.remove(path);
  }
}

async function* stopAtSignal(
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    signal.throwIfAborted();
    yield chunk;
  }
}

/** Marks the received state as the state that the WAL will continue from. */
export async function chooseReceived(disk: Disk, member: string, index: number): Promise<void> {
  await disk.rename(join(member, receivedName + index), join(member, `backend.chosen-${index}`));
  await disk.syncDirectory(member);
}

/** Replaces the member's state with the chosen state, if the WAL continues from there. */
export async function adoptReceived(disk: Disk, member: string, wal: string): Promise<void> {
  const name = await findChosen(disk, member, wal);
  if (name !== undefined) {
    // The WAL has a gap now, so that no etcd can start on its older database.
    await dropEtcdDatabase(disk, member);
    await disk.removeDirectory(join(member, 'backend'));
    await disk.rename(join(member, name), join(member, 'backend'));
    await disk.syncDirectory(member);
  }
  await removeReceived(disk, member);
}

/** Returns the name of the directory with the state that was chosen, if the WAL continues from there. */
export async function findChosen(disk: Disk, member: string, wal: string): Promise<string | undefined> {
  const [name, index] =
    (await disk.list(member)).map((entry) => chosenPattern.exec(entry)).find(Boolean) ?? [];
  return name !== undefined && (await isInLog(disk, wal, Number(index))) ? name : undefined;
}

/** Returns whether the WAL continues from this snapshot. */
async function isInLog(disk: Disk, wal: string, index: number): Promise<boolean> {
  if (!(await hasWal(disk, wal))) {
    return false;
  }
  const { start } = await readWal(disk, wal, { index, term: 0, confState: undefined });
  return start.index === index;
}

async function removeReceived(disk: Disk, member: string): Promise<void> {
  for (const name of await disk.list(member)) {
    if (name === unfinishedName || name.startsWith(receivedName) || chosenPattern.test(name)) {
      await disk.removeDirectory(join(member, name));
    }
  }
}
