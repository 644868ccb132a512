import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import type { ObservePorts } from '../../triage/probe.js';
import { confirmationFor } from '../plans/confirmation.js';
import {
  type MaintenancePlan,
  type PlanCheck,
  type PlanResult,
  type RequestStep,
  refusePlan,
} from '../plans/plan.js';
import { collectHostEvidence } from './prepare-plan.js';

/** A change of one step. */
export interface RequestDraft
  extends Pick<MaintenancePlan, 'title' | 'happens' | 'undo'>,
    Pick<RequestStep, 'action' | 'effects' | 'perform'> {
  readonly checks?: readonly PlanCheck[];
}

/** Probes the cluster, and completes the draft to a plan. */
export async function prepareRequest(
  ports: ObservePorts,
  { action, checks = [], effects, perform, ...texts }: RequestDraft,
  contextName: string,
): Promise<PlanResult> {
  const evidence = await collectHostEvidence(ports);
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  return {
    kind: 'plan',
    plan: {
      ...texts,
      action,
      sameAs: [],
      checks,
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: [{ kind: 'request', action, effects, perform }],
    },
  };
}
