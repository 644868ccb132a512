import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { filterAsync } from '../../base/collections.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { resolveBackup } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import { readRescues } from '../../etcd/identity/rescue-record.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { EncryptedError } from '../../etcd/snapshots/errors.js';
import { listSnapshots } from '../../etcd/snapshots/list-snapshots.js';
import { inspectFile, isBackup, type ListedSnapshot } from '../../etcd/snapshots/listed-file.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { ignoreFailedReads } from '../../host/failed-reads.js';
import { type HostFiles, openHost } from '../../host/host-files.js';
import { findJobDirectories } from '../../host/jobs/backup-jobs.js';
import { observe } from '../../host/observe.js';
import { findValue } from '../../host/probe-result.js';
import {
  findScheduledDirectory,
  listKubesprayDirectories,
  listOtherStores,
  listSavedSnapshots,
} from '../../triage/probe-backups.js';
import { RescueError } from './errors.js';
import type { LocalMember } from './local-member.js';
import { recallCluster } from './remember-cluster.js';
import type { RescuePorts } from './situation.js';

export interface CostlyBackup {
  readonly path: string;
  readonly savedAtMs: number;
  readonly revision?: number | undefined;
}

export interface FoundBackups {
  /** Absolute paths and URLs, newest first. */
  readonly paths: readonly string[];
  /** The one backup that the operator has named. It is the first of `paths`. */
  readonly named: string | undefined;
  /** The named backup, or the directory that the operator has named. */
  readonly given?: string | undefined;
  /** The newest backup in the directories that can be restored. Unlike `paths`, this includes Gardener's deltas. */
  readonly newest?: string | undefined;
  /** All backups in the directories that must be downloaded or decrypted, newest first. `paths` has only the newest. */
  readonly costly: readonly CostlyBackup[];
  /** The backups in the operator's local directory that may be compressed, newest first. */
  readonly packed?: readonly CostlyBackup[];
  /** The newest backup that is left out for lack of an identity. */
  readonly locked?: string | undefined;
  /** Sentences about directories that could not be read. */
  readonly problems: readonly string[];
}

type Ports = Pick<RescuePorts, 'environment' | 'signal' | 'fetcher'>;

interface StoredId {
  readonly clusterId: bigint | undefined;
}

/** The WAL reaches back hours or days, so older backups of a directory cannot serve as its base. */
const perDirectoryMax = 20;
const listingMs = 10_000;

/**
 * Finds the backups that may serve as a base for the member's WAL: the backups that the operator names, the
 * backups of this user's `snapshot save --dir`, and the backups of the distribution, cron jobs and timers.
 * @param named a snapshot or a directory. Only a store that is named here is asked
 * @param saved further plain snapshots
 * @throws RescueError if `named` cannot be read
 */
export async function findBackups(
  {
    etcd,
    peerUrls,
    stored,
  }: Pick<LocalMember, 'etcd' | 'peerUrls'> & { readonly stored: StoredId | undefined },
  named: string | undefined,
  ports: Ports,
  saved: readonly ListedSnapshot[] = [],
): Promise<FoundBackups> {
  const given = named === undefined ? undefined : await findNamed(resolveBackup(named), ports);
  const host = openHost(ports.environment);
  const own = await findScheduledDirectory(host, etcd).catch(() => undefined);
  const occasional =
    etcd === undefined ? [] : (await listKubesprayDirectories(host)).slice(0, perDirectoryMax);
  const ofJobs = await locateJobDirectories(host, etcd);
  const known = await recallCluster(peerUrls, ports);
  const stores = await listOtherStores({ ...ports, etcd, urls: [known?.store] }, given?.path);
  const directories = [
    given?.isDirectory === true ? given.path : undefined,
    known?.backups,
    ...stores.filter(isS3Url),
    ...(await Promise.all([own ?? [], occasional].flat().map((path) => host.actualPath(path)))),
    ...ofJobs.paths,
  ];
  const files = [...saved];
  const costly: ListedSnapshot[] = [];
  const restorable = [...saved];
  const packed: ListedSnapshot[] = [];
  const locked: ListedSnapshot[] = [];
  const problems = [...ofJobs.problems];
  for (const directory of new Set(directories.filter((each) => each !== undefined))) {
    const isGiven = directory === given?.path;
    const listed = (isGiven ? given.stored : undefined) ?? (await listDirectory(directory, ports));
    if (typeof listed === 'string') {
      problems.push(`backups were not searched: ${safeText(dropPeriod(listed))}`);
      continue;
    }
    const fitting = listed.filter((file) => mayBeBase(file, stored?.clusterId));
    const usable = fitting.filter(({ kind }) => kind !== 'encrypted' || hasIdentity(ports));
    if (usable.length < fitting.length) {
      const explain = (outcome: string) =>
        `the encrypted backups in ${safeText(directory)} ${outcome}: add --identity FILE to the command`;
      if (isGiven && usable.length === 0) {
        throw new RescueError(explain('cannot be read'));
      }
      problems.push(explain('were not used'));
      locked.push(...fitting.filter(({ kind }) => kind === 'encrypted'));
    }
    restorable.push(...usable.filter(isBackup));
    const bases = usable.map(toBase);
    files.push(...bases.slice(0, perDirectoryMax));
    if (isGiven && !isS3Url(directory)) {
      packed.push(...bases.filter(({ kind }) => kind === 'compressed' || kind === 'unread'));
    }
    costly.push(...bases.filter(({ kind }) => kind === 'encrypted' || isS3Url(directory)));
  }
  const first = given?.isDirectory === false ? [given.path] : [];
  return {
    paths: [...new Set([...first, ...sortByTime(files).map(({ path }) => path)])],
    named: first[0],
    given: given?.path,
    newest: sortByTime(restorable)[0]?.path,
    costly: sortByTime(costly).filter(({ path }) => path !== first[0]),
    packed: sortByTime(packed),
    locked: sortByTime(locked)[0]?.path,
    problems,
  };
}

