import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findVoters, memberLabel } from '../../evidence/cluster/responding-members.js';
import { type Finding, isAbout, isRemark, wholeCluster } from '../../result/finding.js';
import { isProblem } from '../../result/severity.js';
import { hasTrait } from '../../result/traits.js';

/** A member that does not serve for no known reason may be stalled too. */
const isFailure = (finding: Finding): boolean =>
  hasTrait(finding, 'follows-stall') || finding.code === 'start-failure-unknown';

/** A few slow writes and short waits for a CPU are common, and must not hide a finding that names the cause. */
const isMinor = (finding: Finding): boolean =>
  (finding.code === 'slow-disk' || finding.code === 'cpu-shortage') &&
  isRemark(finding) &&
  !finding.explainsSlowness;

/**
 * Links the symptoms of slowness to their measured causes. A symptom loses its own advice, which is only a guess, and
 * refers to its cause. The cause is listed first. It is at least a warning if the symptom is a problem, because the
 * symptom proves the harm.
 */
export function explainSymptoms<F extends Finding>(
  evidence: ClusterEvidence,
  findings: readonly F[],
): readonly F[] {
  const causes = findings.filter(({ explainsSlowness }) => explainsSlowness);
  const causeOf = new Map(findings.map((finding) => [finding, findCause(evidence, finding, causes)]));
  const findRoot = (finding: F): F => {
    const cause = causeOf.get(finding);
    return cause === undefined ? finding : findRoot(cause);
  };
  const listHarms = (cause: F): readonly F[] =>
    cause.severity === 'ok'
      ? findings.filter((each) => isProblem(each.severity) && findRoot(each) === cause)
      : [];
  const rewrite = (finding: F): F => {
    const [root, harms] = [findRoot(finding), listHarms(finding)];
    if (root !== finding && root.code === 'defragmenting') {
      return { ...finding, next: root.next, commands: [] };
    }
    if (root !== finding) {
      const caution = isFailure(finding) ? '. A restart does not help' : '';
      return { ...finding, next: `fix the likely cause first: ${root.title}${caution}`, commands: [] };
    }
    return harms.length === 0 ? finding : { ...finding, severity: 'warning', raisedBy: harms };
  };
  const ordered = findings
    .filter((finding) => !isSuperseded(finding, causeOf.get(finding)))
    // A remark that becomes a warning is only as urgent as its symptom, so it takes the symptom's place.
    .filter((finding) => listHarms(finding).length === 0)
    .toSorted((one, other) => Number(isMinor(one)) - Number(isMinor(other)));
  return [...new Set(ordered.flatMap((finding) => [findRoot(finding), finding]))].map(rewrite);
}

/** True for a guess or an open question that a measured cause has settled. */
const isSuperseded = ({ code, severity }: Finding, cause: Finding | undefined): boolean =>
  cause !== undefined &&
  !isProblem(severity) &&
  (code === 'slow-peer-network' || code === 'start-failure-unknown');

/** Returns the first cause of a symptom, if each of its members has a cause. */
function findCause<F extends Finding>(
  evidence: ClusterEvidence,
  symptom: F,
  all: readonly F[],
): F | undefined {
  const { code, subject, members = [subject] } = symptom;
  const causes = all.filter(
    (cause) =>
      // A symptom that names its own cause keeps its advice.
      (hasTrait(symptom, 'follows-slowness') && !symptom.explainsSlowness) ||
      (hasTrait(symptom, 'follows-shortage') && canInflate(cause, symptom)) ||
      (isFailure(symptom) && (cause.severity === 'critical' || cause.code === 'defragmenting')),
  );
  const silent = () => findVoters(evidence).filter(({ status }) => !status.known);
  const names = subject === wholeCluster ? silent().map(memberLabel) : members;
  const found = names.map((name) => causes.find((cause) => isAbout(cause, name)));
  // A cause at either end of a connection is enough to delay a round trip.
  if (code === 'slow-peer-network') {
    return found.find((cause) => cause !== undefined);
  }
  return found.includes(undefined) ? undefined : (found[0] ?? causes[0]);
}

/**
 * A shortage of CPU time or memory inflates the delays that a member measures. Only a critical shortage explains a
 * critical delay.
 */
const canInflate = (cause: Finding, symptom: Finding): boolean =>
  hasTrait(cause, 'about-shortage') && (symptom.severity !== 'critical' || cause.severity === 'critical');
