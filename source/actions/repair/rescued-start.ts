import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { listStepEffects } from '../../etcd/distributions/steps/remedy-step.js';
import { findDownMember } from '../../triage/etcd/down-member.js';
import { findValue } from '../../triage/etcd/probe-result.js';
import { readClusterBeforeRescue } from '../../triage/host-probes/data-directories/kept-data.js';
import { addMember, listConfigured } from '../../triage/host-probes/membership/merge-members.js';
import type { PlanCheck } from '../plans/plan.js';
import { failCheck } from '../plans/plan-checks.js';
import { describeOtherQuorum, findQuorumAmong } from '../rescue/other-quorum.js';
import type { RemedyContext } from './remedy.js';
import type { Repair } from './repair-plan.js';
import { replacesData } from './resume.js';

/**
 * Refuses to start a rescued member that is a quorum by itself while its former members run another cluster. Triage
 * misses that cluster if its client URL must not get the password.
 */
export async function checkRescuedStart(
  { journal, steps }: Repair,
  { etcd: evidence, host, environment }: RemedyContext,
  signal: AbortSignal,
): Promise<readonly PlanCheck[]> {
  const etcd = findDownMember(evidence)?.etcd;
  const stored = findValue(evidence.host?.stored);
  const [own, ...others] = stored?.members.filter(({ isLearner }) => !isLearner) ?? [];
  const isRescuedAlone = findRescuedRevision(stored?.clusterId) !== undefined && others.length === 0;
  // A repair that replaces the data has its own checks, also when it is resumed.
  const startsOnData =
    steps.flatMap(listStepEffects).some(({ kind }) => kind === 'starts-member') &&
    !journal.remedy.steps.some(replacesData);
  if (etcd === undefined || own === undefined || !isRescuedAlone || !startsOnData) {
    return [];
  }
  // The members of a restored backup are left out, because the backup may be of another cluster that still runs.
  const replaced = (await readClusterBeforeRescue(host, etcd))?.members ?? [];
  const former = listConfigured(etcd).reduce(addMember, replaced);
  const rival = await findQuorumAmong(
    former,
    { etcd, stored, peerUrls: own.peerUrls },
    { environment, signal },
  );
  return rival === undefined ? [] : [failCheck(describeOtherQuorum(rival))];
}
