import { dirname } from 'node:path';
import { WalCorruptError, WalSnapshotMissingError } from '../../formats/wal/errors.js';
import type { GrowthCheck } from '../../ports/disk.js';
import { realClock } from '../../ports/real-clock.js';
import { realDisk } from '../../ports/real-disk.js';
import type { Turns } from '../../ports/turns.js';
import type { MemberIdentity } from '../../server/member.js';
import { openState } from '../../server/open-state.js';
import type { MemberState } from '../../server/state.js';
import { formatOwnCommand } from '../../shared/own-command.js';
import { noTokens } from '../../storage/auth/no-tokens.js';
import type { Backend } from '../../storage/backend/types.js';
import type { PackedIndex } from '../../storage/mvcc/change-table.js';
import { EntryReplay } from '../replay/replay.js';
import { storePosition } from '../replay/store-position.js';
import { type EtcdFiles, findDataFiles, findLastWrite, type OwnFiles } from './data-files.js';
import { type DatabaseFile, openDatabaseFile } from './database-file.js';
import { OfflineError } from './errors.js';
import { readEtcdLog } from './etcd-log.js';
import { FileBackend } from './file-backend.js';
import type { LogOptions } from './file-contents.js';
import { readIndex } from './read-index.js';
import type { Salvage } from './salvage.js';

export interface OfflineStateOptions {
  /** A snapshot, a copied database, or the data directory of a stopped member. */
  readonly path: string;
  /** A directory that only this user can access. The caller removes it. */
  readonly temporaryDirectory: string;
  /** Loads the check that a salvage calls before each write there. */
  readonly loadGrowthCheck?: (() => Promise<GrowthCheck>) | undefined;
  readonly turns: Turns;
  readonly maxFragmentBytes: number;
  /** Gets the share of the database that was read, from 0 to 1. */
  readonly onProgress: (share: number) => void;
  readonly log?: LogOptions | undefined;
}

export interface OfflineState {
  readonly state: MemberState;
  readonly identity: MemberIdentity;
  /** Undefined for a single file. */
  readonly log: ReplayedLog | undefined;
  /** True if the file's SHA-256 was checked, and matches. */
  readonly isVerified?: boolean;
  /** Set if the state was salvaged from damaged files. */
  readonly salvage?: Salvage;
  /** Wall time in milliseconds. */
  readonly writtenMs: number;
  close(): Promise<void>;
}

/** A snapshot does not say which cluster and member it is from. */
export const unknownIdentity: MemberIdentity = { clusterId: 0n, memberId: 1n };

/**
 * Opens the data of a file or a directory without changing anything there.
 * @throws OfflineError, CorruptDatabaseError, WalCorruptError and others for data that cannot be read
 */
export async function openOfflineState(options: OfflineStateOptions): Promise<OfflineState> {
  const files = await findDataFiles(options.path, options.log);
  return files.format === 'lmdb'
    ? openOwnFiles(files, options).catch(explainLmdbError)
    : openEtcdFiles(files, options);
}

async function openOwnFiles(files: OwnFiles, options: OfflineStateOptions): Promise<OfflineState> {
  const { openCopiedBackend } = await import('./copied-backend.js');
  const backend = await openCopiedBackend(files.database, options);
  try {
    const state = openStores(backend, options);
    const log = await replayLog({ member: dirname(files.log), wal: files.log }, state, options.log);
    const close = async () => {
      await closeStores(state);
      await backend.close();
    };
    return {
      state,
      identity: log.identity,
      log,
      writtenMs: await findLastWrite(files),
      close,
    };
  } catch (error) {
    await backend.close();
    throw error;
  }
}

/** Only LMDB's errors have a number as their code. */
function explainLmdbError(error: unknown): never {
  if (error instanceof Error && 'code' in error && typeof error.code === 'number') {
    throw new OfflineError(`the database in member/backend is probably damaged (${error.message})`, {
      advice: "use another member's data, or a backup",
    });
  }
  throw error;
}

