/** Recognizes the backups in a bucket by their names, not by their content. */

import type { Bucket, ListedObject, ListOptions, StoredObject } from '../s3/bucket.js';
import { formatS3Url, toDirectoryPrefix } from '../s3/location.js';
import { S3Error } from '../s3/s3-error.js';
import { isDraftName, parseBackupName, rancherName, usualName } from '../snapshots/backup-name.js';
import { listChains } from '../snapshots/gardener/list-chains.js';
import { isLayoutName, parsePartName, splitPath } from '../snapshots/gardener/part-name.js';
import { createBucketStore, listParts } from '../snapshots/gardener/stores.js';
import { managerFile } from '../snapshots/list-snapshots.js';
import type { ListedSnapshot } from '../snapshots/listed-file.js';

export interface StoredBackup {
  readonly url: string;
  readonly object: ListedObject;
  /** Wall time in milliseconds: from the name if it has a time, otherwise when the object was stored. */
  readonly savedAtMs: number;
  /** Known for own backups only. */
  readonly revision?: number;
  readonly clusterId?: bigint;
  /** Set if it stands for Gardener's full snapshot with its deltas. The object is the last of them. */
  readonly chain?: ListedSnapshot;
}

const managerDirectory = /(?:^|\/)(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)-\d+\/$/u;
const k0sName = /^k0s_backup_[^.]+\.tar\.gz(?:\.age)?$/u;

export function describeStored(bucket: string, object: ListedObject): StoredBackup {
  const [directory, name] = splitPath(object.key);
  const namedMs =
    name === managerFile
      ? Date.parse(managerDirectory.exec(directory)?.[1] ?? '')
      : Number(rancherName.exec(name)?.[1]) * 1000;
  return {
    url: formatS3Url({ bucket, key: object.key }),
    object,
    savedAtMs: namedMs || object.modifiedAtMs,
    ...parseBackupName(name),
  };
}

/** @param key or a URL */
export const isBackupName = (key: string): boolean =>
  [rancherName, k0sName, usualName].some((pattern) => pattern.test(splitPath(key)[1]));

export const hasBackupName = ({ object: { key, bytes }, chain }: StoredBackup): boolean =>
  chain === undefined ? bytes > 0 && isBackupName(key) : chain.kind === 'chain';

export interface StoredDirectory {
  /** Newest first. */
  readonly files: readonly StoredBackup[];
  /** The URLs of the directories in it, except the directories of k3s, etcd-manager and Gardener. */
  readonly directories: readonly string[];
}

/**
 * Lists the objects in the directory that a key names, and the backups of etcd-manager and Gardener in the directories below.
 * @throws S3Error
 */
export async function listStoredDirectory(
  bucket: Bucket,
  key: string,
  onProgress: NonNullable<ListOptions['onProgress']> = () => undefined,
): Promise<StoredDirectory> {
  const prefix = toDirectoryPrefix(key);
  const { objects, prefixes } = await bucket.list(prefix, { isRecursive: false, onProgress });
  const isOfManager = prefixes.some((each) => managerDirectory.test(each));
  const all = isOfManager ? (await bucket.list(prefix, { isRecursive: true, onProgress })).objects : objects;
  const isListed = (object: ListedObject): boolean => {
    const [first = '', ...rest] = object.key.slice(prefix.length).split('/');
    return rest.length === 0
      ? first !== '' && first !== '_etcd_backup.meta' && !isDraftName(first) && !parsePartName(first)
      : rest.join('/') === managerFile;
  };
  const store = createBucketStore(bucket, new Map([[prefix, { objects, prefixes }]]));
  const chains = listChains(await listParts(store, formatS3Url({ bucket: bucket.name, key: prefix })));
  const files = [
    ...all.filter(isListed).map((object) => describeStored(bucket.name, object)),
    ...chains
      .map(({ last: { path, object, savedAtMs }, row }) => ({ url: path, object, savedAtMs, chain: row }))
      .toReversed(),
  ];
  return {
    // Names that were stored within one second usually sort by time.
    files: files.toReversed().toSorted((one, other) => other.savedAtMs - one.savedAtMs),
    directories: prefixes
      .filter((each) => !managerDirectory.test(each) && !/(?:^|\/)(?:\.metadata|control)\/$/u.test(each))
      .filter((each) => chains.length === 0 || !isLayoutName(each.slice(prefix.length, -1)))
      .map((each) => formatS3Url({ bucket: bucket.name, key: each })),
  };
}

/**
 * Finds the object that a key names. A directory of one of etcd-manager's backups names its snapshot.
 * @returns undefined for other directories, and if there is no such object
 * @throws S3Error
 */
export async function findStoredBackup(bucket: Bucket, key: string): Promise<StoredBackup | undefined> {
  const directory = toDirectoryPrefix(key);
  const object =
    (directory === key ? undefined : await statUnlessDirectory(bucket, key)) ??
    (/Z-\d+\/$/u.test(directory) ? await bucket.stat(directory + managerFile) : undefined);
  return object && describeStored(bucket.name, object);
}

/** A policy for `PREFIX/*` refuses any request about the object `PREFIX`. */
async function statUnlessDirectory(bucket: Bucket, key: string): Promise<StoredObject | undefined> {
  try {
    return await bucket.stat(key);
  } catch (error) {
    const isRefused = error instanceof S3Error && error.status === 403;
    const below = isRefused
      ? await bucket.list(`${key}/`, { isRecursive: false }).catch(() => undefined)
      : undefined;
    if (below === undefined || below.objects.length + below.prefixes.length === 0) {
      throw error;
    }
    return undefined;
  }
}
