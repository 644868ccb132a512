import { lstat, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { GuardedFile } from '../files/guarded-file.js';
import { withPrivateFile } from '../files/private-file.js';
import { writeUserFile } from '../files/user-file.js';
import { writeChunks } from '../files/write-chunks.js';
import { type GuardOptions, guardPath, guardTemporary } from '../files/write-guard.js';
import { compareKeys } from '../identity/compare-keys.js';
import { readSnapshotIdentity } from '../identity/snapshot-identity.js';
import { findLabel, isAgeFile, type SnapshotLabel } from '../snapshots/age.js';
import { ArchiveError } from '../snapshots/errors.js';
import { judgeBackup } from '../snapshots/judge-backup.js';
import { type Backup, listBackups, removeAbandonedDrafts } from '../snapshots/keep-backups.js';
import { readBeginning, withFileSource } from '../snapshots/listed-file.js';
import type { KeyCount } from '../snapshots/retention.js';
import { isFileSystemError, openSnapshotFile, reasonOf } from '../snapshots/snapshot-file.js';
import type {
  Destination,
  DestinationOptions,
  Draft,
  OnStored,
  OpenSnapshot,
  Stored,
  StoredIdentity,
} from './destination.js';
import {
  digestChunks,
  encodeDraft,
  openDraft,
  parseEncryptedCount,
  parseEncryptedIdentity,
  readChunks,
  reportBytes,
  surveyKeys,
} from './draft.js';

interface Filled<T> {
  readonly draft: T;
  readonly plain: GuardedFile;
}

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

  save<T extends Draft>(
    name: string,
    fill: (file: GuardedFile) => Promise<T>,
    onStored?: OnStored<T>,
  ): Promise<Stored<T>> {
    if (this.#options.recipients.length === 0) {
      return this.#store(name, async (target) => ({ draft: await fill(target), plain: target }), onStored);
    }
    return withPrivateFile('the snapshot', async (plain) => {
      const draft = await fill(plain);
      return this.#store(name, (target) => this.#encrypt({ draft, plain }, target), onStored);
    });
  }

  async #store<T extends Draft>(
    name: string,
    write: (target: GuardedFile) => Promise<Filled<T>>,
    onStored: OnStored<T> | undefined,
  ): Promise<Stored<T>> {
    const locate = (each: string) => join(this.#directory, each);
    let path = locate(name);
    const fill = async (target: GuardedFile) => ({ ...(await write(target)), bytes: await target.size() });
    const { draft, bytes } = await writeUserFile(path, 'replace', fill, {
      ...this.#wording,
      choosePath: ({ draft: { backup, name: other } }) => ({
        preferred: backup && locate(backup.shortName),
        path: locate(backup?.uniqueName ?? other ?? name),
      }),
      onWritten: async (chosen, { plain, ...written }) => {
        path = chosen;
        await onStored?.({ ...written, path }, openDraft(plain, written.draft));
      },
    });
    return { draft, bytes, path };
  }

  async #encrypt<T extends Draft>({ draft, plain }: Filled<T>, target: GuardedFile): Promise<Filled<T>> {
    const options = this.#options;
    target.requireRoom(draft.bytes);
    const written = await digestChunks(
      encodeDraft(plain, draft, options),
      reportBytes(options, 'encrypting', draft.bytes),
      (chunks) => writeChunks(chunks, target),
    );
    const read = await digestChunks(
      readChunks(target, options.signal),
      reportBytes(options, 'reading back', written.bytes),
    );
    if (read.sha256 !== written.sha256) {
      throw new ArchiveError(
        `${safeText(this.#directory)} returned other bytes than were written, so nothing was saved: check its disk.`,
      );
    }
    return { draft, plain };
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

  async readIdentity({ path }: Backup): Promise<StoredIdentity> {
    try {
      const beginning = await readBeginning(path);
      if (isAgeFile(beginning)) {
        return parseEncryptedIdentity(beginning, this.#options);
      }
      const file = await openSnapshotFile(path);
      return await readDatabaseIdentity(file).finally(() => file.close());
    } catch (error) {
      const stats = await lstat(path).catch(() => undefined);
      if (stats?.isFile() !== true) {
        return { kind: 'name-only' };
      }
      return { kind: 'unreadable', reason: dropPeriod(reasonOf(error).replace(path, 'it')) };
    }
  }

  async compareKeys({ path, revision }: Backup, later: OpenSnapshot & { readonly keys: number }) {
    const { signal } = this.#options;
    try {
      const file = await openSnapshotFile(path);
      return await compareKeys({ database: file.database, revision }, later, signal).finally(() =>
        file.close(),
      );
    } catch {
      signal.throwIfAborted();
      return undefined;
    }
  }

  async countKeys({ path }: Backup): Promise<KeyCount> {
    const { signal } = this.#options;
    try {
      const beginning = await readBeginning(path);
      if (isAgeFile(beginning)) {
        return parseEncryptedCount(beginning);
      }
      const file = await openSnapshotFile(path);
      return await surveyKeys(file, signal).finally(() => file.close());
    } catch {
      signal.throwIfAborted();
      return 'unreadable';
    }
  }

  async isDamaged({ path }: Backup, checksHash: boolean): Promise<boolean> {
    const { signal } = this.#options;
    try {
      const { format, flaw } = await withFileSource(path, (source) => judgeBackup(source, true));
      if (checksHash && format === 'database' && flaw === undefined) {
        const file = await openSnapshotFile(path);
        await file
          .checkHash(signal, reportBytes(this.#options, 'checking an older backup,', file.fileBytes))
          .finally(() => file.close());
      }
      return flaw !== undefined;
    } catch {
      signal.throwIfAborted();
      // Another host that saves into the directory may have replaced it by a newer backup.
      return (await lstat(path).catch(errorCode)) !== 'ENOENT';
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

/** A damaged database shows nothing. @throws the errors of the file system */
async function readDatabaseIdentity(file: OpenSnapshot): Promise<StoredIdentity> {
  try {
    return { kind: 'database', identity: await readSnapshotIdentity(file) };
  } catch (error) {
    if (isFileSystemError(error)) {
      throw error;
    }
    return { kind: 'name-only' };
  }
}

/** Returns the label of a file that this program has encrypted. */
export const readLabel = (path: string): Promise<SnapshotLabel | undefined> =>
  readBeginning(path).then(findLabel, () => undefined);
