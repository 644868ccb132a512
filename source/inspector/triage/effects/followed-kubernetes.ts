import type { Event } from '../../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import type { Gap } from '../../../host/probe-budget.js';
import { Budget, type BudgetRates } from '../../../keyspace/tree/budget.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import { buildKubernetesJudgement } from '../../../triage/diagnose.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../triage/evidence/facts.js';
import { isHostOfCluster } from '../../../triage/evidence/host/own-member.js';
import { findClusterTime } from '../../../triage/evidence/kubernetes/cluster-time.js';
import type { KubernetesEvidence } from '../../../triage/evidence/kubernetes/evidence.js';
import { isHostApiServerDown } from '../../../triage/evidence/kubernetes/host-state.js';
import {
  countNodes,
  countPods,
  countWorkloads,
  createOutputReader,
  type HostObservations,
  type ObjectEvidence,
  ObjectReader,
  probeKubernetesHost,
  readAllPods,
  readLaterEvidence,
  readObjectEvidence,
  readPodsSoFar,
  readShortWorkloads,
  readWorkEvidence,
  runFollowUpProbes,
  sumUpReads,
} from '../../../triage/read-kubernetes.js';
import type { Finding } from '../../../triage/result/finding.js';
import type { JudgedKubernetes } from '../../../triage/result/kubernetes-check.js';
import { isProblem } from '../../../triage/result/severity.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { runProbe } from '../../effects/probe-timeouts.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { createSleep } from '../../effects/sleep.js';
import { Heartbeats } from './heartbeats.js';
import { createHostPorts } from './host-ports.js';
import { getStorageSurveys, surveyBudget } from './storage-surveys.js';

interface Owner {
  readonly signal: AbortSignal;
  /** The codes and rule ids whose warnings are ignored. */
  readonly ignored: readonly string[];
  report(check: JudgedKubernetes): void;
  fail(error: unknown): void;
  /** The time since which changes are missing. A lease is not old just because its renewals do not arrive. */
  getCutSinceMs(): number | undefined;
  getWriters(): KubernetesEvidence['writers'];
}

/** As many as `etcdscope kube triage` reads. Each node has several. */
const systemPodsMax = 10_000;

/** Kubernetes supports 150,000. */
const podsMax = 200_000;
/** About 30 MB a second. The read ends long before an API server compacts its revision, after five minutes. */
const podRates: BudgetRates = { requestsPerSecond: 200, keysPerSecond: 5_000, savedSeconds: 1 };

/** The ages at which this host's files are read again, and its API server is asked. */
const hostAgeMaxMs = { usual: 60_000, troubled: 3_000 } as const;
const retryMs = 30_000;
/** Figures of passed checks, such as the age of the last write, are worth no more frames than this. */
const reportAgeMaxMs = 30_000;
/** The pause between two verdicts, for each node: 10 s for 5,000 nodes, whose leases all rules go through. */
const pauseForNodeMs = 2;
/** Each verdict decodes the objects that have changed, so verdicts are rarer in a flood. */
const floodPause = { forChangeMs: 0.5, maxMs: 5_000 } as const;
/**
 * The pause between two verdicts while a healthy control plane only renews its leases. Even at rest, a lease that
 * stops takes longer to expire: 15 s by default for a controller, and 40 s for a node.
 */
const quietPauseMs = { usual: 3_000, atRest: 9_000 } as const;

/**
 * Keeps the verdict about one Kubernetes up to date. It reads the objects once, and then takes their changes from the
 * inspector's watch. The first verdict needs few objects; the counts of all pods and workloads and the survey of stored values follow.
 * In a large cluster, the verdicts cover the pods that are read so far.
 */
export class FollowedKubernetes {
  readonly #services: Services;
  readonly #owner: Owner;
  readonly #reader: ObjectReader;
  /** Undefined for a file. */
  readonly #heartbeats: Heartbeats | undefined;
  readonly #readOutput = createOutputReader(() => createHostPorts(this.#services, this.#etcd).host);
  #etcd: ClusterEvidence;
  #hostObservations: (HostObservations & Pick<KubernetesEvidence, 'kubeletError'>) | undefined;
  #evidence: KubernetesEvidence | undefined;
  /** The objects of the verdict with which an unfinished read of the pods began, which are as old as its pods. */
  #start: ObjectEvidence | undefined;
  #gaps: readonly Gap[] = [];
  #stage: 'judging' | 'surveying' | 'following' = 'judging';
  #askingHost: Promise<void> | undefined;
  #isCritical = false;
  #hostAskedMs = 0;
  #judgedMs = 0;
  #unjudgedChanges = 0;
  /** True if only leases have been renewed since the last verdict began. */
  #hasOnlyRenewals = false;
  #retriedMs: number;
  #latestRun = 0;
  #reportedRun = 0;
  #reported: { readonly summary: string; readonly atMs: number } | undefined;

