import { access, constants, type FileHandle, lstat, open } from 'node:fs/promises';
import { basename } from 'node:path';
import { CorruptDatabaseError } from '../../../node-core/formats/bbolt/errors.js';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { fingerprintEndBytes } from './age.js';
import { parseBackupName } from './backup-name.js';
import { ArchiveError, DamagedPackingError } from './errors.js';
import { type BackupSource, type Flaw, judgeBackup } from './judge-backup.js';
import { readSnapshotFacts } from './snapshot-facts.js';
import { measureDatabase, readAt, reasonOf, type SnapshotFile } from './snapshot-file.js';
import { openUnpacked } from './unpack.js';

interface ListedFile {
  readonly path: string;
  readonly bytes: number;
  /**
   * Wall time in milliseconds: from the name of a backup that etcdscope saved, otherwise when the file was
   * last changed.
   */
  readonly savedAtMs: number;
  /** Set for a snapshot that was rebuilt for a past moment. Its data is older than the file. */
  readonly isPastMoment?: true;
  /** Set if the file does not count as a backup, although it may be readable. */
  readonly flaw?: Flaw;
}

/** Facts that the name of a backup gives, if etcdscope saved it. */
interface NamedFacts {
  readonly revision: number | undefined;
  readonly clusterId: bigint | undefined;
}

/** A compressed file that was not unpacked. */
export interface CompressedFile extends ListedFile {
  readonly kind: 'compressed';
  readonly packer: string;
  /** The command that unpacks it. Undefined if etcdscope can. */
  readonly unpack: string | undefined;
}

/** A file in a directory of backups, as its first pages show it. */
export type ListedSnapshot =
  | (ListedFile & {
      readonly kind: 'snapshot';
      readonly revision: number;
      /** Known only for backups that etcdscope saved: a snapshot has no cluster id in it. */
      readonly clusterId: bigint | undefined;
      /** The names of the members in it. */
      readonly members: readonly string[];
      /** True when all of it was read again after it was saved. */
      readonly isChecked: boolean;
      /** False for a copy of a data directory's database, which may be cut off. */
      readonly hasHash: boolean;
      /** The program that compressed it, if any did. */
      readonly packer?: string;
    })
  | CompressedFile
  /** A file that is encrypted with age. */
  | (ListedFile & NamedFacts & { readonly kind: 'encrypted' })
  /** An object in a bucket, or a file that this user may not read. `reason` is a sentence about a read that has failed. */
  | (ListedFile & NamedFacts & { readonly kind: 'unread'; readonly reason?: string })
  /** Gardener's full snapshot with its deltas, by their names. `reason` is a clause about a gap or an empty delta after them. */
  | (ListedFile & {
      readonly kind: 'chain';
      readonly revision: number;
      readonly full: ListedFile & { readonly revision: number };
      readonly deltas: number;
      readonly reason: string | undefined;
    })
  /** `reason` is a clause. */
  | (ListedFile & { readonly kind: 'broken'; readonly reason: string })
  /** Something other than a snapshot. `reason` is a clause that names its format, if that is known. */
  | (ListedFile & { readonly kind: 'foreign'; readonly reason?: string });

/**
 * Returns true for a file that may be recommended. An unread object counts as a backup only if etcdscope has
 * named it.
 */
export function isBackup(file: ListedSnapshot): boolean {
  const isCandidate =
    file.kind === 'unread' ? file.revision !== undefined : file.kind !== 'broken' && file.kind !== 'foreign';
  return isCandidate && file.flaw === undefined && file.isPastMoment !== true;
}

export function toForbidden(file: ListedFile): ListedSnapshot {
  const reason = 'this user may not read some of the files, so their state is unknown: run with sudo';
  return { ...file, kind: 'unread', revision: undefined, clusterId: undefined, reason };
}

/**
 * @param isThorough as for `judgeBackup`
 * @returns undefined if the path is not a file
 */
export async function inspectFile(
  path: string,
  name: string,
  isThorough = false,
): Promise<ListedSnapshot | undefined> {
  const stats = await lstat(path).catch(() => undefined);
  if (stats?.isFile() !== true) {
    return undefined;
  }
  const own = parseBackupName(name);
  const file: ListedFile = { path, bytes: stats.size, savedAtMs: own?.savedAtMs ?? stats.mtimeMs };
  if ((await access(path, constants.R_OK).catch(errorCode)) === 'EACCES') {
    return toForbidden(file);
  }
  return withFileSource(path, (source) => inspectSource(file, source, own, isThorough)).catch((error) =>
    toBroken(file, error),
  );
}

