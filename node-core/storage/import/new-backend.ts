import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Database } from '../../formats/bbolt/reader.js';
import type { Clock } from '../../ports/clock.js';
import type { Disk } from '../../ports/disk.js';
import { writeFile } from '../../ports/write-file.js';
import type { Backend } from '../backend/types.js';
import { type CopyOptions, copyDatabase } from './copy-database.js';

/** Directory of the backend, in `member`. */
export const backendName = 'backend';
/** Directory of an incomplete backend. It is renamed when it is complete. */
const unfinishedName = 'backend.importing';
/** The file with the number of the last transaction in etcd's database that the backend has. */
const importedName = 'imported';

export interface BuildOptions extends CopyOptions {
  /** The directory `member` in the data directory. */
  readonly member: string;
  readonly disk: Disk;
  readonly clock: Clock;
}

/**
 * Makes the backend from etcd's database. An earlier backend is replaced. If this fails, the directory is as before.
 * @param complete see `copyDatabase`
 */
export async function buildBackend(
  options: BuildOptions,
  database: Database,
  complete: (backend: Backend) => Promise<void> | void,
): Promise<void> {
  const { disk, clock, member } = options;
  const unfinished = join(member, unfinishedName);
  const present = join(member, backendName);
  await rm(unfinished, { recursive: true, force: true });
  try {
    await copyDatabase(database, { directory: unfinished, clock }, options, complete);
    // From here to the end, the directory counts as not imported.
    await rm(present, { recursive: true, force: true });
    await writeFile(disk, join(member, importedName), Buffer.from(`${database.pages.meta.txid}\n`));
    await disk.rename(unfinished, present);
  } catch (error) {
    await rm(unfinished, { recursive: true, force: true });
    throw error;
  }
  await disk.syncDirectory(member);
}

/** @returns undefined for a directory of an earlier version, which only imported restored clusters of one member */
export async function readImportedTransaction(disk: Disk, member: string): Promise<bigint | undefined> {
  if (!(await disk.list(member)).includes(importedName)) {
    return undefined;
  }
  const text = Buffer.from(await disk.readAll(join(member, importedName)))
    .toString()
    .trim();
  return /^\d+$/u.test(text) ? BigInt(text) : undefined;
}
