import type { ByteString } from '../../../base/bytes/byte-string.js';
import type { Gap } from '../../../host/probe-budget.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import { ignoreWarnings } from '../../../triage/finding.js';
import { countNodes, countPods, countWorkloads } from '../../../triage/kubernetes/census.js';
import type { JudgedKubernetes } from '../../../triage/kubernetes/check.js';
import {
  followUp,
  probeSurroundings,
  readLaterEvidence,
  readObjectEvidence,
  readShortWorkloads,
  type Surroundings,
  sumUpReads,
} from '../../../triage/kubernetes/collect.js';
import type { KubernetesEvidence } from '../../../triage/kubernetes/evidence.js';
import type { KubernetesFinding } from '../../../triage/kubernetes/judge.js';
import { buildKubernetesChain, judgeKubernetes } from '../../../triage/kubernetes/judge.js';
import { ObjectReader } from '../../../triage/kubernetes/read-objects.js';
import { isHostApiServerDown } from '../../../triage/kubernetes/rules/host-api-server.js';
import { readAllPods } from '../../../triage/kubernetes/suspect-pods.js';
import { explainUpgrade } from '../../../triage/kubernetes/upgrade/explain.js';
import { isProblem } from '../../../triage/severity.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { runProbe } from '../../effects/probe-timeouts.js';
import type { Services } from '../../effects/services.js';
import { createHostPorts } from './host-ports.js';
import { RegistryFeed } from './registry-feed.js';
import { getStorageSurveys, surveyBudget } from './storage-surveys.js';

interface Owner {
  readonly signal: AbortSignal;
  /** The codes and rule ids whose warnings are ignored. */
  readonly ignored: readonly string[];
  report(check: JudgedKubernetes): void;
  fail(error: unknown): void;
  /** Reads everything again. */
  restart(): void;
  getWriters(): KubernetesEvidence['writers'];
}

/** The inspector reads without being asked for it, so it reads fewer system pods than `etcdscope kube triage`. */
const systemPodsMax = 1_000;

/** The ages at which this host's files are read again, and its API server is asked. */
const hostAgeMaxMs = { usual: 60_000, troubled: 3_000 } as const;
const retryMs = 30_000;
/** Figures of passed checks, such as the age of the last write, are worth no more frames than this. */
const reportAgeMaxMs = 30_000;
/** The pause between two verdicts, for each node: 10 s for 5,000 nodes, whose leases all rules go through. */
const pauseForNodeMs = 2;

/**
 * Keeps the verdict about one Kubernetes up to date. It reads the objects once, and then takes their changes from the
 * inspector's watch. The first verdict needs few objects; the counts of all pods and workloads and the survey of stored values follow.
 */
export class FollowedKubernetes {
  readonly #services: Services;
  readonly #owner: Owner;
  readonly #reader: ObjectReader;
  /** Undefined for a file. */
  readonly #feed: RegistryFeed | undefined;
  #etcd: ClusterEvidence;
  #surroundings: (Surroundings & Pick<KubernetesEvidence, 'kubeletError'>) | undefined;
  #evidence: KubernetesEvidence | undefined;
  #gaps: readonly Gap[] = [];
  #stage: 'judging' | 'surveying' | 'following' = 'judging';
  #askingHost: Promise<void> | undefined;
  #hostAskedMs = 0;
  #judgedMs = 0;
  #retriedMs: number;
  #latestRun = 0;
  #reported: { readonly summary: string; readonly atMs: number } | undefined;

