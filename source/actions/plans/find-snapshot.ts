import { access, constants, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { hasMomentMark, momentMarkEnd } from '../../../node-core/formats/schema/moment-mark.js';
import { decodeRevisionKey } from '../../../node-core/formats/schema/revision-key.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { type FreeSpace, readFreeSpace } from '../../base/files/free-space.js';
import { formatAge } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { readLiveIdentity } from '../../etcd/client/live-identity.js';
import { compareClusters } from '../../etcd/identity/compare-clusters.js';
import { readSnapshotIdentity } from '../../etcd/identity/snapshot-identity.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import { openSnapshotFile, reasonOf, type SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { type RefusedPlan, refuseFile, refusePlan } from './plan.js';
import type { SnapshotChoice } from './snapshot-first.js';

/** An older snapshot lacks too much of what was written since. */
const ageMaxMs = 3_600_000;

/**
 * Looks for the snapshot that an interrupted run has saved. It is used again if it is complete, from this
 * cluster and less than an hour old. Any other file is refused and not replaced, because it may hold the
 * history that the interrupted run has dropped.
 */
export async function findSnapshot(
  path: string,
  client: EtcdClient,
  nowMs: number,
  signal: AbortSignal,
): Promise<SnapshotChoice | RefusedPlan> {
  if (isS3Url(path)) {
    const reason = 'this snapshot is saved on this host, not in S3: name a file';
    return { ...refusePlan(reason), needsOtherFile: true };
  }
  try {
    return await inspectFile(path, client, nowMs, signal);
  } catch (error) {
    if (error instanceof ArchiveError) {
      return { ...refusePlan(safeText(error.message)), needsOtherFile: true };
    }
    throw error;
  }
}

async function inspectFile(
  path: string,
  client: EtcdClient,
  nowMs: number,
  signal: AbortSignal,
): Promise<SnapshotChoice | RefusedPlan> {
  const savedAtMs = await readTime(path);
  if (savedAtMs === undefined) {
    return { kind: 'save', path, space: await readSpace(dirname(path)) };
  }
  const ageMs = Math.max(0, nowMs - savedAtMs);
  if (ageMs > ageMaxMs) {
    return refuseFile(`${safeText(path)} exists already and is ${formatAge(ageMs)} old`);
  }
  try {
    const file = await openSnapshotFile(path);
    try {
      await file.checkHash(signal);
      if (hasMomentMark(await file.database.read(0, momentMarkEnd))) {
        return refuseFile(`${safeText(path)} exists already and is a snapshot of a past moment`);
      }
      const saved = await readSnapshotIdentity(file);
      const { relation, reason } = compareClusters(
        saved,
        await readLiveIdentity(client, { against: saved, signal }),
        [],
      );
      return relation === 'same'
        ? { kind: 'saved', path, ageMs, revision: await readRevision(file) }
        : refuseFile(
            `${safeText(path)} ${relation === 'unrelated' ? 'is' : 'may be'} a snapshot of another cluster (${reason})`,
          );
    } finally {
      await file.close();
    }
  } catch (error) {
    if (signal.aborted || error instanceof EtcdError) {
      throw error;
    }
    return refuseFile(`${safeText(path)} exists already and is not a complete snapshot`);
  }
}

/** Returns the newest revision in a snapshot, or undefined if the file cannot be read. */
export const readSavedRevision = (path: string): Promise<number | undefined> =>
  openSnapshotFile(path)
    .then((file) => readRevision(file).finally(() => file.close()))
    .catch(() => undefined);

/** Returns undefined if the file does not exist yet. @throws ArchiveError */
async function readTime(path: string): Promise<number | undefined> {
  try {
    return (await stat(path)).mtimeMs;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return undefined;
    }
    throw new ArchiveError(`${path} cannot be read: ${reasonOf(error)}`);
  }
}

/** @throws ArchiveError unless files can be created in the directory */
async function readSpace(directory: string): Promise<FreeSpace> {
  try {
    await access(directory, constants.W_OK);
    return await readFreeSpace(directory);
  } catch (error) {
    throw new ArchiveError(`${directory} cannot take a snapshot: ${reasonOf(error)}`);
  }
}

/** The newest revision in the file. 0 when it has no keys. */
async function readRevision({ database }: SnapshotFile): Promise<number> {
  const bucket = await (await openDatabase(database)).findBucket('key');
  const last = await bucket?.lastEntry();
  return last === undefined ? 0 : decodeRevisionKey(last.key).main;
}
