import { sumOf } from '../../../base/collections.js';
import { formatAge, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findMeasuredMembers } from '../../evidence/cluster/measured-members.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../rule.js';

/** The limit of etcd's own alert rules. */
const failedPerSecondMax = 5;
/** An election fails many writes at once, and is over within seconds. */
const recentMinMs = 60_000;

export const proposalsRule = defineRule({
  id: 'proposals',
  subject: 'Raft',
  section: 'consensus',
  traits: ['follows-restart'],
  codes: {
    'proposals-failing': {
      severities: ['warning'],
      when: 'Writes fail after a member has accepted them.',
      threshold: 'More than 5 proposals fail per second, measured over at least a minute.',
    },
  },
  judge: judgeProposals,
});

/**
 * Judges writes that failed after a member had accepted them. Without a quorum all of them fail, and another rule
 * says so.
 */
function judgeProposals(evidence: ClusterEvidence): readonly Verdict<'proposals-failing'>[] {
  const measured = findMeasuredMembers(evidence);
  if (measured.length === 0 || !evidence.quorumRead.known) {
    return [];
  }
  const failing = measured.flatMap(({ name, metrics: { recentMs = 0, failedProposals } }) => {
    const failed = failedProposals?.recent ?? 0;
    const rate = recentMs >= recentMinMs ? (failed * 1000) / recentMs : 0;
    return rate > failedPerSecondMax ? [{ name, failed, rate, recentMs }] : [];
  });
  if (failing.length === 0) {
    const counts = measured.flatMap(({ metrics }) => metrics.failedProposals?.sinceStart ?? []);
    const total = counts.reduce((sum, count) => sum + count, 0);
    const title =
      total === 0 ? 'no failed proposals' : `${formatCount(total, 'failed proposal')} since the start`;
    return counts.length === 0 ? [] : [reportOk(title)];
  }
  return [
    {
      severity: 'warning',
      code: 'proposals-failing',
      ...buildSubject(failing.map(({ name }) => name)),
      title: `${formatNumber(sumOf(failing, ({ rate }) => rate))} proposals fail per second`,
      why: 'clients get errors, and cannot know whether their write was committed: etcdserver: request timed out',
      evidence: failing
        .map((each) => `${each.name} ${formatNumber(each.failed)} in the last ${formatAge(each.recentMs)}`)
        .join(', '),
      next: 'look for elections and slow disks first. If there are none, the cluster gets more writes than it can commit: find out who sends them with the Watch pane',
    },
  ];
}
