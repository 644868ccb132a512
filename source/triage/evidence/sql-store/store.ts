import type { ClusterEvidence, SqlStoreEvidence } from '../cluster/evidence.js';

/** More revisions than this may be a backlog of compaction. kine always keeps a tenth of this number. */
export const backlogRevisions = 10_000;

/** Returns `etcd`, or the name of the SQL store, for headings and verdicts. */
export const nameStore = (evidence: Pick<ClusterEvidence, 'sqlStore'> | undefined): string =>
  evidence?.sqlStore?.name ?? 'etcd';

export const describeNoMembers = ({ name }: Pick<SqlStoreEvidence, 'name'>): string =>
  `${name} keeps the keys in a SQL database, and has no members`;
