/** A rescue or a rejoin gives a member a new WAL. These marks say so, and lead to the history in the old WAL. */

import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { boundRevisions } from './time-bounds.js';
import type { Timeline, TimelineMark } from './timeline.js';

/** The data directory that this host's member had before. */
export interface EarlierData {
  readonly action: 'rescue' | 'rejoin';
  /** Undefined if it has neither a database nor a WAL. */
  readonly path: string | undefined;
  /** Wall time in milliseconds. */
  readonly atMs: number;
}

/** @param earlier the oldest first */
export function addRescueMarks(
  timeline: Timeline,
  clusterId: bigint | undefined,
  earlier: readonly EarlierData[],
): Timeline {
  const marks = [...findRescueMarks(timeline, clusterId, earlier), ...timeline.marks];
  return { ...timeline, marks: marks.sort((one, other) => one.fromRevision - other.fromRevision) };
}

function findRescueMarks(
  { fromRevision, clock }: Timeline,
  clusterId: bigint | undefined,
  earlier: readonly EarlierData[],
): readonly TimelineMark[] {
  const revision = findRescuedRevision(clusterId);
  const common = {
    kind: 'rescue',
    fromRevision,
    toRevision: fromRevision,
    isUnplaced: true,
    facts: {},
  } as const;
  const rescued = `cluster rescued${revision === undefined ? '' : ` from revision ${formatNumber(revision)}`}`;
  const ofHost = earlier.map(({ action, path, atMs }, index) => ({
    ...common,
    text:
      action === 'rejoin'
        ? 'this host’s member rejoined'
        : index === earlier.length - 1
          ? rescued
          : 'this host’s member rescued',
    time: { earliestMs: atMs, latestMs: atMs },
    command: path === undefined ? undefined : ['timeline', '--file', path],
  }));
  if (revision === undefined || earlier.at(-1)?.action === 'rescue') {
    return ofHost;
  }
  // Without a bump, the cluster's own history continues across the rescue.
  const next = Math.max(fromRevision, revision + 1);
  const time = { earliestMs: undefined, latestMs: boundRevisions(clock, next).latestMs };
  return [{ ...common, fromRevision: next, toRevision: next, text: rescued, time }, ...ofHost];
}
