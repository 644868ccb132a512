/**
 * Opens a copy of this server's database. LMDB cannot read the file in place: it writes a lock file next to it, and
 * without that lock, a member that starts meanwhile would overwrite pages that are being read.
 */

import { createReadStream } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { realClock } from '../../ports/real-clock.js';
import { formatOwnCommand } from '../../shared/own-command.js';
import { openLmdbEngine } from '../../storage/backend/lmdb-engine.js';
import { openBackend } from '../../storage/backend/open.js';
import type { Backend } from '../../storage/backend/types.js';
import { OfflineError } from './errors.js';

export interface CopyOptions {
  /** Only this user may enter it. The caller removes it, with the copy. */
  readonly temporaryDirectory: string;
  /** Gets the share of the database that was copied, from 0 to 1. */
  readonly onProgress: (share: number) => void;
}

/** Space that stays free, for the replay of the WAL and for other programs. */
const spareBytes = 256 << 20;
const chunkBytes = 4 << 20;

/** @throws OfflineError if there is too little space, or if the file changes */
export async function openCopiedBackend(
  path: string,
  { temporaryDirectory, onProgress }: CopyOptions,
): Promise<Backend> {
  const { size } = await stat(path);
  const { bavail, bsize } = await statfs(temporaryDirectory);
  if (size === 0) {
    throw new OfflineError(`${path} is empty`, { advice: "use another member's directory, or a backup" });
  }
  if (bavail * bsize < size + spareBytes) {
    throw new OfflineError(
      `${path} is read from a copy, which needs ${Math.ceil((size + spareBytes) / 1e6)} MB in ${temporaryDirectory}: set TMPDIR to a directory with more room`,
    );
  }
  const file = readUnchanged(path, onProgress);
  return openBackend({
    directory: join(temporaryDirectory, 'backend'),
    openEngine: (directory) => openLmdbEngine(directory, { file, isDraft: true }),
    clock: realClock,
    commitIntervalMs: 1_000,
    commitBytes: 8 << 20,
    // The buffer keeps changes that cannot be written, and reads find them there.
    onWriteError: () => undefined,
  });
}

async function* readUnchanged(
  path: string,
  onProgress: CopyOptions['onProgress'],
): AsyncGenerator<Uint8Array> {
  const { size, mtimeMs } = await stat(path);
  const stream = createReadStream(path, { highWaterMark: chunkBytes });
  for await (const chunk of stream) {
    onProgress(Math.min(1, stream.bytesRead / size));
    yield chunk;
  }
  if ((await stat(path)).mtimeMs !== mtimeMs) {
    throw new OfflineError(
      `${path} changes while it is read, so etcdscope node is running on it: take a snapshot of it with ${formatOwnCommand('none', 'snapshot', 'save', 'FILE', '--endpoints', 'URL')}`,
    );
  }
}
