/** `snapshot save FILE` replaces an older snapshot only if `--keep` sees no sign of an accident in it. */

import { link, lstat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { syncDirectory } from '../../../node-core/shared/sync-directory.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { BackupOwners } from '../../etcd/destination/backup-owners.js';
import type { Destination, OpenSnapshot } from '../../etcd/destination/destination.js';
import { readLabel } from '../../etcd/destination/directory.js';
import { isS3Url } from '../../etcd/s3/location.js';
import type { SnapshotLabel } from '../../etcd/snapshots/age.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import { inspectFile } from '../../etcd/snapshots/listed-file.js';
import { showsMassDeletion } from '../../etcd/snapshots/retention.js';
import type { SaveTarget } from './save-steps.js';

interface NewSnapshot extends SnapshotLabel {
  readonly snapshot: OpenSnapshot;
  /** Reads the cluster's present revision. Never rejects. */
  readRevision(): Promise<number>;
}

interface OlderSnapshot {
  readonly path: string;
  /** Undefined if it cannot be read. */
  readonly revision: number | undefined;
}

interface Protection {
  /** Set if the new snapshot must get this name. */
  readonly name?: string;
  readonly problems: readonly string[];
}

/** Returns undefined for a free name, an empty file, and a file that is no snapshot. */
export async function findOlderFile(path: string): Promise<OlderSnapshot | undefined> {
  const file = await inspectFile(path, basename(path));
  if (file === undefined || file.kind === 'foreign' || file.bytes === 0) {
    return undefined;
  }
  return { path, revision: (file.kind === 'snapshot' ? file : await readLabel(path))?.revision };
}

/** Refuses before the cluster is asked for a snapshot. @throws ArchiveError */
export async function requireOwnObject(path: string, { destination, name }: SaveTarget): Promise<void> {
  const older = isS3Url(path) ? await destination.find(name) : undefined;
  if (older !== undefined && older.label === undefined) {
    throw new ArchiveError(
      `${safeText(path)} exists and was not saved by etcdscope, so it is not replaced: choose another name, or remove it.`,
    );
  }
}

/**
 * Keeps the snapshot at `path` if it has data that the new snapshot may lack. A file gets a second name. S3 and some file
 * systems have no hard links, so there the new snapshot gets the suffix `.new`, to which the same rule applies.
 */
export async function protectOlder(
  path: string,
  { destination, name }: Pick<SaveTarget, 'destination' | 'name'>,
  fresh: NewSnapshot,
): Promise<Protection> {
  const older = isS3Url(path) ? await findOlderObject(destination, name) : await findOlderFile(path);
  const loss = older && (await describeLoss(older, destination, fresh));
  if (older === undefined || loss === undefined) {
    return { problems: [] };
  }
  const kept = isS3Url(path) ? undefined : await addName(older);
  if (kept !== undefined) {
    return {
      problems: [
        `the older ${path} is kept as ${kept}, because ${loss}: remove it once you no longer need it`,
      ],
    };
  }
  const next = await protectOlder(`${path}.new`, { destination, name: `${name}.new` }, fresh);
  const problem = `${path} is not replaced, because ${loss}: move it away, so that new snapshots get its name again`;
  return { name: next.name ?? `${name}.new`, problems: [problem, ...next.problems] };
}

async function findOlderObject(destination: Destination, name: string): Promise<OlderSnapshot | undefined> {
  const object = await destination.find(name);
  return object && { path: destination.location + name, revision: object.label?.revision };
}

/** Returns a clause about the older snapshot, or undefined if it may be replaced. */
async function describeLoss(
  { path, revision }: OlderSnapshot,
  destination: Destination,
  fresh: NewSnapshot,
): Promise<string | undefined> {
  const uncounted = 'its keys cannot be counted';
  if (revision === undefined) {
    return uncounted;
  }
  // A snapshot has no cluster id, so both get the same id, and their histories and members decide.
  const older = { path, revision, clusterId: 0n, savedAtMs: 0 };
  const keys = await destination.countKeys(older);
  if (typeof keys !== 'number') {
    return uncounted;
  }
  if (showsMassDeletion(keys, fresh.keys)) {
    return `it has ${formatCount(keys, 'key')}, and the new snapshot only ${formatNumber(fresh.keys)}`;
  }
  if (revision > fresh.revision) {
    // Another host may have saved there since our snapshot began. The cluster has then reached that revision.
    return revision > (await fresh.readRevision())
      ? `it has revision ${formatNumber(revision)}, and the new snapshot only ${formatNumber(fresh.revision)}`
      : undefined;
  }
  const saved = { ...fresh, path, clusterId: 0n, savedAtMs: 1, rescues: [], recorded: new Set<string>() };
  return new BackupOwners(destination, saved, [older], new Set()).describeLoss(older);
}

/** Links the file to a name that no other file has. @returns undefined if it cannot be linked */
async function addName({ path, revision }: OlderSnapshot): Promise<string | undefined> {
  const stem = revision === undefined ? `${path}.old` : `${path}.rev${revision}`;
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? stem : `${stem}-${number}`;
    const failure = await link(path, name).then(() => undefined, errorCode);
    // An earlier run may have made the link, and then failed.
    if (failure === undefined || (failure === 'EEXIST' && (await isSameFile(path, name)))) {
      await syncDirectory(dirname(path));
      return name;
    }
    if (failure !== 'EEXIST') {
      return undefined;
    }
  }
}

async function isSameFile(one: string, other: string): Promise<boolean> {
  const [first, second] = await Promise.all([one, other].map((path) => lstat(path, { bigint: true })));
  return first?.ino === second?.ino;
}
