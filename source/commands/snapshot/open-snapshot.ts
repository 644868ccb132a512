import { formatProgress } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import type { SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { openUnpacked } from '../../etcd/snapshots/unpack.js';
import type { CommandIo } from '../shared/command.js';
import { ProgressLine } from '../shared/progress.js';

/** The errors that the file readers throw for damage. Each message is a sentence about it. */
const damage: ReadonlySet<string> = new Set([
  'CorruptDatabaseError',
  'MalformedRevisionKeyError',
  'MalformedMessageError',
  'DamagedStoreError',
  'MalformedMemberError',
]);

/**
 * Opens a snapshot for `use` and closes it. A compressed one is unpacked first.
 * @throws ArchiveError with a sentence that names the file
 */
export async function withSnapshot<T>(
  path: string,
  io: CommandIo,
  use: (file: SnapshotFile) => Promise<T>,
): Promise<T> {
  const progress = new ProgressLine(io);
  const showProgress = (share: number): void => progress.show(`unpacking, ${formatProgress(share)}`);
  try {
    const file = await openUnpacked(path, io.signal, showProgress).finally(() => progress.end());
    try {
      return await use(file);
    } finally {
      await file.close();
    }
  } catch (error) {
    throw toReadableError(error, path);
  }
}

/** Adds the name of the file to an error about its damage. */
export function toReadableError(error: unknown, path: string): unknown {
  const isSentence = error instanceof Error && error.name === 'RestoreError';
  if (error instanceof ArchiveError || isSentence) {
    return new ArchiveError(safeText(error.message), { cause: error });
  }
  return error instanceof Error && damage.has(error.name)
    ? new ArchiveError(safeText(`${path}: ${error.message}`))
    : error;
}
