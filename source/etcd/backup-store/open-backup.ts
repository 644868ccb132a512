import { describeNoDatabase, metaPagesBytes } from '../../../node-core/formats/bbolt/foreign-file.js';
import { formatProgress } from '../../base/text/quantities.js';
import { NoDatabaseError } from '../snapshots/errors.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import { refuseForeignFormat, type SnapshotFile } from '../snapshots/snapshot-file.js';
import { openUnpacked } from '../snapshots/unpack.js';
import { type Fetching, fetchBackup } from './backup-fetcher.js';

/**
 * Opens a snapshot. It is downloaded, decrypted and unpacked first, as far as that is needed.
 * @throws ArchiveError, S3Error, and the reason of the signal
 */
export async function openBackup(name: string, task: Task & Fetching): Promise<SnapshotFile> {
  const local = await fetchBackup(name, task);
  let opened: SnapshotFile | undefined;
  try {
    const showProgress = (share: number) => task.onProgress(`unpacking, ${formatProgress(share)}`);
    const file = await openUnpacked(local.path, task.signal, showProgress, name);
    opened = file;
    await requireDatabase(file);
    return { ...file, close: () => file.close().finally(local.close) };
  } catch (error) {
    await opened?.close();
    await local.close();
    throw error;
  }
}

/** Otherwise the check of the SHA-256 would call any other file truncated. */
async function requireDatabase({ path, database }: SnapshotFile): Promise<void> {
  const beginning = await database.read(0, metaPagesBytes);
  refuseForeignFormat(path, beginning);
  const sentence = describeNoDatabase(path, beginning);
  if (sentence !== undefined) {
    throw new NoDatabaseError(sentence);
  }
}
