/** `unknown` means that the rule could not be judged, and `evidence` says why. It never counts as ok. */
export type Severity = 'critical' | 'warning' | 'unknown' | 'ok';

/** Worst first. */
export const severityOrder: readonly Severity[] = ['critical', 'warning', 'unknown', 'ok'];

export const isProblem = (severity: Severity): boolean => severity === 'critical' || severity === 'warning';

export const worseSeverity = (one: Severity, other: Severity): Severity =>
  severityOrder.indexOf(one) <= severityOrder.indexOf(other) ? one : other;

interface Rated<Rule> {
  readonly rule: Rule;
  readonly severity: Severity;
}

/** Findings of one severity keep their order. */
export function sortWorstFirst<T extends Rated<string>>(findings: readonly T[]): readonly T[] {
  return findings.toSorted((a, b) => severityOrder.indexOf(a.severity) - severityOrder.indexOf(b.severity));
}

/** etcd is healthy only if its quorum, leader and alarms could be judged, and Kubernetes only if an API server runs. */
export const essentialRules = { etcd: ['quorum', 'leader', 'alarms'], kubernetes: ['api-server'] } as const;

/**
 * Returns the worst severity of findings that are sorted worst first. It is `unknown` when nothing is wrong but
 * an `essential` rule could not be judged. Other unknown findings do not count.
 */
export function findWorstSeverity<Rule>(
  findings: readonly Rated<Rule>[],
  essential: readonly Rule[],
): Severity {
  const worst = findings.find(({ severity }) => severity !== 'unknown')?.severity ?? 'unknown';
  const isIncomplete = findings.some(
    ({ rule, severity }) => severity === 'unknown' && essential.includes(rule),
  );
  return worst === 'ok' && isIncomplete ? 'unknown' : worst;
}

/** The exit codes of `triage` and `kube triage`, which follow the convention of Nagios plugins. */
export const exitCodes = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

export type TriageExitCode = (typeof exitCodes)[Severity];
