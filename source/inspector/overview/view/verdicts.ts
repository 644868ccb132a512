import { formatList } from '../../../base/text/format-list.js';
import { clockTime, formatCount, formatNumber, formatProgress } from '../../../base/text/quantities.js';
import { describeSnapshotAge } from '../../../triage/evidence/backups/backups.js';
import { nameStore } from '../../../triage/evidence/sql-store/store.js';
import { type Diagnosis, type Examined, noDiagnosis } from '../../../triage/result/diagnosis.js';
import { type Finding, findExplained } from '../../../triage/result/finding.js';
import { describeUnchecked } from '../../../triage/result/format-chain.js';
import { isKubernetesLink } from '../../../triage/result/links.js';
import { essentialRules, isEssential, isProblem, severityOrder } from '../../../triage/result/severity.js';
import {
  hasUnhealthyObjects,
  isAboutBackups,
  newFault,
  partlyChecked,
  type SubjectVerdict,
  summarizeBackups,
  summarizeEtcd,
  summarizeKubernetes,
  summarizeUnproven,
} from '../../../triage/result/subject-verdict.js';
import { describeVerdict, findNewFault, isUnreadObjects } from '../../../triage/result/verdict.js';
import { selectKubernetes } from '../../components/select-kubernetes.js';
import { markStaleVerdict } from '../../components/stale.js';
import type { ShownFile } from '../../state/session.js';
import { findAge } from '../../state/staleness.js';
import { isCutOff, type OverviewState } from '../state.js';
import type { Statement } from './tile.js';

/** A subject with its verdict. `text` is shown unless a finding says what is wrong. */
export interface Judged extends Required<Statement> {
  readonly name: 'etcd' | 'Kubernetes' | 'Backups' | 'File';
  /** Is shown in place of `name`: `kine`. */
  readonly label?: string;
  /** Worst first. */
  readonly findings: readonly Finding[];
  /** The problems of the subject that probably end with the first problem. They are not in `findings`. */
  readonly consequences?: readonly Finding[];
  /** Set if the findings may be out of date. */
  readonly ageMs?: number;
  /** True if its findings show no problem. The chain then decides whether it is healthy. */
  readonly isFaultless?: boolean;
  /** True while its first results are awaited. */
  readonly isChecking?: boolean | undefined;
}

type OverviewDiagnosis = Omit<Examined, 'observations'>;

export function diagnoseOverview(state: OverviewState): OverviewDiagnosis {
  const { judge, evidence, findings, chain } = state;
  if (judge === undefined || evidence === undefined) {
    return { ...noDiagnosis, ofEtcd: { findings, chain }, ofKubernetes: undefined };
  }
  const kubernetes = selectKubernetes(state);
  const judged = kubernetes.kind === 'judged' ? kubernetes : undefined;
  const gaps = [...state.gaps, ...(judged?.gaps ?? [])];
  return judge.concludeDiagnosis(
    { etcd: evidence, kubernetes: { known: true, value: judged?.evidence }, gaps },
    { findings, chain },
    judged,
  );
}

export function listJudged(state: OverviewState, diagnosis: OverviewDiagnosis): readonly Judged[] {
  const { file, explained } = state;
  const { consequences } = diagnosis;
  const subjects =
    file === undefined
      ? [judgeEtcd(state, diagnosis), ...judgeKubernetes(state, diagnosis), ...judgeBackups(state)]
      : [judgeFile(file), ...judgeKubernetes(state, diagnosis)];
  const folded = new Set<Finding>(consequences);
  return subjects.map((judged) => ({
    ...judged,
    findings: judged.findings
      .filter((each) => !folded.has(each))
      .map((each) => findExplained(each, explained)),
    consequences: judged.findings.filter((each) => folded.has(each)),
  }));
}

/** True if a check that could not run may hide a fault of the cluster. */
export const mayHideFault = (finding: Finding): boolean =>
  isUnreadObjects(finding) ||
  (finding.severity === 'unknown' && isEssential(finding, Object.values(essentialRules).flat()));

/** Also counts the checks that could not run, unless they get a line of their own. */
function countPassed(findings: readonly Finding[]): string {
  const passed = findings.filter(({ severity, ignored }) => severity === 'ok' && !ignored).length;
  const unknown = findings.some(mayHideFault)
    ? 0
    : findings.filter(({ severity }) => severity === 'unknown').length;
  return `${formatCount(passed, 'check')} passed${unknown === 0 ? '' : `, ${unknown} unknown`}`;
}

/** The title and the header say "healthy" already, so a verdict is repeated only if it says more. */
const addPassed = ({ word, text }: SubjectVerdict, findings: readonly Finding[]): string =>
  text === word ? countPassed(findings) : `${text}, ${countPassed(findings)}`;

/** Adds the reason to "partly checked", unless a finding gives it. */
function explainPartly({ text }: Statement, { chain }: Diagnosis, name: Judged['name']): string {
  const own = chain.filter(
    ({ id, scope }) => isKubernetesLink(id) === (name === 'Kubernetes') && scope !== 'nothing',
  );
  return [text, describeUnchecked(own) ?? []].flat().join(' ');
}

