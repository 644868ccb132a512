/** The one diagnosis of `triage`, `kube triage`, `recover` and `repair`. */

import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from '../../etcd/client/api.js';
import { openHost } from '../../host/host-files.js';
import { collectGaps, type Gap, noteGap } from '../../host/probe-budget.js';
import { buildProbeFailure } from '../../host/probe-result.js';
import { awaitUntil } from '../../triage/collect/await-until.js';
import { collectEvidenceRepeatedly, needsMoreProbes, type RepeatPorts } from '../../triage/collect/collect-repeatedly.js';
import { readHostLog } from '../../triage/collect/host/host-checks.js';
import { createLivePorts } from '../../triage/collect/kubernetes/live-ports.js';
import { observeKubernetes } from '../../triage/collect/kubernetes/observe.js';
import { observeUpgradingHost } from '../../triage/collect/kubernetes/upgrade/observe.js';
import { StallWatch } from '../../triage/collect/load/stall-watch.js';
import { noteSlowMembers } from '../../triage/collect/peers/slow-members.js';
import { diagnose } from '../../triage/diagnose.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { Observations } from '../../triage/evidence/observations.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import { closeGaps } from '../../host/close-gaps.js';
import { listUnexplainedGaps } from '../../triage/result/gaps.js';
import { needsRepairAdvice } from '../../triage/result/repair-advice.js';
import { isProblem } from '../../triage/result/severity.js';
import type { Invocation } from '../shared/command.js';
import { type ConnectionTarget, openClient } from '../shared/connection.js';
import { ProgressLine, withProgress } from '../shared/progress.js';
import { type Depth, openRegistry } from './open-registry.js';
import { prepareRecall } from './recall.js';

export interface Examination {
  readonly client: EtcdClient;
  readonly target: ConnectionTarget;
  readonly invocation: Invocation;
  /** The codes and rule ids whose warnings are ignored. */
  readonly ignored: readonly string[];
  /** How much of Kubernetes is read. */
  readonly depth: Depth | 'none';
  /** True if the command does not show the risks of etcd. Only they need repeated probes of a working cluster. */
  readonly omitsEtcdRisks?: boolean;
  /** The time for the objects of Kubernetes at the first attempt. Undefined to wait for them. */
  readonly objectsTimeoutMs?: number | undefined;
  /** The time for all probes of Kubernetes at the first attempt, and for the search for the cause of its fault. */
  readonly kubernetesTimeoutMs?: number;
  /** True to count the requests that etcd refuses for a shorter time. */
  readonly isBrief?: boolean;
  /** Gets the first probe of each attempt, so that other reads can run next to the remaining probes. */
  readonly onFirstProbe?: ((evidence: ClusterEvidence) => void) | undefined;
  /** Selects the gaps that are worth another attempt. */
  readonly listGaps?: (examined: Examined) => readonly Gap[];
}

/**
 * Observes and judges, repeats that while probes time out, and then finds out what has changed.
 * @throws the reason of the signal, because a cancelled probe looks like a member that does not respond
 */
export async function examineCluster(examination: Examination): Promise<Examined> {
  const { target, invocation, ignored } = examination;
  const deadline = startDeadline(examination, 1);
  const progress = new ProgressLine(invocation.io);
  const ended = new AbortController();
  const signal = AbortSignal.any([invocation.io.signal, ended.signal]);
  const watch = new StallWatch({
    client: examination.client,
    signal,
    nowMs: invocation.io.now,
    pause: (ms) => pause(ms, undefined, { signal }).catch(() => undefined),
  });
  const examined = await closeGaps({
    async diagnose(scale) {
      const { commandTimeoutMs, dialTimeoutMs } = target.options;
      const timeouts = { commandTimeoutMs: scale * commandTimeoutMs, dialTimeoutMs: scale * dialTimeoutMs };
      const patient = scale === 1 ? undefined : await openClient({ ...target.options, ...timeouts });
      const client = patient ?? examination.client;
      // The first attempt keeps the caller's timeouts.
      const probeScale = scale === 1 ? undefined : scale;
      const observing = collectGaps(() => observe({ ...examination, client }, scale, watch), probeScale);
      const { value, gaps } = await observing.finally(() => patient?.close());
      invocation.io.signal.throwIfAborted();
      const plain = diagnose({ ...value, gaps }, ignored);
      return plain.ofKubernetes === undefined && needsRepairAdvice(plain)
        ? addUpgrade(plain, examination)
        : plain;
    },
    listGaps: examination.listGaps ?? listUnexplainedGaps,
    report: (text) => progress.show(text),
    nowMs: invocation.io.now,
  }).finally(() => {
    ended.abort();
    progress.end();
  });
  const comparing = needsRepairAdvice(examined) ? compareWithPast(examined, examination) : examined;
  const isOfEtcd = examined.ofEtcd.findings.some(
    ({ severity }) => isProblem(severity) && severity === examined.headline?.severity,
  );
  const compared = (await awaitUntil(comparing, isOfEtcd ? undefined : deadline)) ?? examined;
  invocation.io.signal.throwIfAborted();
  return compared;
}

const startDeadline = ({ kubernetesTimeoutMs }: Examination, scale: number): AbortSignal | undefined =>
  kubernetesTimeoutMs === undefined ? undefined : AbortSignal.timeout(scale * kubernetesTimeoutMs);

