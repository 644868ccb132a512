import { formatList } from '../../../base/text/format-list.js';
import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { onExamined, type TypedCommand, withoutCluster } from '../../../messages/typed-command.js';
import {
  ageMaxMs,
  describeBackupAge,
  describeSnapshotAge,
  findBackupAgeMaxMs,
  findLastBackup,
  findNewestBackup,
} from '../../evidence/backups/backups.js';
import { findNewestStored } from '../../evidence/backups/stores.js';
import type { BackupDirectory, ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { formatFacts, listFacts } from '../../evidence/facts.js';
import { defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

const codes = ['backup-dated-in-future', 'backup-too-old', 'no-good-backup'] as const;
type Code = (typeof codes)[number];
export const backupsRule = defineRule('backups', 'storage', codes, judgeBackups);

type Snapshot = NonNullable<ClusterEvidence['lastSnapshot']>;

/** Says how old the last backup is. Returns nothing when no directory of backups and no recent snapshot is known. */
export function judgeBackups(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { lastSnapshot, stores = [], seenBefore, probedAtMs } = evidence;
  const lastMs = findLastBackup({ ...evidence, backupsToRestore: [] })?.savedAtMs;
  const isNewest = seenBefore === undefined && (lastSnapshot?.savedAtMs ?? 0) > (lastMs ?? 0);
  const snapshot = isNewest ? lastSnapshot : undefined;
  const regular = judgeDirectories(evidence, snapshot);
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
  return [...misdated, judgeAge(newest, newest.newest, snapshot, probedAtMs)];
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
  if (probedAtMs - savedAtMs <= findBackupAgeMaxMs(directory)) {
    return { ...reportOk(title), why: formatFacts(file) };
  }
  return {
    severity: 'warning',
    code: 'backup-too-old',
    title,
    why: describeRisk('everything that was written after this backup is lost too', snapshot, probedAtMs),
    evidence: listFacts(file, describeInterval(directory.usualGapMs)),
    next: 'save a backup now, and read the log of the backup job to find out why it has saved no newer backup',
    commands: [saveCommand(directory)],
  };
}

export const describeInterval = (usualGapMs: number | undefined): string =>
  usualGapMs === undefined ? '' : `the usual interval is ${formatAge(usualGapMs)}`;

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
