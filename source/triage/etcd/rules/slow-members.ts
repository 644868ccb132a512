/** Findings about members that respond slowly. */

import { duration, formatCount } from '../../../base/text/quantities.js';
import type { ClusterEvidence, MemberSample, Sample } from '../evidence.js';
import { buildSubject, reportOk, reportUnknown, type Verdict } from '../finding.js';
import {
  findRespondingLeader,
  findRespondingMembers,
  formatList,
  memberLabel,
} from '../responding-members.js';
import { diskCheck } from './lag.js';

/** etcd's default heartbeat interval. A leader that is this slow is close to losing its followers. */
const heartbeatMs = 100;
/** No network path takes this long, so a member that does is slow itself. */
const longestPathMs = 400;
const timesOthers = 5;

/** The number of latest looks that count, and in how many of them a member must be slow. */
const looksMax = 9;
const slowMin = 3;

/**
 * The median response time of the other members in the same look. It tells a slow member from a slow machine
 * of ours, which delays all answers.
 */
function medianOfOthersMs({ members }: Sample, id: bigint): number | undefined {
  const others = members.filter((each) => each.id !== id).map(({ latencyMs }) => latencyMs);
  return others.toSorted((a, b) => a - b)[Math.floor(others.length / 2)];
}

function isSlowIn(sample: Sample, { id, latencyMs }: MemberSample, pathMs: number): boolean {
  const others = medianOfOthersMs(sample, id);
  const own = latencyMs >= longestPathMs ? latencyMs : latencyMs - pathMs;
  return others !== undefined && own >= heartbeatMs && latencyMs >= timesOthers * others;
}

/** True when one of the last looks shows a member that may be slow. That is a reason to look again. */
export function mayBeSlow({ history }: ClusterEvidence): boolean {
  return history.samples
    .slice(-looksMax)
    .some((sample) => sample.members.some((member) => isSlowIn(sample, member, 0)));
}

/**
 * Compares members with each other and with the heartbeat. It takes several looks, because one slow response
 * proves nothing.
 */
export function judgeSlowMembers(evidence: ClusterEvidence): readonly Verdict[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('response times', 'no member returned its status')];
  }
  const samples = evidence.history.samples.slice(-looksMax);
  const slow = all.flatMap(({ member, status }) => {
    const own = samples.flatMap((sample) => {
      const found = sample.members.find(({ id }) => id === status.memberId);
      return found === undefined ? [] : [{ sample, found }];
    });
    // The fastest answer shows how long the network takes.
    const pathMs = Math.min(...own.map(({ found }) => found.latencyMs));
    const times = own
      .filter(({ sample, found }) => isSlowIn(sample, found, pathMs))
      .map(({ found }) => found.latencyMs);
    const isLasting = times.length >= slowMin && times.length * 3 >= own.length;
    return isLasting ? [{ name: memberLabel(member), looks: own.length, times }] : [];
  });
  if (slow.length === 0) {
    return [reportOk('no member slower than the others')];
  }
  const names = slow.map(({ name }) => name);
  const leader = findRespondingLeader(evidence);
  const isLeader = leader !== undefined && names.includes(memberLabel(leader.member));
  return [
    {
      severity: 'warning',
      ...buildSubject(names),
      title: `${formatList(names)} ${names.length === 1 ? 'responds' : 'respond'} much more slowly than the others`,
      why: isLeader
        ? 'every write waits for the leader. If it takes longer than the election timeout, the others elect a new one'
        : 'clients of this member wait. When another member is down, every write waits for this one',
      evidence: slow
        .map(
          ({ name, looks, times }) =>
            `${name} took ${duration(Math.min(...times))} to ${duration(Math.max(...times))} in ${times.length} of ${formatCount(looks, 'look')}`,
        )
        .join('; '),
      next: `check what keeps its host busy: disk (column wa), processors (column us) or memory (column si)`,
      commands: [diskCheck],
    },
  ];
}
