import { formatAge, formatCount, formatNumber } from '../../../../base/text/quantities.js';
import { defineRule, type Verdict } from '../../../finding.js';
import type { ClusterEvidence } from '../../evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../../measured-members.js';
import { describeClients } from '../../slowness/culprits.js';
import { findGrowth, type Growth, manyWatchers } from '../../slowness/growth.js';

const codes = ['watchers-growing', 'many-watchers', 'leases-growing'] as const;
type LeakVerdict = Verdict<(typeof codes)[number]>;
export const leaksRule = defineRule('leaks', 'processes', codes, judgeLeaks);

function judgeLeaks(evidence: ClusterEvidence): readonly LeakVerdict[] {
  const measured = findMeasuredMembers(evidence);
  // Every member has all leases, and the member that has run the longest has counted the most.
  const [leases] = measured
    .flatMap(({ metrics }) => findGrowth(metrics.readings, 'leases') ?? [])
    .toSorted((one, other) => Number(other.isLasting) - Number(one.isLasting) || other.count - one.count);
  return [
    ...measured.flatMap((member) => judgeWatchers(evidence, member) ?? []),
    ...(leases === undefined ? [] : [reportLeases(leases)]),
  ];
}

const describeGrowth = ({ added, durationMs }: Growth): string =>
  `${formatNumber(added)} more in ${formatAge(durationMs)}, at a steady rate`;

function judgeWatchers(
  evidence: ClusterEvidence,
  { member, name, metrics }: MeasuredMember,
): LeakVerdict | undefined {
  const { watchers = 0, watchStreams } = metrics.readings.at(-1) ?? {};
  const growth = findGrowth(metrics.readings, 'watchers');
  const total = `${formatCount(watchers, 'watcher')}${watchStreams === undefined ? '' : ` on ${formatCount(watchStreams, 'stream')}`}`;
  const common = {
    subject: name,
    why: 'each watcher takes memory, and CPU time for each write that it matches',
  };
  if (growth !== undefined) {
    const heading = 'most traffic to etcd at the same time (a correlation)';
    const clients = describeClients(evidence, member, heading, ({ receivedBytes }) => receivedBytes);
    return {
      ...common,
      severity: growth.isLasting ? 'warning' : 'ok',
      code: 'watchers-growing',
      title: `the number of watchers on ${name} only grows`,
      evidence: [total, describeGrowth(growth), ...clients].join('; '),
      next: 'find the client that opens watches and never cancels them. A restart of that client frees them',
    };
  }
  return watchers < manyWatchers
    ? undefined
    : {
        ...common,
        severity: 'ok',
        code: 'many-watchers',
        title: `${name} has ${total}`,
        evidence:
          metrics.recentMs === undefined ? '' : `no steady growth in the last ${formatAge(metrics.recentMs)}`,
        next: 'if the clients do not need so many, find the client that never cancels its watches',
      };
}

function reportLeases(growth: Growth): LeakVerdict {
  return {
    severity: growth.isLasting ? 'warning' : 'ok',
    code: 'leases-growing',
    title: 'the number of leases only grows',
    why: 'each lease takes memory on every member, and many leases that expire together delay writes',
    evidence: `at least ${formatCount(growth.count, 'lease')}; ${describeGrowth(growth)}; etcd does not record which client asked for a lease`,
    next: [
      'find the client by the keys of the leases (etcdctl lease list, then etcdctl lease timetolive --keys ID)',
      'make it reuse or revoke its leases, or shorten their TTL',
    ],
  };
}
