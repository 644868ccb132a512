/** The FILE of `snapshot save FILE`, which may be an S3 URL. */

import { basename, dirname } from 'node:path';
import { safeText } from '../../base/text/safe-text.js';
import type { Destination, Draft, Stored } from '../../etcd/destination/destination.js';
import type { GuardedFile } from '../../etcd/files/guarded-file.js';
import { formatS3Url, isS3Url, parseS3Url } from '../../etcd/s3/location.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { openDestination } from './open-destination.js';

export interface SaveTarget {
  readonly destination: Destination;
  readonly name: string;
  /** Stores the draft, after it has removed the parts of killed uploads to the same key. */
  save<T extends Draft>(
    fill: (file: GuardedFile) => Promise<T>,
  ): Promise<Stored<T> & { readonly problems: readonly string[] }>;
}

export async function openSaveTarget(path: string, invocation: Invocation, task: Task): Promise<SaveTarget> {
  const [directory, name] = splitPath(path);
  if (name === '' || path.endsWith('/')) {
    throw new UsageError(`${safeText(path)} names no file: add a name, or save a backup there with --dir`);
  }
  const destination = await openDestination(directory, invocation, task);
  return {
    destination,
    name,
    save: async (fill) => {
      const leftovers = isS3Url(path)
        ? await destination.removeAbandoned(invocation.io.now(), (other) => other === name)
        : [];
      const stored = await destination.save(name, fill);
      return { ...stored, problems: [stored.doubt, ...leftovers].filter((each) => each !== undefined) };
    },
  };
}

function splitPath(path: string): readonly [directory: string, name: string] {
  if (!isS3Url(path)) {
    return [dirname(path), basename(path)];
  }
  const { bucket, key } = parseS3Url(path);
  const start = key.lastIndexOf('/') + 1;
  return [formatS3Url({ bucket, key: key.slice(0, start) }), key.slice(start)];
}
