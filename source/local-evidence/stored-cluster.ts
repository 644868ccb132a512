/** Reads the members of a cluster from one member's data directory, also while etcd runs there. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { findSegments } from '../../node-core/wal/segment-name.js';
import { errorCode } from '../files/error-code.js';
import type { StoredCluster, StoredMember } from '../installation/known-members.js';
import { applyChanges, listAddedIds, readLog, type StoredLog } from './stored/log.js';
import { type Membership, readDatabase, readRaftSnapshot } from './stored/membership.js';

/**
 * Takes the members from the database or the newest Raft snapshot, whichever is newer, and applies the later
 * configuration changes of the log. A damaged part is left out.
 * @param walDirectory `--wal-dir`. Both paths are as this process sees them.
 * @returns undefined when there is no data
 * @throws Error with a sentence when there is data, but no part of it can be read
 */
export async function readStoredCluster(
  dataDirectory: string,
  walDirectory: string | undefined,
): Promise<StoredCluster | undefined> {
  const snap = join(dataDirectory, 'member', 'snap');
  const wal = walDirectory ?? join(dataDirectory, 'member', 'wal');
  const [names, segments] = [await listFiles(snap), findSegments(await listFiles(wal))];
  const snapshot = await readRaftSnapshot(snap, names);
  const problems: unknown[] = [];
  const noteProblem = (error: unknown): undefined => void problems.push(error);
  const database = names.includes('db') ? await readDatabase(join(snap, 'db')).catch(noteProblem) : undefined;
  const base = database !== undefined && database.index >= snapshot.index ? database : snapshot;
  // After a restore by etcd 3.4 the database still lists the old cluster. Only the log tells those from added members.
  const hasExtraMembers = base.members.some(({ id }) => !isListed(snapshot, id));
  const from = hasExtraMembers ? snapshot.index : base.index;
  const log = segments.length === 0 ? undefined : await readLog(wal, segments, from).catch(noteProblem);
  const members = log === undefined ? base.members : updateMembers(base, snapshot, log);
  if (members.length === 0 && (problems.length > 0 || log?.isComplete === false)) {
    throw describeUnreadable(dataDirectory, problems[0] ?? 'its log is incomplete');
  }
  // An etcd that fails to start on an empty directory leaves an empty database.
  return log === undefined && members.length === 0 && (database?.revision ?? 0) <= 1
    ? undefined
    : { clusterId: log?.clusterId, memberId: log?.memberId, members, revision: database?.revision };
}

const isListed = ({ members }: Membership, id: bigint): boolean => members.some((each) => each.id === id);

function updateMembers(base: Membership, snapshot: Membership, log: StoredLog): readonly StoredMember[] {
  const added = listAddedIds(log);
  const current = base.members.filter(({ id }) => !log.isComplete || isListed(snapshot, id) || added.has(id));
  return applyChanges(current, log, base.index);
}

async function listFiles(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw describeUnreadable(directory, error);
  }
}

function describeUnreadable(path: string, error: unknown): Error {
  const reason = error instanceof Error ? error.message : String(error);
  return new Error(
    errorCode(error) === 'EACCES'
      ? `${path} cannot be read by this user: run etcdscope as root, or as the user of etcd`
      : `the members cannot be read from ${path}: ${reason}`,
  );
}
