import { boundTransferHeap } from '../../base/heap-bounds.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Destination } from '../../etcd/destination/destination.js';
import { DirectoryDestination } from '../../etcd/destination/directory.js';
import { isS3Url, toDirectoryPrefix } from '../../etcd/s3/location.js';
import { readRecipients } from '../../etcd/snapshots/age.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { type Invocation, UsageError } from '../shared/command.js';

/** Opens a directory or an S3 prefix, with the keys of `--encrypt-to`. It fails if a key or the bucket is wrong. */
export async function openDestination(
  directory: string,
  { flags, repeated, io }: Invocation,
  task: Task,
): Promise<Destination> {
  // A save passes gigabytes through buffers, next to etcd on its host.
  boundTransferHeap();
  const recipients = new Set<string>();
  for (const value of repeated?.get('encrypt-to') ?? [flags.get('encrypt-to')]) {
    for (const recipient of typeof value === 'string' ? await readRecipients(value, io.signal) : []) {
      recipients.add(recipient);
    }
  }
  const options = { ...task, recipients: [...recipients] };
  if (!isS3Url(directory)) {
    return new DirectoryDestination(directory, options);
  }
  const [{ openStore }, { PrefixDestination }] = await Promise.all([
    import('../../etcd/backup-store/open-store.js'),
    import('../../etcd/destination/prefix.js'),
  ]);
  const { bucket, key } = await openStore(directory, { environment: io.env, signal: io.signal });
  // Servers disagree on such a key: MinIO stores it under a different key.
  if (/(?:^|\/)\.{0,2}\//u.test(toDirectoryPrefix(key))) {
    throw new UsageError(`${safeText(directory)} has //, ./ or ../ in its path: write it without`);
  }
  const destination = new PrefixDestination(bucket, toDirectoryPrefix(key), options);
  await destination.probe();
  return destination;
}
