import { join } from 'node:path';
import { formatCount, formatNumber } from '../../../../base/text/quantities.js';
import type { StoredBackup } from '../../../../etcd/backup-store/list-backups.js';
import { openObjectSource } from '../../../../etcd/backup-store/object-source.js';
import type { Bucket } from '../../../../etcd/s3/bucket.js';
import { isTransient } from '../../../../etcd/s3/failure.js';
import { parseS3Url } from '../../../../etcd/s3/location.js';
import { S3Error } from '../../../../etcd/s3/s3-error.js';
import { splitPath } from '../../../../etcd/snapshots/gardener/part-name.js';
import { type Flaw, judgeBackup, judgeUnread } from '../../../../etcd/snapshots/judge-backup.js';
import { inspectFile, isBackup, type ListedSnapshot } from '../../../../etcd/snapshots/listed-file.js';
import { type BrokenUpload, findSeries } from '../../../evidence/backups/stores.js';

export interface SeriesOptions {
  readonly bucket: Bucket;
  /** The uid with which k3s or RKE2 marks this cluster's uploads. */
  readonly clusterUid: string | undefined;
  /** The directory on this host whose files are uploaded under their names. */
  readonly uploadedDirectory: string | undefined;
}

export interface ExaminedSeries {
  /** The newest good backup and all older backups. Empty if none was found. */
  readonly backups: readonly StoredBackup[];
  /** The newest broken upload that is newer than `backups`. */
  readonly broken: BrokenUpload | undefined;
  /** Says why the first of `backups` could not be read. That backup still counts as good. */
  readonly unread: string | undefined;
  /** True if no good backup was found among the newest, and the older backups were not examined. */
  readonly isPartial: boolean;
}

/** A past moment, or another cluster's backup, is `unrelated`. `reason` is a clause. */
type Quality = 'good' | 'unrelated' | { readonly reason: string } | Unread;

/** A backup whose content could not be read. It counts by its name and size. `unread` is a sentence with the reason. */
interface Unread {
  readonly unread: string;
}

const isUnread = (quality: Quality | undefined): quality is Unread =>
  typeof quality === 'object' && 'unread' in quality;
const isGood = (quality: Quality | undefined): boolean => quality === 'good' || isUnread(quality);

const examinedMax = 10;

/** Finds the newest backup of a series that neither `judgeBackup` nor its metadata rules out. */
export async function findGoodBackup(
  series: readonly StoredBackup[],
  options: SeriesOptions,
): Promise<ExaminedSeries> {
  const examine = (start: number, end: number) =>
    Promise.all(series.slice(start, end).map((backup) => examineBackup(backup, options)));
  const first = await examine(0, 1);
  const qualities = isGood(first[0]) ? first : [...first, ...(await examine(1, examinedMax))];
  const good = qualities.findIndex(isGood);
  const found = qualities[good];
  const [broken] = series.slice(0, good < 0 ? examinedMax : good).flatMap(({ url, savedAtMs }, index) => {
    const quality = qualities[index];
    return typeof quality === 'object' && 'reason' in quality ? { path: url, savedAtMs, ...quality } : [];
  });
  return {
    backups: good < 0 ? [] : series.slice(good),
    broken,
    unread: isUnread(found) ? found.unread : undefined,
    isPartial: good < 0 && series.length > examinedMax,
  };
}

async function examineBackup(backup: StoredBackup, options: SeriesOptions): Promise<Quality> {
  const { object, chain } = backup;
  if (chain !== undefined) {
    return examineChain(chain, options);
  }
  const { bucket, clusterUid } = options;
  // An access key that may only list objects gets neither metadata nor bytes.
  const [stored, read, localBytes] = await Promise.all([
    clusterUid === undefined ? undefined : bucket.stat(object.key).catch(() => undefined),
    judgeBackup(openObjectSource(bucket, object), true).catch(keepS3Error),
    measureLocalCopy(backup, options),
  ]);
  const { metadata = {} } = stored ?? {};
  if ((metadata['k3s-cluster-id'] || metadata['rke2-cluster-id'] || clusterUid) !== clusterUid) {
    return 'unrelated';
  }
  if (localBytes !== undefined && localBytes !== object.bytes) {
    return {
      reason: `it has ${formatCount(object.bytes, 'byte')}, and the file of its name on this host has ${formatNumber(localBytes)}`,
    };
  }
  if (!(read instanceof S3Error)) {
    return read.isPastMoment === true ? 'unrelated' : toQuality(backup, read.flaw, read.format === 'foreign');
  }
  const bySize = toQuality(backup, judgeUnread(splitPath(object.key)[1], object.bytes), false);
  return bySize === 'good' ? judgeFailedRead(read, object.isArchived) : bySize;
}

const keepS3Error = (error: unknown): S3Error | Promise<never> =>
  error instanceof S3Error ? error : Promise.reject(error);

/**
 * Judges a backup whose read has failed. A denial only shows that this access key may not read, so the backup counts.
 * But nobody can read an archived object, or an object whose KMS key is unusable.
 */
function judgeFailedRead({ code, status = 500, message, reason }: S3Error, isArchived = false): Quality {
  if (code === 'AccessDenied') {
    return isArchived
      ? { reason: 'it is in an archive storage class, so it cannot be read at once' }
      : 'good';
  }
  return code === 'InvalidObjectState' || (code.startsWith('KMS.') && !isTransient({ status, code, message }))
    ? { reason: `it cannot be read: ${reason}` }
    : { unread: message };
}

/** The deltas are judged by their names alone. */
async function examineChain(chain: ListedSnapshot, options: SeriesOptions): Promise<Quality> {
  if (chain.kind !== 'chain') {
    return chain.kind === 'broken' ? { reason: chain.reason } : 'unrelated';
  }
  const { path: url, savedAtMs, revision } = chain.full;
  const object = await options.bucket.stat(parseS3Url(url).key).catch(keepS3Error);
  const quality =
    object instanceof S3Error
      ? judgeFailedRead(object)
      : object && (await examineBackup({ url, object, savedAtMs, revision }, options));
  if (typeof quality !== 'object') {
    return 'good';
  }
  return isUnread(quality)
    ? quality
    : { reason: `its full snapshot is ${splitPath(url)[1]}, and ${quality.reason}` };
}

/**
 * Returns the size of the local file that was uploaded. Undefined unless this host has an intact file of the same name.
 */
async function measureLocalCopy({ url }: StoredBackup, { uploadedDirectory }: SeriesOptions) {
  const [, name] = splitPath(url);
  const file =
    uploadedDirectory === undefined || findSeries(url) === undefined
      ? undefined
      : await inspectFile(join(uploadedDirectory, name), name);
  return file !== undefined && isBackup(file) ? file.bytes : undefined;
}

function toQuality({ url, revision }: StoredBackup, flaw: Flaw | undefined, isForeign: boolean): Quality {
  if (flaw === undefined) {
    return 'good';
  }
  // A job may keep a note such as `backup-status` next to its backups.
  const isNote =
    isForeign && revision === undefined && findSeries(url) === undefined && !splitPath(url)[1].includes('.');
  return isNote || flaw.kind === 'unrelated' ? 'unrelated' : { reason: flaw.reason };
}
