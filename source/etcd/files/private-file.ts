import { type FileHandle, lstat, open, readdir, readlink, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { type GuardedFile, guardHandle } from './guarded-file.js';
import { explainTemporaryFailure, makeTemporaryDirectory } from './temporary-directory.js';
import { guardTemporary } from './write-guard.js';

/** A temporary file that only this user can read. */
export interface PrivateFile extends GuardedFile {
  /** A path that is valid until `close`, also in this user's other processes. It is not meant for messages. */
  readonly path: string;
  close(): Promise<void>;
}

const prefix = 'etcdscope-copy-';

/**
 * Creates an empty file in `$TMPDIR`. On Linux it has no name, so it disappears however the process ends.
 * Elsewhere the next call removes what a killed process has left.
 * @param subject names the file in messages
 * @throws WriteError, and the errors of the file system
 */
export async function createPrivateFile(subject: string): Promise<PrivateFile> {
  const guard = await guardTemporary(subject);
  await removeOrphans().catch(() => undefined);
  const directory = await makeTemporaryDirectory(`${prefix}${process.pid}-`, subject);
  const remove = () => rm(directory, { recursive: true, force: true });
  const named = join(directory, 'copy');
  const handle = await open(named, 'wx+', 0o600).catch(async (error: unknown) => {
    await remove();
    throw error;
  });
  const unnamed = await findDescriptorPath(handle).catch(() => undefined);
  if (unnamed !== undefined) {
    await remove();
  }
  return {
    ...guardHandle(handle, guard),
    path: unnamed ?? named,
    close: () => handle.close().finally(remove),
  };
}

/** Creates a private file, and removes it if `fill` fails. @throws WriteError, and the errors of `fill` */
export async function fillPrivateFile(
  subject: string,
  fill: (file: GuardedFile) => Promise<unknown>,
): Promise<PrivateFile> {
  let file: PrivateFile | undefined;
  try {
    file = await createPrivateFile(subject);
    await fill(file);
    return file;
  } catch (error) {
    await file?.close();
    throw explainTemporaryFailure(error, subject);
  }
}

/** Gives `use` a private file, and removes it afterwards. @throws WriteError, and the errors of `use` */
export async function withPrivateFile<T>(
  subject: string,
  use: (file: GuardedFile) => Promise<T>,
): Promise<T> {
  try {
    const file = await createPrivateFile(subject);
    return await use(file).finally(file.close);
  } catch (error) {
    throw explainTemporaryFailure(error, subject);
  }
}

async function findDescriptorPath({ fd }: FileHandle): Promise<string | undefined> {
  // In a pid namespace, /proc may know this process by another number.
  const directory = `/proc/${await readlink('/proc/self')}/fd`;
  // It belongs to root if the executable has capabilities. Children cannot enter it then.
  return (await stat(directory)).uid === process.geteuid?.() ? `${directory}/${fd}` : undefined;
}

async function removeOrphans(): Promise<void> {
  for (const name of await readdir(tmpdir())) {
    const path = join(tmpdir(), name);
    const pid = name.startsWith(prefix) ? Number.parseInt(name.slice(prefix.length), 10) : 0;
    if (pid > 0 && hasEnded(pid) && (await lstat(path)).uid === process.geteuid?.()) {
      await rm(path, { recursive: true, force: true });
    }
  }
}

function hasEnded(pid: number): boolean {
  try {
    return !process.kill(pid, 0);
  } catch (error) {
    return errorCode(error) === 'ESRCH';
  }
}