function judgeEtcd({ downSinceMs, evidence }: OverviewState, diagnosis: OverviewDiagnosis): Judged {
  const findings = diagnosis.ofEtcd.findings.filter((finding) => !isAboutBackups(finding));
  const found = summarizeEtcd(findings);
  const verdict = (found.severity === 'ok' && summarizeUnproven(diagnosis, evidence)) || found;
  const { severity } = verdict;
  const text = verdict === partlyChecked ? explainPartly(verdict, diagnosis, 'etcd') : verdict.text;
  const subject = { name: 'etcd', label: nameStore(evidence) } as const;
  // The probe that finds out more takes until its timeout.
  if (downSinceMs !== undefined && severity !== 'critical') {
    const silence = `no response since ${clockTime(downSinceMs)}`;
    return { ...subject, severity: 'critical', text: silence, findings: [] };
  }
  return {
    ...subject,
    severity,
    text: severity === 'ok' ? addPassed(verdict, findings) : text,
    findings,
    isChecking: verdict.isChecking,
    isFaultless: severity === 'ok' || verdict === partlyChecked,
  };
}

function judgeKubernetes(state: OverviewState, diagnosis: OverviewDiagnosis): readonly Judged[] {
  const check = selectKubernetes(state);
  const verdict = summarizeKubernetes(check, { ...diagnosis, consequences: [] });
  if (verdict === undefined) {
    return [];
  }
  const name = 'Kubernetes';
  const { severity, text, isChecking } = verdict;
  if (check.kind !== 'judged') {
    return [{ name, severity, text, findings: [], isChecking }];
  }
  const { findings } = diagnosis.ofKubernetes ?? check;
  const ageMs = findAge(state.staleness, ['watch']);
  // Without a root, the findings come from this host alone. While etcd responds, a problem keeps its advice.
  if (ageMs !== undefined && check.root !== undefined && (isCutOff(state) || !isProblem(severity))) {
    return [{ name, ...markStaleVerdict(verdict, ageMs), findings, ageMs }];
  }
  if (verdict === partlyChecked || verdict === newFault) {
    const reason = findNewFault(findings)?.title ?? explainPartly(verdict, diagnosis, name);
    return [{ name, severity, text: reason, findings, isFaultless: true }];
  }
  const scoped = hasUnhealthyObjects(check) ? { ...verdict, text: `control plane ${text}` } : verdict;
  const passed = `${addPassed(scoped, findings)}${check.isReading ? ' so far' : ''}`;
  return [
    {
      name,
      severity,
      text: severity === 'ok' ? passed : text,
      findings,
      isChecking,
      isFaultless: severity === 'ok',
    },
  ];
}

export function judgeBackups({ findings: all, evidence }: OverviewState): readonly Judged[] {
  if ((evidence?.sqlStore ?? evidence?.replacedBy) !== undefined) {
    return [];
  }
  const findings = all.filter(isAboutBackups);
  const { severity, text } = summarizeBackups(all);
  const isNoneKnown = all.length > 0 && findings.length === 0;
  // An old snapshot has no finding, because it is neither a fault nor a reason to feel safe.
  const withoutFinding =
    evidence?.lastSnapshot === undefined || evidence.seenBefore !== undefined
      ? 'no backup known on this host'
      : describeSnapshotAge(evidence.lastSnapshot, evidence.probedAtMs);
  return [{ name: 'Backups', severity, text: isNoneKnown ? withoutFinding : text, findings }];
}

function judgeFile(file: ShownFile): Judged {
  if (file.kind === 'unread') {
    return {
      name: 'File',
      severity: 'unknown',
      text: `${file.step} ${formatProgress(file.share)}`,
      findings: [],
    };
  }
  const { salvage, newest } = file;
  const text = `read up to revision ${formatNumber(newest.revision)}; no cluster is contacted`;
  return salvage === undefined
    ? { name: 'File', severity: 'ok', text, findings: [] }
    : {
        name: 'File',
        severity: salvage.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
        text: `damaged, ${text}`,
        findings: salvage,
      };
}

/** One verdict for all subjects. It names only the subjects to which it applies. */
export function describeAll(all: readonly Judged[], diagnosis: Diagnosis): Required<Statement> {
  // Backups that this host does not know decide nothing.
  const deciding = all.filter((each) => each.name !== 'Backups' || isProblem(each.severity));
  const severity =
    severityOrder.find((level) => deciding.some((each) => each.severity === level)) ?? 'unknown';
  const alike = deciding.filter((each) => each.severity === severity);
  const names = formatList(alike.map(({ name, label }) => label ?? subjectNames[name]));
  if (severity === 'ok' && alike.every(({ name }) => name === 'File')) {
    return { severity, text: 'a file' };
  }
  if (severity === 'ok' || (alike.length > 0 && alike.every(({ isFaultless }) => isFaultless))) {
    const store = all.find(({ name }) => name === 'etcd')?.label;
    return describeVerdict(diagnosis, {
      store,
      hasKubernetes: all.some(({ name }) => name === 'Kubernetes'),
    });
  }
  const isChecking =
    severity === 'unknown' &&
    alike.every((each) => each.isChecking || each.name === 'File' || each.isFaultless);
  return { severity, text: isChecking ? `checking ${names}` : `${severity}: ${names}` };
}

const subjectNames = {
  etcd: 'etcd',
  Kubernetes: 'Kubernetes',
  Backups: 'backups',
  File: 'the file',
} as const;
