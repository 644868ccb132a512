import { describeGaps, type Gap } from '../../host/probe-budget.js';
import { isCritical, type Link } from '../result/chain.js';
import { isUpgradeUnderWay, listConsequences } from '../result/consequences.js';
import type { Diagnosis, Judgement } from '../result/diagnosis.js';
import type { Finding } from '../result/finding.js';
import { essentialRules, isEssential, isProblem, sortWorstFirst } from '../result/severity.js';
import { hasTrait, isProvenCause } from '../result/traits.js';
import { unchecked } from './link.js';

const essential = [...essentialRules.etcd, ...essentialRules.kubernetes];

/**
 * Within one severity, etcd's findings come first. A kubelet that seems to fail, for example, may only be talking to the
 * other side of a split brain.
 */
export function joinJudgements(
  etcd: Judgement | undefined,
  kubernetes: Judgement | undefined,
  gaps: readonly Gap[] = [],
): Diagnosis {
  const all = rankFindings([...(etcd?.findings ?? []), ...(kubernetes?.findings ?? [])]);
  const worst = all.filter(({ severity }) => isProblem(severity) && severity === all[0]?.severity);
  const faults = worst.filter((each) => !isUpgradeUnderWay(each) && !each.followsUpgrade);
  const broken = faults.find(
    (each) =>
      each.link !== undefined || each.explainsSlowness || faults.some((other) => isProvenCause(each, other)),
  );
  const headline =
    // An upgrade must not hide an outage that it does not cause.
    (broken?.severity === 'critical' ? broken : worst.find(isUpgradeUnderWay)) ??
    broken ??
    worst[0] ??
    all.find((each) => each.severity === 'unknown' && isEssential(each, essential)) ??
    kubernetes?.findings.find(({ rule }) => rule === 'reading' && kubernetes.chain.length === 0);
  const findings = headline === undefined ? all : [headline, ...all.filter((each) => each !== headline)];
  const chain = [...(etcd?.chain ?? []), ...(kubernetes?.chain ?? [])].map((link) =>
    completeLink(link, findings, gaps),
  );
  return { findings, chain, headline, consequences: listConsequences(headline, findings) };
}

/**
 * Updates a link with the findings about both etcd and Kubernetes, because either can break any link. A gap makes a
 * proven link unchecked, because the unfinished probe may have missed a fault.
 */
function completeLink(link: Link, findings: readonly Finding[], gaps: readonly Gap[]): Link {
  const fault = findings.find((each) => each.link === link.id);
  if (fault !== undefined && !isCritical(link)) {
    return { ...link, state: 'broken', detail: fault.title, finding: fault };
  }
  const unread = gaps.filter(({ isFailedRead }) => isFailedRead);
  // These two links are judged from this host's files. Both must show the failed read, because `kube triage` has no
  // host link.
  const needsFiles = link.id === 'host' || link.id === 'api-server';
  if (unread.length > 0 && needsFiles && (link.state === 'proven' || link.state === 'unchecked')) {
    return { id: link.id, label: link.label, ...unchecked(describeGaps(unread)) };
  }
  const gap = link.state === 'proven' ? gaps.find(({ hides }) => hides === link.id) : undefined;
  return gap === undefined ? link : { ...link, ...unchecked(describeGaps([gap])) };
}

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
function rankFindings(findings: readonly Finding[]): readonly Finding[] {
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
