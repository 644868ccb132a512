import type { ClusterEvidence, SqlStoreEvidence } from '../evidence.js';

/** Ten times as many as kine keeps in any case. */
export const backlogRevisions = 10_000;

/** The name of what keeps the keys, for headings and verdicts. */
export const nameStore = (evidence: Pick<ClusterEvidence, 'sqlStore'> | undefined): string =>
  evidence?.sqlStore?.name ?? 'etcd';

export const describeNoMembers = ({ name }: Pick<SqlStoreEvidence, 'name'>): string =>
  `${name} keeps the keys in a SQL database, and has no members`;
