import { formatCount } from '../../base/text/quantities.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { formatFacts } from '../evidence/facts.js';
import { findHostEtcd, findLocal } from '../evidence/host/own-member.js';
import type { Title } from '../evidence/title.js';
import type { Diagnosis } from './diagnosis.js';
import type { Finding } from './finding.js';
import type { JudgedKubernetes, KubernetesCheck } from './kubernetes-check.js';
import { essentialRules, findWorstSeverity, isEssential, type Severity } from './severity.js';
import { findNewFault, isControlPlaneProven, isEtcdProven } from './verdict.js';

/** The verdict about etcd, Kubernetes or backups in a few words. */
export interface SubjectVerdict {
  readonly severity: Severity;
  /** One or two words: `healthy`, `2 warnings`, `critical`, `checking`, `unknown`. */
  readonly word: string;
  /** The title of the worst finding, or the reason why the verdict is unknown. Otherwise the same as `word`. */
  readonly text: string;
  /** The title of the worst finding for the inspector's top line. */
  readonly shortTitle?: Title;
  /** The number of other findings that are as severe as the finding in `text`. */
  readonly others: number;
  /** Set while the first results are awaited. */
  readonly isChecking?: true;
}

export const summarizeEtcd = (findings: readonly Finding[]): SubjectVerdict =>
  summarizeFindings(findings, essentialRules.etcd);

/** Returns the verdict that the inspector shows instead of "healthy". Undefined if every link of etcd is proven. */
export function summarizeUnproven(
  diagnosis: Diagnosis,
  evidence: ClusterEvidence | undefined,
): SubjectVerdict | undefined {
  if (evidence === undefined || isEtcdProven(diagnosis)) {
    return undefined;
  }
  // The checks of this host run in the background, and only a later probe brings their results.
  const isWaiting = findHostEtcd(evidence) !== undefined && findLocal(evidence)?.checks === undefined;
  return isWaiting ? checking : partlyChecked;
}

/** The verdict is about the control plane. If it is healthy but a node or workload is not, the label must say so. */
export const hasUnhealthyObjects = (check: KubernetesCheck): boolean =>
  check.kind === 'judged' && [check.nodes, check.pods, check.workloads].some((each) => each?.unhealthy);

const createUnknown = (word: string, text = word): SubjectVerdict => ({
  severity: 'unknown',
  word,
  text,
  others: 0,
});

/**
 * @param findings worst first
 * @param consequences count only if the subject has no problem of its own that is as severe
 */
function summarizeFindings(
  findings: readonly Finding[],
  essential: readonly string[],
  consequences: readonly Finding[] = [],
): SubjectVerdict {
  const severity = findWorstSeverity(findings, essential);
  const severe = findings.filter((finding) => finding.severity === severity);
  const causes = severe.filter((finding) => !consequences.includes(finding));
  const alike = causes.length > 0 ? causes : severe.slice(0, 1);
  const worst = severity === 'unknown' ? alike.find((finding) => isEssential(finding, essential)) : alike[0];
  if (worst === undefined) {
    return findings.length === 0 ? checking : createUnknown('unknown');
  }
  if (severity === 'unknown') {
    return createUnknown('unknown', `unknown: ${formatFacts(worst.evidence) || worst.title}`);
  }
  if (severity === 'ok') {
    const ignored = findings.filter((finding) => finding.ignored).length;
    return {
      severity,
      word: 'healthy',
      text: ignored > 0 ? `healthy, ${ignored} ignored` : 'healthy',
      others: 0,
    };
  }
  const word = severity === 'warning' ? formatCount(alike.length, 'warning') : severity;
  return {
    severity,
    word,
    text: worst.title,
    shortTitle: worst.shortTitle ?? worst,
    others: alike.length - 1,
  };
}

export const isAboutBackups = ({ rule }: Finding): boolean => rule === 'backups' || rule === 'backup-store';

/** Backups may be kept where this host does not see them, so finding no backup is not a warning. */
export function summarizeBackups(findings: readonly Finding[]): SubjectVerdict {
  const own = findings.filter(isAboutBackups);
  if (own.length === 0) {
    return findings.length === 0 ? checking : createUnknown('none known');
  }
  const verdict = summarizeFindings(own, [
    own.some(({ rule }) => rule === 'backups') ? 'backups' : 'backup-store',
  ]);
  const { title: text = '', ignored } = own.find(({ severity }) => severity === 'ok') ?? {};
  return verdict.severity === 'ok' ? { ...verdict, word: ignored ? 'ignored' : 'recent', text } : verdict;
}

/** Undefined if there is no Kubernetes, or none was found so far. */
export function summarizeKubernetes(
  check: KubernetesCheck,
  diagnosis: Diagnosis,
): SubjectVerdict | undefined {
  switch (check.kind) {
    case 'searching':
    case 'absent':
      return undefined;
    case 'reading':
      return checking;
    case 'failed':
      return check.isFound ? createUnknown('unknown', `unknown: ${check.message}`) : undefined;
    case 'judged':
      return summarizeJudged(check, diagnosis);
  }
}

const checking: SubjectVerdict = { ...createUnknown('checking'), isChecking: true };
export const partlyChecked = createUnknown('partly checked');
export const newFault = createUnknown('new fault');

function summarizeJudged(check: JudgedKubernetes, { chain, consequences }: Diagnosis): SubjectVerdict {
  const { findings, isReading } = check;
  const verdict = summarizeFindings(findings, essentialRules.kubernetes, consequences);
  if (verdict.severity === 'ok' && findNewFault(findings) !== undefined) {
    return newFault;
  }
  if (verdict.severity !== 'ok' || isControlPlaneProven({ findings, chain })) {
    return verdict;
  }
  return isReading ? checking : partlyChecked;
}
