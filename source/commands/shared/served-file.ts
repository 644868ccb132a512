import { stat } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import type { FileContents } from '../../../node-core/offline/open/file-contents.js';
import { formatCount, formatProgress } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { openSnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { canUnpack } from '../../etcd/snapshots/unpacker.js';
import { type FileServer, type FileServerOptions, startFileServer } from '../../local/file-server.js';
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

const nameOf = (file: string): string => safeText(basename(resolve(file)));

/**
 * Starts a server on a snapshot or a data directory.
 * @throws Error with a sentence that says why the file cannot be read
 */
export async function serveFile(file: string, options: Omit<FileServerOptions, 'path'>): Promise<ServedFile> {
  const path = resolve(file);
  if (!(await isDirectory(path)) && !(await canUnpack(path))) {
    // Refuses a missing file at once, and one that only another program can unpack.
    await (await openSnapshotFile(path)).close();
  }
  return { ...(await startFileServer({ ...options, path })), path, name: nameOf(file) };
}

/** Does the same, and shows the progress until the server has read all of the file. */
export async function serveWholeFile(
  file: string,
  io: CommandIo,
  acceptsDamage: boolean,
): Promise<ServedFile> {
  const name = nameOf(file);
  const progress = new ProgressLine(io);
  try {
    progress.show(`reading ${name}`);
    const served = await serveFile(file, {
      signal: io.signal,
      acceptsDamage,
      onProgress: (step, share) => progress.show(`${step} ${name}: ${formatProgress(share)}`),
    });
    await served.contents;
    return served;
  } finally {
    progress.end();
  }
}

/** Returns sentences about what is shown in addition to the database, or left out. */
export function describeContents({ revision, replayed, uncertain, damage }: FileContents): readonly string[] {
  const entries = (count: number): string => formatCount(count, 'entry', 'entries');
  return [
    ...(damage === undefined ? [] : [`shown as of revision ${revision}, because ${damage}`]),
    ...(uncertain === 0
      ? []
      : [`left out: ${entries(uncertain)} at the end of the log, which the cluster may not have accepted`]),
    ...(replayed === 0 ? [] : [`included: ${entries(replayed)} of the log that the database lacked`]),
  ];
}
