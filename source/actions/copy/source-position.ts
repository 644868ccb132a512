/**
 * Tells whether the source still has the history that a copy began with. A cluster that lost its data, or was restored,
 * often keeps its id. Its Raft index starts again, and `--bump-revision` adds revisions without Raft entries.
 */

import { EtcdError } from '../../etcd/client/errors.js';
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

/** In one history the revision never falls, and each new revision takes at least one Raft entry. */
export function canFollow(earlier: SourcePosition, later: SourcePosition): boolean {
  const revisions = later.revision - earlier.revision;
  const entries = earlier.index && later.index && later.index.after - earlier.index.before;
  return revisions >= 0 && revisions <= (entries ?? revisions);
}