/** Like `findBackups`, and with this user's single snapshots, because a salvage loses keys without a base. */
export async function findRescueBackups(
  member: LocalMember,
  named: string | undefined,
  ports: Ports,
): Promise<FoundBackups> {
  const { peerUrls, stored } = member;
  const cluster = { clusterId: stored?.clusterId, members: stored?.members };
  const owner = { cluster, rescues: await readRescues(ports.environment), client: undefined };
  const listing = listSavedSnapshots(ports.environment, { owner, peerUrls });
  const saved = findValue(await observe('reading the saved snapshots', listing, listingMs));
  const found = await findBackups(
    member,
    named,
    ports,
    saved?.filter(({ kind }) => kind === 'snapshot'),
  );
  const problem = 'the saved snapshots were not searched: their disk does not respond';
  return saved === undefined ? { ...found, problems: [...found.problems, problem] } : found;
}

/** A script or a directory may be on a disk that does not respond. */
async function locateJobDirectories(
  host: HostFiles,
  etcd: LocalMember['etcd'],
): Promise<Pick<FoundBackups, 'paths' | 'problems'>> {
  const locating = ignoreFailedReads(async () => {
    const all = etcd === undefined ? [] : await findJobDirectories(host);
    const existing = await filterAsync(all, ({ path }) => host.exists(path));
    return Promise.all(existing.map(({ path }) => host.actualPath(path)));
  });
  const paths = findValue(await observe('reading the backup jobs', locating, listingMs));
  const problem = 'the backups of cron jobs and timers were not searched: their disk does not respond';
  return { paths: paths ?? [], problems: paths === undefined ? [problem] : [] };
}

const sortByTime = (files: readonly ListedSnapshot[]) =>
  files.toSorted((one, other) => other.savedAtMs - one.savedAtMs);

const hasIdentity = ({ fetcher }: Ports): boolean => fetcher?.ports.identity !== undefined;

/** @returns the files, or a sentence */
async function listDirectory(
  directory: string,
  { signal }: Ports,
): Promise<readonly ListedSnapshot[] | string> {
  if (isS3Url(directory)) {
    return `a backup store is searched only with --backups ${shellWord(directory)}`;
  }
  const listing = listSnapshots(directory, signal).catch(explainError);
  return (
    findValue(await observe(`listing ${directory}`, listing, listingMs)) ?? `${directory} does not respond`
  );
}

function mayBeBase(file: ListedSnapshot, clusterId: bigint | undefined): boolean {
  if (file.isPastMoment === true || file.kind === 'broken' || file.kind === 'foreign') {
    return false;
  }
  return !('clusterId' in file) || mayBeSame(file.clusterId, clusterId);
}

/** Gardener's deltas have no position in the WAL. */
const toBase = (file: ListedSnapshot): ListedSnapshot =>
  file.kind === 'chain' ? { ...file.full, kind: 'unread', clusterId: undefined } : file;

/** Like `findBackups`, for a running cluster. @throws RescueError if `named` cannot be read */
export async function findClusterBackups(
  { cluster }: Pick<EtcdClient, 'cluster'>,
  named: string | undefined,
  ports: Ports,
  member = findMember(openHost(ports.environment)),
): Promise<FoundBackups> {
  const [etcd, list] = await Promise.all([
    observe('the search for the member', member).then(findValue),
    // A learner lists no members.
    cluster.memberList({}, { signal: ports.signal }).catch(() => undefined),
  ]);
  const peerUrls = list?.members.flatMap(({ peerURLs }) => peerURLs) ?? etcd?.peerUrls ?? [];
  return findBackups({ etcd, peerUrls, stored: { clusterId: list?.header?.clusterId } }, named, ports);
}

const mayBeSame = (one: bigint | undefined, other: bigint | undefined): boolean =>
  one === undefined || other === undefined || one === other;

interface NamedPlace {
  readonly path: string;
  readonly isDirectory: boolean;
  /** The backups at a URL. */
  readonly stored?: readonly ListedSnapshot[];
}

async function findNamed(path: string, ports: Ports): Promise<NamedPlace> {
  const place = await (isS3Url(path) ? findStored(path, ports) : findLocal(path));
  const file = place.isDirectory
    ? undefined
    : (place.stored?.[0] ?? (await inspectFile(path, basename(path))));
  if (file?.kind === 'encrypted' && !hasIdentity(ports)) {
    throw new EncryptedError(safeText(path));
  }
  return place;
}

async function findStored(path: string, ports: Ports): Promise<NamedPlace> {
  const { requireStoredSnapshots } = await import('../../etcd/backup-store/inspect-stored.js');
  const list = (task: Pick<Task, 'onProgress'>) => requireStoredSnapshots(path, { ...ports, ...task });
  const { files, isObject } = await (ports.fetcher?.ports.withProgress(list) ??
    list({ onProgress: () => undefined }));
  return { path, isDirectory: !isObject, stored: files };
}

async function findLocal(path: string): Promise<NamedPlace> {
  try {
    return { path, isDirectory: (await stat(path)).isDirectory() };
  } catch {
    throw new RescueError(`--backups ${path} cannot be read: name a snapshot, or a directory of snapshots`);
  }
}
