import type { HostSqlStore } from '../../../etcd/distributions/sql-store.js';
import type { ClusterEvidence, DiskEvidence, ProbeResult } from '../evidence.js';

/** A store without Raft, such as kine. Its endpoints stand in for members, and only their size and revision are real. */
export interface SqlStoreEvidence {
  /** For messages. */
  readonly name: string;
  /** Undefined while the store does not respond. */
  readonly history?: (ProbeResult<KeptHistory> & { readonly readAtMs: number }) | undefined;
}

export interface KeptHistory {
  /** The number of revisions that can still be read. */
  readonly revisions: number;
  /** The age of the `backlogRevisions` oldest of them, in milliseconds. Undefined if there are fewer, or no Lease dates them. */
  readonly backlogAgeMs: number | undefined;
}

/** Ten times as many as kine keeps in any case. */
export const backlogRevisions = 10_000;

export interface HostSqlStoreEvidence extends HostSqlStore {
  /** Undefined when the database is no file on this host. */
  readonly files: ProbeResult<SqliteFiles> | undefined;
}

export interface SqliteFiles {
  readonly databaseBytes: number;
  readonly walBytes: number;
  readonly disk: DiskEvidence | undefined;
}

/** The name of what keeps the keys, for headings and verdicts. */
export const nameStore = (evidence: Pick<ClusterEvidence, 'sqlStore'> | undefined): string =>
  evidence?.sqlStore?.name ?? 'etcd';

export const describeNoMembers = ({ name }: Pick<SqlStoreEvidence, 'name'>): string =>
  `${name} keeps the keys in a SQL database, and has no members`;