/** A diagnosis of etcd alone must not advise against an upgrade either. */
async function addUpgrade(
  examined: Examined,
  { invocation: { io }, ignored }: Examination,
): Promise<Examined> {
  const { observations } = examined;
  const upgradingHost = await observeUpgradingHost(observations.etcd, openHost(io.env), io.env, io.now());
  return upgradingHost === undefined ? examined : diagnose({ ...observations, upgradingHost }, ignored);
}

async function compareWithPast(
  examined: Examined,
  { client, target, invocation: { io } }: Examination,
): Promise<Examined> {
  const { addChanges } = await import('../../triage/explain-changes.js');
  return withProgress(io, ({ onProgress }) => {
    onProgress('comparing this host with its last working state');
    return addChanges(examined, {
      ...target,
      client,
      host: openHost(io.env),
      signal: io.signal,
      nowMs: io.now,
    });
  });
}

async function observe(
  examination: Examination,
  scale: number,
  watch: StallWatch,
): Promise<Omit<Observations, 'gaps'>> {
  const { client, target, invocation, depth, objectsTimeoutMs, ignored } = examination;
  const deadline = startDeadline(examination, scale);
  const { io } = invocation;
  const host = openHost(io.env);
  const askKubernetes = async (etcd: ClusterEvidence): Promise<Observations['kubernetes']> =>
    depth === 'none'
      ? buildProbeFailure('not-asked', 'only etcd was checked')
      : observeKubernetes(etcd, {
          host,
          isHostOfCluster: etcd.host?.isSource === true,
          live: createLivePorts(etcd, io.env),
          nowMs: io.now,
          signal: io.signal,
          openObjects: (signal) =>
            openRegistry(client, target, { ...invocation, io: { ...io, signal } }, depth),
          objectsTimeoutMs: objectsTimeoutMs && scale * objectsTimeoutMs,
          deadline,
          isExpected: depth === 'full',
        });
  const recall = target.readHost && prepareRecall(client, target, invocation);
  let asking: Promise<Observations['kubernetes']> | undefined;
  let isProbedOnce = false;
  const collect = (options?: Pick<RepeatPorts, 'mayProbeOnce' | 'onFirstProbe'>) =>
    withProgress(io, ({ onProgress }) =>
      collectEvidenceRepeatedly({
        client,
        signal: io.signal,
        nowMs: io.now,
        // Ends when the command is cancelled.
        pause: (ms) => pause(ms, undefined, { signal: io.signal }).catch(() => undefined),
        host,
        readHost: target.readHost,
        report: onProgress,
        isBrief: examination.isBrief === true,
        ...options,
      }),
    );
  const collected = await collect({
    mayProbeOnce: examination.omitsEtcdRisks === true,
    onFirstProbe(first, isOnlyProbe) {
      watch.addMembers(first);
      recall?.start(first);
      examination.onFirstProbe?.(first);
      isProbedOnce = isOnlyProbe;
      // The other probes mostly wait. A survey of all values would distort the latency that they measure.
      asking = depth === 'brief' || isOnlyProbe ? askKubernetes(first) : undefined;
      asking?.catch(() => undefined);
    },
  });
  const checking = withProgress(io, ({ onProgress }) => {
    onProgress('checking Kubernetes');
    return asking ?? askKubernetes(collected);
  });
  const isRepeated =
    isProbedOnce && needsSamples({ etcd: collected, kubernetes: await checking, gaps: [] }, ignored);
  const probed = isRepeated ? await collect() : collected;
  const [recalled, observed] = await Promise.all([
    recall?.add(probed) ?? probed,
    checking,
    probed.host?.isSource === true && noteSlowMembers(host, probed),
  ]);
  const etcd = await addStalls(recalled, watch, target);
  const kubernetes = observed.known
    ? { ...observed, value: observed.value && { ...observed.value, etcd } }
    : observed;
  return { etcd, kubernetes };
}

async function addStalls(
  evidence: ClusterEvidence,
  watch: StallWatch,
  { readHost }: ConnectionTarget,
): Promise<ClusterEvidence> {
  const stalls = watch.listStalls(evidence);
  if (stalls.length === 0) {
    return evidence;
  }
  if (stalls.some(({ isOver, wasRefused }) => !isOver && !wasRefused)) {
    // The member has stopped responding after the probes, so only another attempt can find the cause.
    noteGap({ probe: 'a read from a member', hides: 'member', isTentative: true });
  }
  // etcd logs the cause of a stall at its end.
  const isLogOld = stalls.some(({ endMs }) => endMs > (evidence.hostLog?.readAtMs ?? Infinity));
  const hostLog = isLogOld ? await readHostLog(evidence, undefined, readHost) : undefined;
  return { ...evidence, stalls, hostLog: hostLog?.known ? hostLog : evidence.hostLog };
}

/** A single probe does not show whether a fault lasts, or whether a slow etcd causes it. */
function needsSamples(observations: Observations, ignored: readonly string[]): boolean {
  return (
    needsMoreProbes(observations.etcd) ||
    diagnose(observations, ignored).findings.some(
      ({ link, severity }) => severity === 'critical' || (severity === 'warning' && link !== undefined),
    )
  );
}
