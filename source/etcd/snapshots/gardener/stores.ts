import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Bucket, ListedObject, Listing } from '../../s3/bucket.js';
import { formatS3Url, parseS3Url, toDirectoryPrefix } from '../../s3/location.js';
import { S3Error } from '../../s3/s3-error.js';
import { ArchiveError } from '../errors.js';
import { readNames } from '../keep-backups.js';
import { reasonOf } from '../snapshot-file.js';
import { isLayoutName, type PartName, parsePartName } from './part-name.js';

export interface BackupPart extends PartName {
  /** A path or an S3 URL. */
  readonly path: string;
  readonly bytes: number;
  read(): AsyncIterable<Uint8Array>;
  /** True if it is tagged to be left out of restores. undefined if the store gives no tags, or not to this user. */
  isExcluded(): Promise<boolean | undefined>;
}

interface Folder<Listed> {
  readonly parts: readonly Listed[];
  /** The paths of the directories of Gardener's layouts in it. */
  readonly below: readonly string[];
}

/** Lists one directory. The chunks of uploads lie a level below their part, and so are left out. */
export type PartStore<Listed extends BackupPart = BackupPart> = (
  directory: string,
) => Promise<Folder<Listed>>;

export const localStore: PartStore = async (directory) => {
  const parts: BackupPart[] = [];
  const below: string[] = [];
  for (const name of await readNames(directory)) {
    const path = toDirectoryPrefix(directory) + name;
    const named = parsePartName(name);
    const stats =
      named !== undefined || isLayoutName(name) ? await stat(path).catch(() => undefined) : undefined;
    // A part that cannot be examined stays, so that reading it reports why.
    if (named !== undefined && stats?.isFile() !== false) {
      parts.push({
        ...named,
        path,
        bytes: stats?.size ?? 0,
        read: () => readFile(path),
        isExcluded: async () => false,
      });
    } else if (named === undefined && stats?.isDirectory() === true) {
      below.push(path);
    }
  }
  return { parts, below };
};

async function* readFile(path: string): AsyncGenerator<Uint8Array, void> {
  try {
    yield* createReadStream(path);
  } catch (error) {
    throw new ArchiveError(`${path} cannot be read: ${reasonOf(error)}.`);
  }
}

/** @param known a listing that the caller has already, by its prefix */
export function createBucketStore(
  bucket: Bucket,
  known?: ReadonlyMap<string, Listing>,
): PartStore<BackupPart & { readonly object: ListedObject }> {
  let hasTags = true;
  const isExcluded = async (key: string): Promise<boolean | undefined> => {
    try {
      return hasTags ? (await bucket.readTags(key)).get('x-etcd-snapshot-exclude') === 'true' : undefined;
    } catch (error) {
      if (!(error instanceof S3Error)) {
        throw error;
      }
      hasTags = false;
      return undefined;
    }
  };
  const toUrl = (key: string): string => formatS3Url({ bucket: bucket.name, key });
  return async (directory) => {
    const prefix = toDirectoryPrefix(parseS3Url(directory).key);
    const { objects, prefixes } = known?.get(prefix) ?? (await bucket.list(prefix, { isRecursive: false }));
    return {
      parts: objects.flatMap((object) => {
        const { key, bytes } = object;
        const named = parsePartName(key.slice(prefix.length));
        const read = () => bucket.read(object);
        return named
          ? [{ ...named, path: toUrl(key), bytes, object, read, isExcluded: () => isExcluded(key) }]
          : [];
      }),
      below: prefixes.filter((each) => isLayoutName(each.slice(prefix.length, -1))).map(toUrl),
    };
  };
}

/**
 * Lists the parts in Gardener's prefix, or in a directory of its layouts.
 * @throws ArchiveError, S3Error
 */
export async function listParts<Listed extends BackupPart>(
  store: PartStore<Listed>,
  directory: string,
  depth = 2,
): Promise<readonly Listed[]> {
  const { parts, below } = await store(directory);
  const found = [parts];
  for (const path of depth === 0 ? [] : below) {
    found.push(await listParts(store, path, depth - 1));
  }
  return found.flat();
}
