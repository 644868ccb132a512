import { countEvents, estimateQuantile, type Histogram, subtractHistogram } from './histogram.js';
import { continues } from './load.js';
import type { EventCount, MemberMetrics, PeerMetrics, Timing, TimingFigures } from './member-metrics.js';
import type { MetricsReading } from './reading.js';

/** Readings are kept as long as etcd's own alert rules look back for changes of leader. */
const keptMs = 15 * 60_000;
/** The time that etcd's alert rules take the 99th percentile of. */
const recentMaxMs = 5 * 60_000;

/** Makes a member's figures from the latest reading and the earlier readings, the oldest first. */
export function summarizeReadings(
  url: string,
  latest: MetricsReading,
  before: readonly MetricsReading[],
): MemberMetrics {
  const kept = before.filter(({ atMs }) => atMs < latest.atMs && latest.atMs - atMs <= keptMs);
  const isContinued = kept.every((each) => continues(latest, each));
  const earlier = isContinued ? kept : [];
  const base = earlier.find(({ atMs }) => latest.atMs - atMs <= recentMaxMs);
  const count = (read: (reading: MetricsReading) => number | undefined): EventCount | undefined =>
    countSince(read(latest), base && read(base));
  const { startedAtMs, quota, pendingProposals, slowWatchers } = latest;
  return {
    url,
    readAtMs: latest.atMs,
    uptimeMs: startedAtMs === undefined ? undefined : Math.max(0, latest.atMs - startedAtMs),
    recentMs: base && latest.atMs - base.atMs,
    walFsync: measureTiming(latest.walFsync, base?.walFsync),
    backendCommit: measureTiming(latest.backendCommit, base?.backendCommit),
    peers: latest.peers.map((peer): PeerMetrics => {
      const then = base?.peers.find(({ id }) => id === peer.id);
      const previous = earlier.at(-1)?.peers.find(({ id }) => id === peer.id);
      return {
        id: peer.id,
        roundTrip: measureTiming(peer.roundTrip, then?.roundTrip),
        // A peer that was just restarted connects within a second.
        isConnected: peer.isConnected === false ? previous?.isConnected : peer.isConnected,
      };
    }),
    slowApplies: count((reading) => reading.slowApplies),
    slowReadIndexes: count((reading) => reading.slowReadIndexes),
    lateHeartbeats: count((reading) => reading.lateHeartbeats),
    failedProposals: count((reading) => reading.failedProposals),
    leaderChanges: count((reading) => reading.leaderChanges),
    defragmentations: count((reading) => reading.defragmentations),
    pendingProposals,
    slowWatchers,
    residentBytes: latest.residentBytes,
    openFiles: latest.openFiles,
    openFilesMax: latest.openFilesMax,
    quota: quota !== undefined && quota < 0 ? 'none' : quota || undefined,
    dbSize: latest.dbSize,
    dbSizeInUse: latest.dbSizeInUse,
    readings: [...earlier, latest],
  };
}

function measureTiming(now: Histogram | undefined, then: Histogram | undefined): Timing | undefined {
  return (
    now && { sinceStart: measureFigures(now), recent: measureFigures(then && subtractHistogram(now, then)) }
  );
}

function measureFigures(histogram: Histogram | undefined): TimingFigures | undefined {
  const seconds = histogram && estimateQuantile(histogram, 0.99);
  return histogram === undefined || seconds === undefined
    ? undefined
    : { count: countEvents(histogram), p99Ms: seconds * 1000, histogram };
}

function countSince(now: number | undefined, then: number | undefined): EventCount | undefined {
  return now === undefined
    ? undefined
    : { sinceStart: now, recent: then === undefined ? undefined : Math.max(0, now - then) };
}
