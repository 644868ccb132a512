import { addHostReport } from '../../triage/collect/host-report.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { describeMissingMembers } from '../../triage/etcd/responding-members.js';
import { confirmationFor } from '../plans/confirmation.js';
import type { RequestStep } from '../plans/plan.js';
import { type MaintenancePlan, type PlanCheck, type PlanResult, refusePlan } from '../plans/plan.js';
import { collectPlanEvidence, type PlanningPorts } from './prepare-plan.js';

/** A change of one step. All text is safe for a terminal. */
export interface RequestDraft
  extends Pick<MaintenancePlan, 'title' | 'happens' | 'undo'>,
    Pick<RequestStep, 'action' | 'perform'> {
  readonly check: (evidence: ClusterEvidence) => readonly PlanCheck[];
}

/** Probes the cluster, and completes the draft to a plan. */
export async function prepareRequest(
  ports: PlanningPorts,
  { action, check, perform, ...texts }: RequestDraft,
  contextName: string,
): Promise<PlanResult> {
  const evidence = await addHostReport(await collectPlanEvidence(ports), undefined, ports.readHost);
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  return {
    kind: 'plan',
    plan: {
      ...texts,
      action,
      sameAs: [],
      checks: check(evidence),
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      steps: [{ kind: 'request', action, check, perform }],
    },
  };
}
