/** Reads the members of a cluster from one member's data directory, also while etcd runs there. */

import { join } from 'node:path';
import type { ClusterMember } from '../../../node-core/formats/membership/member-json.js';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { listDirectory } from '../../../node-core/shared/list-directory.js';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import { type Membership, readDatabase, readRaftSnapshot } from './membership.js';
import { applyChanges, readWalChanges } from './wal.js';

/** The cluster in a member's data directory. */
export interface StoredCluster {
  /** The ids are undefined when the WAL cannot be read, because the database does not hold them. */
  readonly clusterId: bigint | undefined;
  readonly memberId: bigint | undefined;
  /** Empty for a member that has not heard from its cluster yet. */
  readonly members: readonly ClusterMember[];
  /** The newest revision in the database; the WAL may have later revisions. Undefined when it cannot be read. */
  readonly revision?: number | undefined;
}

/**
 * Takes the members from the database or the newest Raft snapshot, whichever is newer, and applies the later
 * configuration changes of the WAL. A damaged part is left out.
 * @param walDirectory `--wal-dir`. Both paths are as this process sees them.
 * @returns undefined when there is no data
 * @throws Error with a sentence when there is data, but no part of it can be read
 */
export async function readStoredCluster(
  dataDirectory: string,
  walDirectory: string | undefined,
): Promise<StoredCluster | undefined> {
  const snap = join(dataDirectory, 'member', 'snap');
  const wal = locateWal(dataDirectory, walDirectory);
  const [names, segments] = [await listFiles(snap), findSegments(await listFiles(wal))];
  const snapshot = await readRaftSnapshot(snap, names);
  const problems: unknown[] = [];
  const noteProblem = (error: unknown): undefined => void problems.push(error);
  const database = names.includes('db') ? await readDatabase(join(snap, 'db')).catch(noteProblem) : undefined;
  const newer = database !== undefined && database.index > snapshot.index ? database : snapshot;
  // After a restore by etcd 3.4, the database lists the old cluster. So it is the starting point only if the Raft
  // snapshot has the same members.
  const start = haveSameIds(newer, snapshot) ? newer : snapshot;
  const log =
    segments.length === 0 ? undefined : await readWalChanges(wal, segments, start.index).catch(noteProblem);
  const base = log?.isComplete === true ? start : newer;
  const listed = log === undefined ? base.members : applyChanges(base, log, database);
  const members = listed.map((member) => addPublished(member, database, newer === database));
  if (members.length === 0 && (problems.length > 0 || log?.isComplete === false)) {
    throw describeUnreadable(dataDirectory, problems[0] ?? 'its WAL is incomplete');
  }
  // An etcd that fails to start on an empty directory leaves an empty database.
  return log === undefined && members.length === 0 && (database?.revision ?? 0) <= 1
    ? undefined
    : { clusterId: log?.clusterId, memberId: log?.memberId, members, revision: database?.revision };
}

const haveSameIds = (one: Membership, other: Membership): boolean =>
  one.members.length === other.members.length &&
  one.members.every(({ id }) => other.members.some((each) => each.id === id));

/** A member publishes its name and client URLs at each start, in entries that are not read from the WAL. */
function addPublished(
  member: ClusterMember,
  database: Membership | undefined,
  isNewer: boolean,
): ClusterMember {
  const stored = database?.members.find(({ id }) => id === member.id);
  if (stored === undefined) {
    return member;
  }
  const { name, clientUrls } = isNewer || member.clientUrls.length === 0 ? stored : member;
  return {
    ...member,
    name,
    clientUrls,
    peerUrls: member.peerUrls.length > 0 ? member.peerUrls : stored.peerUrls,
  };
}

const listFiles = (directory: string): Promise<readonly string[]> =>
  listDirectory(directory).catch((error) => Promise.reject(describeUnreadable(directory, error)));

function describeUnreadable(path: string, error: unknown): Error {
  const reason = errorMessage(error);
  return new ExpectedError(
    errorCode(error) === 'EACCES'
      ? `${path} cannot be read by this user: run etcdscope as root, or as the user of etcd`
      : `the members cannot be read from ${path}: ${reason}`,
  );
}
