import { byteSize, formatAge, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { EventCount, MemberMetrics, Timing } from '../../../etcd/metrics/member-metrics.js';
import type { ClusterEvidence } from './evidence.js';
import { chooseFigures, formatTimings } from './measured-members.js';
import { memberLabel } from './responding-members.js';

export interface MetricsLine {
  /** One or two words. */
  readonly label: string;
  readonly text: string;
}

/** Describes a member's metrics in a few lines. Figures that the member does not have are left out. */
export function describeMetrics(evidence: ClusterEvidence, metrics: MemberMetrics): readonly MetricsLine[] {
  const { peers, openFiles, openFilesMax, residentBytes, uptimeMs } = metrics;
  const measure = (name: string, timing: Timing | undefined) => ({
    name,
    figures: chooseFigures(metrics, timing),
  });
  const writes = [measure('WAL fsync', metrics.walFsync), measure('commit', metrics.backendCommit)];
  const roundTrips = evidence.members.map((member) =>
    measure(memberLabel(member), peers.find(({ id }) => id === member.id)?.roundTrip),
  );
  const lines: readonly (readonly [label: string, parts: readonly (string | undefined)[]])[] = [
    ['disk writes', [formatTimings(metrics, writes)]],
    ['round trips', [formatTimings(metrics, roundTrips)]],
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
        uptimeMs === undefined ? undefined : `up for ${formatAge(uptimeMs)}`,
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

function countText(what: string, count: EventCount | undefined): string | undefined {
  if (count === undefined) {
    return undefined;
  }
  const recent = count.recent ? ` (${formatNumber(count.recent)} recently)` : '';
  return `${formatNumber(count.sinceStart)} ${what}${recent}`;
}
