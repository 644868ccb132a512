import { safeText } from '../../base/text/safe-text.js';
import { listRecoverySave } from '../../messages/recovery-snapshot.js';
import { onExamined } from '../../messages/typed-command.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import type { ObservePorts } from '../../triage/probe.js';
import { confirmationFor } from '../plans/confirmation.js';
import { type PlanResult, refuseFile, refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { describeSnapshot, planSnapshot } from '../plans/snapshot-first.js';
import { chooseSnapshotSource } from '../plans/snapshot-source.js';
import { chooseSnapshot, collectPlanEvidence } from './prepare-plan.js';

/** Plans to save a snapshot in a new file. Like `snapshot save`, the plan needs no quorum. */
export async function prepareSnapshot(
  ports: ObservePorts,
  path: string,
  contextName: string,
): Promise<PlanResult> {
  const evidence = await collectPlanEvidence(ports);
  const source = chooseSnapshotSource(evidence);
  if (source.kind === 'none' || evidence.clusterId === undefined) {
    return refusePlan(source.kind === 'none' ? source.reason : describeMissingMembers(evidence));
  }
  const snapshot = await chooseSnapshot(ports, path);
  if (snapshot.kind !== 'save') {
    return snapshot.kind === 'refused' ? snapshot : refuseFile(`${safeText(path)} exists already`);
  }
  const words = source.doubt === undefined ? ['snapshot', 'save', path] : listRecoverySave(path);
  const steps = planSnapshot(evidence, snapshot);
  return {
    kind: 'plan',
    plan: {
      action: 'snapshot',
      title: 'Save a snapshot',
      happens: describeSnapshot(snapshot, steps),
      sameAs: [{ ...onExamined(...words), endpoints: [source.endpoint] }],
      checks: source.doubt === undefined ? [] : [cautionCheck(source.doubt)],
      undo: 'Not needed: a snapshot does not change the cluster.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps,
    },
  };
}
