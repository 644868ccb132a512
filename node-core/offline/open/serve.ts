/** Runs the server behind `open` and `--file`. */

import { dirname } from 'node:path';
import { replyNotFound } from '../../api/http/routes.js';
import { rpcError, toStatus } from '../../api/rpc/errors.js';
import { openListener } from '../../api/rpc/transport/listener.js';
import type { Disk } from '../../ports/disk.js';
import { realClock } from '../../ports/real-clock.js';
import { realDisk } from '../../ports/real-disk.js';
import { Turns } from '../../ports/turns.js';
import { waitForAbort } from '../../shared/wait-for-abort.js';
import type { ChecksumRequest, FileContents, LogOptions } from './file-contents.js';
import { createOfflineMember } from './member.js';
import { type OfflineStateOptions, openOfflineState } from './open-state.js';
import { requireDatabase } from './require-database.js';
import { readChecksum, saveDatabase } from './save-database.js';
import { offlineServices } from './services.js';

export interface ServeOptions {
  /** A snapshot, a copied database, or the data directory of a stopped member. */
  readonly path: string;
  /** The path that messages show. If `path` is an unpacked copy, this is the original file. */
  readonly name: string;
  /** Unix socket to create, in a directory that only this user can enter. */
  readonly socket: string;
  /** Gets the share of the database that was read, from 0 to 1. */
  readonly onProgress: (share: number) => void;
  readonly log?: LogOptions | undefined;
  /** Unpacks a backup for a salvage into a directory. It returns the path itself if the file is not compressed. */
  readonly unpack?: (directory: string, path: string) => Promise<string>;
  /** Takes the temporary copies for snapshot streams. */
  readonly disk?: Disk;
  readonly loadGrowthCheck?: OfflineStateOptions['loadGrowthCheck'];
  /** Stops the server when it is aborted. */
  readonly signal: AbortSignal;
}

/** Reads all served data, and returns its checksum. `onProgress` gets the bytes so far. */
export type ChecksumServed = (
  request: ChecksumRequest,
  onProgress: (bytes: number) => void,
) => Promise<number>;

const maxRequestBytes = 1.5 * 1024 * 1024;
const messageOverheadBytes = 512 * 1024;
const maxTxnOperations = 10_000;
const drainMs = 1_000;

/**
 * Serves data to etcd's clients, read-only. Resolves when the server has stopped.
 * @param onReady called when clients can connect
 * @throws OfflineError, CorruptDatabaseError and others for data that cannot be read
 */
export async function serveOffline(
  {
    path,
    name,
    socket,
    onProgress,
    log: logOptions,
    unpack,
    disk = realDisk,
    loadGrowthCheck,
    signal,
  }: ServeOptions,
  onReady: (contents: FileContents, checksum: ChecksumServed) => void,
): Promise<void> {
  const turns = new Turns(realClock, setImmediate);
  const maxFragmentBytes = maxRequestBytes + messageOverheadBytes;
  const temporaryDirectory = dirname(socket);
  const open =
    logOptions?.salvage === undefined
      ? openOfflineState
      : (await import('../salvage/salvage.js')).openOrSalvage;
  const { state, identity, log, isVerified, salvage, writtenMs, close } = await requireDatabase(
    path,
    name,
    () =>
      open({
        path,
        name,
        unpack,
        loadGrowthCheck,
        temporaryDirectory,
        turns,
        maxFragmentBytes,
        onProgress,
        log: logOptions,
      }),
  );
  try {
    const member = createOfflineMember({ identity, state, turns, temporaryDirectory, disk });
    const isAuthOff = salvage === undefined && !state.auth.isEnabled;
    const listener = await openListener({
      host: '',
      port: 0,
      path: socket,
      tls: undefined,
      clock: realClock,
      grpc: {
        services: offlineServices(member, { name, isAuthOff, maxTxnOperations, maxRequestBytes }),
        clock: realClock,
        maxReceiveBytes: maxRequestBytes + messageOverheadBytes,
        toStatus,
      },
      http: replyNotFound,
    });
    const contents = {
      revision: state.store.revision,
      firstRevision: Math.max(0, state.store.compactRevision) + 1,
      writtenMs,
      members: state.cluster.members().map(({ name, peerUrls }) => ({ name, peerUrls })),
      replayed: log?.replayed ?? 0,
      uncertain: log?.uncertain ?? 0,
      ...(state.auth.isEnabled && { isAuthEnabled: true }),
      ...(isVerified && { isVerified }),
      ...(salvage && { salvage }),
    };
    onReady(contents, async ({ saveTo }, onBytes) =>
      saveTo === undefined
        ? readChecksum(state.backend, onBytes)
        : saveDatabase(realDisk, state.backend, saveTo, onBytes),
    );
    await waitForAbort(signal);
    await listener.drain(rpcError('stopped'), drainMs);
    await listener.close();
  } finally {
    await close();
  }
}
