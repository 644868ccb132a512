import { hexId } from '../../base/text/quantities.js';
import { parsePartName } from './gardener/part-name.js';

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

/** The usual names that people and other tools give a snapshot. */
export const usualName =
  /(?:\.(?:db|snap|snapshot|backup)|(?:etcd|snapshot|backup)[^.]*)(?:\.(?:gz|zip|zst|xz|bz2))?(?:\.age)?$/iu;

/** k3s and RKE2 end any name with the node and Unix seconds. */
export const rancherName = /-(1\d{9})(?:\.zip)?(?:\.age)?$/u;

const encodings = /(?:\.(?:gz|zip|zst|xz|bz2|zlib|Z|final|age))+$/u;

const isToolName = (name: string): boolean =>
  (parseBackupName(name) ?? parsePartName(name)) !== undefined || rancherName.test(name);

/** True if a known tool gives this name to a snapshot that is neither compressed nor encrypted. */
export const isPlainName = (name: string): boolean => isToolName(name) && !encodings.test(name);

const otherContent =
  /(?<![a-z])(?:logs?|(?:my)?sql|txt|json|ya?ml|conf(?:ig)?|pem|keys?|certs?|pki|ssl|img|iso|src|(?:linux|darwin|windows)-(?:amd|arm|x)64)(?![a-z])|^etcd[a-z]*[-_]v?\d\.\d+\.\d+\.t/iu;

/** True if the name alone is a reason to take a file for a backup of etcd. */
export function suggestsBackup(name: string): boolean {
  const stem = name.replace(encodings, '');
  if (isToolName(name) || /\.(?:db|snap|snapshot|backup)(?:[-_.][-_.:\dTZ]+|\.bak|\.tar)?$/iu.test(stem)) {
    return true;
  }
  const unarchived = stem.replace(/\.(?:tar|t[gx]z|tbz2?)$/u, '');
  // An archive such as `home-backup.tar.xz` is a backup of something else.
  const subject =
    unarchived === stem
      ? /etcd|snap|backup|(?:k8s|kube|cluster|master|prod).*\d{4}/iu
      : /etcd|snapshot|(?:k[038]s|kube|cluster).*backup/iu;
  return !otherContent.test(stem) && (subject.test(stem) || /^(?:backup)?[-_.:\dTZ]*$/iu.test(unarchived));
}
