/** The guide for members that are pods. `rescue` and `rejoin` cannot reach their volumes. */

import type { StatefulSet } from '../../etcd/distributions/installation.js';
import { listParts } from '../../messages/message.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import {
  findReplaceable,
  inspectPods,
  isForHost,
  keepVolumes,
  listReplacementSteps,
  listStepsWithoutQuorum,
  notCovered,
  type PodStep,
} from '../../triage/etcd/pods/advice.js';
import { memberLabel } from '../../triage/etcd/responding-members.js';
import { startSentence } from '../../triage/finding.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';

const toProcedure = (title: string, steps: readonly PodStep[]): RecoveryProcedure => ({
  title,
  steps: steps.map(({ next, commands }) => ({ text: startSentence(next), lines: commands })),
});

/** Keeps what the guide for hosts has found, and replaces its steps. */
export function adaptToPods(
  { restore: _restore, ...guide }: RecoveryGuide,
  evidence: ClusterEvidence,
  set: StatefulSet,
): RecoveryGuide {
  if (guide.quorum !== 'held') {
    const steps = listStepsWithoutQuorum(evidence, set);
    return {
      ...guide,
      first: [`${startSentence(keepVolumes)}.`],
      ways: [toProcedure('See what is left', steps)],
    };
  }
  if (guide.ways.length > 0 || guide.hasLostData || guide.first.flatMap(listParts).some(isForHost)) {
    return { ...guide, first: [`Delete no volume or claim. ${notCovered}.`], ways: [] };
  }
  const lost = findReplaceable(evidence);
  if (lost === undefined) {
    return guide;
  }
  const steps = [inspectPods(set, [lost]), ...listReplacementSteps(evidence, lost)];
  const name = memberLabel(lost);
  return {
    ...guide,
    title: `${name} is down, but the other pods have a quorum`,
    ways: [toProcedure(`Bring back ${name}`, steps)],
  };
}
