/** Joins the findings about etcd and Kubernetes. Every command and the inspector show the result. */

import { describeGaps, type Gap } from '../../host/probe-budget.js';
import type { Observations } from '../evidence/observations.js';
import { type Chain, isCritical, type Link, unchecked } from './chain.js';
import { isUpgradeUnderWay, listConsequences } from './consequences.js';
import type { Finding } from './finding.js';
import { rankFindings } from './ranking.js';
import { essentialRules, isEssential, isProblem } from './severity.js';
import { isProvenCause } from './traits.js';

/** The findings about etcd or about Kubernetes, worst first, and its links. */
export interface Judgement {
  readonly findings: readonly Finding[];
  readonly chain: Chain;
}

export interface Diagnosis extends Judgement {
  /** The worst problem at the earliest link. Without a problem, an essential check that could not run. */
  readonly headline: Finding | undefined;
  readonly consequences: readonly Finding[];
}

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

/** Replaces findings by more detailed findings with the same code, severity and link. */
export function replaceFindings<T extends Judgement & Partial<Diagnosis>>(
  judgement: T,
  replace: (finding: Finding) => Finding,
): T {
  const { findings, chain, headline, consequences } = judgement;
  const replaceIn = (link: Link): Link => {
    const finding = link.state === 'broken' && link.finding && replace(link.finding);
    return finding ? { ...link, finding, detail: finding.title } : link;
  };
  return {
    ...judgement,
    findings: findings.map(replace),
    chain: chain.map(replaceIn),
    ...(consequences && { headline: headline && replace(headline), consequences: consequences.map(replace) }),
  };
}

/** A diagnosis, with the observations and the two judgements from which it was made. */
export interface Examined extends Diagnosis {
  readonly observations: Observations;
  readonly ofEtcd: Judgement;
  /** Undefined if there is no Kubernetes, or nobody has asked for it. */
  readonly ofKubernetes: Judgement | undefined;
}
