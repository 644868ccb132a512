import { NoUploadError } from '../../../../etcd/backup-store/host-stores.js';
import {
  isBackupName,
  listStoredDirectory,
  type StoredBackup,
} from '../../../../etcd/backup-store/list-backups.js';
import { openStore } from '../../../../etcd/backup-store/open-store.js';
import type { Environment } from '../../../../etcd/connect/flags.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import type { Bucket, ListedObject, StoreSettings } from '../../../../etcd/s3/bucket.js';
import { formatS3Url } from '../../../../etcd/s3/location.js';
import { openBucket } from '../../../../etcd/s3/open-bucket.js';
import { S3Error } from '../../../../etcd/s3/s3-error.js';
import { managerFile, measureGaps } from '../../../../etcd/snapshots/list-snapshots.js';
import { isFutureDated } from '../../../../etcd/snapshots/retention.js';
import { openHost } from '../../../../host/host-files.js';
import {
  controlFiles,
  findSeries,
  type StoreContents,
  type UploadedBackup,
  uploadMs,
} from '../../../evidence/backups/stores.js';
import type { EarlierCheck } from '../../../evidence/data-directories/earlier-data.js';
import { type BackupOwner, findScheduledDirectory, isOwnBackup } from '../backup-directories.js';
import { findGoodBackup } from './find-good-backup.js';
import type { KnownStore } from './known-stores.js';
import { findThreats } from './lifecycle-threats.js';
import { type ObjectPorts, readClusterUid, readSystemData } from './system-objects.js';

export interface StorePorts extends ObjectPorts {
  readonly environment: Environment;
  readonly nowMs: () => number;
}

export interface StoreRequest {
  /** The cluster whose backups count, as hex digits. */
  readonly clusterId: string | undefined;
  readonly owner: BackupOwner;
  /** True if another cluster has taken its place. */
  readonly isReplaced: boolean;
  readonly isEarlier?: EarlierCheck | undefined;
  /** True if a member responds. */
  readonly hasEtcd: boolean;
  /** The cluster's member on this host. */
  readonly etcd: HostEtcd | undefined;
  /** True if the operator has named the store for this run. */
  readonly isNamed: boolean;
}

interface OpenedStore {
  readonly bucket: Bucket;
  readonly key: string;
  /**
   * The S3 error codes which prove that uploads fail too. Other errors prove nothing, because triage may use another
   * server or access key than the uploader.
   */
  readonly sharedCodes: readonly string[];
}

const keyCodes = [
  'InvalidAccessKeyId',
  'SignatureDoesNotMatch',
  'ExpiredToken',
  'InvalidToken',
  'InvalidTokenId',
  // Cloudflare R2
  'Unauthorized',
];

/** Retries end early, so that a refused connection is reported with its reason, and not as a timeout. */
const retryMs = 300;
const seriesMax = 16;

/**
 * Lists a store's backups, and looks at its control files and lifecycle rules. It reads only parts of the newest backups.
 * @throws NoUploadError, and what makes the store unknown
 */
export async function readStore(
  store: KnownStore,
  request: StoreRequest,
  ports: StorePorts,
): Promise<StoreContents> {
  const checkedAtMs = ports.nowMs();
  const { bucket, key, sharedCodes } = await openKnownStore(store, request, ports);
  const [{ files }, control, rules, clusterUid, uploadedDirectory] = await Promise.all([
    listStoredDirectory(bucket, key),
    store.ofHost?.hasControlFiles === false
      ? undefined
      : bucket.list(`${key}control/`, { isRecursive: false }),
    // Few roles may read the lifecycle rules.
    bucket.readLifecycle().catch(() => undefined),
    findClusterUid(store, request, ports),
    findUploadedDirectory(store, request, ports),
  ]).catch((error: unknown) => {
    throw error instanceof S3Error && sharedCodes.includes(error.code)
      ? new NoUploadError(error.message)
      : error;
  });
  const listed = files.filter(
    ({ url, chain, savedAtMs }) =>
      (chain !== undefined || isBackupName(url)) && !isFutureDated(savedAtMs, checkedAtMs),
  );
  const isOwn = (backup: StoredBackup): boolean => isOwnBackup(backup, request.owner);
  const backups = listed.filter(isOwn);
  const series = await Promise.all(
    [...Map.groupBy(backups, ({ url }) => findSeries(url)).values()]
      .slice(0, seriesMax)
      .map((each) => findGoodBackup(each, { bucket, clusterUid, uploadedDirectory })),
  );
  const earlier =
    request.isEarlier &&
    (await findGoodBackup(backups.filter(request.isEarlier), { bucket, clusterUid, uploadedDirectory }));
  const newest = sortByTime(series.flatMap((each) => each.backups[0] ?? []));
  const [last] = newest;
  const [longest = []] = series
    .map((each) => each.backups)
    .toSorted((one, other) => other.length - one.length);
  const isOfManager = store.ofHost !== undefined || files.some(({ url }) => url.endsWith(`/${managerFile}`));
  const controlObjects = control === undefined ? [] : findControlFiles(control.objects, key, isOfManager);
  return {
    url: formatS3Url({ bucket: bucket.name, key }),
    server: bucket.server,
    checkedAtMs,
    clusterId: request.clusterId,
    clusterUid,
    newest: newest.map(toUploaded),
    // The nodes upload at about the same time. An earlier failure belongs to a removed node, or was an
    // isolated failure.
    broken: sortByTime(series.flatMap(({ broken }) => broken ?? [])).find(
      ({ savedAtMs }) => savedAtMs > (last?.savedAtMs ?? 0) - uploadMs,
    ),
    unread: series.find(({ backups }) => backups[0] === last)?.unread,
    gap: last?.chain?.kind === 'chain' ? last.chain.reason : undefined,
    isPartial: series.some(({ isPartial }) => isPartial),
    ofOtherCluster: listed.filter((each) => !isOwn(each)).map(toUploaded)[0],
    ofEarlierCluster: earlier?.backups.map(toUploaded)[0],
    oldestAtMs: backups.at(-1)?.savedAtMs,
    ...measureGaps(longest.map(({ savedAtMs }) => savedAtMs)),
    lostFiles: controlObjects.flatMap(({ name, object }) => (object?.bytes ? [] : name)),
    emptyFiles: controlObjects.flatMap(({ name, object }) => (object?.bytes === 0 ? name : [])),
    threats: rules && [
      ...findThreats(
        rules,
        'control',
        // A lost file is written again with about this size.
        controlObjects.map(({ key, object }) => object ?? { key, bytes: 50, modifiedAtMs: checkedAtMs }),
      ),
      ...findThreats(rules, 'backups', last === undefined ? [] : [last.object]),
    ],
  };
}

