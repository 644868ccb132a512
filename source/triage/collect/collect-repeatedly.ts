import { responseTimeoutMs } from '../../etcd/client/capture-result.js';
import type { HostFiles } from '../../host/host-files.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findMeasuredMembers } from '../evidence/cluster/measured-members.js';
import { isInState } from '../evidence/cluster/member-state.js';
import { findRespondingMembers } from '../evidence/cluster/responding-members.js';
import { findDownMember } from '../evidence/host/down-member.js';
import { listLocalViews } from '../evidence/host/own-member.js';
import { showsSlowness } from '../evidence/load/plan-measurement.js';
import { hasStall, isEvenRound, type LatencyRound } from '../evidence/load/stalls.js';
import { MetricsReader } from './cluster/metrics-reader.js';
import type { Probe, ProbeSession } from './define-probe.js';
import { addResults } from './host/each-installation.js';
import { showsTrouble } from './host/host-checks.js';
import { probeLatency, roundIntervalMs } from './load/probe-latency.js';
import { probeCluster } from './probe-cluster.js';
import { probes } from './probe-list.js';
import { measureRefusals } from './refusals/measure-refusals.js';
import type { WritePorts } from './writes/recent-writes.js';

interface RepeatPorts extends WritePorts {
  /** The opened host, if other checks share it. */
  readonly host?: HostFiles;
  /** True for the check of a monitor, which may have only 10 s. Refusals are then counted for a shorter time. */
  readonly isBrief?: boolean;
}

interface FirstProbe {
  readonly evidence: ClusterEvidence;
  /** Returns what the probe has read from this host. */
  readonly readHost: RepeatPorts['readHost'];
}

const probeCount = 3;
/** The time from the start of one repeated probe to the start of the next. */
const intervalMs = 200;
/**
 * Latency is always measured for a second, because a member that stalls once a second is fast in between, and its
 * metrics may not show the stalls. After one stall, the measurement continues for `stallFollowUpMs`.
 * A member that stalls less often can fall outside this window, and only the inspector then notices it.
 */
const latencyWindowMs = 1_000;
const stallFollowUpMs = 4_000;

/** Two samples in the same moment would show a short fault twice. */
const choosePause = (passedMs: number): number =>
  Math.max(intervalMs / 2, intervalMs - Math.max(0, passedMs));

const probeOnce = (ports: RepeatPorts, previous?: ClusterEvidence): Promise<ClusterEvidence> =>
  probeCluster(ports, previous, { start: 'thorough', onProgress: ports.report });

export const collectEvidenceRepeatedly = async (ports: RepeatPorts): Promise<ClusterEvidence> =>
  probeFurther(ports, await probeFirst(ports));

export async function probeFirst(ports: RepeatPorts): Promise<FirstProbe> {
  // Each call of `readHost` searches this host's files again, so the first probe and the list share one result.
  const report = ports.readHost?.(ports.host);
  report?.catch(() => undefined);
  const readHost = report && (() => report);
  return { evidence: await probeOnce({ ...ports, readHost }), readHost };
}

/**
 * Completes the evidence for a command. It probes the cluster up to twice more, and runs the list in `probe-list.ts`
 * once, in parallel. Metrics are read before and after, because totals since the start of a member hide what happens
 * now.
 * @param isOnlyProbe true to run only the list, and to measure no rates
 */