async function openEtcdFiles(files: EtcdFiles, options: OfflineStateOptions): Promise<OfflineState> {
  const file = openNewest(files);
  try {
    const state = await openDatabaseStores(file, options);
    const log =
      files.log === undefined ? undefined : await replayOrExplain(files.log, files.database, state, options);
    file.requireUnchanged();
    const close = async () => {
      await closeStores(state);
      file.close();
    };
    const writtenMs = await findLastWrite(files);
    return { state, identity: log?.identity ?? unknownIdentity, log, writtenMs, close };
  } catch (error) {
    file.close();
    throw error;
  }
}

async function replayOrExplain(
  wal: string,
  database: string,
  state: MemberState,
  { log }: OfflineStateOptions,
): Promise<ReplayedLog> {
  try {
    return await replayLog({ member: dirname(dirname(database)), wal }, state, log);
  } catch (error) {
    const isOfLog = [WalCorruptError, WalSnapshotMissingError, OfflineError].some(
      (kind) => error instanceof kind,
    );
    if (error instanceof Error && isOfLog) {
      throw new OfflineError(error.message, {
        advice: `to see the database without the WAL, run ${formatOwnCommand('none', 'open', database)}`,
      });
    }
    throw error;
  }
}

async function openDatabaseStores(
  { path, descriptor, database }: DatabaseFile,
  options: OfflineStateOptions,
): Promise<MemberState> {
  if (database.findBucket('key') === undefined) {
    throw new OfflineError(`${path} is a database, but not one of etcd: it has no keys`);
  }
  const index = await readIndex(descriptor, database, options.onProgress);
  return openStores(new FileBackend({ database }), options, index);
}

/**
 * Opens the stores of a member that does not run: nothing expires, and nobody logs in.
 * @param index of the backend, if it was made before
 */
export function openStores(
  backend: Backend,
  { turns, maxFragmentBytes }: Pick<OfflineStateOptions, 'turns' | 'maxFragmentBytes'>,
  index?: PackedIndex,
): MemberState {
  return openState(backend, {
    tokens: noTokens,
    leases: {},
    mvcc: { ...(index && { index }) },
    watching: {
      clock: realClock,
      maxFragmentBytes,
      soon: queueMicrotask,
      inTurns: (work) => turns.run(work),
      onFailure: () => undefined,
    },
  });
}

export async function closeStores({ watches, store }: MemberState): Promise<void> {
  watches.close();
  await store.close();
}

/**
 * Opens the database, or the database that the member has received if that is newer. etcd does the same at
 * its start.
 */
function openNewest({ database, received }: EtcdFiles): DatabaseFile {
  const file = openDatabaseFile(database);
  if (received === undefined || new FileBackend(file).consistent.index >= received.index) {
    return file;
  }
  file.close();
  return openDatabaseFile(received.path);
}

interface ReplayedLog {
  readonly identity: MemberIdentity;
  /** Entries that the database lacked. */
  readonly replayed: number;
  /**
   * Entries at the end that were not replayed, because the cluster may not have accepted them. An etcd that is
   * started with --force-new-cluster drops them, too.
   */
  readonly uncertain: number;
}

/**
 * Applies the entries of a stopped member's log that its database lacks, as that member will do at its next start.
 * @throws WalCorruptError and others for a log that cannot be read
 */
async function replayLog(
  places: { readonly member: string; readonly wal: string },
  state: MemberState,
  options: LogOptions | undefined,
): Promise<ReplayedLog> {
  const stored = state.store.applied.index;
  const { identity, entries, uncertain } = await readEtcdLog(realDisk, places, stored, options);
  const missing = entries.filter(({ index }) => index > stored);
  const replay = new EntryReplay(state);
  for (const entry of missing) {
    replay.apply(entry);
  }
  if (missing.length > 0) {
    storePosition(state.backend);
  }
  return { identity, replayed: missing.length, uncertain };
}
