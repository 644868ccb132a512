import { byteSize, duration, formatCount, formatNumber, shortDuration } from '../../base/text/quantities.js';
import type { EventCount, MemberMetrics, Timing } from '../../etcd/metrics/member-metrics.js';
import type { ClusterEvidence } from './evidence.js';
import { chooseFigures, formatPeriod } from './measured-members.js';
import { memberLabel } from './responding-members.js';

export interface MetricsLine {
  /** One or two words. */
  readonly label: string;
  /** Safe text. */
  readonly text: string;
}

/** Describes a member's metrics in a few lines. Figures that the member does not have are left out. */
export function describeMetrics(evidence: ClusterEvidence, metrics: MemberMetrics): readonly MetricsLine[] {
  const { peers, openFiles, openFilesMax, residentBytes, uptimeMs } = metrics;
  const lines: readonly (readonly [label: string, parts: readonly (string | undefined)[]])[] = [
    [
      'disk writes',
      timingTexts(metrics, [
        ['WAL fsync', metrics.walFsync],
        ['commit', metrics.backendCommit],
      ]),
    ],
    [
      'round trips',
      timingTexts(
        metrics,
        evidence.members.map(
          (member) => [memberLabel(member), peers.find(({ id }) => id === member.id)?.roundTrip] as const,
        ),
      ),
    ],
    [
      'writes',
      [
        metrics.pendingProposals === undefined
          ? undefined
          : `${formatNumber(metrics.pendingProposals)} pending`,
        countText('failed', metrics.failedProposals),
        countText('applied slowly', metrics.slowApplies),
        metrics.slowWatchers ? formatCount(metrics.slowWatchers, 'slow watcher') : undefined,
      ],
    ],
    [
      'since start',
      [
        metrics.leaderChanges && formatCount(metrics.leaderChanges.sinceStart, 'election'),
        metrics.lateHeartbeats && formatCount(metrics.lateHeartbeats.sinceStart, 'late heartbeat'),
        metrics.slowReadIndexes && formatCount(metrics.slowReadIndexes.sinceStart, 'slow read'),
        metrics.defragmentations && formatCount(metrics.defragmentations.sinceStart, 'defragmentation'),
      ],
    ],
    [
      'process',
      [
        uptimeMs === undefined ? undefined : `up for ${duration(uptimeMs)}`,
        residentBytes === undefined ? undefined : `${byteSize(residentBytes)} of memory`,
        openFiles === undefined
          ? undefined
          : `${formatNumber(openFiles)}${openFilesMax === undefined ? '' : ` of ${formatNumber(openFilesMax)}`} open files`,
      ],
    ],
  ];
  return lines.flatMap(([label, parts]) => {
    const text = parts.filter((part) => part !== undefined).join(', ');
    return text === '' ? [] : [{ label, text }];
  });
}

/** The p99 of each timing: `WAL fsync 4.1 ms, commit 2.0 ms in the last 5 m`. */
function timingTexts(
  metrics: MemberMetrics,
  timings: readonly (readonly [what: string, timing: Timing | undefined])[],
): readonly string[] {
  const known = timings.flatMap(([what, timing]) => {
    const figures = chooseFigures(metrics, timing);
    return figures === undefined ? [] : [{ what, ...figures }];
  });
  return [...Map.groupBy(known, ({ period }) => period)].map(([period, all]) => {
    const times = all.map(({ what, p99Ms }) => `${what} ${shortDuration(p99Ms)}`);
    return `${times.join(', ')} ${formatPeriod(metrics, period)}`;
  });
}

function countText(what: string, count: EventCount | undefined): string | undefined {
  if (count === undefined) {
    return undefined;
  }
  const recent = count.recent ? ` (${formatNumber(count.recent)} recently)` : '';
  return `${formatNumber(count.sinceStart)} ${what}${recent}`;
}
