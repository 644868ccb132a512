import { captureResult, responseTimeoutMs } from '../../../etcd/client/capture-result.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findVoters, listStatuses } from '../../evidence/cluster/responding-members.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import {
  canCompareVoters,
  canMeasureReads,
  findPacketLoss,
  isWorthContinuing,
  listSlowReads,
  stallMinMs,
  suggestsLoss,
} from '../../evidence/load/read-stalls.js';
import { needsReadSeries } from '../../evidence/load/round-trips.js';
import type { LatencyRound, ReadSeries, TimedRead, TimedRequest } from '../../evidence/load/stalls.js';
import { readWithQuorum } from '../cluster/read-status.js';
import type { WritePorts } from '../writes/recent-writes.js';
import { readMetrics } from './measure-load.js';
import { probeLatency, roundIntervalMs } from './probe-latency.js';

/** Shorter than a command's latency window, so that a healthy cluster takes no longer. */
const sampleMs = 900;
const stepMs = 2_000;
const stepsMax = 5;

/** True if the linearizable read of a probe took much longer than each status. */
export function hasSlowRead(evidence: ClusterEvidence): boolean {
  const statusMs = Math.max(...listStatuses(evidence).map(({ latencyMs }) => latencyMs));
  const readMs = findValue(evidence.quorumRead)?.latencyMs ?? Infinity;
  return (
    canMeasureReads(evidence) && (evidence.hasReadTimeout === true || readMs >= 2 * statusMs + stallMinMs)
  );
}

/**
 * Sends reads while a command measures the members' latency anyway, and returns whether they call for a measurement.
 * @param measured the evidence after that time, with its metrics
 */
export async function sampleReads(
  ports: WritePorts,
  first: ClusterEvidence,
  measured: Promise<ClusterEvidence>,
): Promise<boolean> {
  const reads = canMeasureReads(first) ? await repeatReads(ports, first, sampleMs) : [];
  const readTraffic = listSlowReads({ reads }).length > 0 ? await startPeerTraffic(ports, first) : undefined;
  const traffic = (await readTraffic?.()) ?? [];
  const last = await measured;
  const metrics = findVoters(last).flatMap((member) => findValue(member.metrics) ?? []);
  const series = { reads, statuses: listRequests(last.latencyRounds ?? []), metrics, traffic };
  // Packet loss can cost a member its leader for a moment.
  const hasRecovered = canCompareVoters(first) && !canMeasureReads(first);
  return (
    canCompareVoters(last) &&
    (suggestsLoss(series) ||
      needsReadSeries(last) ||
      ((hasRecovered || !last.quorumRead.known) && canMeasureReads(last)))
  );
}

/** Measures in steps until packet loss is confirmed, or reads have stopped stalling, for about ten seconds at most. */
export async function measureReadSeries(ports: WritePorts, evidence: ClusterEvidence): Promise<ReadSeries> {
  const reason = needsReadSeries(evidence) ? 'round trips were slow' : 'a read waited for the peers';
  ports.report?.(`${reason}: measuring for up to ${(stepsMax * stepMs) / 1000} s`);
  const [voters, endMs] = [findVoters(evidence), ports.nowMs() + stepsMax * stepMs];
  const readTraffic = await startPeerTraffic(ports, evidence);
  // The totals may be old.
  await readTraffic?.();
  const starting = voters.map(async (member) => {
    const urls = [findValue(member.metrics)?.url ?? member.endpoint ?? []].flat();
    const first = await readMetrics(ports, member, urls);
    return async () => (first && (await readMetrics(ports, member, urls, first))) ?? [];
  });
  const metricsReaders = await Promise.all(starting);
  let series: ReadSeries = { reads: [], statuses: [], metrics: [], traffic: [] };
  for (let step = 1; step <= stepsMax && ports.nowMs() < endMs && !ports.signal.aborted; step += 1) {
    const [reads, rounds] = await measureStep(ports, evidence);
    series = {
      reads: [...series.reads, ...reads],
      statuses: [...series.statuses, ...listRequests(rounds)],
      metrics: (await Promise.all(metricsReaders.map((read) => read()))).flat(),
      traffic: [...series.traffic, ...((await readTraffic?.()) ?? [])],
    };
    const isConfirmed = step > 1 && findPacketLoss({ ...evidence, readSeries: series })?.isConfirmed;
    if (isConfirmed || !isWorthContinuing(series, step)) {
      break;
    }
  }
  return series;
}

async function startPeerTraffic({ readHost }: WritePorts, evidence: ClusterEvidence) {
  const report = await readHost?.().catch(() => undefined);
  const peerUrls = findVoters(evidence).flatMap((member) => member.peerUrls);
  return report?.startPeerTraffic(peerUrls, findMemberOnHost(evidence) !== undefined);
}

/** The status requests continue until the last read has ended. */
function measureStep(ports: WritePorts, evidence: ClusterEvidence) {
  let isOver = false;
  return Promise.all([
    repeatReads(ports, evidence, stepMs).finally(() => {
      isOver = true;
    }),
    probeLatency(ports, evidence, stepMs + responseTimeoutMs(ports.client), () => isOver),
  ]);
}

/** Sends one read after the other to each voter. */
async function repeatReads(
  ports: WritePorts,
  evidence: ClusterEvidence,
  durationMs: number,
): Promise<readonly TimedRead[]> {
  const reading = findVoters(evidence).map(async ({ id = 0n, endpoint }) => {
    const reads: TimedRead[] = [];
    for (let passedMs = 0; passedMs < durationMs && !ports.signal.aborted;) {
      const atMs = ports.nowMs();
      const { known } = await captureResult(readWithQuorum(ports, { endpoint, anyCluster: true }));
      const latencyMs = Math.max(0, ports.nowMs() - atMs);
      reads.push({ id, atMs, latencyMs, isServed: known });
      passedMs += latencyMs + roundIntervalMs;
      await ports.pause(roundIntervalMs);
    }
    return reads;
  });
  return (await Promise.all(reading)).flat();
}

const listRequests = (rounds: readonly LatencyRound[]): readonly TimedRequest[] =>
  rounds.flatMap(({ atMs, members }) => members.map((member) => ({ ...member, atMs })));
