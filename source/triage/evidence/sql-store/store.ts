import { byteSize } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence, SqlStoreEvidence } from '../cluster/evidence.js';
import { findRespondingMembers } from '../cluster/responding-members.js';

/** More revisions than this may be a backlog of compaction. kine always keeps a tenth of this number. */
export const backlogRevisions = 10_000;

/** Returns `etcd`, or the name of the SQL store, for headings and verdicts. */
export const nameStore = (evidence: Pick<ClusterEvidence, 'sqlStore'> | undefined): string =>
  evidence?.sqlStore?.name ?? 'etcd';

export const describeNoMembers = ({ name }: Pick<SqlStoreEvidence, 'name'>): string =>
  `${name} keeps the keys in a SQL database, and has no members`;

/** `4.1 MB in use` and `state.db 5.0 MB, its WAL 4.2 MB`. Undefined while the store does not respond. */
export function describeSqlSize(evidence: ClusterEvidence): readonly string[] | undefined {
  const [responding] = findRespondingMembers(evidence);
  const { files, databaseFile = '' } = evidence.host?.sqlStore ?? {};
  const onDisk =
    files?.known === true
      ? [
          `${safeText(databaseFile.replace(/^.*\//su, ''))} ${byteSize(files.value.databaseBytes)}, its WAL ${byteSize(files.value.walBytes)}`,
        ]
      : [];
  return responding && [`${byteSize(responding.status.dbSize)} in use`, ...onDisk];
}
