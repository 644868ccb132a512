/** A file of Linux that has no name until it is complete, so that no kill or power cut leaves a part of it. */

import { execFile, spawn } from 'node:child_process';
import { constants, existsSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

/** `O_TMPFILE`, which Node does not name. */
const unnamedFlag = 0o20000000 | constants.O_DIRECTORY;

/** Node has no linkat(2) with `AT_SYMLINK_FOLLOW`. GNU's `ln -L` makes that call, and busybox's `ln` does not. */
const hasGnuLink = (): Promise<boolean> =>
  new Promise((resolve) => {
    execFile('/bin/ln', ['--version'], (_, stdout) => resolve(stdout.includes('GNU coreutils')));
  });

/** Returns undefined where the system or the file system has no such files, such as on NFS. */
export async function openUnnamed(directory: string): Promise<FileHandle | undefined> {
  return process.platform === 'linux' && existsSync('/proc/self/fd') && (await hasGnuLink())
    ? open(directory, unnamedFlag | constants.O_RDWR, 0o600).catch(() => undefined)
    : undefined;
}

/** Returns false if the file did not get the name, for example because the name is in use. */
export function linkUnnamed({ fd }: FileHandle, path: string): Promise<boolean> {
  return new Promise((resolve) => {
    spawn('/bin/ln', ['-LT', '--', '/proc/self/fd/3', path], {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', fd],
    })
      .once('error', () => resolve(false))
      .once('exit', (code) => resolve(code === 0));
  });
}
