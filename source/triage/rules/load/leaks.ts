import { formatAge, formatCount, formatNumber, percent } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findValue } from '../../../host/probe-result.js';
import { type LeaseCount, leaseBytes, revokeUnusedCommand } from '../../../keyspace/leases/pile.js';
import { message } from '../../../messages/message.js';
import { onExamined, onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../../evidence/cluster/measured-members.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { measureQuotaUse, quotaWarning } from '../../evidence/cluster/storage.js';
import { findGrowth, type Growth, manyWatchers, readCount } from '../../evidence/load/growth.js';
import { describeFillingLeases, measureUsedBytes } from '../../evidence/writes/lease-space.js';
import { buildStep, joinAdvice } from '../advice.js';
import { type Codes, defineRule, type Verdict } from '../rule.js';
import { describeClients } from './culprits.js';

const codes = {
  'watchers-growing': {
    severities: ['remark', 'warning'],
    when: 'The number of watchers on a member keeps growing.',
    threshold:
      'Remark: the member has 500 watchers, and gains 5 per second.<br>Warning: the number has grown steadily for 5 minutes, by both 500 and 10 % of the total. The warning limit of `many-watchers` applies too.',
  },
  'many-watchers': {
    severities: ['remark', 'warning'],
    when: 'A member has very many watchers.',
    threshold:
      'Remark: it has 10,000 watchers.<br>Warning: it has 100,000 watchers, and an average of 1,000 per stream or connection.',
  },
  'leases-growing': {
    severities: ['remark', 'warning'],
    when: 'The number of leases keeps growing, or many leases are unused. A lease is unused if it has no keys, and a TTL of 5 minutes or more.',
    threshold:
      'Growth has the same limits as in `watchers-growing`.<br>Remark: 10,000 leases are unused.<br>Warning: 50,000 leases are unused. It is also a warning if mostly unused leases may take half of a database that is at 80 % of its quota.',
  },
} satisfies Codes;
type LeakVerdict = Verdict<keyof typeof codes>;
export const leaksRule = defineRule({
  id: 'leaks',
  subject: 'processes',
  section: 'speed',
  codes,
  judge: judgeLeaks,
});

function judgeLeaks(evidence: ClusterEvidence): readonly LeakVerdict[] {
  const measured = findMeasuredMembers(evidence);
  // Every member has all leases, and the member that has run the longest has counted the most.
  const [leases] = measured
    .flatMap(({ metrics }) => findGrowth(metrics.readings, 'leases') ?? [])
    .toSorted((one, other) => Number(other.isLasting) - Number(one.isLasting) || other.count - one.count);
  return [
    ...measured.flatMap((member) => judgeWatchers(evidence, member) ?? []),
    ...judgeLeases(evidence, leases),
  ];
}

const describeGrowth = ({ added, durationMs }: Growth): string =>
  `${formatNumber(added)} more in ${formatAge(durationMs)}, at a steady rate`;

/** A large cluster has as many watchers, but they are spread over many clients. */
const leakedWatchers = { total: 100_000, perClient: 1_000 };

function judgeWatchers(
  evidence: ClusterEvidence,
  { member, name, metrics }: MeasuredMember,
): LeakVerdict | undefined {
  const { watchers = 0, watchStreams } = metrics.readings.at(-1) ?? {};
  // Each client needs a stream and a connection, which is an open file.
  const clientsMax = Math.min(watchStreams ?? Infinity, metrics.openFiles ?? Infinity);
  const isPile = watchers >= Math.max(leakedWatchers.total, leakedWatchers.perClient * clientsMax);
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
      severity: growth.isLasting || isPile ? 'warning' : 'ok',
      code: 'watchers-growing',
      title: `the number of watchers on ${name} only grows`,
      evidence: [total, describeGrowth(growth), ...clients],
      next: 'find the client that opens watches and never cancels them. A restart of that client frees them',
    };
  }
  const steadiness =
    metrics.recentMs === undefined ? '' : `no steady growth in the last ${formatAge(metrics.recentMs)}`;
  return watchers < manyWatchers
    ? undefined
    : {
        ...common,
        severity: isPile ? 'warning' : 'ok',
        code: 'many-watchers',
        title: `${name} has ${total}`,
        evidence: isPile ? `they belong to at most ${formatCount(clientsMax, 'client')}` : steadiness,
        next: message`if the clients do not need so many, find the client that never cancels its watches (${onOtherHost('top', '--by', 'client')}, on the member’s host). A restart of that client frees them`,
      };
}

