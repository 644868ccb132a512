import { dirname } from 'node:path';
import { type HostFiles, statFile } from './host-files.js';

/** Wall times in milliseconds. */
export interface FileTimes {
  /** The last change of any kind, also of its mode or owner. */
  readonly changedAtMs: number;
  /** The last change of its content, or the time at which it took the place of another file. */
  readonly editedAtMs: number;
}

/** Undefined unless it is a regular file that this user may see. */
export async function readFileTimes(host: HostFiles, path: string): Promise<FileTimes | undefined> {
  const [file, directory] = await Promise.all(
    [path, dirname(path)].map((each) => statFile(host, each).catch(() => undefined)),
  );
  if (file?.isFile() !== true) {
    return undefined;
  }
  // `mv` and package managers keep the mtime of a file, but change the mtime of its directory.
  const isReplaced = Math.abs(file.ctimeMs - (directory?.mtimeMs ?? 0)) < 2_000;
  return { changedAtMs: file.ctimeMs, editedAtMs: isReplaced ? file.ctimeMs : file.mtimeMs };
}
