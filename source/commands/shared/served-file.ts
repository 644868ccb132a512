/** Opens the file of `--file` as if it were a cluster. */

import { stat } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { openSnapshotFile } from '../../archive/snapshot-file.js';
import { canUnpack } from '../../archive/unpack.js';
import { type FileOpening, type FileServer, startFileServer } from '../../local/file-server.js';
import { safeText } from '../../presentation/safe-text.js';
import type { CommandIo } from './command.js';
import { ProgressLine } from './progress.js';

const isDirectory = (path: string): Promise<boolean> =>
  stat(path).then(
    (stats) => stats.isDirectory(),
    () => false,
  );

/** A file with the server that shows it. */
export interface ServedFile extends FileServer {
  /** Absolute. */
  readonly path: string;
  /** The name without directories; safe text. */
  readonly name: string;
}

/**
 * Starts a server on a snapshot or a data directory, and shows how much of the file it has read.
 * @throws Error with a sentence that says why the file cannot be read
 */
export async function serveFile(file: string, io: CommandIo, opening: FileOpening): Promise<ServedFile> {
  const path = resolve(file);
  if (!(await isDirectory(path)) && !(await canUnpack(path))) {
    // Refuses a missing file at once, and one that only another program can unpack.
    await (await openSnapshotFile(path)).close();
  }
  const name = safeText(basename(path));
  const progress = new ProgressLine(io);
  try {
    progress.show(`reading ${name}`);
    const server = await startFileServer({
      path,
      signal: io.signal,
      ...opening,
      onProgress: (step, share) => progress.show(`${step} ${name}: ${Math.floor(share * 100)} %`),
    });
    return { ...server, path, name };
  } finally {
    progress.end();
  }
}
