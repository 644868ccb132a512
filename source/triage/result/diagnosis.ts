import type { Observations } from '../evidence/observations.js';
import type { Chain, Link } from './chain.js';
import type { Finding } from './finding.js';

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

export const noDiagnosis: Diagnosis = { findings: [], chain: [], headline: undefined, consequences: [] };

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
  /** The findings to which `observations.changes` has added something. */
  readonly explained?: readonly Finding[];
}
