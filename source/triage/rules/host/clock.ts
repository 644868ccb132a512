import { formatList } from '../../../base/text/format-list.js';
import { formatAge } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../../evidence/cluster/responding-members.js';
import { findClockProblem, isClockWrong } from '../../evidence/host/clock.js';
import { findLocal } from '../../evidence/host/own-member.js';
import { defineRule, type Verdict } from '../rule.js';
import { reportClock } from './clock-problem.js';

export const clockRule = defineRule(
  'clock',
  'TLS',
  ['clock-behind', 'clock-ahead'],
  (evidence: ClusterEvidence) => {
    const problem = findClockProblem(evidence);
    return isClockWrong(problem)
      ? [{ ...reportClock(problem), code: `clock-${problem.state}` as const }]
      : judgeDrift(evidence);
  },
  { all: ['about-clock', 'blames-no-file'] },
);

/** Raft does not depend on the time of day, so a drift is a remark. The log does not say which clock is wrong. */
function judgeDrift(evidence: ClusterEvidence): readonly Verdict<'clock-ahead'>[] {
  const drifts = findValue(findLocal(evidence)?.log)?.clockDrifts ?? [];
  const peers = findRespondingMembers(evidence).flatMap(({ member, status }) => {
    const drift = drifts.find(({ peerId }) => peerId === status.memberId.toString(16));
    return drift === undefined
      ? []
      : `${formatAge(Math.round(drift.aheadMs / 1000) * 1000)} ahead of ${memberLabel(member)}`;
  });
  if (peers.length === 0) {
    return [];
  }
  return [
    {
      severity: 'ok',
      code: 'clock-ahead',
      subject: 'this host',
      title: `the clock of this host is ${formatList(peers)}`,
      why: 'etcd works, but the hosts disagree on when tokens and certificates are valid',
      evidence: 'etcd keeps logging the clock drift',
      next: 'check the time synchronization on each of these hosts',
      commands: [hostCommand('timedatectl')],
    },
  ];
}
