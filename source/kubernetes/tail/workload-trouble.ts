/** Says why a workload lacks pods, and what its trouble holds up. */

import { hourMs } from '../../base/text/quantities.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import type { PodFacts } from './pod-facts.js';
import { isOverdue, recentMs, type Trouble } from './pod-trouble.js';
import type { TailModel } from './tail-model.js';
import type { WorkloadFacts } from './workload-facts.js';

/**
 * @param cronJob the owner of a Job
 * @param pods the number of pods that have not ended
 */
export function findWorkloadTrouble(
  facts: WorkloadFacts,
  cronJob: WorkloadFacts | undefined,
  pods: number,
  model: TailModel,
  nowMs: number,
): Trouble | undefined {
  const { failure, isFinished, replicas, kind, unobservedMs } = facts;
  if (failure !== undefined) {
    const { atMs = 0 } = failure;
    const isPast = isFinished && (nowMs - atMs > hourMs || (cronJob?.succeededMs ?? 0) > atMs);
    return { severity: isPast ? 'past' : 'critical', cause: failure.reason, detail: failure.message };
  }
  // Only Deployments and ReplicaSets have a condition for pods that cannot be created.
  const lacksPods = !model.isPartial && !isFinished && pods < (kind === 'Job' ? 1 : replicas.desired);
  const [event] = lacksPods ? model.findEvents(kind, facts) : [];
  if (event !== undefined && nowMs - event.atMs < 2 * recentMs) {
    return { severity: 'critical', cause: event.reason, detail: event.message };
  }
  return isOverdue(unobservedMs, nowMs)
    ? {
        severity: 'warning',
        cause: 'change not observed by its controller',
        detail: `The controller manager may be down; ${renderForCaller(onExamined('kube', 'triage'))} checks it.`,
      }
    : undefined;
}

/** For a Job that is in trouble. */
export function findSkippedRuns(job: WorkloadFacts, cronJob: WorkloadFacts | undefined): Trouble | undefined {
  return !job.isFinished && cronJob?.awaitedJobs.includes(job.name) === true
    ? {
        severity: 'warning',
        cause: 'later runs are skipped until this Job ends',
        detail: `CronJob ${cronJob.name} has concurrencyPolicy Forbid.`,
      }
    : undefined;
}

/**
 * An ordered StatefulSet replaces no pod while one is not ready. Kubernetes' documentation ("Forced rollback") advises
 * a deletion only for the pods of a template that was tried and then reverted.
 * @param pod an outdated pod that is in trouble and not ready
 */
export function findStuckUpdate(
  { ordered, hold, unobservedMs }: WorkloadFacts,
  pod: PodFacts | undefined,
  isRollback: boolean,
): Trouble | undefined {
  if (pod === undefined || ordered === undefined || hold !== undefined || unobservedMs !== undefined) {
    return undefined;
  }
  return isRollback && pod.templateHash !== ordered.currentRevision
    ? {
        severity: 'warning',
        cause: `rollback waits until the old pod ${pod.name} is deleted`,
        detail:
          'A StatefulSet does not replace a pod that is not ready. Once deleted, it gets the present template.',
      }
    : {
        severity: 'warning',
        cause: `rollout waits for the old pod ${pod.name}`,
        detail: 'A StatefulSet replaces no pod while one is not ready.',
      };
}
