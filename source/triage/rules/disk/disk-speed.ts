import { formatList } from '../../../base/text/format-list.js';
import { percent, shortDuration } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  chooseFigures,
  findMeasuredMembers,
  type MeasuredMember,
} from '../../evidence/cluster/measured-members.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import {
  type DiskDelay,
  type DiskGrade,
  diskGuidanceMs,
  findDiskDelays,
  listLongStallsMs,
} from '../../evidence/load/disk-delay.js';
import { ioPressureMin } from '../../evidence/load/plan-measurement.js';
import { findHostLoad } from '../../evidence/load/shortage.js';
import type { Severity } from '../../result/severity.js';
import { diskCheck } from '../cluster/lag.js';
import { describeCompetitors, describeUnmeasuredHosts, suggestLifting } from '../load/culprits.js';
import { buildSubject, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

const severities: Readonly<Record<DiskGrade, Severity>> = {
  stalled: 'critical',
  critical: 'critical',
  warning: 'warning',
  'most-writes': 'ok',
  'some-writes': 'ok',
  past: 'ok',
};

export const diskSpeedRule = defineRule({
  id: 'disk-speed',
  subject: 'latency',
  section: 'speed',
  traits: ['follows-shortage', 'blames-no-file'],
  codes: {
    'slow-disk': {
      severities: ['remark', 'warning', 'critical'],
      when: "A member's disk is slow. On the member's host, [its log counts too](#slow-disks).",
      threshold:
        "Remark: the p99 exceeds 10 ms for WAL fsyncs, or 25 ms for backend commits.<br>Warning: the p99 exceeds 512 ms for WAL fsyncs, or 256 ms for backend commits.<br>Critical: the member also fails requests, or the p99 of WAL fsyncs exceeds 1 s over 4 minutes or since the member's start.",
    },
  },
  judge: judgeDiskSpeed,
});

function judgeDiskSpeed(evidence: ClusterEvidence): readonly Verdict<'slow-disk'>[] {
  const [measured, delays] = [findMeasuredMembers(evidence), findDiskDelays(evidence)];
  if (delays.length === 0) {
    return measured.length === 0 ? [] : [summarizeDisks(measured)];
  }
  return [...Map.groupBy(delays, ({ grade }) => grade)].map(([grade, alike]) =>
    reportSlowDisks(evidence, grade, alike),
  );
}

function reportSlowDisks(
  evidence: ClusterEvidence,
  grade: DiskGrade,
  delays: readonly DiskDelay[],
): Verdict<'slow-disk'> {
  const members = delays.map(({ member }) => member);
  const names = members.map(memberLabel);
  const [disks, are, them, their] =
    names.length === 1 ? ['disk', 'is', 'it', 'its'] : ['disks', 'are', 'them', 'their'];
  const isOnHost = members.some((member) => member === findMemberOnHost(evidence));
  const { pressure, ioLimit, limitOrigins } = (isOnHost && findHostLoad(evidence)) || {};
  const ioPressure = pressure?.io;
  const isMinor = grade === 'past' || (grade === 'some-writes' && (ioPressure ?? 0) < ioPressureMin);
  const severity = severities[grade];
  const isSinceStart = delays.every((delay) => delay.isSinceStart);
  const wereOrAre = isSinceStart ? `${names.length === 1 ? 'has' : 'have'} been` : are;
  const parts = [
    ...delays.map(({ figures }) => figures),
    ...(ioLimit === undefined
      ? []
      : [`its cgroup has reached the I/O limit ${ioLimit.rule}`, limitOrigins?.io?.text ?? []].flat()),
    `etcd’s guidance: WAL fsync ${diskGuidanceMs.walFsync} ms, backend commit ${diskGuidanceMs.backendCommit} ms`,
    ...(ioPressure === undefined ? [] : [`I/O pressure on this host: ${percent(ioPressure)}`]),
    ...(isOnHost ? describeCompetitors(evidence, 'io') : []),
    ...(grade === 'stalled' ? [] : describeUnmeasuredHosts(evidence, members)),
  ];
  return {
    severity,
    code: 'slow-disk',
    ...buildSubject(names),
    ...(grade === 'stalled' && { link: 'host' }),
    ...(!isMinor && { explainsSlowness: true }),
    title: `the ${disks} of ${formatList(names)} ${severity === 'ok' ? `${wereOrAre} slower than etcd recommends` : `${are} slow`}`,
    why: 'every write waits for an fsync on a majority, and a leader with a slow disk loses its leadership',
    evidence: parts,
    next: `check what else uses ${their} disk (I/O wait is column wa of vmstat on the host), and give ${them} an SSD that nothing else uses`,
    commands: [diskCheck],
    ...(grade === 'warning' && isSinceStart && { traits: ['statistic'] }),
    ...(members.some((member) => listLongStallsMs(evidence, member).length > 0) && {
      why: 'requests fail during such a write, and programs that cannot renew their lease restart',
      traits: ['about-disk-stall'],
    }),
    ...(ioLimit !== undefined &&
      grade !== 'past' &&
      names.length === 1 && {
        title: `${names[0]} is throttled by its I/O limit`,
        commands: [],
        ...suggestLifting(
          limitOrigins?.io,
          'remove or raise the limit in the unit or the container runtime that sets it',
        ),
      }),
  };
}

function summarizeDisks(measured: readonly MeasuredMember[]): Verdict<'slow-disk'> {
  const times = measured.flatMap(({ metrics }) =>
    // A member with --unsafe-no-fsync only measures commits.
    [metrics.walFsync, metrics.backendCommit].flatMap(
      (timing) => chooseFigures(metrics, timing)?.p99Ms ?? [],
    ),
  );
  return times.length === 0
    ? reportUnknown('disk speed', 'nothing was written yet')
    : reportOk(`disk p99 ${shortDuration(Math.max(...times))}`);
}
