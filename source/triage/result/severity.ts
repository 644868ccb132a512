/** `unknown` means that the rule could not be judged, and `evidence` says why. It never counts as ok. */
export type Severity = 'critical' | 'warning' | 'unknown' | 'ok';

/** Worst first. */
export const severityOrder: readonly Severity[] = ['critical', 'warning', 'unknown', 'ok'];

export const isProblem = (severity: Severity): boolean => severity === 'critical' || severity === 'warning';

export const worseSeverity = (one: Severity, other: Severity): Severity =>
  severityOrder.indexOf(one) <= severityOrder.indexOf(other) ? one : other;

interface Rated {
  readonly rule: string;
  readonly code?: string;
  readonly severity: Severity;
  readonly ignored?: boolean | undefined;
}

/** Findings of one severity keep their order. */
export function sortWorstFirst<T extends Rated>(findings: readonly T[]): readonly T[] {
  return findings.toSorted((a, b) => severityOrder.indexOf(a.severity) - severityOrder.indexOf(b.severity));
}

/**
 * etcd is healthy only if its quorum, leader and alarms could be judged, and Kubernetes only if an API server runs and
 * its controllers have started. Each is a rule id or a code.
 */
export const essentialRules = {
  etcd: ['quorum', 'leader', 'alarms'],
  kubernetes: ['api-server', 'controller-starting'],
} as const;

export const isEssential = ({ rule, code = '' }: Rated, essential: readonly string[]): boolean =>
  essential.includes(rule) || essential.includes(code);

/**
 * Returns the worst severity of findings that are sorted worst first. It is `unknown` when nothing is wrong but
 * an `essential` rule could not be judged. Other unknown findings do not count.
 */
export function findWorstSeverity(findings: readonly Rated[], essential: readonly string[]): Severity {
  const worst = findings.find(({ severity }) => severity !== 'unknown')?.severity ?? 'unknown';
  const isIncomplete = findings.some(
    (finding) => finding.severity === 'unknown' && isEssential(finding, essential),
  );
  return worst === 'ok' && isIncomplete ? 'unknown' : worst;
}

/** The number of findings of each severity. */
export type FindingCounts = Readonly<Record<Severity | 'ignored', number>>;

export function countFindings(findings: readonly Pick<Rated, 'severity' | 'ignored'>[]): FindingCounts {
  const countSeverity = (severity: Severity) =>
    findings.filter((finding) => finding.severity === severity).length;
  return {
    critical: countSeverity('critical'),
    warning: countSeverity('warning'),
    unknown: countSeverity('unknown'),
    ok: countSeverity('ok'),
    ignored: findings.filter(({ ignored }) => ignored).length,
  };
}

export function worstSeverity(findings: readonly Rated[]): Severity {
  return findWorstSeverity(findings, essentialRules.etcd);
}

/** The exit codes of `triage` and `kube triage`, which follow the convention of Nagios plugins. */
export const exitCodes = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

export type TriageExitCode = (typeof exitCodes)[Severity];

export function worstKubernetesSeverity(findings: readonly Rated[]): Severity {
  return findWorstSeverity(findings, essentialRules.kubernetes);
}