/** Leases with keys are data, of which a large cluster may have any number. */
const unusedLeases = { remark: 10_000, warning: 50_000 };

const aboutLeases = {
  code: 'leases-growing',
  why: 'each lease takes memory and database space on every member, and many leases that expire together delay writes',
} as const;

const fixClient = joinAdvice(
  buildStep('find the client by the TTL and the keys of the leases', onExamined('lease', 'list')),
  'make it reuse or revoke its leases, or shorten their TTL',
);

function judgeLeases(evidence: ClusterEvidence, growth: Growth | undefined): readonly LeakVerdict[] {
  const counted = findValue(evidence.leases);
  const { count, unused } = counted ?? estimateLeases(evidence);
  const isSpaceShort = findRespondingMembers(evidence).some(
    (each) => (measureQuotaUse(each)?.ratio ?? 0) >= quotaWarning,
  );
  const space = isSpaceShort ? describeFillingLeases(evidence) : undefined;
  const severity =
    growth?.isLasting || space !== undefined || unused >= unusedLeases.warning ? 'warning' : 'ok';
  const facts = [
    ...(growth ? [describeGrowth(growth)] : []),
    'etcd does not record which client asked for a lease',
  ];
  if (space !== undefined || unused >= unusedLeases.remark) {
    const title = `${counted ? '' : 'at least '}${formatCount(count, 'lease')} have piled up`;
    const basis = counted
      ? `${percent(unused / count)} of a sample have a long TTL and no keys`
      : `their list was not read, but the metrics show ${formatNumber(unused)} more leases than keys`;
    const share = space ?? basis;
    const advice = joinAdvice(fixClient, buildStep('revoke the leases without keys', revokeUnusedCommand));
    return [{ ...aboutLeases, severity, title, evidence: [share, ...facts], ...advice }];
  }
  if (growth === undefined) {
    return reportUncounted(evidence);
  }
  const title = 'the number of leases only grows';
  const total = `at least ${formatCount(Math.max(count, growth.count), 'lease')}`;
  return [{ ...aboutLeases, severity, title, evidence: [total, ...facts], ...fixClient }];
}

/** Returns lower bounds from the metrics if the list has failed. A key has at most one lease. */
function estimateLeases(evidence: ClusterEvidence): LeaseCount {
  const bounds = (evidence.leases === undefined ? [] : findMeasuredMembers(evidence)).map(({ metrics }) => {
    const reading = metrics.readings.at(-1);
    const count = readCount(reading, 'leases');
    return { count, unused: Math.max(0, count - (reading?.keys ?? count)) };
  });
  return bounds.toSorted((one, other) => other.count - one.count)[0] ?? { count: 0, unused: 0 };
}

/** Only a remark, because it shows no harm. Millions of leases make their list time out. */
function reportUncounted(evidence: ClusterEvidence): readonly LeakVerdict[] {
  const { leases } = evidence;
  const mayHavePile = measureUsedBytes(evidence) >= unusedLeases.warning * leaseBytes.min;
  return mayHavePile && leases?.known === false && leases.why.reason === 'timeout'
    ? [
        {
          severity: 'ok',
          title: 'the number of leases is not known',
          why: 'their list takes this long if etcd is slow, or has very many leases',
          evidence: safeText(leases.why.message),
          next: 'run triage again with a higher --command-timeout',
        },
      ]
    : [];
}
