import { link } from 'node:fs/promises';
import { basename } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { byteSize, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { readLabel } from '../../etcd/destination/directory.js';
import { guardPath } from '../../etcd/files/write-guard.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import { inspectFile } from '../../etcd/snapshots/listed-file.js';
import { type SnapshotChunk, saveSnapshot } from '../../etcd/snapshots/save-snapshot.js';
import { reasonOf } from '../../etcd/snapshots/snapshot-file.js';
import { rememberSnapshot } from '../../triage/probe-backups.js';
import type { Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { parseMomentFlags } from '../shared/moment-flags.js';
import { createPrinter } from '../shared/output/printer.js';
import { write } from '../shared/output/write.js';
import { ProgressLine, withProgress } from '../shared/progress.js';
import { openSaveTarget, printSaved, receiveDraft, type SaveTarget } from './save-steps.js';

/** `snapshot save FILE`: saves a snapshot of the first endpoint that responds. */
export async function runSave(invocation: Invocation, path: string): Promise<number> {
  const moment = parseMomentFlags(invocation.flags, invocation.io.now());
  if (moment !== undefined) {
    return (await import('./save-past.js')).runSavePast(invocation, path, moment);
  }
  if (isS3Url(path) || invocation.flags.has('encrypt-to')) {
    return saveVerified(invocation, path);
  }
  return withClient({ ...invocation, checksWholeLog: true, canReadFile: true }, (client, target) =>
    saveToFile(client, path, invocation, target.file === undefined),
  );
}

/** A snapshot that leaves this host, or that this host cannot open, is verified whole while that is still possible. */
async function saveVerified(invocation: Invocation, path: string): Promise<number> {
  const { io } = invocation;
  const source = new Source();
  const { bytes, doubt, problems } = await withProgress(io, async (task) => {
    const target = await openSaveTarget(path, invocation, task);
    return withClient(
      { ...invocation, checksWholeLog: true, canReadFile: true },
      async (client, { file: served }) => {
        const { header, dbSize } = await readSourceStatus(client, io);
        await target.destination.requireRoom(dbSize);
        if (isS3Url(path)) {
          await protectOlderObject(path, target, header?.revision ?? 0);
        } else {
          await write(io.stderr, await protectOlderFile(path, header?.revision ?? 0));
        }
        const saved = await target.save((file) =>
          receiveDraft(source.readChunks(client, io.signal), file, invocation, task),
        );
        if (served === undefined && header !== undefined && saved.doubt === undefined && !isS3Url(path)) {
          await rememberSnapshot(io.env, header.clusterId, path);
        }
        return saved;
      },
    );
  });
  const checked = doubt === undefined;
  return printSaved(invocation, problems, {
    json: { path, bytes, version: source.version || undefined, checked },
    text: `Snapshot saved at ${safeText(path)}: ${byteSize(bytes)}, ${checked ? 'SHA-256 checked' : 'not checked'}\n`,
  });
}

/** The snapshot of a member without a leader is the first step of a recovery, so it is no failure. */
async function readSourceStatus(client: EtcdClient, io: Invocation['io']) {
  const status = await client.maintenance.status({ signal: io.signal });
  if (status.leader === 0n && status.header?.memberId !== 0n && client.isPrivate !== true) {
    await write(io.stderr, 'warning: the member sees no leader, so the cluster may have newer data\n');
  }
  return status;
}

/** An object cannot get a second name, and only its label shows its revision. */
async function protectOlderObject(
  path: string,
  { destination, name }: SaveTarget,
  revision: number,
): Promise<void> {
  const older = await destination.find(name);
  if (older?.label !== undefined && older.label.revision > revision) {
    throw new ArchiveError(
      `${safeText(path)} has revision ${formatNumber(older.label.revision)}, and the cluster only ${formatNumber(revision)}, so nothing was saved: choose another name.`,
    );
  }
  if (older !== undefined && older.label === undefined) {
    throw new ArchiveError(
      `${safeText(path)} exists and was not saved by etcdscope, so it is not replaced: choose another name, or remove it.`,
    );
  }
}

async function saveToFile(
  client: EtcdClient,
  path: string,
  { io, flags }: Invocation,
  isLive: boolean,
): Promise<number> {
  const { header, dbSize } = await readSourceStatus(client, io);
  (await guardPath(path)).requireRoom(dbSize);
  await write(io.stderr, await protectOlderFile(path, header?.revision ?? 0));
  const progress = new ProgressLine(io);
  const source = new Source();
  let bytes: number;
  try {
    bytes = await saveSnapshot(
      source.readChunks(client, io.signal),
      path,
      ({ receivedBytes, remainingBytes }) =>
        progress.showBytes('saving', receivedBytes, receivedBytes + remainingBytes),
    );
  } finally {
    progress.end();
  }
  if (isLive && header !== undefined) {
    await rememberSnapshot(io.env, header.clusterId, path);
  }
  await createPrinter({ flags, io }).print({
    json: () => ({ path, bytes, version: source.version || undefined }),
    text: () => `Snapshot saved at ${safeText(path)}: ${byteSize(bytes)}, SHA-256 checked\n`,
  });
  return 0;
}

/**
 * The file is replaced, as etcdctl does it. But a snapshot with a later revision than the
 * cluster keeps a second name, because it has data that the cluster lacks.
 * @returns a line for the operator, or nothing
 */
async function protectOlderFile(path: string, revision: number): Promise<string> {
  const older = await inspectFile(path, basename(path));
  const olderRevision =
    (older?.kind === 'snapshot' ? older : older && (await readLabel(path)))?.revision ?? 0;
  if (olderRevision <= revision) {
    return '';
  }
  const kept = `${path}.rev${olderRevision}`;
  const found = `${safeText(path)} has revision ${formatNumber(olderRevision)}, and the cluster only ${formatNumber(revision)}`;
  await link(path, kept).catch((error: unknown) => {
    // An earlier run has made the link, and then failed.
    if (errorCode(error) !== 'EEXIST') {
      throw new ArchiveError(
        `${found}, and it cannot get a second name (${reasonOf(error)}): name another file.`,
      );
    }
  });
  return `etcdscope: ${found}, so that file is kept as ${safeText(kept)}\n`;
}

/** Reads the chunks of a snapshot, and remembers the storage version that they name. */
class Source {
  /** The version of the member's storage; empty before etcd 3.6. */
  version = '';

  async *readChunks(client: EtcdClient, signal: AbortSignal): AsyncGenerator<SnapshotChunk, void, void> {
    for await (const chunk of client.maintenance.snapshot({ signal })) {
      this.version = chunk.version === '' ? this.version : chunk.version;
      yield chunk;
    }
  }
}
