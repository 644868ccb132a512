import { formatList } from '../../../base/text/format-list.js';
import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { onExamined, type TypedCommand, withoutCluster } from '../../../messages/typed-command.js';
import {
  ageMaxMs,
  describeAgeLimit,
  describeBackupAge,
  describeSnapshotAge,
  findLastBackup,
  findNewestBackup,
  isOverdue,
  isScheduled,
} from '../../evidence/backups/backups.js';
import { findNewestStored } from '../../evidence/backups/stores.js';
import type { BackupDirectory, ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { formatFacts, listFacts } from '../../evidence/facts.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { judgeBackupUnits } from './runs.js';

const codes = {
  'backup-dated-in-future': {
    severities: ['warning'],
    when: 'A backup is dated in the future.',
  },
  'backup-job-failed': {
    severities: ['warning'],
    when: "The last run of a systemd timer's service [has saved no backup](#backup-jobs).",
  },
  'backup-too-old': {
    severities: ['warning'],
    when: 'The newest backup in the directory is too old.',
    threshold: 'Its job has missed three runs. See [when a backup is too old](#when-a-backup-is-too-old).',
  },
  'no-good-backup': {
    severities: ['warning'],
    when: 'The directory has no good backup.',
    threshold: 'A job that runs less often than once a week need not have saved one yet.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const backupsRule = defineRule({
  id: 'backups',
  subject: 'storage',
  section: 'backups',
  codes,
  judge: judgeBackups,
});

type Snapshot = NonNullable<ClusterEvidence['lastSnapshot']>;

/** Says how old the last backup is. Returns nothing when no directory of backups and no recent snapshot is known. */
export function judgeBackups(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { lastSnapshot, stores = [], seenBefore, probedAtMs } = evidence;
  const lastMs = findLastBackup({ ...evidence, backupsToRestore: [] })?.savedAtMs;
  const isNewest = seenBefore === undefined && (lastSnapshot?.savedAtMs ?? 0) > (lastMs ?? 0);
  const snapshot = isNewest ? lastSnapshot : undefined;
  const regular = [...judgeBackupUnits(evidence), ...judgeDirectories(evidence, snapshot)];
  // A single snapshot does not show that a backup job works, so it must not stand in for a finding about the job.
  const isJobInDoubt =
    regular.some(({ severity }) => severity !== 'ok') || (stores.length > 0 && lastMs === undefined);
  if (snapshot === undefined || isJobInDoubt || probedAtMs - snapshot.savedAtMs > ageMaxMs) {
    return regular;
  }
  const others =
    lastMs === undefined
      ? 'no regular backups are known'
      : `the last regular backup is ${formatAge(probedAtMs - lastMs)} old`;
  return [
    { ...reportOk(describeSnapshotAge(snapshot, probedAtMs)), why: `${safeText(snapshot.path)}; ${others}` },
  ];
}

/** @param snapshot set if it is newer than every regular backup */
const describeRisk = (loss: string, snapshot: Snapshot | undefined, nowMs: number): string =>
  snapshot === undefined
    ? `if the majority of the members is lost, ${loss}`
    : `the manual backup ${safeText(snapshot.path)} is ${formatAge(nowMs - snapshot.savedAtMs)} old, but without regular backups, later writes are not saved`;

function judgeDirectories(
  { backups = [], stores = [], probedAtMs }: ClusterEvidence,
  snapshot: Snapshot | undefined,
): readonly Verdict<Code>[] {
  const misdated = backups.flatMap((directory) => judgeDates(directory) ?? []);
  const newest = findNewestBackup(backups);
  if (newest?.newest === undefined) {
    return misdated.length > 0 ? misdated : judgeMissing(backups, snapshot, probedAtMs);
  }
  // The operator's backups have moved from the directory to a store.
  const stored = findNewestStored(stores.filter(({ uploader }) => uploader === 'operator'));
  if (stored !== undefined && stored.savedAtMs > newest.newest.savedAtMs) {
    return misdated;
  }
  const scheduled = backups.filter(isScheduled);
  // A newer backup in another directory must not hide a job that has stopped.
  const stopped = findNewestBackup(scheduled.filter((each) => isOverdue(each, probedAtMs)));
  if (stopped?.newest !== undefined && stopped !== newest) {
    const verdict = judgeAge(stopped, stopped.newest, undefined, probedAtMs);
    const title = `the last backup in ${safeText(stopped.path)} is ${describeBackupAge(stopped.newest, probedAtMs)}`;
    const why = `its job has stopped, and only the backups in ${safeText(newest.path)} have later writes`;
    return [...misdated, { ...verdict, title, why }];
  }
  // Next to a job that works, two or three backups in another directory were probably saved by hand.
  const isManual = scheduled.length > 0 && !isScheduled(newest) && newest.usualGapMs === undefined;
  const judged = isManual ? { ...newest, longestGapMs: undefined } : newest;
  return [...misdated, judgeAge(judged, newest.newest, snapshot, probedAtMs)];
}

function judgeDates({ path, futureDated }: BackupDirectory): Verdict<Code> | undefined {
  return futureDated === undefined
    ? undefined
    : {
        severity: 'warning',
        code: 'backup-dated-in-future',
        title: 'a backup is dated in the future',
        why: 'the clock of this host is behind, or was ahead when the backup was saved. The age of the backup is unknown, and older backups are not removed',
        evidence: safeText(futureDated),
        next: 'correct the clock, or move the backups with wrong dates to another directory',
        commands: [withoutCluster('snapshot', 'list', path)],
      };
}

const describeDamaged = ({ damaged }: BackupDirectory): readonly string[] =>
  damaged === undefined ? [] : [safeText(`${damaged.path} does not count, because ${damaged.reason}`)];

function judgeAge(
  directory: BackupDirectory,
  { path, savedAtMs, state }: NonNullable<BackupDirectory['newest']>,
  snapshot: Snapshot | undefined,
  probedAtMs: number,
): Verdict<Code> {
  const title = `the last ${snapshot === undefined ? '' : 'regular '}backup is ${describeBackupAge({ savedAtMs, state }, probedAtMs)}`;
  const file = [`${safeText(path)}, ${state}`, ...describeDamaged(directory)];
  if (!isOverdue(directory, probedAtMs)) {
    return { ...reportOk(title), why: formatFacts(file) };
  }
  return {
    severity: 'warning',
    code: 'backup-too-old',
    title,
    why: describeRisk('everything that was written after this backup is lost too', snapshot, probedAtMs),
    evidence: listFacts(file, describeAgeLimit(directory, savedAtMs)),
    next: 'save a backup now, and read the log of the backup job to find out why it has saved no newer backup',
    commands: [saveCommand(directory)],
  };
}

export const saveCommand = ({ path }: Pick<BackupDirectory, 'path'>): TypedCommand =>
  onExamined('snapshot', 'save', '--dir', path);

function judgeMissing(
  backups: readonly BackupDirectory[],
  snapshot: Snapshot | undefined,
  probedAtMs: number,
): readonly Verdict<Code>[] {
  const [first] = backups;
  if (first === undefined) {
    return [];
  }
  const unreadable = backups.find(({ problem }) => problem !== undefined);
  if (unreadable?.problem !== undefined) {
    return [reportUnknown('age of the last backup', safeText(unreadable.problem), 'run etcdscope with sudo')];
  }
  return [
    {
      severity: 'warning',
      code: 'no-good-backup',
      title: `there is no good backup in ${formatList(backups.map(({ path }) => safeText(path)))}`,
      why: describeRisk('all data is lost too', snapshot, probedAtMs),
      evidence: backups.flatMap(describeDamaged),
      next: 'save a backup now, and list the backups in the directory',
      commands: [saveCommand(first), withoutCluster('snapshot', 'list', first.path)],
    },
  ];
}
