/** The entrance for a command that needs a diagnosis: `triage`, `kube triage`, `recover` and `repair`. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClient } from '../etcd/client/api.js';
import { closeGaps } from '../host/close-gaps.js';
import { openHost } from '../host/host-files.js';
import { collectGaps, type Gap, noteGap } from '../host/probe-budget.js';
import { buildProbeFailure } from '../host/probe-result.js';
import { awaitUntil } from './collect/await-until.js';
import type { ChangePorts } from './collect/changes/observe.js';
import {
  collectEvidenceRepeatedly,
  needsMoreProbes,
  probeFirst,
  probeFurther,
} from './collect/collect-repeatedly.js';
import { addResults, probeEachInstallation } from './collect/host/each-installation.js';
import { readHostLog } from './collect/host/host-checks.js';
import type { ReadHost } from './collect/host/host-report.js';
import type { ObjectPorts } from './collect/kubernetes/collect.js';
import { createLivePorts } from './collect/kubernetes/live-ports.js';
import { observeKubernetes, observeUpgradingHost } from './collect/kubernetes/observe.js';
import { StallWatch } from './collect/load/stall-watch.js';
import { noteSlowMembers } from './collect/peers/slow-members.js';
import { diagnose } from './diagnose.js';
import type { ClusterEvidence } from './evidence/cluster/evidence.js';
import { findLocal, hasFailedStart } from './evidence/host/own-member.js';
import type { Observations } from './evidence/observations.js';
import type { Examined } from './result/diagnosis.js';
import { listUnexplainedGaps } from './result/gaps.js';
import { needsRepairAdvice } from './result/repair-advice.js';
import { isProblem } from './result/severity.js';

/** `brief` reads fewer pods and workloads, and surveys the stored values only if the API server fails. */
export type Depth = 'brief' | 'full';

