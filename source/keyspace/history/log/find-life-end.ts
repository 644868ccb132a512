import type { ChangesPage } from '../../../../node-core/offline/history/log-history.js';
import type { AbsenceFound } from '../absence-search.js';
import type { Past } from './past.js';

const firstWindow = 4_096;

/**
 * Finds the last deletion of a key up to a revision at which it was absent. Unlike etcd, the WAL has all
 * changes of a key, so a short life is found too. It is read in growing windows, newest first.
 */
export async function findLifeEnd(
  past: Past,
  key: Uint8Array,
  absentAt: number,
  signal: AbortSignal | undefined,
): Promise<AbsenceFound> {
  let unseen = 0;
  for (let [to, window] = [absentAt, firstWindow]; ; window *= 2) {
    const wanted = Math.max(1, to - window);
    const { oldestRevision } = await past.reachBack(wanted, signal);
    const oldest = Math.min(to, Math.max(wanted, oldestRevision));
    const { revisions, holes } = await readWindow(past, key, [oldest + 1, to], signal);
    const { revision: deleted = 0, isLeaseEnd = false } =
      revisions.findLast(({ changes }) => changes.length > 0) ?? {};
    unseen +=
      revisions.filter(({ revision }) => revision > deleted).length +
      holes
        .filter(({ fromRevision }) => fromRevision > deleted)
        .reduce((sum, { fromRevision, toRevision }) => sum + toRevision - fromRevision + 1, 0);
    if (deleted > 0) {
      return { lifeEnd: deleted - 1, oldest, unseen, logged: { isLeaseEnd } };
    }
    if (wanted === 1 || wanted < oldestRevision) {
      return { lifeEnd: undefined, oldest, unseen, logged: { isLeaseEnd } };
    }
    to = oldest;
  }
}

/** Keeps only deletions, and revisions that may hide a deletion. */
async function readWindow(
  past: Past,
  key: Uint8Array,
  [from, toRevision]: readonly [number, number],
  signal: AbortSignal | undefined,
): Promise<Omit<ChangesPage, 'nextRevision'>> {
  const keys = { key, rangeEnd: new Uint8Array() };
  const pages: ChangesPage[] = [];
  for (let next: number | undefined = from; next !== undefined && next <= toRevision;) {
    const request = { ...keys, fromRevision: next, toRevision, values: 'none' } as const;
    const page: ChangesPage = await past.read(
      (history, options) => history.changes(request, options),
      signal,
    );
    const revisions = page.revisions.filter(({ changes }) => changes.at(-1)?.isDeletion ?? true);
    pages.push({ ...page, revisions });
    next = page.nextRevision;
  }
  return {
    revisions: pages.flatMap(({ revisions }) => revisions),
    holes: pages.flatMap(({ holes }) => holes),
  };
}
