import type { ByteString } from '../../../base/bytes/byte-string.js';
import { minuteMs } from '../../../base/text/quantities.js';
import type { SurveyBudget } from '../../../keyspace/storage/survey.js';
import { Budget, ratesFor } from '../../../keyspace/tree/budget.js';
import { RangeBatch } from '../../../keyspace/tree/range-batch.js';
import { createKeyring } from '../../../kubernetes/encryption/create-keyring.js';
import type { KubernetesEvidence, StorageEvidence } from '../../../triage/kubernetes/evidence.js';
import type { KubernetesFinding, KubernetesRule } from '../../../triage/kubernetes/finding.js';
import { createStorageProbe, type ProbeStorage } from '../../../triage/kubernetes/probe-storage.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';

/** The pane reads without being asked for it, so it reads less than `etcdscope kube triage`. */
const paneBudget: SurveyBudget = { values: 10_000, bytes: 32_000_000, ms: 10_000 };

const reuseMs = 10 * minuteMs;

const outageRules: readonly KubernetesRule[] = ['encryption', 'stored-versions', 'values'];

const getKept = perSession((): { last?: { storage: StorageEvidence; atMs: number } | undefined } => ({}));

/** Surveys the stored values, unless a recent survey was kept. */
export function createPaneProbe(services: Services, root: ByteString): ProbeStorage {
  const { client, signal, openKeyring, isFile } = services;
  const { last } = getKept(services);
  const ageMs = services.nowMs() - (last?.atMs ?? 0);
  if (last !== undefined && (isFile === true || ageMs < reuseMs)) {
    return async () => (isFile === true ? last.storage : { ...last.storage, ageMs });
  }
  const nowMs = () => services.nowMs();
  return createStorageProbe(
    {
      root,
      range: (request, options) => client.kv.range(request, options),
      batch: new RangeBatch(client.kv),
      budget: new Budget(ratesFor(client), { nowMs, sleep: createSleep(services) }),
      pause: () => new Promise((resolve) => setImmediate(resolve)),
      nowMs,
      signal,
    },
    async () => (await openKeyring?.(client)) ?? createKeyring({ kind: 'none' }),
    paneBudget,
  );
}

/** Keeps a new survey for the next refreshes. One that found an outage is repeated, so that its repair shows. */
export function keepSurvey(
  services: Services,
  { storage }: KubernetesEvidence,
  findings: readonly KubernetesFinding[],
): void {
  const hasOutage = findings.some(
    ({ rule, severity }) => severity === 'critical' && outageRules.includes(rule),
  );
  const hasFailed = storage.survey?.kinds.some(({ problem }) => problem !== undefined) ?? true;
  if (storage.ageMs === undefined) {
    getKept(services).last = hasOutage || hasFailed ? undefined : { storage, atMs: services.nowMs() };
  }
}
