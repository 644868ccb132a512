import { formatNumber } from '../../../base/text/quantities.js';
import { EtcdError } from '../errors.js';

/**
 * The result of a reconnection after which the history is not proven to continue. Everything that was read before may be
 * wrong. `seenRevision` is the newest revision before the reconnection, and `revision` the newest after it.
 */
export type Discontinuity = { readonly seenRevision: number; readonly revision: number } & (
  | { readonly kind: 'broken' }
  | { readonly kind: 'unknown'; readonly reason: keyof typeof reasons }
);

const reasons = {
  compacted: 'the last writes that were seen are compacted',
  refused: 'etcd refuses to read the last writes that were seen',
  permissions: "the user's permissions have changed",
  unseen: 'no write was seen that could be compared',
  term: 'its Raft term went back, as after a restore',
  undelivered: 'keys differ from what the watch has delivered',
};

export function createBrokenReplayError(found: Discontinuity): EtcdError {
  const message = `The history was not read to its end, because ${describeDiscontinuity(found)}.`;
  return new EtcdError('other-cluster', message, 'broken history');
}

/** Returns a sentence without its full stop, in lower case. */
export function describeDiscontinuity(found: Discontinuity): string {
  const [before, now] = [formatNumber(found.seenRevision), formatNumber(found.revision)];
  if (found.kind === 'unknown' && found.reason === 'permissions') {
    return `${reasons.permissions}, so changes up to revision ${now} may be missing`;
  }
  if (found.kind === 'unknown') {
    return `it is unknown whether etcd's history continues from revision ${before} to ${now}: ${reasons[found.reason]}`;
  }
  const evidence =
    found.revision < found.seenRevision
      ? `the revision went back from ${before} to ${now}`
      : `the history up to revision ${before} has changed, and the revision is now ${now}`;
  return `${evidence}: etcd was restored or lost data, or another etcd has this address`;
}
