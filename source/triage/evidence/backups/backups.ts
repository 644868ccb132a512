import { dayMs, formatAge, minuteMs } from '../../../base/text/quantities.js';
import { findDueTime, type Schedule } from '../../../host/jobs/calendar.js';
import type { BackupDirectory, ClusterEvidence } from '../cluster/evidence.js';
import { findNewestStored } from './stores.js';

export const describeSnapshotAge = ({ savedAtMs }: { readonly savedAtMs: number }, nowMs: number): string =>
  `the last backup is ${formatAge(nowMs - savedAtMs)} old (manual)`;

/** The maximum age of the newest backup if the usual interval is not known. */
export const ageMaxMs = 8 * dayMs;
/** The newest backup is too old after this many missed backups. */
const missedBackupsMax = 3;
/** The time that a run may take. */
const runMs = 10 * minuteMs;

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

/** Returns the time at which a job has missed too many runs after `lastMs`. Undefined if the schedule is unknown. */
export function findScheduledLimit(schedule: Schedule, lastMs: number): number | undefined {
  const dueMs = findDueTime(schedule, lastMs, missedBackupsMax);
  return dueMs === undefined ? undefined : dueMs + runMs;
}

type Rhythm = Partial<Pick<BackupDirectory, 'usualGapMs' | 'longestGapMs' | 'schedule'>>;

interface AgeLimit {
  /** The newest backup is too old after this time. */
  readonly atMs: number;
  readonly basis: 'schedule' | 'gaps';
}

export function findAgeLimit(rhythm: Rhythm, savedAtMs: number): AgeLimit {
  const { schedule = [], usualGapMs = 0 } = rhythm;
  const scheduledMs = findScheduledLimit(schedule, savedAtMs);
  // A script whose backups are usually further apart skips runs on purpose.
  return scheduledMs !== undefined && savedAtMs + usualGapMs <= scheduledMs
    ? { atMs: scheduledMs, basis: 'schedule' }
    : { atMs: savedAtMs + findAgeMaxMs(rhythm), basis: 'gaps' };
}

function findAgeMaxMs({ usualGapMs, longestGapMs }: Rhythm): number {
  if (longestGapMs === undefined) {
    return usualGapMs === undefined ? ageMaxMs : Math.max(dayMs, missedBackupsMax * usualGapMs);
  }
  // The longest gap may be an earlier outage, which must not hide the next one for weeks.
  const longestMs =
    usualGapMs === undefined ? longestGapMs : Math.min(longestGapMs, ageMaxMs / missedBackupsMax);
  return Math.max(runMs, missedBackupsMax * Math.max(longestMs, usualGapMs ?? 0));
}

/** False for a directory without a backup. */
export const isOverdue = (directory: BackupDirectory, nowMs: number): boolean =>
  directory.newest !== undefined && nowMs > findAgeLimit(directory, directory.newest.savedAtMs).atMs;

/** True if a schedule says when the next backup is due. */
export const isScheduled = (directory: BackupDirectory): boolean =>
  directory.newest !== undefined && findAgeLimit(directory, directory.newest.savedAtMs).basis === 'schedule';

/** Returns the fact from which the limit follows, or an empty text. */
export function describeAgeLimit(rhythm: Rhythm, savedAtMs: number): string {
  const { usualGapMs, longestGapMs } = rhythm;
  if (findAgeLimit(rhythm, savedAtMs).basis === 'schedule') {
    return 'its job was due at least three times since then';
  }
  if (longestGapMs !== undefined) {
    return `the recent backups were at most ${formatAge(longestGapMs)} apart`;
  }
  return usualGapMs === undefined ? '' : `the usual interval is ${formatAge(usualGapMs)}`;
}

/** Finds the newest backup that is known, on this host or in a store. */
export function findLastBackup({ backupsToRestore = [], backups = [], stores = [] }: ClusterEvidence) {
  const [local, stored] = [
    findNewestBackup([...backups, ...backupsToRestore])?.newest,
    findNewestStored(stores),
  ];
  return stored !== undefined && stored.savedAtMs > (local?.savedAtMs ?? 0) ? stored : local;
}
