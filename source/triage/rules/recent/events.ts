/** The events of Raft: elections, alarms, and changes of the member list. */

import type { MarkKind, Timeline } from '../../../keyspace/history/timeline/timeline.js';
import type { ClusterEvidence, MemberChange } from '../../evidence/cluster/evidence.js';
import type { RecentEvent } from '../../result/recent/recent-past.js';
import type { ObservedTerm } from './observations.js';

export const describeElection = (
  { term, leaderId, elected, mark }: ObservedTerm,
  nameOf: (id: bigint) => string,
): RecentEvent => ({
  kind: 'election',
  text:
    leaderId === undefined
      ? `a leader was elected for term ${term}`
      : `${nameOf(leaderId)} became the leader`,
  time: elected,
  memberId: leaderId,
  term,
  mark,
});

const markKinds: Partial<Record<MarkKind, RecentEvent['kind']>> = {
  alarm: 'alarm',
  membership: 'membership',
  election: 'election',
};

/** Leaves out the single elections, which are observations, and the members with which a new cluster begins. */
export function listMarkEvents({ marks, isAtBeginning }: Timeline): readonly RecentEvent[] {
  const firstStart = isAtBeginning ? marks.findIndex(({ kind }) => kind === 'start') : -1;
  return marks.flatMap((mark, index) => {
    const kind = markKinds[mark.kind];
    const isLeftOut =
      (kind === 'election' && mark.facts.count === 1) || (kind === 'membership' && index < firstStart);
    return kind === undefined || isLeftOut
      ? []
      : { kind, text: mark.text, hasDetails: mark.hasDetails, time: mark.time, term: mark.facts.term, mark };
  });
}

const membershipVerbs: Partial<Record<MemberChange['what'], string>> = {
  added: 'joined the cluster',
  removed: 'left the cluster',
  strayed: 'turned up in another cluster',
};

/** Lists the changes of the member list that the inspector has seen, unless the WAL has them. */
export function listSeenChanges(
  { history }: ClusterEvidence,
  marked: readonly RecentEvent[],
): readonly RecentEvent[] {
  return history.memberChanges.flatMap(({ what, id, name, atMs }): RecentEvent | [] => {
    const verb = membershipVerbs[what];
    const isMarked = marked.some(
      ({ kind, mark, time }) =>
        kind === 'membership' && mark?.facts.member === name && (time.latestMs ?? atMs) >= history.sinceMs,
    );
    const earliestMs = history.samples.findLast((sample) => sample.atMs < atMs)?.atMs ?? atMs;
    return verb === undefined || isMarked
      ? []
      : { kind: 'membership', text: `${name} ${verb}`, time: { earliestMs, latestMs: atMs }, memberId: id };
  });
}
