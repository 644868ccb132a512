import { decodeRaftSnapshot, type SnapshotPosition } from '../../../../../node-core/formats/raft-snapshot.js';
import { readSegmentOwner } from '../../../../../node-core/formats/wal/outline.js';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../../../node-core/shared/error-message.js';
import { findLockHolder } from '../../../../../node-core/shared/file-lock.js';
import { oncePerRun } from '../../../../base/current-run.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { dropPeriod } from '../../../../base/text/sentence.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import { type HostFiles, listNames } from '../../../../host/host-files.js';
import { findWal } from '../../../../host/member-data/find-wal.js';
import {
  listMemberFiles,
  type MemberFile,
  type MemberFiles,
  stampOf,
  stampOfAll,
} from '../../../../host/member-data/member-files.js';
import { findOldWal } from '../../../../host/member-data/old-wal.js';
import { findSecondWal } from '../../../../host/member-data/second-wal.js';
import type { CauseId } from '../../../causes/catalogue.js';
import { chainFacts, mapObservations } from '../../../evidence/facts.js';
import { type Examination, needsReplacementData, type StartCause } from '../../../evidence/start/cause.js';
import {
  type DataScans,
  findDataCauses,
  reportMisplacedWal,
  reportOldWal,
  reportSecondWal,
} from './data-causes.js';
import {
  type DatabaseScan,
  type ReadOptions,
  readMemberFile,
  requireResponse,
  scanDatabase,
  scanWal,
  type WalScan,
} from './file-scans.js';

/** Keeps the latest result of a long read, until its files change. */
class LatestScan<T> {
  #latest: { readonly key: string; readonly scan: T } | undefined;

  async read(files: readonly MemberFile[], { isThorough }: ReadOptions, scan: () => Promise<T>): Promise<T> {
    const key = stampOf(files);
    if (this.#latest?.key === key) {
      return this.#latest.scan;
    }
    const result = await scan();
    if (isThorough) {
      this.#latest = { key, scan: result };
    }
    return result;
  }
}

/**
 * The two scans are cached separately, because an etcd in a crash loop writes to its database at each start, but not to
 * its WAL.
 */
const databaseScans = oncePerRun(() => new LatestScan<DatabaseScan>());
const walScans = oncePerRun(() => new LatestScan<WalScan>());
const memory = oncePerRun<{
  latest?: { readonly stamp: string; readonly examination: Examination; readonly isLocked: boolean };
}>(() => ({}));

/**
 * The causes that count even while etcd runs. The other causes appear briefly in a healthy member, for example while it
 * appends to its WAL or installs a snapshot.
 */
const lastingCauses: readonly CauseId[] = [
  'removed-member',
  'damaged-database',
  'damaged-wal',
  'mixed-wal',
  'missing-wal',
];

/**
 * A torn last record is normal while etcd runs. A WAL that ends before the database is not, because etcd writes the WAL
 * first.
 */
const isLasting = ({ id, concerns }: StartCause): boolean =>
  lastingCauses.includes(id) || (id === 'torn-wal' && concerns === 'data');

/** A start that fails changes files once. A second reading usually ends before the next start. */
const attemptsMax = 2;

/** Finds the reasons in a member's files why etcd does not start on them. Never rejects, and takes no lock. */
export async function examineData(
  host: HostFiles,
  { dataDirectory, walDirectory }: Pick<HostEtcd, 'dataDirectory' | 'walDirectory'>,
  options: ReadOptions,
): Promise<Examination> {
  if (dataDirectory === undefined) {
    return skip('the data directory', "this host's files do not name it");
  }
  const list = () => requireResponse(dataDirectory, listMemberFiles(host, dataDirectory, walDirectory));
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const examination = await examineOnce(dataDirectory, list, options);
      if (examination !== undefined) {
        const { causes } = examination;
        return walDirectory === undefined
          ? examination
          : {
              ...examination,
              causes: await considerOtherWal(host, { dataDirectory, walDirectory }, causes, options).catch(
                () => causes,
              ),
            };
      }
    }
    return skip(dataDirectory, 'its files changed while they were read, so an etcd is running on them');
  } catch (error) {
    return skip(dataDirectory, explainFailure(error, options));
  }
}

type Directories = Readonly<Record<'dataDirectory' | 'walDirectory', string>>;

/** Data may look damaged only because its WAL is outside the wal-dir, and may look sound with the wrong WAL. */
async function considerOtherWal(
  host: HostFiles,
  directories: Directories,
  causes: readonly StartCause[],
  options: ReadOptions,
): Promise<readonly StartCause[]> {
  const { dataDirectory, walDirectory } = directories;
  if (!causes.some(needsReplacementData)) {
    const old = await requireResponse(walDirectory, findOldWal(host, dataDirectory, walDirectory));
    return old === undefined || old.isReplayed
      ? causes
      : [reportOldWal(old, await findFittingWal(host, directories, old.restoredWal, options))];
  }
  const [first, ...others] = causes;
  const second = first?.concerns === 'data' && (await findSecondWal(host, dataDirectory, walDirectory));
  if (first === undefined || !second) {
    return Promise.all(
      causes.map(async (cause) =>
        cause.id === 'missing-wal' ? ((await findMisplacedWal(host, directories, options)) ?? cause) : cause,
      ),
    );
  }
  const cause = await findFittingWal(host, directories, second, options);
  const evidence = chainFacts(
    mapObservations(first.evidence, dropPeriod),
    `. ${safeText(second)} has a second WAL, which etcd does not read.`,
  );
  return cause ? [cause] : [{ ...first, evidence }, ...others];
}

