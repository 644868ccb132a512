import { basename } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { CorruptDatabaseError } from '../../../node-core/formats/bbolt/errors.js';
import { dayMs } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { downloadObject } from '../backup-store/download.js';
import { openObjectSource } from '../backup-store/object-source.js';
import type { GuardedFile } from '../files/guarded-file.js';
import { withPrivateFile } from '../files/private-file.js';
import { guardTemporary } from '../files/write-guard.js';
import { readSnapshotIdentity } from '../identity/snapshot-identity.js';
import type { Bucket, StoredObject } from '../s3/bucket.js';
import { formatS3Url } from '../s3/location.js';
import { S3Error } from '../s3/s3-error.js';
import { ageBeginningBytes, fingerprintEndBytes, isAgeFile, type SnapshotLabel } from '../snapshots/age.js';
import { parseBackupName } from '../snapshots/backup-name.js';
import { ArchiveError } from '../snapshots/errors.js';
import { judgeBackup, judgeUnread } from '../snapshots/judge-backup.js';
import type { Backup } from '../snapshots/keep-backups.js';
import type { KeyCount } from '../snapshots/retention.js';
import { readSnapshotFacts } from '../snapshots/snapshot-facts.js';
import { createSnapshotFile, measureDatabase } from '../snapshots/snapshot-file.js';
import type {
  Destination,
  DestinationOptions,
  Draft,
  OnStored,
  ReadDepth,
  Stored,
  StoredIdentity,
} from './destination.js';
import {
  encodeDraft,
  openDraft,
  parseEncryptedCount,
  parseEncryptedIdentity,
  reportBytes,
  surveyKeys,
  toStoredIdentity,
} from './draft.js';
import { formatFingerprint, noSecret, parseFingerprint, putsMax } from './fingerprint.js';
import { checkObject, uploadObject } from './upload.js';

const keysField = 'etcdscope-keys';
const revisionField = 'etcdscope-revision';
const historyField = 'etcdscope-history';
/** The samples of a history are in a few hundred pages. */
const readLimits = { requests: 2_000, bytes: Infinity };
/** An upload shows only when it began, and another master's upload may be slow. */
const abandonedMs = dayMs;

/** The credentials are valid, but lack a right. They may still be good for an upload. */
const isDenied = (error: unknown): boolean => error instanceof S3Error && error.code === 'AccessDenied';

/** An archived object has only its metadata, and another master may just have removed an object. */
const hasNoBytes = ({ status, code }: S3Error): boolean => status === 404 || code === 'InvalidObjectState';

const unlessDenied = (error: unknown): undefined => {
  if (!isDenied(error)) {
    throw error;
  }
  return undefined;
};

/** The objects directly under a prefix of a bucket. */
export class PrefixDestination implements Destination {
  readonly location: string;
  readonly #bucket: Bucket;
  readonly #prefix: string;
  readonly #options: DestinationOptions;

  /** @param prefix empty, or ending with a slash */
  constructor(bucket: Bucket, prefix: string, options: DestinationOptions) {
    this.location = formatS3Url({ bucket: bucket.name, key: prefix });
    this.#bucket = bucket;
    this.#prefix = prefix;
    this.#options = options;
  }

  /** Finds a missing bucket or a wrong key before the cluster is asked for a snapshot. @throws S3Error */
  async probe(): Promise<void> {
    // No name begins like this, so the response is empty however many objects there are.
    const name = 'etcdscope-probe';
    try {
      await this.#bucket.list(this.#prefix + name, { isRecursive: false }).catch(unlessDenied);
    } catch (error) {
      throw error instanceof S3Error
        ? new S3Error(error.message.replace(name, ''), error.code, error.status)
        : error;
    }
  }

  async requireRoom(bytes: number): Promise<void> {
    (await guardTemporary('the snapshot')).requireRoom(bytes);
  }

  save<T extends Draft>(
    name: string,
    fill: (file: GuardedFile) => Promise<T>,
    onStored?: OnStored<T>,
  ): Promise<Stored<T>> {
    const [bucket, options] = [this.#bucket, this.#options];
    return withPrivateFile('the snapshot', async (file) => {
      const draft = await fill(file);
      const key = this.#prefix + (draft.backup?.uniqueName ?? draft.name ?? name);
      const isPlain = options.recipients.length === 0;
      const metadata = {
        [keysField]: `${draft.keys}`,
        [revisionField]: `${draft.revision}`,
        ...(isPlain &&
          draft.identity && {
            [historyField]: formatFingerprint(draft.identity, noSecret, putsMax.metadata),
          }),
      };
      const upload = { chunks: encodeDraft(file, draft, options), bytes: draft.bytes, metadata };
      const uploaded = await uploadObject(
        bucket,
        key,
        upload,
        reportBytes(options, 'uploading', draft.bytes),
      );
      const doubt = await checkObject(bucket, uploaded, reportBytes(options, 'reading back', uploaded.bytes));
      const stored = { draft, path: formatS3Url({ bucket: bucket.name, key }), bytes: uploaded.bytes, doubt };
      await onStored?.(stored, openDraft(file, draft));
      return stored;
    });
  }

  async find(name: string) {
    const [key, url] = [this.#prefix + name, safeText(this.location + name)];
    const listing = await this.#bucket.list(key, { isRecursive: false }).catch(unlessDenied);
    // On MinIO, an object would hide all that is in the directory of its name.
    if (listing?.prefixes.includes(`${key}/`)) {
      throw new ArchiveError(
        `${url} is a directory, so nothing was saved: add a name, or save a backup there with --dir.`,
      );
    }
    if (listing?.objects.every((object) => object.key !== key)) {
      return undefined;
    }
    const object = await this.#bucket.stat(key).catch((error: unknown) => {
      throw isDenied(error)
        ? new ArchiveError(
            `nothing was saved, because these credentials may not see what is at ${url}: use --dir, which replaces nothing.`,
          )
        : error;
    });
    return object && { label: parseLabel(object) };
  }