  constructor(services: Services, root: ByteString, etcd: ClusterEvidence, owner: Owner) {
    [this.#services, this.#etcd, this.#owner] = [services, etcd, owner];
    const { signal } = owner;
    const source = new EtcdObjects(getDecryptingClient(services), root);
    const clock = { nowMs: () => services.nowMs(), sleep: createSleep(services) };
    const budget = services.isFile ? undefined : new Budget(podRates, clock);
    this.#reader = new ObjectReader(source, signal, surveyBudget.bytes, budget);
    this.#retriedMs = services.nowMs();
    this.#heartbeats = services.isFile ? undefined : new Heartbeats(root, services.nowMs());
  }

  takeEvents(events: readonly Event[]): void {
    const surveys = getStorageSurveys(this.#services);
    this.#unjudgedChanges += events.length;
    for (const event of events) {
      this.#reader.apply(event);
      surveys.noteEvent(event, this.#reader.root);
    }
    const changes = this.#heartbeats?.take(events, this.#services.nowMs());
    this.#hasOnlyRenewals &&= changes?.hasOnlyRenewals === true;
    if (changes?.hasOtherServers) {
      this.#askHost().catch(this.#owner.fail);
    }
  }

  /** @param wasSilent true if etcd did not respond to the probe before */
  update(etcd: ClusterEvidence, wasSilent: boolean): void {
    this.#etcd = etcd;
    const [heartbeats, evidence, nowMs] = [this.#heartbeats, this.#evidence, this.#services.nowMs()];
    if (heartbeats === undefined || evidence === undefined) {
      return;
    }
    if (wasSilent || nowMs - this.#retriedMs >= retryMs) {
      this.#reader.forgetFailures();
      [this.#retriedMs, this.#reported] = [nowMs, wasSilent ? undefined : this.#reported];
    }
    this.#reader.forgetPartialReads(nowMs);
    const isTroubled =
      wasSilent ||
      (this.#isCritical && evidence.host !== undefined) ||
      heartbeats.isSilent(nowMs) ||
      this.#gaps.length > 0 ||
      isHostApiServerDown(evidence) ||
      evidence.components?.some(({ state }) => state !== 'healthy');
    const { isAtRest, stretchPause } = sharedTicks(this.#services);
    if (
      nowMs - this.#hostAskedMs >=
      (isTroubled ? hostAgeMaxMs.troubled : stretchPause(hostAgeMaxMs.usual))
    ) {
      this.#askHost().catch(this.#owner.fail);
    }
    if (this.#stage === 'following' && getStorageSurveys(this.#services).isDue(this.#hostObservations)) {
      this.#survey().catch(this.#owner.fail);
    }
    const floodMs = Math.min(floodPause.maxMs, floodPause.forChangeMs * this.#unjudgedChanges);
    const isQuiet = this.#hasOnlyRenewals && !this.#isCritical && !isTroubled;
    const pauseMs = Math.max(
      floodMs,
      isQuiet ? quietPauseMs[isAtRest ? 'atRest' : 'usual'] : 0,
      pauseForNodeMs * evidence.nodeLeases.read,
    );
    if (wasSilent || nowMs - this.#judgedMs >= pauseMs) {
      this.#judge().catch(this.#owner.fail);
    }
  }

  judgeAgain(): void {
    this.#judge().catch(this.#owner.fail);
  }

  /** Resolves when the objects are counted. This host, the survey and the rest of a large cluster's pods follow. */
  begin(): Promise<void> {
    const asking = this.#askHost();
    const judging = this.#judge();
    // The reader takes ranges in order, so the pods wait for the small kinds, and not for the frame with the verdict.
    const reads = [readPodsSoFar(this.#reader, podsMax), readShortWorkloads(this.#reader)] as const;
    const counting = Promise.all([judging, ...reads]).then(async () => {
      this.#stage = 'surveying';
      await this.#judge();
    });
    Promise.all([reads[0], asking, counting])
      .then(([{ isUnfinished }]) => this.#readRest(isUnfinished === true))
      .catch(this.#owner.fail);
    return counting;
  }

  async #readRest(isUnfinished: boolean): Promise<void> {
    await Promise.all([
      this.#survey(),
      isUnfinished && readAllPods(this.#reader, podsMax).then(() => this.#judge()),
    ]);
  }

  async #survey(): Promise<void> {
    await getStorageSurveys(this.#services).renew(this.#reader, this.#hostObservations, this.#owner.signal);
    this.#stage = 'following';
    await this.#judge();
  }

  #askHost(): Promise<void> {
    const ask = async (): Promise<void> => {
      const { value, gaps } = await runProbe(this.#services, () => this.#probeHost());
      [this.#hostObservations, this.#gaps] = [value, gaps];
      [this.#askingHost, this.#hostAskedMs] = [undefined, this.#services.nowMs()];
      await this.#judge();
    };
    this.#askingHost ??= ask();
    return this.#askingHost;
  }

  async #probeHost() {
    const ports = createHostPorts(this.#services, this.#etcd, this.#owner.signal);
    const around = await probeKubernetesHost(this.#reader, ports);
    return {
      ...around,
      ...(this.#evidence && (await runFollowUpProbes({ ...this.#evidence, ...around }, ports, this.#reader))),
    };
  }

  /** Asks etcd only for what it has not read before. A run takes many turns, and reports unless a later run has. */
  async #judge(): Promise<void> {
    this.#latestRun += 1;
    [this.#unjudgedChanges, this.#hasOnlyRenewals] = [0, true];
    const [run, stage, services] = [this.#latestRun, this.#stage, this.#services];
    const { objects, pods } = await this.#readObjects(stage !== 'judging');
    const [hostObservations, gaps] = [this.#hostObservations, this.#gaps];
    const evidence: KubernetesEvidence = {
      ...objects,
      host: undefined,
      isHostPending: hostObservations === undefined && isHostOfCluster(this.#etcd),
      ...hostObservations,
      etcd: services.isFile ? undefined : this.#etcd,
      writers: this.#owner.getWriters(),
      ...sumUpReads(this.#reader, getStorageSurveys(services).getEvidence(hostObservations)),
    };
    const counts = {
      nodes: pods && (await countNodes(evidence)),
      pods: pods && (await countPods(pods.reading, pods.atMs)),
      workloads: pods && (await countWorkloads(this.#reader)),
    };
    if (run > this.#reportedRun) {
      [this.#reportedRun, this.#evidence, this.#judgedMs] = [run, evidence, services.nowMs()];
      // Leaves out what a probe that still runs will answer. Nothing is healthy before this host's API server has responded.
      const isKnown = ({ rule, severity }: Finding): boolean =>
        (stage === 'following' || rule !== 'coverage') &&
        (hostObservations !== undefined || isProblem(severity)) &&
        // Only this host shows whether an old lease belongs to a controller that has just started.
        !(evidence.isHostPending && rule === 'controllers');
      const judgement = buildKubernetesJudgement(evidence, this.#owner.ignored, (all) => all.filter(isKnown));
      this.#isCritical = judgement.findings.some(({ severity }) => severity === 'critical');
      getStorageSurveys(services).noteFindings(judgement.findings);
      this.#report({
        kind: 'judged',
        root: this.#reader.root,
        ...judgement,
        ...counts,
        gaps,
        isReading: stage !== 'following' || pods?.reading.isUnfinished === true,
      });
    }
  }

  async #readObjects(withWorkloads: boolean) {
    const [services, reader, before] = [this.#services, this.#reader, this.#evidence];
    const first = await readObjectEvidence(reader, systemPodsMax, {
      probedAtMs: this.#owner.getCutSinceMs() ?? services.dataTimeMs?.() ?? services.nowMs(),
      keepsMasterLeases:
        before?.keepsMasterLeases === true || (before?.aliveApiServers.items.length ?? 0) > 0,
    });
    this.#start ??= first;
    const start = this.#start;
    if (!withWorkloads) {
      return { objects: first, pods: undefined };
    }
    const later = await readLaterEvidence(reader, first, this.#readOutput);
    const pods = await readPodsSoFar(reader, podsMax);
    // An unfinished read has no changes yet, so its pods are judged as of its start. They may have started since.
    const then = pods.isUnfinished === true ? start : first;
    this.#start = pods.isUnfinished === true ? start : undefined;
    return {
      objects: { ...first, ...later, ...(await readWorkEvidence(reader, then, pods)) },
      pods: { reading: pods, atMs: findClusterTime(then).judgedAtMs },
    };
  }

  #report(check: JudgedKubernetes): void {
    const { findings, chain, nodes, pods, workloads, gaps, isReading } = check;
    const titles = findings.map(({ rule, severity, title, evidence, isInGrace }) =>
      severity === 'ok' && !isInGrace ? rule : severity + title + formatFacts(evidence),
    );
    const [summary, atMs] = [
      JSON.stringify([titles, chain.map(({ state }) => state), nodes, pods, workloads, gaps, isReading]),
      this.#services.nowMs(),
    ];
    if (summary !== this.#reported?.summary || atMs - this.#reported.atMs >= reportAgeMaxMs) {
      this.#reported = { summary, atMs };
      this.#owner.report(check);
    }
  }
}