export interface ExamineOptions {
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

export interface ExaminePorts extends Omit<ChangePorts, 'host'> {
  readonly environment: NodeJS.ProcessEnv;
  readonly readHost?: ReadHost | undefined;
  /** Opens another client of the cluster, whose timeouts are multiplied by `scale`. */
  openClient(scale: number): Promise<EtcdClient>;
  /** Returns undefined if etcd has no objects of Kubernetes. */
  openRegistry(client: EtcdClient, depth: Depth, signal: AbortSignal): Promise<ObjectPorts | undefined>;
  prepareRecall(client: EtcdClient): Recall | undefined;
  /** Shows what `work` reports, until it ends. */
  withProgress<T>(work: (report: (text: string) => void) => Promise<T>): Promise<T>;
}

/** Adds what this user and this host know: the cluster that was there before, and backups here and in stores. */
export interface Recall {
  /** Begins to ask the stores, next to the remaining probes. */
  readonly start: (first: ClusterEvidence) => void;
  /** @throws the errors of the file system if a flag cannot be remembered */
  add(probed: ClusterEvidence): Promise<ClusterEvidence>;
}

/**
 * Observes and judges, repeats that while probes time out, and then finds out what has changed.
 * @throws the reason of the signal, because a cancelled probe looks like a member that does not respond
 */
export async function examine(options: ExamineOptions, ports: ExaminePorts): Promise<Examined> {
  const { client, nowMs } = ports;
  const deadline = startDeadline(options, 1);
  const ended = new AbortController();
  const signal = AbortSignal.any([ports.signal, ended.signal]);
  const watch = new StallWatch({ client, signal, nowMs, pause: createPause(signal) });
  const examined = await ports.withProgress((report) =>
    closeGaps({
      diagnose: (scale) => runAttempt(options, ports, scale, watch),
      listGaps: options.listGaps ?? listUnexplainedGaps,
      report,
      nowMs,
    }).finally(() => ended.abort()),
  );
  const comparing = hasProblemOfHost(examined) ? compareWithPast(examined, ports) : examined;
  const isOfEtcd = examined.ofEtcd.findings.some(
    ({ severity }) => isProblem(severity) && severity === examined.headline?.severity,
  );
  const compared = (await awaitUntil(comparing, isOfEtcd ? undefined : deadline)) ?? examined;
  ports.signal.throwIfAborted();
  return compared;
}

/** The manifests of this host and their record say nothing about a cluster that only endpoints have chosen. */
const hasProblemOfHost = (examined: Examined): boolean =>
  needsRepairAdvice(examined) && !findLocal(examined.observations.etcd)?.etcd?.isChosenByEndpoint;

/** @param scale multiplies the timeouts. The first attempt has 1, and keeps the caller's client and timeouts */
async function runAttempt(
  options: ExamineOptions,
  ports: ExaminePorts,
  scale: number,
  watch: StallWatch,
): Promise<Examined> {
  const { environment, nowMs } = ports;
  const retryClient = scale === 1 ? undefined : await ports.openClient(scale);
  const { value, gaps } = await collectGaps(
    () => observe(options, { ...ports, client: retryClient ?? ports.client }, scale, watch),
    scale === 1 ? undefined : scale,
  ).finally(() => retryClient?.close());
  ports.signal.throwIfAborted();
  const examined = diagnose({ ...value, gaps }, options.ignored);
  if (examined.ofKubernetes !== undefined || !hasProblemOfHost(examined)) {
    return examined;
  }
  // A diagnosis of etcd alone must not advise against an upgrade either.
  const upgradingHost = await observeUpgradingHost(value.etcd, openHost(environment), environment, nowMs());
  return upgradingHost === undefined
    ? examined
    : diagnose({ ...value, gaps, upgradingHost }, options.ignored);
}

async function observe(
  options: ExamineOptions,
  ports: ExaminePorts,
  scale: number,
  watch: StallWatch,
): Promise<Omit<Observations, 'gaps'>> {
  const { depth, objectsTimeoutMs } = options;
  const { client, signal, nowMs, readHost, environment, withProgress } = ports;
  const deadline = startDeadline(options, scale);
  const host = openHost(environment);
  const isBrief = options.isBrief === true;
  const etcdPorts = { client, signal, nowMs, pause: createPause(signal), host, readHost, isBrief };
  const askKubernetes = async (etcd: ClusterEvidence): Promise<Observations['kubernetes']> =>
    depth === 'none'
      ? buildProbeFailure('not-asked', 'only etcd was checked')
      : observeKubernetes(etcd, {
          host,
          isHostOfCluster: etcd.host?.isSource === true,
          live: createLivePorts(etcd, environment),
          nowMs,
          signal,
          openObjects: (reading) => ports.openRegistry(client, depth, reading),
          objectsTimeoutMs: objectsTimeoutMs && scale * objectsTimeoutMs,
          deadline,
          isExpected: depth === 'full',
        });
  const recall = ports.prepareRecall(client);

  const first = await withProgress((report) => probeFirst({ ...etcdPorts, report }));
  const isOnlyProbe = options.omitsEtcdRisks === true && !needsMoreProbes(first.evidence);

  // These reads need only the first probe, and run next to the further probes, which mostly wait.
  watch.addMembers(first.evidence);
  recall?.start(first.evidence);
  options.onFirstProbe?.(first.evidence);
  // A survey of all values would distort the latency that the further probes measure.
  const asking = depth === 'brief' || isOnlyProbe ? askKubernetes(first.evidence) : undefined;
  asking?.catch(() => undefined);
  const collected = await withProgress((report) =>
    probeFurther({ ...etcdPorts, report }, first, isOnlyProbe),
  );

  const checking = withProgress((report) => {
    report('checking Kubernetes');
    return asking ?? askKubernetes(collected);
  });
  const isRepeated =
    isOnlyProbe && needsSamples({ etcd: collected, kubernetes: await checking, gaps: [] }, options.ignored);
  const probed = isRepeated
    ? await withProgress((report) => collectEvidenceRepeatedly({ ...etcdPorts, report }))
    : collected;

  if (hasFailedStart(first.evidence) && !hasFailedStart(probed)) {
    // The member has begun to serve meanwhile, and the checks of a serving member have not run.
    noteGap({ probe: 'the check of this host’s member', hides: 'member', isTentative: true });
  }

  const [recalled, observed] = await Promise.all([
    recall?.add(probed) ?? probed,
    checking,
    probed.host?.isSource === true && noteSlowMembers(host, probed),
  ]);
  const etcd = await addStalls(recalled, watch, readHost);
  const kubernetes = observed.known
    ? { ...observed, value: observed.value && { ...observed.value, etcd } }
    : observed;
  return { etcd, kubernetes };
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

async function addStalls(
  evidence: ClusterEvidence,
  watch: StallWatch,
  readHost: ReadHost | undefined,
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
  const logs = await probeEachInstallation(evidence, undefined, async (view) => {
    const isLogOld = stalls.some(({ endMs }) => endMs > (findLocal(view)?.log?.readAtMs ?? Infinity));
    const log = isLogOld ? await readHostLog(view, undefined, readHost) : undefined;
    return log?.known ? { log } : {};
  });
  return addResults(evidence, [logs, { stalls }]);
}

async function compareWithPast(examined: Examined, ports: ExaminePorts): Promise<Examined> {
  const { addChanges } = await import('./explain-changes.js');
  return ports.withProgress((report) => {
    report('comparing this host with its last working state');
    return addChanges(examined, { ...ports, host: openHost(ports.environment) });
  });
}

const startDeadline = ({ kubernetesTimeoutMs }: ExamineOptions, scale: number): AbortSignal | undefined =>
  kubernetesTimeoutMs === undefined ? undefined : AbortSignal.timeout(scale * kubernetesTimeoutMs);

/** The pause ends early with the signal. */
const createPause = (signal: AbortSignal) => (ms: number) =>
  sleep(ms, undefined, { signal }).catch(() => undefined);