  async removeAbandoned(nowMs: number, isOwn: (name: string) => boolean): Promise<readonly string[]> {
    try {
      // Without this right, a lifecycle rule has to do it.
      const uploads = (await this.#bucket.listUnfinishedUploads(this.#prefix).catch(unlessDenied)) ?? [];
      for (const upload of uploads) {
        const name = upload.key.slice(this.#prefix.length);
        // Not every server says when an upload began. An upload of unknown age stays.
        const startedAtMs = upload.startedAtMs || parseBackupName(name)?.savedAtMs;
        const isAbandoned = startedAtMs !== undefined && nowMs - startedAtMs > abandonedMs;
        if (upload.key.startsWith(this.#prefix) && isOwn(name) && isAbandoned) {
          await this.#bucket.abortUpload(upload);
        }
      }
      return [];
    } catch (error) {
      if (error instanceof S3Error) {
        return [`the parts of interrupted uploads may stay: ${dropPeriod(error.message)}`];
      }
      throw error;
    }
  }

  async listBackups(): Promise<readonly Backup[]> {
    const { objects } = await this.#bucket.list(`${this.#prefix}etcdscope-`, { isRecursive: false });
    return objects.flatMap(({ key }) => {
      const name = key.slice(this.#prefix.length);
      const facts = parseBackupName(name);
      return facts === undefined ? [] : [{ ...facts, path: this.location + name }];
    });
  }

  async readIdentity(backup: Backup, reading: ReadDepth): Promise<StoredIdentity> {
    const object = await this.#bucket.stat(this.#findKey(backup));
    if (object === undefined || object.bytes === 0) {
      return { kind: 'name-only' };
    }
    const fingerprint = parseFingerprint(object.metadata[historyField], [noSecret]);
    if (fingerprint !== undefined && reading === 'quick') {
      return toStoredIdentity(fingerprint);
    }
    try {
      const { read } = openObjectSource(this.#bucket, object, readLimits);
      const beginning = await read(0, fingerprintEndBytes);
      if (isAgeFile(beginning)) {
        return parseEncryptedIdentity(beginning, this.#options);
      }
      const database = { size: measureDatabase(object.bytes).databaseBytes, read };
      return { kind: 'database', identity: await readSnapshotIdentity({ database }) };
    } catch (error) {
      this.#options.signal.throwIfAborted();
      if (error instanceof S3Error && !hasNoBytes(error)) {
        throw error;
      }
      return toStoredIdentity(fingerprint);
    }
  }

  /** A failed request is an error, and not a damaged backup: that one would be removed. */
  async countKeys(backup: Backup): Promise<KeyCount> {
    const object = await this.#bucket.stat(this.#findKey(backup));
    if (object === undefined || object.bytes === 0) {
      return 'unreadable';
    }
    return parseLabel(object)?.keys ?? this.#readKeyCount(backup, object);
  }

  /** Other programs drop the metadata when they copy an object. */
  async #readKeyCount({ path }: Backup, object: StoredObject): Promise<KeyCount> {
    const [bucket, options] = [this.#bucket, this.#options];
    const beginning = await buffer(bucket.read(object, 0, Math.min(ageBeginningBytes, object.bytes)));
    if (isAgeFile(beginning)) {
      return parseEncryptedCount(beginning);
    }
    return withPrivateFile(`a copy of ${path}`, async (file) => {
      file.requireRoom(object.bytes);
      await downloadObject(
        bucket,
        object,
        file,
        reportBytes(options, 'reading an older backup,', object.bytes),
      );
      return surveyKeys(createSnapshotFile(path, file.handle, object.bytes), options.signal);
    });
  }

  async isDamaged(backup: Backup, checksHash: boolean): Promise<boolean> {
    const object = await this.#bucket.stat(this.#findKey(backup));
    if (object === undefined) {
      return false;
    }
    try {
      const source = openObjectSource(this.#bucket, object, readLimits);
      const { format, flaw } = await judgeBackup(source, true);
      // The SHA-256 would take a download, so only the pages that `snapshot list` reads are checked.
      if (checksHash && format === 'database' && flaw === undefined) {
        await readSnapshotFacts({ database: source });
      }
      return flaw !== undefined;
    } catch (error) {
      if (error instanceof CorruptDatabaseError) {
        return true;
      }
      if (error instanceof S3Error && hasNoBytes(error)) {
        return judgeUnread(basename(object.key), object.bytes) !== undefined;
      }
      throw error;
    }
  }

  async remove(backup: Backup): Promise<boolean> {
    await this.#bucket.remove(this.#findKey(backup));
    return true;
  }

  #findKey({ path }: Backup): string {
    return this.#prefix + path.slice(this.location.length);
  }
}

function parseLabel({ metadata }: StoredObject): SnapshotLabel | undefined {
  const [keys = '', revision = ''] = [metadata[keysField], metadata[revisionField]];
  return /^\d+$/u.test(keys) && /^\d+$/u.test(revision)
    ? { keys: Number(keys), revision: Number(revision) }
    : undefined;
}
