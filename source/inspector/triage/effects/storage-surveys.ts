import { type Event, Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { sumOf } from '../../../base/collections.js';
import { minuteMs } from '../../../base/text/quantities.js';
import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import { isReadWhole, type KindStorage } from '../../../keyspace/storage/kind-storage.js';
import { type SurveyBudget, smallRegistryMax } from '../../../keyspace/storage/survey.js';
import { Budget, ratesFor } from '../../../keyspace/tree/budget.js';
import { createKeyring } from '../../../kubernetes/encryption/create-keyring.js';
import type { StorageEvidence } from '../../../triage/evidence/kubernetes/evidence.js';
import {
  createStorageProbe,
  type HostObservations,
  type ObjectReader,
} from '../../../triage/read-kubernetes.js';
import type { Finding, RuleId } from '../../../triage/result/finding.js';
import { getBackgroundReads } from '../../effects/background-reads.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';

/**
 * The inspector reads without being asked for it, so it reads less than `etcdscope kube triage`. Nobody waits for it,
 * and a time limit would make the verdict depend on the load of the host.
 */
export const surveyBudget: SurveyBudget = { values: smallRegistryMax, bytes: 32_000_000, ms: Infinity };

/** The pause between two surveys grows with the share of the budget that the last survey has used. */
const pauseMs = { least: minuteMs, ofWholeBudget: 10 * minuteMs } as const;

const outageRules: readonly RuleId[] = ['encryption', 'stored-versions', 'values'];

/** These change all the time, and have nothing that a survey finds. */
const heartbeatDirectories = ['leases/', 'masterleases/'];

interface Survey {
  readonly storage: StorageEvidence;
  readonly atMs: number;
  /** Nobody passes on the changes between two readers. */
  readonly reader: WeakRef<ObjectReader>;
  /** The state of this host's API server. After it changes, the configuration may have changed. */
  readonly readiness: string | undefined;
}

/** Keeps the last survey of the stored values, and repeats it after they have changed. */
class StorageSurveys {
  readonly #services: Services;
  #last: Survey | undefined;
  #hasOutage = false;
  #hasChanges = false;
  /** The directories directly below the root that were written since the last survey began. */
  readonly #changed = new Set<ByteString>();
  /** For each running survey, the keys that were deleted since it began. */
  readonly #deletedMeanwhile = new Set<Set<ByteString>>();
  /** The keys of the survey's pending deletions that still exist. */
  #terminating = new Set<ByteString>();

  constructor(services: Services) {
    this.#services = services;
    // After other gaps, the survey is repeated at its usual pace.
    const stop = services.client.onDiscontinuity(({ kind }) => {
      this.#last = kind === 'broken' ? undefined : this.#last;
    });
    services.signal.addEventListener('abort', stop, { once: true });
  }

  getEvidence(hostObservations: HostObservations | undefined): StorageEvidence {
    const last = this.#last;
    if (last?.storage.survey === undefined) {
      return last?.storage ?? { survey: undefined };
    }
    const { survey } = last.storage;
    const kinds = survey.kinds.map((kind) => ({
      ...kind,
      deletions: (kind.deletions ?? []).filter(({ key }) => this.#terminating.has(key)),
    }));
    return { survey: { ...survey, kinds }, isOutdated: last.readiness !== readinessOf(hostObservations) };
  }

  /** A survey that found an outage is not reused, so that its repair shows. */
  noteFindings(findings: readonly Finding[]): void {
    this.#hasOutage = findings.some(
      ({ rule, severity }) =>
        severity === 'critical' && (rule === 'api-server' || outageRules.includes(rule)),
    );
  }

  noteEvent({ type, kv }: Event, root: ByteString): void {
    const isDeletion = type === Event_EventType.DELETE;
    if (kv === undefined) {
      return;
    }
    const key = fromBytes(kv.key);
    if (key.startsWith(root)) {
      const directory = findTopDirectory(key.slice(root.length));
      this.#changed.add(directory);
      this.#hasChanges ||= !heartbeatDirectories.includes(directory);
    }
    if (isDeletion) {
      this.#terminating.delete(key);
      for (const deleted of this.#deletedMeanwhile) {
        deleted.add(key);
      }
    }
  }

  /** True if another survey may have another result, and the pause after the last survey is over. */
  isDue(hostObservations: HostObservations | undefined): boolean {
    const last = this.#last;
    return (
      last !== undefined &&
      this.#deletedMeanwhile.size === 0 &&
      (this.#hasChanges ||
        this.#hasOutage ||
        hasFailed(last) ||
        last.readiness !== readinessOf(hostObservations)) &&
      !this.#isRecent(last)
    );
  }

  /** Surveys the stored values, unless a recent survey can be reused. */
  async renew(
    reader: ObjectReader,
    hostObservations: HostObservations | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, openKeyring, isFile } = this.#services;
    const nowMs = () => this.#services.nowMs();
    const [last, known] = [this.#last, reader.takeSpans()];
    if (last !== undefined && !hasFailed(last) && (isFile || (!this.#hasOutage && this.#isRecent(last)))) {
      // Nobody has passed on the changes between two readers.
      this.#hasChanges = true;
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
    const deleted = new Set<ByteString>();
    this.#deletedMeanwhile.add(deleted);
    const unchanged = this.#listUnchanged(reader);
    // The values of the reader may be older than a change that was noted.
    if (known.length === 0) {
      this.#hasChanges = false;
      this.#changed.clear();
    }
    const storage = await probe(hostObservations?.host?.apiServerImage, known, unchanged).finally(() =>
      this.#deletedMeanwhile.delete(deleted),
    );
    signal.throwIfAborted();
    const terminating = (storage.survey?.kinds ?? []).flatMap(({ deletions = [] }) =>
      deletions.map(({ key }) => key),
    );
    this.#terminating = new Set(terminating.filter((key) => !deleted.has(key)));
    this.#last = {
      storage,
      atMs: nowMs(),
      reader: new WeakRef(reader),
      readiness: readinessOf(hostObservations),
    };
  }

  #listUnchanged(reader: ObjectReader): readonly KindStorage[] {
    const isFollowed = this.#last?.reader.deref() === reader && !this.#hasOutage;
    const kinds = (isFollowed && this.#last?.storage.survey?.kinds) || [];
    return kinds.filter(({ directory }) => !this.#changed.has(findTopDirectory(directory)));
  }

  #isRecent({ storage, atMs }: Survey): boolean {
    const kinds = storage.survey?.kinds ?? [];
    const share = Math.max(
      sumOf(kinds, ({ read }) => read) / surveyBudget.values,
      sumOf(kinds, ({ bytes }) => bytes) / surveyBudget.bytes,
    );
    // Values of a KMS use more of the budget than their number shows.
    const isSpent = kinds.some((kind) => kind.problem === undefined && !isReadWhole(kind));
    return (
      this.#services.nowMs() - atMs < Math.max(pauseMs.least, (isSpent ? 1 : share) * pauseMs.ofWholeBudget)
    );
  }
}

const findTopDirectory = (path: ByteString): ByteString => path.slice(0, path.indexOf('/') + 1);

const hasFailed = ({ storage }: Survey): boolean =>
  storage.survey?.kinds.some(({ problem }) => problem !== undefined) ?? true;

const readinessOf = (hostObservations: HostObservations | undefined): string | undefined =>
  hostObservations?.hostApiServer?.readiness.kind;

export const getStorageSurveys = perSession((services) => new StorageSurveys(services));
