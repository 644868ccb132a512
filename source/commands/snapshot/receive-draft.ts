import { byteSize } from '../../base/text/quantities.js';
import type { Draft } from '../../etcd/destination/destination.js';
import type { GuardedFile } from '../../etcd/files/guarded-file.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { receiveChunks, type SnapshotChunk } from '../../etcd/snapshots/save-snapshot.js';
import { createSnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { readClusterRevision } from '../../etcd/snapshots/survey-snapshot.js';
import type { Invocation } from '../shared/command.js';
import { toReadableError } from './open-snapshot.js';
import { verifySnapshot } from './verify.js';

/** Writes a member's snapshot into an empty file, and reads all of it again. */
export async function receiveDraft(
  chunks: AsyncIterable<SnapshotChunk>,
  target: GuardedFile,
  invocation: Invocation,
  task: Task,
): Promise<Draft> {
  const name = 'the new snapshot';
  const bytes = await receiveChunks(chunks, target, ({ receivedBytes, remainingBytes }) =>
    task.onProgress(`saving ${byteSize(receivedBytes)} of ${byteSize(receivedBytes + remainingBytes)}`),
  );
  try {
    const file = createSnapshotFile(name, target.handle, bytes);
    const { totalKey, revision } = await verifySnapshot(file, invocation);
    return { bytes, keys: totalKey, revision: await readClusterRevision(file, revision) };
  } catch (error) {
    throw toReadableError(error, name);
  }
}
