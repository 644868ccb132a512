/** A wrong clock makes valid certificates look invalid. Triage then reports the clock, and advises no renewal. */

import { formatList } from '../../../base/text/format-list.js';
import { formatAge } from '../../../base/text/quantities.js';
import { formatClock } from '../../../host/clock/judge-clock.js';
import { findValue } from '../../../host/probe-result.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../../evidence/cluster/responding-members.js';
import { findClockProblem, isClockWrong, type ObservedClockProblem } from '../../evidence/host/clock.js';
import { findLocal } from '../../evidence/host/own-member.js';
import { hasCauseTrait } from '../../evidence/start/cause.js';
import { buildTitle } from '../../evidence/title.js';
import { type Finding, listSteps } from '../../result/finding.js';
import { hasTrait } from '../../result/traits.js';
import { prefixSteps } from '../advice.js';
import { defineRule, type Verdict } from '../rule.js';

export const clockRule = defineRule({
  id: 'clock',
  link: 'host',
  subject: 'TLS',
  section: 'host',
  traits: ['about-clock', 'blames-no-file'],
  codes: {
    'clock-behind': {
      severities: ['critical'],
      when: 'A CA is not valid yet, or a certificate is not valid yet and files are dated in the future.',
    },
    'clock-ahead': {
      severities: ['remark', 'critical'],
      when: 'The clock has jumped forward since the boot, past the expiry date of a certificate, and no time server confirms it. If etcd only logs a clock drift against a peer, the finding is a remark.',
      threshold: 'The jump is longer than 30 days.',
    },
  },
  judge: (evidence: ClusterEvidence) => {
    const problem = findClockProblem(evidence);
    return isClockWrong(problem)
      ? [{ ...reportClock(problem), code: `clock-${problem.state}` as const }]
      : judgeDrift(evidence);
  },
});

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

/** Returns the finding for a wrong clock, without its code. */
export const reportClock = (problem: ObservedClockProblem) =>
  ({
    severity: 'critical',
    subject: 'this host',
    ...buildTitle(
      `the clock of this host is ${problem.state}`,
      `it says ${formatClock(problem, problem.nowMs)}`,
    ),
    why: 'good certificates look invalid by this clock. Certificates that are issued now would be invalid once it is corrected',
    evidence: problem.evidence,
    next: `leave the certificates as they are. Turn on time synchronization, or set the date with "date -s", and run triage again. If the date is right, ${problem.state === 'ahead' ? 'as in a resumed VM, let a time server confirm it, or reboot' : 'the clock was ahead earlier: let a time server confirm the date'}`,
    commands: [hostCommand('timedatectl', 'set-ntp', 'true'), hostCommand('timedatectl')],
  }) as const;

/**
 * Changes the advice of a finding about certificates. If the clock is wrong, the advice is to correct the clock. If the
 * clock is only doubtful, a check of the clock becomes the first step.
 */
export function adviseClockFirst<Found extends Finding>(
  finding: Found,
  problem: ObservedClockProblem | undefined,
): Found {
  const { cause, next } = finding;
  const isDated = hasTrait(finding, 'about-dates') || hasCauseTrait(cause, 'about-dates');
  if (problem === undefined || !(isDated || (isClockWrong(problem) && hasTrait(finding, 'about-tls')))) {
    return finding;
  }
  return isClockWrong(problem)
    ? { ...finding, next: 'correct the clock of this host first', commands: [] }
    : {
        ...finding,
        next: listSteps(
          `check this host's clock first: it says ${formatClock(problem, problem.nowMs)}, but ${problem.evidence}`,
          prefixSteps('if the date is right, ', next),
        ),
      };
}
