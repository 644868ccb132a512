import type { AlarmEvidence, ClusterEvidence } from './evidence.js';
import { findRespondingMembers } from './responding-members.js';

/**
 * Returns each alarm once, in a fixed order. Alarms are replicated, so every member reports all of them, in
 * another order each time (etcd walks over a map).
 */
export function alarmsOf(evidence: ClusterEvidence): readonly AlarmEvidence[] {
  const all = findRespondingMembers(evidence).flatMap(({ status }) => status.alarms);
  const once = new Map(
    all.map((alarm) => [`${alarm.alarm} ${alarm.memberId.toString(16).padStart(16)}`, alarm]),
  );
  return [...once].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, alarm]) => alarm);
}

/** True when the alarm names this member, or no member at all. */
export function isAboutMember(alarm: AlarmEvidence, memberId: bigint): boolean {
  return alarm.memberId === memberId || alarm.memberId === 0n;
}

export function hasAlarm(evidence: ClusterEvidence, kind: string): boolean {
  return alarmsOf(evidence).some(({ alarm }) => alarm === kind);
}