const packedBytesMax = 16 << 20;

/** @throws the errors of the file system, and of `use` */
export async function withFileSource<T>(path: string, use: (source: BackupSource) => Promise<T>): Promise<T> {
  const file = await open(path, readFlags);
  try {
    const { size } = await file.stat();
    const read = (offset: number, length: number) => readAt(file, offset, Math.min(length, size - offset));
    return await use({ name: basename(path), size, read, packedBytesMax });
  } finally {
    await file.close();
  }
}

/** Judges a file or an object, and adds the facts of its database. @throws the errors of `source` and of a damaged database */
export async function inspectSource(
  listed: ListedFile,
  source: BackupSource,
  own: NamedFacts | undefined,
  isThorough: boolean,
): Promise<ListedSnapshot> {
  const judgement = await judgeBackup(source, isThorough);
  const { flaw, isPastMoment } = judgement;
  const file: ListedFile = { ...listed, ...(isPastMoment && { isPastMoment }), ...(flaw && { flaw }) };
  if (judgement.format === 'foreign') {
    return {
      ...listed,
      kind: 'foreign',
      ...(judgement.formatName && { reason: `it is ${judgement.formatName}` }),
    };
  }
  // A database with a flaw may still be readable. If it is not, its pages name the damage.
  if (judgement.format === 'database') {
    const { hasHash, databaseBytes } = measureDatabase(source.size);
    return readSnapshot(file, { database: { size: databaseBytes, read: source.read }, hasHash }, own);
  }
  if (flaw?.kind === 'damaged') {
    return { ...listed, kind: 'broken', reason: flaw.reason };
  }
  return judgement.format === 'compressed'
    ? { ...file, kind: 'compressed', packer: judgement.packer, unpack: judgement.unpack }
    : { ...file, kind: 'encrypted', revision: own?.revision, clusterId: own?.clusterId };
}

/**
 * Unpacks a compressed file to inspect it. It stays as it is listed when there is no room for that.
 * @param onProgress gets the share of the file that was read, from 0 to 1
 * @throws the reason of the signal
 */
export async function readCompressed(
  listed: CompressedFile,
  signal: AbortSignal,
  onProgress: (share: number) => void,
): Promise<ListedSnapshot> {
  const { path, bytes, savedAtMs, packer, isPastMoment } = listed;
  const file = { path, bytes, savedAtMs, ...(isPastMoment && { isPastMoment }) };
  let snapshot: SnapshotFile | undefined;
  try {
    snapshot = await openUnpacked(path, signal, onProgress);
    return { ...(await readSnapshot(file, snapshot, undefined)), packer };
  } catch (error) {
    signal.throwIfAborted();
    return snapshot !== undefined || error instanceof DamagedPackingError ? toBroken(file, error) : listed;
  }
}

/** Reads a few pages of the snapshot, and closes it. */
async function readSnapshot(
  file: ListedFile,
  snapshot: Pick<SnapshotFile, 'database' | 'hasHash'> & Partial<SnapshotFile>,
  own: NamedFacts | undefined,
): Promise<Extract<ListedSnapshot, { kind: 'snapshot' }>> {
  const { hasHash } = snapshot;
  const { revision, members } = await readSnapshotFacts(snapshot).finally(() => snapshot.close?.());
  const isChecked = own?.revision === revision && file.flaw === undefined;
  return { ...file, kind: 'snapshot', revision, members, clusterId: own?.clusterId, isChecked, hasHash };
}

export const toBroken = (file: ListedFile, error: unknown): ListedSnapshot => ({
  ...file,
  kind: 'broken',
  reason: describeDamage(error, file.path),
});

/** Leaves out the path, the page and the advice, which a list of backups does not need. */
function describeDamage(error: unknown, path: string): string {
  if (error instanceof CorruptDatabaseError) {
    return error.damage;
  }
  const reason = error instanceof ExpectedError ? error.messageWithoutAdvice : reasonOf(error);
  return reason.replace(`${path} `, 'it ').replace(/\.$/u, '');
}

/** Reads enough for the label and the fingerprint of an encrypted backup. @throws ArchiveError */
export async function readBeginning(path: string): Promise<Uint8Array> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, readFlags);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(fingerprintEndBytes));
    return buffer.subarray(0, bytesRead);
  } catch (error) {
    throw new ArchiveError(`${path} cannot be read: ${reasonOf(error)}`);
  } finally {
    await file?.close();
  }
}