async function findFittingWal(
  host: HostFiles,
  { dataDirectory, walDirectory }: Directories,
  second: string | undefined,
  options: ReadOptions,
): Promise<StartCause | undefined> {
  if (second === undefined) {
    return undefined;
  }
  const files = await requireResponse(second, listMemberFiles(host, dataDirectory, second));
  const isStopped = files.database !== undefined && findLockHolder(files.database.actualPath) === undefined;
  return isStopped ? reportSecondWal(await scanFiles(files, options), walDirectory) : undefined;
}

/** A WAL at another place counts only if etcd would start on it, because it may be left from earlier times. */
async function findMisplacedWal(
  host: HostFiles,
  { dataDirectory, walDirectory }: Directories,
  options: ReadOptions,
): Promise<StartCause | undefined> {
  const found = await findWal((path) => listNames(host, path), { dataDirectory, walDirectory });
  if (found === undefined || found === walDirectory) {
    return undefined;
  }
  const files = await requireResponse(found, listMemberFiles(host, dataDirectory, found));
  if (files.database === undefined || findLockHolder(files.database.actualPath) !== undefined) {
    return undefined;
  }
  const scans = await scanFiles(files, options);
  return findDataCauses(scans).some(needsReplacementData)
    ? undefined
    : reportMisplacedWal(files, walDirectory, await host.exists(walDirectory));
}

/** @returns undefined if the files changed meanwhile */
async function examineOnce(
  directory: string,
  list: () => Promise<MemberFiles>,
  options: ReadOptions,
): Promise<Examination | undefined> {
  const files = await list();
  const stamp = stampOfAll(files);
  if (files.hasOwnBackend) {
    return skip(directory, 'it has the data of etcdscope node, which checks it at its start');
  }
  const holder = files.database && findLockHolder(files.database.actualPath);
  const isLocked = holder !== undefined;
  const { latest } = memory();
  const unchanged = latest?.stamp === stamp ? latest : undefined;
  if (isLocked && unchanged?.isLocked === false) {
    return unchanged.examination;
  }
  // A long read is in vain while etcd keeps writing.
  const isThorough = options.isThorough && (!isLocked || unchanged !== undefined);
  const scans = await scanFiles(files, { ...options, isThorough });
  if (stampOfAll(await list()) !== stamp) {
    return undefined;
  }
  const running = `process ${holder} has its database open, so an etcd is running on it, and only damage was looked for`;
  const examination = {
    causes: findDataCauses(scans).filter((cause) => !isLocked || isLasting(cause)),
    unchecked: [...(isLocked ? skip(directory, running).unchecked : []), ...listUnread(scans)],
  };
  memory().latest = { stamp, examination, isLocked };
  return examination;
}

async function scanFiles(files: MemberFiles, options: ReadOptions): Promise<DataScans> {
  const { database, segments } = files;
  const owners = [];
  for (const segment of segments) {
    owners.push(await readMemberFile(segment, options, readSegmentOwner));
  }
  return {
    files,
    owners,
    raftSnapshots: await listIntactSnapshots(files, options),
    wal: await walScans().read(segments, options, () => scanWal(segments, options)),
    database:
      database === undefined || database.size === 0
        ? undefined
        : await databaseScans().read([database], options, () => scanDatabase(database, options)),
  };
}

/** A larger `.snap` file has v2 data. Its name is trusted, because its checksum would block the event loop. */
const checkedSnapshotBytesMax = 32 << 20;

async function listIntactSnapshots(files: MemberFiles, options: ReadOptions): Promise<SnapshotPosition[]> {
  const intact: SnapshotPosition[] = [];
  for (const file of files.raftSnapshots) {
    const snapshot =
      file.size > checkedSnapshotBytesMax
        ? file
        : decodeRaftSnapshot(await readMemberFile(file, options, ({ size, read }) => read(0, size)));
    if (snapshot !== undefined) {
      intact.push({ index: snapshot.index, term: snapshot.term });
    }
  }
  return intact;
}

function listUnread({ files, database, wal }: DataScans): readonly string[] {
  const parts = [
    ...(database?.isComplete === false ? [`the pages of ${files.database?.path}`] : []),
    ...(wal.kind === 'unread' ? [`the records in ${files.walDirectory}`] : []),
  ];
  return parts.map((part) => safeText(`${part}: not read, to save time`));
}

function explainFailure(error: unknown, { signal }: ReadOptions): string {
  if (signal?.aborted === true) {
    return 'the check was cancelled';
  }
  return errorCode(error) === 'EACCES'
    ? 'this user cannot read it; run etcdscope as root, or as the user of etcd'
    : errorMessage(error);
}

const skip = (what: string, reason: string): Examination => ({
  causes: [],
  unchecked: [safeText(`${what}: ${reason}`)],
});
