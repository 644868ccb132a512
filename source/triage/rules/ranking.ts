import type { Finding } from '../result/finding.js';
import { isProblem, sortWorstFirst } from '../result/severity.js';
import { hasTrait, isProvenCause } from '../result/traits.js';

const causes = (cause: Finding, finding: Finding): boolean =>
  isProblem(cause.severity) &&
  isProblem(finding.severity) &&
  !finding.followsUpgrade &&
  isProvenCause(cause, finding);

const outweighs = (failure: Finding, finding: Finding): boolean =>
  hasTrait(finding, 'statistic') && failure.link !== undefined && failure.severity === finding.severity;

/**
 * Sorts worst first, a cause above its consequences, and a present failure above a statistic. Other findings keep their
 * order. The cause of an outage becomes critical, so that the first line does not understate the outage.
 */
export function rankFindings(findings: readonly Finding[]): readonly Finding[] {
  const outages = findings.filter(({ severity }) => severity === 'critical');
  const sorted = sortWorstFirst(findings).map((each): Finding => {
    const isRaised = each.severity === 'warning' && outages.some((outage) => causes(each, outage));
    return isRaised ? { ...each, severity: 'critical' } : each;
  });
  const [seen, ranked] = [new Set<Finding>(), [] as Finding[]];
  const place = (finding: Finding): void => {
    if (!seen.has(finding)) {
      seen.add(finding);
      sorted.filter((each) => causes(each, finding) || outweighs(each, finding)).forEach(place);
      ranked.push(finding);
    }
  };
  sorted.forEach(place);
  return ranked;
}
