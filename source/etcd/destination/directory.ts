import { lstat, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { errorCode } from '../../base/files/error-code.js';
import { safeText } from '../../base/text/safe-text.js';
import type { GuardedFile } from '../files/guarded-file.js';
import { withPrivateFile } from '../files/private-file.js';
import { writeUserFile } from '../files/user-file.js';
import { writeChunks } from '../files/write-chunks.js';
import { type GuardOptions, guardPath, guardTemporary } from '../files/write-guard.js';
import { findLabel, type SnapshotLabel } from '../snapshots/age.js';
import { ArchiveError } from '../snapshots/errors.js';
import { type Backup, listBackups, removeAbandonedDrafts } from '../snapshots/keep-backups.js';
import { readBeginning } from '../snapshots/listed-file.js';
import type { KeyCount } from '../snapshots/retention.js';
import { isFileSystemError, openSnapshotFile, reasonOf } from '../snapshots/snapshot-file.js';
import type { Destination, DestinationOptions, Draft, Stored } from './destination.js';
import {
  digestChunks,
  encodeDraft,
  findEncryptedCount,
  readChunks,
  reportBytes,
  surveyKeys,
} from './draft.js';

/** A directory of this host. With recipients, no plaintext is ever in it. */
export class DirectoryDestination implements Destination {
  readonly location: string;
  readonly #directory: string;
  readonly #options: DestinationOptions;

  constructor(directory: string, options: DestinationOptions) {
    this.location = resolve(directory);
    this.#directory = directory;
    this.#options = options;
  }

  async requireRoom(bytes: number): Promise<void> {
    (await guardPath(this.#directory, this.#wording)).requireRoom(bytes);
    if (this.#options.recipients.length > 0) {
      (await guardTemporary('the snapshot')).requireRoom(bytes);
    }
  }

  get #wording(): GuardOptions {
    return { subject: `a snapshot in ${this.location}`, advice: 'name another directory' };
  }

  async save<T extends Draft>(name: string, fill: (file: GuardedFile) => Promise<T>): Promise<Stored<T>> {
    const choosePath = ({ draft }: { readonly draft: T }) => join(this.#directory, draft.name ?? name);
    const written = await writeUserFile(
      join(this.#directory, name),
      'replace',
      (file) => this.#write(file, fill),
      { ...this.#wording, choosePath },
    );
    return { ...written, path: choosePath(written) };
  }

  async #write<T extends Draft>(target: GuardedFile, fill: (file: GuardedFile) => Promise<T>) {
    const options = this.#options;
    if (options.recipients.length === 0) {
      const draft = await fill(target);
      return { draft, bytes: draft.bytes };
    }
    return withPrivateFile('the snapshot', async (file) => {
      const draft = await fill(file);
      target.requireRoom(draft.bytes);
      const written = await digestChunks(
        encodeDraft(file, draft, options),
        reportBytes(options, 'encrypting', draft.bytes),
        (chunks) => writeChunks(chunks, target),
      ).catch((error: unknown) => {
        throw isFileSystemError(error)
          ? new ArchiveError(`${safeText(this.#directory)} cannot take the snapshot: ${reasonOf(error)}.`)
          : error;
      });
      const read = await digestChunks(
        readChunks(target, options.signal),
        reportBytes(options, 'reading back', written.bytes),
      );
      if (read.sha256 !== written.sha256) {
        throw new ArchiveError(
          `${safeText(this.#directory)} returned other bytes than were written, so nothing was saved: check its disk.`,
        );
      }
      return { draft, bytes: written.bytes };
    });
  }

  async find(name: string) {
    const path = join(this.#directory, name);
    const stats = await lstat(path).catch(() => undefined);
    return stats && { label: await readLabel(path) };
  }

  async removeAbandoned(nowMs: number): Promise<readonly string[]> {
    await removeAbandonedDrafts(this.#directory, nowMs);
    return [];
  }

  listBackups(): Promise<readonly Backup[]> {
    return listBackups(this.#directory);
  }

  async countKeys({ path }: Backup): Promise<KeyCount> {
    const { signal } = this.#options;
    try {
      const count = findEncryptedCount(await readBeginning(path));
      if (count !== undefined) {
        return count;
      }
      const file = await openSnapshotFile(path);
      return await surveyKeys(file, signal).finally(() => file.close());
    } catch {
      signal.throwIfAborted();
      return undefined;
    }
  }

  async remove({ path }: Backup): Promise<boolean> {
    try {
      const isFile = (await lstat(path)).isFile();
      if (isFile) {
        await rm(path, { force: true });
      }
      return isFile;
    } catch (error) {
      // Another host that saves into the directory may have been first.
      if (errorCode(error) === 'ENOENT') {
        return false;
      }
      throw new ArchiveError(`${safeText(path)} cannot be removed: ${reasonOf(error)}.`);
    }
  }
}

/** Returns the label of a file that this program has encrypted. */
export const readLabel = (path: string): Promise<SnapshotLabel | undefined> =>
  readBeginning(path).then(findLabel, () => undefined);
