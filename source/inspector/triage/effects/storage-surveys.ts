import { minuteMs } from '../../../base/text/quantities.js';
import type { SurveyBudget } from '../../../keyspace/storage/survey.js';
import { Budget, ratesFor } from '../../../keyspace/tree/budget.js';
import { RangeBatch } from '../../../keyspace/tree/range-batch.js';
import { createKeyring } from '../../../kubernetes/encryption/create-keyring.js';
import type { Surroundings } from '../../../triage/kubernetes/collect.js';
import type { StorageEvidence } from '../../../triage/kubernetes/evidence.js';
import type { KubernetesFinding, KubernetesRule } from '../../../triage/kubernetes/judge.js';
import { createStorageProbe } from '../../../triage/kubernetes/probe-storage.js';
import type { ObjectReader } from '../../../triage/kubernetes/read-objects.js';
import { getBackgroundReads } from '../../effects/background-reads.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';

/** The inspector reads without being asked for it, so it reads less than `etcdscope kube triage`. */
export const surveyBudget: SurveyBudget = { values: 10_000, bytes: 32_000_000, ms: 10_000 };

const reuseMs = 10 * minuteMs;

const outageRules: readonly KubernetesRule[] = ['encryption', 'stored-versions', 'values'];

interface Survey {
  readonly storage: StorageEvidence;
  readonly atMs: number;
  /** The state of this host's API server. After it changes, the configuration may have changed. */
  readonly readiness: string | undefined;
  readonly isReused: boolean;
}

/** Keeps the last survey of the stored values, which the watch does not bring up to date. */
class StorageSurveys {
  readonly #services: Services;
  #last: Survey | undefined;
  #hasOutage = false;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Has the age of the survey once that matters. */
  getEvidence(surroundings: Surroundings | undefined): StorageEvidence {
    const last = this.#last;
    if (last === undefined || this.#services.isFile === true) {
      return last?.storage ?? { survey: undefined };
    }
    const ageMs = this.#services.nowMs() - last.atMs;
    const isCurrent = !last.isReused && ageMs < reuseMs && last.readiness === readinessOf(surroundings);
    return isCurrent ? last.storage : { ...last.storage, ageMs };
  }

  /** A survey that found an outage is not reused, so that its repair shows. */
  noteFindings(findings: readonly KubernetesFinding[]): void {
    this.#hasOutage = findings.some(
      ({ rule, severity }) =>
        severity === 'critical' && (rule === 'api-server' || outageRules.includes(rule)),
    );
  }

  /** Surveys the stored values, unless a recent survey can be reused. */
  async renew(
    reader: ObjectReader,
    surroundings: Surroundings | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, openKeyring, isFile } = this.#services;
    const nowMs = () => this.#services.nowMs();
    const [last, known] = [this.#last, reader.takeSpans()];
    const hasFailed = last?.storage.survey?.kinds.some(({ problem }) => problem !== undefined) ?? true;
    if (last !== undefined && !hasFailed && (isFile || (!this.#hasOutage && nowMs() - last.atMs < reuseMs))) {
      this.#last = { ...last, isReused: true };
      return;
    }
    const kv = getBackgroundReads(this.#services);
    const probe = createStorageProbe(
      {
        root: reader.root,
        range: kv.range,
        batch: new RangeBatch(kv),
        budget: new Budget(ratesFor(client), { nowMs, sleep: createSleep(this.#services) }),
        pause: () => new Promise((resolve) => setImmediate(resolve)),
        nowMs,
        signal,
      },
      async () => (await openKeyring?.(client)) ?? createKeyring({ kind: 'none' }),
      surveyBudget,
    );
    const storage = await probe(surroundings?.host?.apiServerImage, known);
    this.#last = { storage, atMs: nowMs(), readiness: readinessOf(surroundings), isReused: false };
  }
}

const readinessOf = (surroundings: Surroundings | undefined): string | undefined =>
  surroundings?.hostApiServer?.readiness.kind;

export const getStorageSurveys = perSession((services) => new StorageSurveys(services));
