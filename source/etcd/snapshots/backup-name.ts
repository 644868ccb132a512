import { hexId } from '../../base/text/quantities.js';

/** Facts about a backup that stand in its name, so that they survive copies to other places. */
export interface BackupFacts {
  readonly clusterId: bigint;
  /** Wall time in milliseconds, in whole seconds. */
  readonly savedAtMs: number;
  readonly revision: number;
  /** Eight random hex digits, which keep apart the backups that two hosts save in the same second. */
  readonly tag?: string;
}

const pattern =
  /^etcdscope-([0-9a-f]{1,16})-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z(?:-([0-9a-f]{8}))?-rev(\d{1,15})\.db(?:\.age)?$/u;

/** `etcdscope-cdf818194e3a8c32-20261223T010200Z-rev812345.db`; the time is UTC, and a tag follows it. */
export function formatBackupName({ clusterId, savedAtMs, revision, tag }: BackupFacts): string {
  return `${backupStem(clusterId, savedAtMs)}${tag === undefined ? '' : `-${tag}`}-rev${revision}.db`;
}

/**
 * The name of an encrypted backup ends with `.db.age`.
 * @returns undefined for a file that `snapshot save --dir` has not made
 */
export function parseBackupName(name: string): BackupFacts | undefined {
  const [, cluster, year, month, day, hour, minute, second, tag, revision] = pattern.exec(name) ?? [];
  const savedAtMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return cluster === undefined || Number.isNaN(savedAtMs)
    ? undefined
    : { clusterId: BigInt(`0x${cluster}`), savedAtMs, revision: Number(revision), ...(tag && { tag }) };
}

/** The name of the file while it is written and checked. `id` tells apart two that are written at once. */
export function formatDraftName({ clusterId, savedAtMs }: Omit<BackupFacts, 'revision'>, id: string): string {
  return `${backupStem(clusterId, savedAtMs)}-${id}.part`;
}

/** True also for the file in which the draft itself is written. */
export const isDraftName = (name: string): boolean =>
  /^etcdscope-[0-9a-f]{1,16}-\d{8}T\d{6}Z-[0-9a-f-]{36}\.part(?:\.[0-9a-f-]{36}\.part)?$/u.test(name);

function backupStem(clusterId: bigint, savedAtMs: number): string {
  const time = new Date(savedAtMs).toISOString().replace(/\.\d+Z$/u, 'Z');
  return `etcdscope-${hexId(clusterId)}-${time.replaceAll(/[-:]/gu, '')}`;
}
