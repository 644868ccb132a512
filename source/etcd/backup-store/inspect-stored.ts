/** Finds out what the objects in a directory are, with a few range requests. */

import { basename } from 'node:path';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';
import type { Bucket, BucketOptions } from '../s3/bucket.js';
import { formatS3Url, parseS3Url, type S3Location } from '../s3/location.js';
import { S3Error } from '../s3/s3-error.js';
import { ArchiveError } from '../snapshots/errors.js';
import { judgeUnread } from '../snapshots/judge-backup.js';
import { inspectSource, isBackup, type ListedSnapshot, toBroken } from '../snapshots/listed-file.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import {
  findStoredBackup,
  hasBackupName,
  isBackupName,
  listStoredDirectory,
  type StoredBackup,
} from './list-backups.js';
import { describeWait } from './local-backup.js';
import { openObjectSource } from './object-source.js';
import { openStore } from './open-store.js';

/** This many of the newest objects are inspected with a few range requests. */
const inspectedMax = 10;

const packersBySuffix: Readonly<Record<string, string>> = {
  gz: 'gzip',
  zip: 'zip',
  zst: 'zstd',
  xz: 'xz',
  bz2: 'bzip2',
};

export interface StoredSnapshots {
  readonly files: readonly ListedSnapshot[];
  readonly directories: readonly string[];
  /** True if the URL names the only file, and no directory. */
  readonly isObject: boolean;
}

/**
 * Lists a directory of a bucket, or the one object that the URL names. The newest snapshot comes first.
 * @throws S3Error, ArchiveError if nothing has that prefix, and the reason of the signal
 */
export async function listStoredSnapshots(
  url: string,
  { environment, signal, onProgress }: Task & Pick<BucketOptions, 'environment'>,
): Promise<StoredSnapshots> {
  onProgress(describeWait(url));
  const { bucket, key } = await openStore(url, { environment, signal });
  const only = await findStoredBackup(bucket, key);
  const { files, directories } =
    only !== undefined
      ? { files: [only], directories: [] }
      : await listStoredDirectory(bucket, key, (count) =>
          onProgress(`listing, ${formatCount(count, 'object')} so far`),
        );
  if (key !== '' && files.length + directories.length === 0) {
    throw createMissingError({ bucket: bucket.name, key }, toParent(key));
  }
  onProgress('reading the newest backups');
  const inspected = await inspectStored(bucket, files);
  signal.throwIfAborted();
  return { files: inspected, directories, isObject: only !== undefined };
}

/**
 * Like `listStoredSnapshots`, but leaves out objects that are not backups.
 * @param keepsUnknown true to keep the objects that were not read, whatever their names
 * @throws ArchiveError if there is none
 */
export async function requireStoredSnapshots(
  url: string,
  task: Task & Pick<BucketOptions, 'environment'>,
  keepsUnknown = false,
): Promise<StoredSnapshots> {
  const listed = await listStoredSnapshots(url, task);
  const files = listed.files.filter(
    ({ kind, path }) =>
      listed.isObject ||
      kind === 'snapshot' ||
      kind === 'chain' ||
      (kind !== 'foreign' && (keepsUnknown || isBackupName(path))),
  );
  if (files.length === 0) {
    const location = parseS3Url(url);
    throw createMissingError(location, location.key);
  }
  return { ...listed, files };
}

const formatList = (location: S3Location): string =>
  renderForCaller(withoutCluster('snapshot', 'list', formatS3Url(location)));

const toParent = (key: string): string => key.slice(0, key.slice(0, -1).lastIndexOf('/') + 1);

/** @param listed the key of the directory that the operator should look at */
const createMissingError = (location: S3Location, listed: string): ArchiveError =>
  new ArchiveError(
    safeText(
      `there is no backup at ${formatS3Url(location)}: see what there is with ${formatList({ ...location, key: listed })}`,
    ),
  );

/** Says what to type in place of a key that names no object. @throws S3Error */
export async function explainMissing(bucket: Bucket, key: string): Promise<ArchiveError> {
  const location = { bucket: bucket.name, key };
  const { files, directories } = await listStoredDirectory(bucket, key);
  const newest = (await inspectStored(bucket, files)).find(isBackup);
  return newest === undefined
    ? createMissingError(location, files.length + directories.length === 0 ? toParent(key) : key)
    : new ArchiveError(
        safeText(
          `${formatS3Url(location)} is a directory: name one backup, such as the newest, ${shellWord(newest.path)}, or choose with ${formatList(location)}`,
        ),
      );
}

/** Keeps the order of the objects, but puts objects that do not look like backups last. */
export async function inspectStored(
  bucket: Bucket,
  files: readonly StoredBackup[],
): Promise<readonly ListedSnapshot[]> {
  // An empty backup keeps its place, so that a job that uploads nothing is seen.
  const isLikely = (file: StoredBackup) => hasBackupName(file) || isBackupName(file.url);
  const ordered = [...files.filter(isLikely), ...files.filter((file) => !isLikely(file))];
  const listed = await Promise.all(
    ordered.map((file, index) => {
      const named = file.chain ?? describeByName(file);
      const needsReading = file.chain === undefined && file.object.bytes > 0;
      return index < inspectedMax && needsReading ? inspectObject(bucket, file, named) : named;
    }),
  );
  return listed.toSorted((one, other) => Number(one.kind === 'foreign') - Number(other.kind === 'foreign'));
}

function describeByName({ url, object, savedAtMs, revision, clusterId }: StoredBackup): ListedSnapshot {
  const flaw = judgeUnread(basename(url), object.bytes);
  const file = { path: url, bytes: object.bytes, savedAtMs, ...(flaw && { flaw }) };
  if (flaw?.kind === 'damaged') {
    return isBackupName(url)
      ? { ...file, kind: 'broken', reason: flaw.reason }
      : { ...file, kind: 'foreign' };
  }
  const [, suffix = ''] = /\.([a-z\d]+)$/u.exec(object.key) ?? [];
  const packer = Object.hasOwn(packersBySuffix, suffix) ? packersBySuffix[suffix] : undefined;
  return packer === undefined
    ? { ...file, kind: suffix === 'age' ? 'encrypted' : 'unread', revision, clusterId }
    : { ...file, kind: 'compressed', packer, unpack: undefined };
}

async function inspectObject(
  bucket: Bucket,
  { object, revision, clusterId }: StoredBackup,
  named: ListedSnapshot,
): Promise<ListedSnapshot> {
  const file = { path: named.path, bytes: named.bytes, savedAtMs: named.savedAtMs };
  try {
    return await inspectSource(file, openObjectSource(bucket, object), { revision, clusterId }, true);
  } catch (error) {
    if (!(error instanceof S3Error)) {
      return toBroken(file, error);
    }
    // An access key that may only list objects still learns the format from these names.
    const isKnown =
      named.kind === 'compressed'
        ? named.packer !== 'gzip'
        : named.kind === 'encrypted' && revision !== undefined;
    return isKnown ? named : { ...named, kind: 'unread', revision, clusterId, reason: error.message };
  }
}
