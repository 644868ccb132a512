/** Puts sightings and marks into words. */

import { formatAge, minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { MarkKind, Timeline } from '../../../keyspace/history/timeline/timeline.js';
import type { ClusterEvidence, MemberChange } from '../../evidence/cluster/evidence.js';
import type { RecentEvent } from '../../result/recent/recent-past.js';
import { listReigns, type MemberSightings } from './periods.js';
import type { SeenTerm } from './sightings.js';

/** A run that ended longer before a start may not be the run before it. The kubelet's back-off is five minutes. */
const backOffMs = 6 * minuteMs;
/** A new process does not respond at once, and its predecessor may still count as the leader. */
const startupMs = 5 * secondMs;

/** A start is a restart if an earlier process ran, or the member was the leader before. */
function listStarts({ member, runs, terms }: MemberSightings, name: string): readonly RecentEvent[] {
  return runs.flatMap(({ fromMs, hasStart, isRestart, mark }, index): RecentEvent | [] => {
    if (!hasStart) {
      return [];
    }
    const before = runs[index - 1];
    const hasLed = listReigns(terms).some(
      (reign) => reign.leaderId === member && reign.fromMs < fromMs - startupMs,
    );
    const kind = isRestart || hasLed || before !== undefined ? 'restart' : 'start';
    const isNext = before !== undefined && fromMs <= (before.downUntilMs ?? before.toMs + backOffMs);
    const time = { earliestMs: fromMs, latestMs: fromMs };
    return { kind, text: `${name} ${kind}ed`, cause: isNext ? before.cause : undefined, time, mark };
  });
}

/** Lists the silences that no start explains. The supervisor knows when and why the last run has ended. */
function listStops(seen: MemberSightings, name: string, nowMs: number): readonly RecentEvent[] {
  const { member, runs, silences, terms, respondedMs = 0 } = seen;
  return silences.flatMap(({ fromMs, toMs }): RecentEvent | [] => {
    if (toMs < nowMs) {
      const next = runs.find((run) => run.toMs > toMs);
      const isRestarted = next?.hasStart === true && next.fromMs > fromMs - startupMs;
      const hasDuration = toMs - fromMs >= secondMs;
      const text = `${name} did not respond${hasDuration ? ` for ${formatAge(toMs - fromMs)}` : ''}`;
      const time = { earliestMs: fromMs, latestMs: fromMs };
      return isRestarted ? [] : { kind: 'stop', text, hasDuration, time };
    }
    const last = runs.at(-1);
    if (last?.downUntilMs === Infinity) {
      const time = { earliestMs: last.toMs, latestMs: last.toMs };
      return { kind: 'stop', text: `${name} stopped`, cause: last.cause, time };
    }
    const reign = listReigns(terms).findLast(({ leaderId }) => leaderId === member);
    // A process can run without ever responding, and a frozen leader logs no end of its term.
    const isStillRunning = last !== undefined && last.toMs >= fromMs;
    const servedMs = Math.max(respondedMs, isStillRunning ? 0 : (reign?.toMs ?? 0) - startupMs);
    const time = { earliestMs: Math.min(servedMs, fromMs), latestMs: fromMs };
    return servedMs <= 0 ? [] : { kind: 'stop', text: `${name} stopped responding`, time };
  });
}

export const listMemberEvents = (
  seen: MemberSightings,
  name: string,
  nowMs: number,
): readonly RecentEvent[] =>
  [...listStarts(seen, name), ...listStops(seen, name, nowMs)].map((event) => ({
    ...event,
    memberId: typeof seen.member === 'bigint' ? seen.member : undefined,
  }));

export const describeElection = (
  { term, leaderId, elected, mark }: SeenTerm,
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
  deletion: 'incident',
  rollout: 'rollout',
  alarm: 'alarm',
  membership: 'membership',
  election: 'election',
};

/** Leaves out the single elections, which are sightings, and the members with which a new cluster begins. */
export function listMarkEvents({ marks, isAtBeginning }: Timeline): readonly RecentEvent[] {
  const firstStart = isAtBeginning ? marks.findIndex(({ kind }) => kind === 'start') : -1;
  return marks.flatMap((mark, index) => {
    const kind = markKinds[mark.kind];
    const isLeftOut =
      mark.isMinor === true ||
      (kind === 'election' && mark.facts.count === 1) ||
      (kind === 'membership' && index < firstStart);
    return kind === undefined || isLeftOut
      ? []
      : { kind, text: mark.text, time: mark.time, term: mark.facts.term, mark };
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
