import { dayMs, formatAge } from '../../../base/text/quantities.js';
import type { BackupDirectory, ClusterEvidence } from '../cluster/evidence.js';
import { findNewestStored } from './stores.js';

export const describeSnapshotAge = ({ savedAtMs }: { readonly savedAtMs: number }, nowMs: number): string =>
  `the last backup is ${formatAge(nowMs - savedAtMs)} old (manual)`;

/** The maximum age of the newest backup if the usual interval is not known. */
export const ageMaxMs = 8 * dayMs;
/** The newest backup is too old after this many usual intervals. */
const missedBackupsMax = 3;

/** A probe reads only a few pages of a backup, so it cannot say that the SHA-256 matches now. */
export const describeBackupAge = (
  { savedAtMs, state }: Omit<NonNullable<BackupDirectory['newest']>, 'path'>,
  nowMs: number,
): string =>
  `${formatAge(nowMs - savedAtMs)} old (${state === 'checked' ? 'checked when saved' : 'not checked'})`;

/** The directory with the newest backup. undefined when none has one. */
export const findNewestBackup = (backups: readonly BackupDirectory[]): BackupDirectory | undefined =>
  backups
    .filter(({ newest }) => newest !== undefined)
    .toSorted((a, b) => (b.newest?.savedAtMs ?? 0) - (a.newest?.savedAtMs ?? 0))[0];

/** The age at which the newest backup is too old. */
export const findBackupAgeMaxMs = ({ usualGapMs }: Pick<BackupDirectory, 'usualGapMs'>): number =>
  usualGapMs === undefined ? ageMaxMs : Math.max(dayMs, missedBackupsMax * usualGapMs);

/** Finds the newest backup that is known, on this host or in a store. */
export function findLastBackup({ backupsToRestore = [], backups = [], stores = [] }: ClusterEvidence) {
  const [local, stored] = [
    findNewestBackup([...backups, ...backupsToRestore])?.newest,
    findNewestStored(stores),
  ];
  return stored !== undefined && stored.savedAtMs > (local?.savedAtMs ?? 0) ? stored : local;
}
