import { formatList } from '../../../base/text/format-list.js';
import { duration, formatCount } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  findRespondingLeader,
  findRespondingMembers,
  memberLabel,
} from '../../evidence/cluster/responding-members.js';
import { nameHostOf } from '../../evidence/host/shared-host.js';
import { measureMember } from '../../evidence/load/stalls.js';
import { diskCheck } from '../cluster/lag.js';
import { buildSubject, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

/** The number of the latest samples that count, when there are no latency probes. */
const samplesMax = 9;
/** A member counts as slow if it stalls at least three times, and delays at least a tenth of the probes. */
const stallsMin = 3;
const slowShareMin = 0.1;

export const responseTimesRule = defineRule({
  id: 'response-times',
  subject: 'latency',
  section: 'speed',
  traits: ['follows-slowness'],
  codes: {
    'slow-member': {
      severities: ['warning'],
      when: 'A member responds more slowly than the other members.',
      threshold:
        'The member stalls 3 times, and 10 % of its probes are slow. A probe is slow if it takes 100 ms, and also 5 times as long as on the other members.',
    },
  },
  judge: judgeSlowMembers,
});

/** Compares the latency of each member with the latency of the other members and with the heartbeat interval. */
function judgeSlowMembers(evidence: ClusterEvidence): readonly Verdict<'slow-member'>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('response times', 'no member returned its status')];
  }
  const rounds = evidence.latencyRounds ?? evidence.history.samples.slice(-samplesMax);
  const slow = all
    .map(({ member, status }) => ({ name: memberLabel(member), ...measureMember(rounds, status.memberId) }))
    .filter(({ probes, slowMs, stalls }) => stalls >= stallsMin && slowMs.length >= slowShareMin * probes);
  if (slow.length === 0) {
    return [reportOk('no member slower than the others')];
  }
  const names = slow.map(({ name }) => name);
  const members = evidence.members.filter((member) => names.includes(memberLabel(member)));
  const host = nameHostOf(evidence, members, 'its host');
  const leader = findRespondingLeader(evidence);
  const isLeader = leader !== undefined && names.includes(memberLabel(leader.member));
  return [
    {
      severity: 'warning',
      code: 'slow-member',
      ...buildSubject(names),
      title: `${formatList(names)} ${names.length === 1 ? 'responds' : 'respond'} much more slowly than the others`,
      why: isLeader
        ? 'every write waits for the leader. If it takes longer than the election timeout, the others elect a new leader'
        : 'clients of this member wait. When another member is down, every write waits for this member',
      evidence: slow.map(
        ({ name, probes, slowMs }) =>
          `${name} took ${duration(Math.min(...slowMs))} to ${duration(Math.max(...slowMs))} in ${slowMs.length} of ${formatCount(probes, 'probe')}`,
      ),
      next: `run triage as root on ${host}, where it measures CPU, memory and I/O. Or check with vmstat what keeps ${host} busy: I/O wait (column wa), CPU (column us) or swapping (column si)`,
      commands: [diskCheck],
    },
  ];
}