const sortByTime = <T extends { readonly savedAtMs: number }>(all: readonly T[]): readonly T[] =>
  all.toSorted((one, other) => other.savedAtMs - one.savedAtMs);

const toUploaded = ({ url, savedAtMs }: StoredBackup): UploadedBackup => ({ path: url, savedAtMs });

/**
 * Looks up etcd-manager's control files. Returns an empty list unless `isOfManager` is true or one of the files exists.
 */
function findControlFiles(objects: readonly ListedObject[], prefix: string, isOfManager: boolean) {
  const found = controlFiles.map((name) => {
    const key = `${prefix}control/${name}`;
    return { name, key, object: objects.find((each) => each.key === key) };
  });
  return isOfManager || found.some(({ object }) => object !== undefined) ? found : [];
}

async function findUploadedDirectory(
  { uploader }: KnownStore,
  { etcd }: StoreRequest,
  { environment }: StorePorts,
): Promise<string | undefined> {
  const host = openHost(environment);
  const path =
    uploader === 'k3s' || uploader === 'rke2' ? await findScheduledDirectory(host, etcd) : undefined;
  return path && host.actualPath(path).catch(() => undefined);
}

async function openKnownStore(
  { name, ofHost, contents }: KnownStore,
  { hasEtcd, isNamed }: StoreRequest,
  ports: StorePorts,
): Promise<OpenedStore> {
  const { environment, signal } = ports;
  if (ofHost === undefined) {
    const opened = await openStore(name, { environment, signal, retryMs });
    const isSameServer = isNamed || (contents !== undefined && contents.server === opened.bucket.server);
    return { ...opened, sharedCodes: isSameServer ? ['NoSuchBucket'] : [] };
  }
  const { location, settings } = await ofHost.resolve(
    hasEtcd ? (...object) => readSystemData(ports, ...object) : undefined,
  );
  const bucket = await openBucket(location.bucket, {
    environment: omitOverrides(environment, settings),
    signal,
    retryMs,
    hostSettings: settings,
  });
  const isSameServer = settings.endpoint !== undefined || bucket.server === undefined;
  const sharedCodes = isSameServer
    ? ['NoSuchBucket', ...(settings.credentials === undefined ? [] : keyCodes)]
    : [];
  return { bucket, key: location.key, sharedCodes };
}

/** The verdict is about the store that the host uploads to, so the AWS_* variables of a shell must not lead to another. */
function omitOverrides(environment: Environment, { endpoint, credentials }: StoreSettings): Environment {
  const isOverride = (name: string): boolean =>
    /^AWS_(?:ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|(?:DEFAULT_)?(?:PROFILE|REGION))$/u.test(name)
      ? (endpoint ?? credentials) !== undefined
      : name.startsWith('AWS_ENDPOINT_URL') && endpoint !== undefined;
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !isOverride(name)));
}

async function findClusterUid(
  { uploader, contents }: KnownStore,
  { hasEtcd, isReplaced }: StoreRequest,
  ports: StorePorts,
): Promise<string | undefined> {
  const isReadable = (uploader === 'k3s' || uploader === 'rke2') && hasEtcd && !isReplaced;
  return (
    (isReadable ? await readClusterUid(ports).catch(() => undefined) : undefined) ?? contents?.clusterUid
  );
}
