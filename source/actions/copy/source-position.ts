/**
 * Tells whether the source still has the history that a copy began with. A cluster that lost its data, or was restored,
 * often keeps its id. Its Raft index starts again, and `--bump-revision` adds revisions without Raft entries.
 */

import { EtcdError } from '../../etcd/client/errors.js';
import { readMetricsPage } from '../../etcd/metrics/reading.js';
import { type CopySide, readRevision } from './copy-side.js';

export interface SourcePosition {
  readonly revision: number;
  /** Bounds of the Raft index at that revision. Undefined if this user may not read the status. */
  readonly index: { readonly before: number; readonly after: number } | undefined;
}

/** @throws EtcdError */
export async function readPosition(source: Omit<CopySide, 'reads'>): Promise<SourcePosition> {
  const first = await readStatus(source);
  const revision = await readRevision(source);
  const second = first && (await readStatus(source));
  return { revision, index: first && second && { before: first.raftAppliedIndex, after: second.raftIndex } };
}

async function readStatus({ client }: Pick<CopySide, 'client'>) {
  try {
    const status = await client.maintenance.status();
    // Servers that only imitate etcd have no Raft.
    return status.raftAppliedIndex === 0 ? undefined : status;
  } catch (error) {
    if (
      error instanceof EtcdError &&
      (error.kind === 'permission-denied' || error.kind === 'unimplemented')
    ) {
      return undefined;
    }
    throw error;
  }
}

/**
 * Identifies the etcd process that responds, by its start time. A restore or a rollback of the disk needs a new process.
 * The Raft term cannot tell, because each start from one disk image reaches the same term. Without metrics, the id
 * lasts only as long as the connection and the term. @throws EtcdError
 */
export async function readProcessId({ client }: CopySide): Promise<string | undefined> {
  const status = await readStatus({ client });
  if (client.connection.kind !== 'ready') {
    return undefined;
  }
  const { endpoint } = client.connection;
  const page = await client
    .metricsPage(endpoint)
    .catch((error: unknown) => (error instanceof EtcdError ? '' : Promise.reject(error)));
  const started = readMetricsPage(page, 0)?.startedAtMs?.toString();
  const connectedMs = client.connectedSinceMs(endpoint);
  return started ?? (status && connectedMs !== undefined ? `${connectedMs} ${status.raftTerm}` : undefined);
}

/** In one history the revision never falls, and each new revision takes at least one Raft entry. */
export function canFollow(earlier: SourcePosition, later: SourcePosition): boolean {
  const revisions = later.revision - earlier.revision;
  const entries = earlier.index && later.index && later.index.after - earlier.index.before;
  return revisions >= 0 && revisions <= (entries ?? revisions);
}