export async function probeFurther(
  ports: RepeatPorts,
  { evidence: first, readHost }: FirstProbe,
  isOnlyProbe = false,
): Promise<ClusterEvidence> {
  if (first.sqlStore !== undefined) {
    return first;
  }
  const metrics = new MetricsReader(ports);
  const measuring = metrics.addMetrics(first);
  const start = async ({ read }: Probe, later: ProbeSession['later'] = async () => first) =>
    read(first, { ...ports, readHost, once: { metrics, measuring }, later });
  if (isOnlyProbe) {
    const reading = probes.filter(({ windowMs = 0 }) => windowMs === 0).map((probe) => start(probe));
    return addResults(...(await Promise.all([measuring, Promise.all(reading)])));
  }
  const isDown =
    findRespondingMembers(first).length === 0 &&
    listLocalViews(first).some((view) => findDownMember(view)?.causes.length);
  const chosen = probes.filter(({ input }) => !isDown || input === 'host');
  const checking = chosen.flatMap((probe) => (probe.windowMs === undefined ? start(probe) : []));
  const sampling = isDown ? first : sampleCluster(ports, first, measuring);
  const checked = Promise.all([sampling, Promise.all(checking)]).then((both) => addResults(...both));
  const measured = isDown ? checked : checked.then((all) => metrics.addMetrics(all, { isNow: true }));
  const later: ProbeSession['later'] = (input) => (input === 'metrics' ? measured : checked);
  const comparing = chosen.flatMap((probe) => (probe.windowMs === undefined ? [] : start(probe, later)));
  const compared = addResults(...(await Promise.all([measured, Promise.all(comparing)])));
  return measureRefusals(ports, metrics, compared, ports.isBrief);
}

/** True if a single probe is not enough. A lost connection between members, for example, counts only if it is seen twice. */
export function needsMoreProbes(evidence: ClusterEvidence): boolean {
  const peers = findMeasuredMembers(evidence).flatMap(({ metrics }) => metrics.readings.at(-1)?.peers ?? []);
  return (
    !evidence.quorumRead.known ||
    evidence.members.some(({ status }) => !status.known || status.value.leader === undefined) ||
    peers.some(({ isConnected }) => isConnected === false) ||
    showsTrouble(evidence, evidence)
  );
}

/** Probes the cluster twice more, and measures the latency of each member. Stops after a probe that ran into a timeout. */
async function sampleCluster(
  ports: RepeatPorts,
  first: ClusterEvidence,
  readingMetrics: Promise<ClusterEvidence>,
): Promise<ClusterEvidence> {
  let evidence = first;
  const startMs = ports.nowMs();
  const isQuick = () =>
    !evidence.members.some((member) => isInState(member, 'timeout')) &&
    ((evidence.clusterId !== undefined && evidence.members.some(({ route }) => route === 'advertised')) ||
      evidence.durationMs < responseTimeoutMs(ports.client));
  const mayContinue = () => !ports.signal.aborted && isQuick();
  const early = mayContinue() ? await probeDuringMetrics(ports, first, readingMetrics) : [];
  await readingMetrics;
  const leftMs = latencyWindowMs - early.length * roundIntervalMs;
  const measuring = mayContinue() ? probeLatency(ports, evidence, leftMs) : [];
  let pauseMs = choosePause(ports.nowMs() - startMs);
  while (mayContinue() && evidence.history.probes < probeCount) {
    await ports.pause(pauseMs);
    evidence = await probeOnce(ports, evidence);
    pauseMs = choosePause(evidence.durationMs);
  }
  let latencyRounds = [...early, ...(await measuring)];
  if (mayContinue() && hasStall(latencyRounds)) {
    ports.report?.(`a member responded slowly: measuring latency for ${stallFollowUpMs / 1000} s`);
    latencyRounds = [...latencyRounds, ...(await probeLatency(ports, evidence, stallFollowUpMs))];
    evidence = await probeOnce(ports, evidence);
  }
  return { ...evidence, latencyRounds };
}

/**
 * Starts to measure latency while the first metrics are read. A member responds more slowly while it produces its
 * metrics, so the rounds are discarded if any member was late, or if the metrics show slowness.
 */
async function probeDuringMetrics(
  ports: RepeatPorts,
  first: ClusterEvidence,
  readingMetrics: Promise<ClusterEvidence>,
): Promise<readonly LatencyRound[]> {
  let isRead = false;
  const [rounds, measured] = await Promise.all([
    probeLatency(ports, first, latencyWindowMs, () => isRead),
    readingMetrics.finally(() => {
      isRead = true;
    }),
  ]);
  return rounds.every(isEvenRound) && !showsSlowness(measured) ? rounds : [];
}
