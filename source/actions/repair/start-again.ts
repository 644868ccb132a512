/** Decides what a repair starts again if it fails before it has replaced any data. */

import { supervisorOf } from '../../etcd/distributions/registry.js';
import { formatUnits, listStoppedUnits, startUnits } from '../../etcd/distributions/steps/units.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findDownMember, hasCompetingCluster } from '../../triage/evidence/host/down-member.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import { hasRivalQuorum } from '../../triage/evidence/split-brain/rival-quorum.js';
import type { Journal, Programs } from './journal.js';
import { canStart } from './remedies/services.js';
import type { RemedyStep } from './remedy.js';
import { isEtcdLeftStopped } from './resume.js';

export const listBegunSteps = ({ remedy, step }: Journal): readonly RemedyStep[] =>
  remedy.steps.slice(0, step + 1);

/** Lists the programs that ran before the repair, and that its steps have stopped without starting them again. */
export const findStoppedPrograms = (journal: Journal): Programs | undefined =>
  filterStopped(journal, journal.ranBefore);

/** Returns a clause that follows "because", if a program may have been stopped on purpose before the repair. */
export function explainUnknownPrograms(journal: Journal): string | undefined {
  const unknown = filterStopped(journal, journal.ranBefore?.unknown);
  return (
    unknown &&
    `it is unknown whether ${formatUnits([...(unknown.hasEtcd ? ['etcd'] : []), ...unknown.units])} ran before the repair`
  );
}

function filterStopped(journal: Journal, programs: Programs | undefined): Programs | undefined {
  const { remedy, step } = journal;
  if (programs === undefined || remedy.steps.slice(0, step).some(({ etcd }) => etcd === 'starts')) {
    return undefined;
  }
  const hasEtcd = programs.hasEtcd && isEtcdLeftStopped(journal);
  const units = listStoppedUnits(listBegunSteps(journal)).filter((unit) => programs.units.includes(unit));
  return hasEtcd || units.length > 0 ? { hasEtcd, units } : undefined;
}

/** @param planned the evidence of the plan, which knows where the manifest was before the repair */
export function listStartSteps(
  { hasEtcd, units }: Programs,
  planned: ClusterEvidence,
): readonly RemedyStep[] {
  const etcd = hasEtcd ? supervisorOf(findHostEtcd(planned)).start({ kind: 'etcd-runs' }) : [];
  return [...etcd, ...startUnits(units)];
}

export const anotherClusterRuns = 'another cluster runs, and there must never be two';

/** Returns a clause that follows "because", if the programs must stay stopped. */
export function explainNoStart(
  journal: Journal,
  { hasEtcd }: Programs,
  evidence: ClusterEvidence,
): string | undefined {
  if (listBegunSteps(journal).some(({ etcd, changes = [] }) => etcd !== 'stops' && changes.length > 0)) {
    return 'the repair has already changed files of this host';
  }
  // The unit of an API server may want etcd, and so start it.
  if (hasRivalQuorum(evidence) || hasCompetingCluster(evidence) || evidence.split?.rivals.length) {
    return anotherClusterRuns;
  }
  const down = hasEtcd ? findDownMember(evidence) : undefined;
  return down === undefined || canStart(evidence, down)
    ? undefined
    : 'triage finds that etcd may not start safely on its data';
}
