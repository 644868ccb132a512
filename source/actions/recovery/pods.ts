/** The guide for members that are pods. `rescue` and `rejoin` cannot reach their volumes. */

import type { StatefulSet } from '../../etcd/distributions/installation.js';
import { listParts } from '../../messages/message.js';
import {
  isForHost,
  keepVolumes,
  listAbsentPodSteps,
  listStepsWithoutQuorum,
  notCovered,
} from '../../triage/advise.js';
import { listAbsentPods } from '../../triage/evidence/cluster/absent-pods.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { namesOf } from '../../triage/evidence/cluster/responding-members.js';
import { type Step, startSentence } from '../../triage/result/finding.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';

const toProcedure = (title: string, steps: readonly Step[]): RecoveryProcedure => ({
  title,
  steps: steps.map(({ text, commands }) => ({ text: startSentence(text), lines: commands })),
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
  const absent = listAbsentPods(evidence);
  const title = `Bring back ${namesOf(absent)}`;
  return absent.length === 0
    ? guide
    : { ...guide, ways: [toProcedure(title, listAbsentPodSteps(evidence, set, absent))] };
}
