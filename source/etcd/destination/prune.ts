import { basename } from 'node:path';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { isTransient } from '../s3/failure.js';
import { S3Error } from '../s3/s3-error.js';
import { type Backup, findBackupsAhead } from '../snapshots/keep-backups.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import { type Keep, planRetention } from '../snapshots/retention.js';
import { BackupOwners, type NewBackup } from './backup-owners.js';
import type { Destination } from './destination.js';

export interface Pruning {
  readonly removed: readonly Backup[];
  /** A sentence each. */
  readonly problems: readonly string[];
}

/**
 * Compares a new backup with the older backups, and removes the backups that it replaces. A failure is only a
 * problem, because the new backup is good.
 * @param keep undefined to remove nothing
 * @throws the reason of the signal
 */
export async function pruneBackups(
  destination: Destination,
  saved: NewBackup,
  keep: Keep | undefined,
  task: Task,
): Promise<Pruning> {
  try {
    const backups = await destination.listBackups();
    if (!backups.some(({ path }) => path === saved.path)) {
      return { removed: [], problems: describeUnlisted(destination, backups, saved) };
    }
    const ahead = await findAhead(backups, saved);
    if (keep === undefined) {
      return { removed: [], problems: describeAhead(ahead) };
    }
    // The record protects these backups after the cluster has passed their revisions.
    await saved.recordDiverged(listNames(ahead.filter(({ savedAtMs }) => savedAtMs <= saved.savedAtMs)));
    const retention = await chooseExpired(destination, backups, saved, keep, task);
    const { removed, problems } = await removeBackups(destination, retention.expired, task);
    return { removed, problems: [...retention.problems, ...problems, ...describeAhead(ahead)] };
  } catch (error) {
    task.signal.throwIfAborted();
    if (!(error instanceof ExpectedError)) {
      throw error;
    }
    const problem = `no older backup was removed: ${dropPeriod(error.message)}`;
    return { removed: [], problems: keep === undefined ? [] : [problem] };
  }
}

function describeUnlisted(
  { location }: Destination,
  backups: readonly Backup[],
  saved: Backup,
): readonly string[] {
  // With `--keep 1`, the newer backup of another master may already have taken its place.
  if (backups.some((each) => each.clusterId === saved.clusterId && each.savedAtMs > saved.savedAtMs)) {
    return [];
  }
  return [
    `the new backup is missing in the listing of ${location}, so no older one was removed: on MinIO, remove an object that has the name of that directory`,
  ];
}

const listNames = (backups: readonly Backup[]): readonly string[] =>
  backups.map(({ path }) => basename(path));

/** A save of another host that began within this time of ours may still be running. */
const concurrentMs = 15 * 60_000;

/** An upload is listed while its writer still reads it back. */
function mayStillBeChecked({ path, savedAtMs, tag }: Backup, saved: NewBackup): boolean {
  // The name of every upload has a tag. A file is checked before it gets its name.
  const mayBeUpload = tag !== undefined;
  const isOfOtherHost = !saved.recorded.has(basename(path));
  return mayBeUpload && isOfOtherHost && Math.abs(saved.savedAtMs - savedAtMs) < concurrentMs;
}

/** Another master may have saved after us. The cluster has then reached that backup's revision by now. */
async function findAhead(backups: readonly Backup[], saved: NewBackup): Promise<readonly Backup[]> {
  const ahead = findBackupsAhead(backups, saved);
  return ahead.length === 0
    ? []
    : findBackupsAhead(ahead, { ...saved, revision: await saved.readRevision() });
}

/** Of the backups that `keep` no longer covers, chooses the backups that are proven to be this cluster's and safe to remove. */
async function chooseExpired(
  destination: Destination,
  backups: readonly Backup[],
  saved: NewBackup,
  keep: Keep,
  task: Task,
) {
  task.onProgress('comparing with older backups');
  const owners = new BackupOwners(destination, saved, backups, await saved.recordDiverged([]));
  const retention = await planRetention(owners.listCandidates(), saved, keep, {
    isOwn: (backup) => {
      task.signal.throwIfAborted();
      return owners.isOwn(backup);
    },
    countKeys: (backup) => destination.countKeys(backup),
    isDamaged: (backup, checksHash) => owners.isDamaged(backup, checksHash),
  });
  const proven: Backup[] = [];
  const spared = [...retention.spared];
  for (const backup of retention.expired.filter((each) => !mayStillBeChecked(each, saved))) {
    task.signal.throwIfAborted();
    if (await owners.isProven(backup)) {
      proven.push(backup);
    } else {
      spared.push(backup);
    }
  }
  await saved.recordDiverged(listNames(owners.listDiverged()));
  // A backup that another master has removed meanwhile could not be read, and needs no message.
  const left = new Set((spared.length === 0 ? [] : await destination.listBackups()).map(({ path }) => path));
  return {
    expired: proven.filter((each) => !owners.provesRollback(each)),
    problems: [
      ...retention.problems,
      ...(await owners.describeSpared(spared.filter(({ path }) => left.has(path)))),
    ],
  };
}

/**
 * Removes the oldest first, because a lock ends for it first. A lock or a policy may protect one object and not the
 * next, and each provider has its own code for that. All failures together make one problem.
 * @param backups newest first, as is the result
 */
export async function removeBackups(
  destination: Pick<Destination, 'remove'>,
  backups: readonly Backup[],
  task: Task,
): Promise<Pruning> {
  const removed: Backup[] = [];
  let failure: ExpectedError | undefined;
  for (const [index, backup] of backups.toReversed().entries()) {
    task.signal.throwIfAborted();
    task.onProgress(`removing ${formatNumber(index + 1)} of ${formatCount(backups.length, 'older backup')}`);
    try {
      if (await destination.remove(backup)) {
        removed.unshift(backup);
      }
    } catch (error) {
      if (!(error instanceof ExpectedError)) {
        throw error;
      }
      failure ??= error;
      // Each further request to a store that is down would be retried for a minute.
      if (error instanceof S3Error && (error.status === undefined || isTransient(error))) {
        break;
      }
    }
  }
  const staying = formatCount(
    backups.length - removed.length,
    'expired backup stays',
    'expired backups stay',
  );
  return { removed, problems: failure === undefined ? [] : [`${staying}: ${dropPeriod(failure.message)}`] };
}

function describeAhead(ahead: readonly Backup[]): readonly string[] {
  const newest = ahead.reduce((most, { revision }) => Math.max(most, revision), 0);
  return ahead.length === 0
    ? []
    : [
        `${formatCount(ahead.length, 'older backup has', 'older backups have')} later revisions, up to ${formatNumber(newest)}: ` +
          'this cluster was restored or re-initialized since, or another one has its id. They were not removed; move them to another directory, because they may have the only copy of the lost writes',
      ];
}
