/** The steps that the forms of `snapshot save` share. */

import { basename, dirname } from 'node:path';
import { boundTransferHeap } from '../../base/heap-bounds.js';
import type { Json } from '../../base/text/json-output.js';
import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Destination, Draft, Stored } from '../../etcd/destination/destination.js';
import { DirectoryDestination } from '../../etcd/destination/directory.js';
import type { GuardedFile } from '../../etcd/files/guarded-file.js';
import { readSnapshotIdentity } from '../../etcd/identity/snapshot-identity.js';
import { formatS3Url, isS3Url, parseS3Url, toDirectoryPrefix } from '../../etcd/s3/location.js';
import { readRecipients } from '../../etcd/snapshots/age.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { receiveChunks, type SnapshotChunk } from '../../etcd/snapshots/save-snapshot.js';
import { createSnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { countSnapshot, readClusterRevision } from '../../etcd/snapshots/survey-snapshot.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { toReadableError } from './open-snapshot.js';
import { verifySnapshot } from './verify.js';

/** The FILE of `snapshot save FILE`, which may be an S3 URL. */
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

/** Writes a member's snapshot into an empty file, and reads all of it again. */
export async function receiveDraft(
  chunks: AsyncIterable<SnapshotChunk>,
  target: GuardedFile,
  invocation: Invocation,
  task: Task,
): Promise<Draft> {
  const name = 'the new snapshot';
  const bytes = await receiveChunks(chunks, target, ({ receivedBytes, remainingBytes }) =>
    task.onProgress(`saving ${byteSize(receivedBytes)} of ${byteSize(receivedBytes + remainingBytes)}`),
  );
  try {
    const file = createSnapshotFile(name, target.handle, bytes);
    const { totalKey, revision } = await verifySnapshot(file, invocation, countSnapshot);
    // A backup without a fingerprint is better than none.
    const identity = await readSnapshotIdentity(file).catch(() => ({}));
    return { bytes, keys: totalKey, revision: await readClusterRevision(file, revision), identity };
  } catch (error) {
    throw toReadableError(error, name);
  }
}

/** The snapshot is stored, but there is a warning about it or about older backups. */
const warningExitCode = 2;

/** Prints the result of a save, and its problems. @returns the exit code */
export async function printSaved(
  invocation: Invocation,
  sentences: readonly string[],
  { json, text }: { readonly json: Readonly<Record<string, Json | undefined>>; readonly text: string },
): Promise<number> {
  const problems = sentences.map(safeText);
  await createPrinter(invocation).print({
    json: () => ({ ...json, problems }),
    text: () => text,
    notes: () => linesText(problems.map((problem) => `etcdscope: ${problem}`)),
  });
  return problems.length === 0 ? 0 : warningExitCode;
}
