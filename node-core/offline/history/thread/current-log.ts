/**
 * Proves that a cluster is currently writing this WAL. The cluster id is no proof, because a restore can keep
 * the id and leave the old directory behind.
 */

import { ExpectedError } from '../../../shared/expected-error.js';
import { shellWord } from '../../../shared/shell-word.js';
import type { CommittedLog } from '../committed-log.js';
import { LogChangedError } from '../log/errors.js';
import type { ReadLive, ReadStatus } from '../log-history.js';

export interface ClusterPorts {
  readonly readLive: ReadLive;
  readonly readStatus: ReadStatus;
  /** Waits for the members to get the same entries. */
  pause(): Promise<void>;
  nowMs(): number;
}

/** The WAL has this cluster's id, but does not end at the cluster's current position. */
export class StaleLogError extends ExpectedError {
  override readonly name = 'StaleLogError';
}

const pausesMax = 15;
const recentMs = 60_000;

export const isDenied = (error: unknown): boolean =>
  error instanceof Error && 'kind' in error && error.kind === 'permission-denied';

/** Every read response has the cluster id and the member id in its header. */
export const readHeader = async ({ readLive }: ClusterPorts) =>
  (await readLive({ key: Uint8Array.of(0), countOnly: true, serializable: true })).header;

/** Returns undefined for a user without the role root, because etcd 3.6 denies the status to such users. */
export const readStatusIfAllowed = ({ readStatus }: ClusterPorts) =>
  readStatus().catch((error: unknown) => (isDenied(error) ? undefined : Promise.reject(error)));

/**
 * The WAL must get all that the cluster has applied, and the cluster all that the WAL has committed.
 * @throws StaleLogError, LogChangedError, and the errors of the ports
 */
export async function requireCurrent(
  log: CommittedLog,
  directory: string,
  ports: ClusterPorts,
): Promise<void> {
  const first = await readStatusIfAllowed(ports);
  if (first === undefined) {
    return requireRecent(log, directory, ports);
  }
  const applied = { index: first.raftAppliedIndex, term: first.raftTerm };
  const advice = `--file ${shellWord(directory.replace(/\/member\/wal$/u, ''))}`;
  const hasApplied = () => follow(log, directory, applied) >= applied.index;
  if (!(await becomesTrue(hasApplied, ports))) {
    throw new StaleLogError(
      `the WAL in ${directory} ends at entry ${log.lastIndex}, and the cluster is at entry ${applied.index}, so no member keeps it up to date: run etcdscope on another member's host, or read a stopped member's past with ${advice}`,
    );
  }
  const { lastIndex } = log;
  const isCommitted = async () =>
    first.raftIndex >= lastIndex || (await ports.readStatus()).raftIndex >= lastIndex;
  if (!(await becomesTrue(isCommitted, ports))) {
    throw new StaleLogError(
      `the WAL in ${directory} has entry ${lastIndex}, and the endpoint is at entry ${first.raftIndex}, so the endpoint is behind, or the WAL is from before a restore: give the endpoint of this host's member, or read the old data's past with ${advice}`,
    );
  }
}

/** Empty entries are the same in all clusters, so several are compared. */
const comparedEntries = 16;

/** Returns true if two WALs have committed different requests at the end of the shorter WAL. */
export function haveDiverged(one: CommittedLog, other: CommittedLog): boolean {
  const to = Math.min(one.lastIndex, other.lastIndex);
  const from = Math.max(one.firstIndex, other.firstIndex, to - comparedEntries + 1);
  const readEnd = (log: CommittedLog) =>
    Buffer.concat(Array.from(log.read(from, to), ({ data }) => Buffer.from(data)));
  return !readEnd(one).equals(readEnd(other));
}

/** Without a status, only a member that has just written in the cluster's term shows that it is running. */
async function requireRecent(log: CommittedLog, directory: string, ports: ClusterPorts): Promise<void> {
  const header = await readHeader(ports);
  const lastIndex = follow(log, directory);
  const [last] = lastIndex < log.firstIndex ? [] : log.read(lastIndex, lastIndex);
  const ageMs = ports.nowMs() - (log.fileEnds.at(-1)?.modifiedMs ?? 0);
  if (last?.term !== header?.raftTerm || ageMs > recentMs) {
    throw new StaleLogError(
      `the WAL in ${directory} may be out of date, and this user may not read the cluster's status to check that: connect as a user with the role root`,
    );
  }
}

function follow(
  log: CommittedLog,
  directory: string,
  ...applied: Parameters<CommittedLog['follow']>
): number {
  if (!log.follow(...applied)) {
    throw new LogChangedError(directory);
  }
  return log.lastIndex;
}

async function becomesTrue(
  isTrue: () => boolean | Promise<boolean>,
  { pause }: ClusterPorts,
): Promise<boolean> {
  for (let pauses = 0; !(await isTrue()); pauses += 1) {
    if (pauses === pausesMax) {
      return false;
    }
    await pause();
  }
  return true;
}
