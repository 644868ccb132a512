import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import { readWal } from '../../formats/wal/read.js';
import { realDisk } from '../../ports/real-disk.js';
import { Cluster } from '../../storage/membership/cluster.js';
import { findDataFiles } from './data-files.js';
import { openDatabaseFile } from './database-file.js';
import { OfflineError } from './errors.js';
import { FileBackend } from './file-backend.js';

export interface DirectorySurvey {
  readonly path: string;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** Empty if the member's database does not store the name, or is an LMDB database, which would have to be copied. */
  readonly name: string;
  /** The newest entry of the WAL. */
  readonly last: { readonly term: number; readonly index: number };
  /** The newest entry that the member knew to be committed. */
  readonly acceptedIndex: number;
}

/**
 * Reads the WAL of a stopped member, and little of its database.
 * @throws OfflineError and others for data that cannot be read
 */
export async function surveyDirectory(path: string): Promise<DirectorySurvey> {
  const files = await findDataFiles(path);
  if (files.log === undefined) {
    throw new OfflineError(
      `${path} is a file: only data directories have a WAL that shows which is the newest`,
    );
  }
  if (files.format === 'lmdb') {
    return { path, name: '', ...(await surveyLog(files.log, undefined)) };
  }
  const file = openDatabaseFile(files.database);
  try {
    const backend = new FileBackend(file);
    const log = await surveyLog(files.log, backend.consistent.index);
    return { path, name: new Cluster(backend).member(log.memberId)?.name ?? '', ...log };
  } finally {
    file.close();
  }
}

/** @param stored index of the last entry that the database has. Without it, the WAL is read from its last snapshot. */
async function surveyLog(
  directory: string,
  stored: number | undefined,
): Promise<Omit<DirectorySurvey, 'path' | 'name'>> {
  const after = { index: stored ?? Number.MAX_SAFE_INTEGER, term: 0, confState: undefined };
  const log = await readWal(realDisk, directory, after);
  const { nodeID: memberId, clusterID: clusterId } = Metadata.decode(log.metadata);
  const { term, index } = log.entries.at(-1) ?? log.start;
  return {
    clusterId,
    memberId,
    last: { term, index },
    acceptedIndex: Math.max(log.hardState.commit, stored ?? 0),
  };
}

/**
 * Compares as Raft does in an election: the WAL that ends with the later term is newer, and for equal terms
 * the longer WAL. The newest WAL among a majority of the members has every committed entry.
 * @returns a positive number if `one` is newer
 */
export function compareAge({ last: one }: DirectorySurvey, { last: other }: DirectorySurvey): number {
  return one.term - other.term || one.index - other.index;
}
