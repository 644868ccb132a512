/** Reports a policy or webhook that rejects the pods of many workloads. No pod shows that, because none is created. */

import { compareTexts, type Group, listGroups, sumOf } from '../../../base/collections.js';
import { dayMs, formatCount, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import { isEtcdOut } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence, WorkloadEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { isProblem } from '../../result/severity.js';
import type { Verdict } from '../rule.js';
import { showObjects } from '../steps/view-commands.js';
import { judgeWebhooks } from './webhooks.js';

/** An installer may create a Deployment shortly before the ServiceAccount or the webhook that its pods need. */
const graceMs = minuteMs;

/** The messages of a ResourceQuota and a LimitRange, which limit one tenant on purpose. */
const tenantLimit = /^(?:exceeded|failed) quota|(?:usage|ratio) per (?:Pod|Container) is/u;

/** Removes the name of the rejected object. */
const findReason = ({ failure }: WorkloadEvidence): string =>
  (failure?.message ?? '').replace(
    /^(?:Failed to create new replica set "[^"]*": )?(?:\S+ "[^"]*" is forbidden: |Internal error occurred: )?/u,
    '',
  );

/** The first clause names the policy or webhook, and Gatekeeper adds its constraint in brackets. */
const identifyCause = (workload: WorkloadEvidence): string | undefined =>
  /^.*?(?:: \[[^\]]*\]|: |$)/su.exec(findReason(workload))?.[0];

const countMissing = (workloads: readonly WorkloadEvidence[]): number =>
  sumOf(workloads, ({ desired, existing }) => desired - existing);

/**
 * A new policy leaves running pods alone, so it blocks only a small share of a large cluster at first. It counts anyway
 * if it has recently begun to block several namespaces.
 * @param many the number of workloads, and the share of all pods, from which a cause concerns the cluster
 */
export function judgeRejectedPods(
  evidence: KubernetesEvidence,
  many: { readonly workloads: number; readonly share: number },
): readonly Verdict<'workloads-blocked'>[] {
  const { rejected = [], wanted = 0, total = 0, read = 0 } = evidence.podTally ?? {};
  const { judgedAtMs, halt } = findClusterTime(evidence);
  if (rejected.length === 0 || halt !== undefined || isEtcdOut(evidence)) {
    return [];
  }
  const hasDeadWebhook = judgeWebhooks(evidence).some(({ severity }) => isProblem(severity));
  const overdue = rejected
    .filter((each) => judgedAtMs - each.sinceMs > graceMs && !tenantLimit.test(findReason(each)))
    .filter((each) => !(hasDeadWebhook && findReason(each).includes('failed calling webhook')))
    .toSorted((a, b) => compareTexts(a.namespace, b.namespace) || compareTexts(a.name, b.name));
  const isWidespread = (group: Group<WorkloadEvidence>): boolean => {
    // Each namespace has its own level of Pod Security, so equal messages do not show a new policy.
    const recent = group.filter(
      (each) => judgedAtMs - each.sinceMs < dayMs && !findReason(each).startsWith('violates PodSecurity'),
    );
    return (
      new Set(recent.map(({ namespace }) => namespace)).size >= many.workloads ||
      (group.length >= many.workloads && countMissing(group) >= many.share * (wanted + total - read))
    );
  };
  return listGroups(overdue, identifyCause).filter(isWidespread).map(reportRejected);
}

function reportRejected(group: Group<WorkloadEvidence>): Verdict<'workloads-blocked'> {
  const names = formatNames(group.map(({ namespace, name }) => safeText(`${namespace}/${name}`)));
  return {
    code: 'workloads-blocked',
    severity: 'warning',
    subject: names,
    title: `the API server rejects the pods of ${formatCount(group.length, 'workload')}`,
    why: 'these workloads cannot start, scale up or replace a pod, all for one cause',
    evidence: [
      quoteLine({ message: findReason(group[0]) }),
      `${names} lack ${formatCount(countMissing(group), 'pod')}`,
    ],
    next: 'correct whatever rejects the pods, or make the pods comply. The controller tries again within 17 minutes',
    commands: [showObjects('deployments', { isEverywhere: true, onlyUnhealthy: true })],
  };
}