  constructor(services: Services, root: ByteString, etcd: ClusterEvidence, owner: Owner) {
    [this.#services, this.#etcd, this.#owner] = [services, etcd, owner];
    const { signal } = owner;
    const source = new EtcdObjects(getDecryptingClient(services), root);
    this.#reader = new ObjectReader(source, signal, surveyBudget.bytes);
    this.#retriedMs = services.nowMs();
    const surveys = getStorageSurveys(services);
    this.#feed = services.isFile
      ? undefined
      : new RegistryFeed(services, root, {
          signal,
          onEvent: (event) => {
            this.#reader.apply(event);
            surveys.noteEvent(event, root);
          },
          onServersChanged: () => void this.#askHost().catch(owner.fail),
          onHole: owner.restart,
        });
    this.#begin().catch(owner.fail);
  }

  /** @param wasSilent true if etcd did not respond to the probe before */
  update(etcd: ClusterEvidence, wasSilent: boolean): void {
    this.#etcd = etcd;
    const [feed, evidence, nowMs] = [this.#feed, this.#evidence, this.#services.nowMs()];
    if (feed === undefined || evidence === undefined) {
      return;
    }
    if (wasSilent || nowMs - this.#retriedMs >= retryMs) {
      this.#reader.forgetFailures();
      [this.#retriedMs, this.#reported] = [nowMs, wasSilent ? undefined : this.#reported];
    }
    const isTroubled =
      wasSilent ||
      feed.isSilent ||
      this.#gaps.length > 0 ||
      isHostApiServerDown(evidence) ||
      evidence.components?.some(({ state }) => state !== 'healthy');
    if (nowMs - this.#hostAskedMs >= hostAgeMaxMs[isTroubled ? 'troubled' : 'usual']) {
      this.#askHost().catch(this.#owner.fail);
    }
    if (this.#stage === 'following' && getStorageSurveys(this.#services).isDue(this.#surroundings)) {
      this.#survey().catch(this.#owner.fail);
    }
    if (wasSilent || nowMs - this.#judgedMs >= pauseForNodeMs * evidence.nodeLeases.read) {
      this.#judge().catch(this.#owner.fail);
    }
  }

  judgeAgain(): void {
    this.#judge().catch(this.#owner.fail);
  }

  async #begin(): Promise<void> {
    const asking = this.#askHost();
    const judging = this.#judge().then((evidence) => countNodes(this.#reader, evidence));
    // The reader takes ranges in order, so the pods wait for the small kinds, and not for the frame with the verdict.
    const reads = [readAllPods(this.#reader), readShortWorkloads(this.#reader)];
    const counting = Promise.all([judging, ...reads]).then(async () => {
      this.#stage = 'surveying';
      await this.#judge();
    });
    await Promise.all([asking, counting]);
    await this.#survey();
  }

  async #survey(): Promise<void> {
    await getStorageSurveys(this.#services).renew(this.#reader, this.#surroundings, this.#owner.signal);
    this.#stage = 'following';
    await this.#judge();
  }

  #askHost(): Promise<void> {
    const ask = async (): Promise<void> => {
      const { value, gaps } = await runProbe(this.#services, () => this.#probeHost());
      [this.#surroundings, this.#gaps] = [value, gaps];
      [this.#askingHost, this.#hostAskedMs] = [undefined, this.#services.nowMs()];
      await this.#judge();
    };
    this.#askingHost ??= ask();
    return this.#askingHost;
  }

  async #probeHost() {
    const ports = createHostPorts(this.#services, this.#etcd, this.#owner.signal);
    const around = await probeSurroundings(this.#reader, ports);
    return {
      ...around,
      ...(this.#evidence && (await followUp({ ...this.#evidence, ...around }, ports, this.#reader))),
    };
  }

  /** Asks etcd only for what it has not read before. Of runs that overlap, the last one reports. */
  async #judge(): Promise<KubernetesEvidence> {
    this.#latestRun += 1;
    const [run, stage] = [this.#latestRun, this.#stage];
    const evidence = await this.#collect(stage !== 'judging');
    const [nodes, pods, workloads] =
      stage === 'judging'
        ? []
        : await Promise.all([
            countNodes(this.#reader, evidence),
            countPods(this.#reader, evidence),
            countWorkloads(this.#reader, evidence),
          ]);
    if (run === this.#latestRun) {
      [this.#evidence, this.#judgedMs] = [evidence, this.#services.nowMs()];
      const findings = this.#selectKnown(ignoreWarnings(judgeKubernetes(evidence), this.#owner.ignored));
      getStorageSurveys(this.#services).noteFindings(findings);
      const isReading = stage !== 'following';
      this.#report({
        kind: 'judged',
        root: this.#reader.root,
        findings,
        chain: buildKubernetesChain(evidence, findings),
        nodes,
        pods,
        workloads,
        evidence,
        explainUpgrade,
        gaps: this.#gaps,
        isReading,
      });
    }
    return evidence;
  }

  async #collect(withWorkloads: boolean): Promise<KubernetesEvidence> {
    const [services, before] = [this.#services, this.#evidence];
    const objects = await readObjectEvidence(this.#reader, systemPodsMax, {
      probedAtMs: this.#feed?.knownUntilMs ?? services.dataTimeMs?.() ?? services.nowMs(),
      keepsMasterLeases:
        before?.keepsMasterLeases === true || (before?.aliveApiServers.items.length ?? 0) > 0,
    });
    return {
      ...objects,
      ...(withWorkloads && (await readLaterEvidence(this.#reader, objects))),
      host: undefined,
      ...this.#surroundings,
      etcd: services.isFile ? undefined : this.#etcd,
      writers: this.#owner.getWriters(),
      ...sumUpReads(this.#reader, getStorageSurveys(services).getEvidence(this.#surroundings)),
    };
  }

  /** Leaves out what a probe that still runs will answer. Nothing is healthy before this host's API server has responded. */
  #selectKnown(findings: readonly KubernetesFinding[]): readonly KubernetesFinding[] {
    return findings.filter(
      ({ rule, severity }) =>
        (this.#stage === 'following' || rule !== 'coverage') &&
        (this.#surroundings !== undefined || isProblem(severity)),
    );
  }

  #report(check: JudgedKubernetes): void {
    const { findings, chain, nodes, pods, workloads, gaps, isReading } = check;
    const titles = findings.map(({ rule, severity, title, evidence, isInGrace }) =>
      severity === 'ok' && !isInGrace ? rule : severity + title + evidence,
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
