import { fchownSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Sudo } from '../../base/sudo/add-sudo.js';
import { type Place, writeUserFile } from './user-file.js';
import type { GuardOptions } from './write-guard.js';

/**
 * Writes a file for the caller's own programs, such as kubectl. Behind sudo it belongs to the user, but only in a
 * directory where that user could have created it.
 * @returns false if only root can read the file
 */
export function writeCallerFile(
  path: string,
  place: Place,
  pieces: readonly (string | Uint8Array)[],
  sudo: Sudo | undefined,
  options?: GuardOptions,
): Promise<boolean> {
  return writeUserFile(
    path,
    place,
    async (file) => {
      for (const piece of pieces) {
        await file.append(piece);
      }
      return sudo === undefined || (await giveToUser(file.handle.fd, dirname(path), sudo));
    },
    options,
  );
}

const writableForAll = 0o002;

async function giveToUser(fd: number, directory: string, { uid, gid }: Sudo): Promise<boolean> {
  const stats = await stat(directory);
  if (stats.uid !== uid && (stats.mode & writableForAll) === 0) {
    return false;
  }
  try {
    fchownSync(fd, uid, gid);
    return true;
  } catch {
    // For example, NFS maps root to nobody.
    return false;
  }
}
