import { cacheLast } from '../../../base/cache-last.js';
import { sumOf } from '../../../base/collections.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../cluster/measured-members.js';
import { listStatuses } from '../cluster/responding-members.js';
import { type CallSample, countRefusals, isHarmful, isSameKind, type Refusal } from './count.js';

/** One burst of refusals can fall into two steps. */
const stepCount = 3;
/** The least durations of a step. Short steps find a busy client early, and long steps find a client that retries rarely. */
const stepSeconds = [11, 5.5, 1.8];

/** Finds the refusals that occurred in each of the last three steps, the most frequent first. */
export const findLastingRefusals = cacheLast((evidence: ClusterEvidence): readonly Refusal[] => {
  const measured = findMeasuredMembers(evidence);
  const found = stepSeconds.flatMap((seconds) => {
    const byMember = measured.map((member) => takeSteps(member, seconds, stepCount));
    const steps = Array.from({ length: stepCount }, (_, at) =>
      countRefusals(byMember.flatMap((own) => own[at] ?? [])),
    );
    return countRefusals(byMember.flat(2)).filter((refusal) =>
      steps.every((step) => step.some((each) => isSameKind(each, refusal) && each.unexplained > 0)),
    );
  });
  return found
    .filter((refusal) => found.find((each) => isSameKind(each, refusal)) === refusal)
    .toSorted((one, other) => other.refused / other.seconds - one.refused / one.seconds);
});

/** True if refusals are a warning, or become a warning if they last. */
export const showsRefusals = (evidence: ClusterEvidence): boolean =>
  findLastingRefusals(evidence).some(isHarmful) ||
  countRefusals(findMeasuredMembers(evidence).flatMap((member) => takeSteps(member, 0, 1).flat())).some(
    isHarmful,
  );

/** Divides a member's newest samples into steps. Returns none if too few samples follow its last gap. */
function takeSteps(
  { member, name }: MeasuredMember,
  secondsMin: number,
  count: number,
): readonly (readonly CallSample[])[] {
  const steps: CallSample[][] = [];
  let step: CallSample[] = [];
  for (const { figures } of member.loadSamples?.toReversed() ?? []) {
    if (figures === undefined || steps.length === count) {
      break;
    }
    step.push({ member: name, seconds: figures.seconds, calls: figures.calls, scale: figures.seconds });
    if (sumOf(step, ({ seconds }) => seconds) >= secondsMin) {
      steps.push(step);
      step = [];
    }
  }
  return steps.length === count ? steps : [];
}

/** True if another rule reports why the cluster refuses requests. */
export const hasOutage = (evidence: ClusterEvidence): boolean =>
  (!evidence.quorumRead.known && evidence.quorumRead.why.reason !== 'not-permitted') ||
  listStatuses(evidence).some(({ leader, alarms }) => leader === undefined || alarms.length > 0);
