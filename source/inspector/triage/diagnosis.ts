/** The diagnosis that the Triage pane shows, which is the diagnosis of the commands. */

import type { Gap } from '../../host/probe-budget.js';
import { buildProbeFailure } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { Observations } from '../../triage/evidence/observations.js';
import type { Judge } from '../../triage/judge.js';
import type { Chain } from '../../triage/result/chain.js';
import { type Examined, noDiagnosis } from '../../triage/result/diagnosis.js';
import { type Finding, joinUnknown } from '../../triage/result/finding.js';
import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import { isPassed } from '../../triage/result/passed-checks.js';
import { isProblem } from '../../triage/result/severity.js';
import { selectKubernetes } from '../components/select-kubernetes.js';

export interface Judgements {
  /** Undefined until the first evidence came. */
  readonly evidence: ClusterEvidence | undefined;
  readonly judge?: Judge | undefined;
  /** The findings about etcd, worst first. */
  readonly findings: readonly Finding[];
  readonly chain: Chain;
  /** The probes of etcd and this host that did not finish. */
  readonly gaps: readonly Gap[];
  readonly kubernetes: KubernetesCheck;
  /** True if a file is shown: only what Kubernetes keeps in it is judged. */
  readonly isFile: boolean;
  /** The findings about a file that is damaged. */
  readonly salvage: readonly Finding[];
  /** The changes of this host are renewed with the advice. */
  readonly advice?: { readonly changes?: Observations['changes'] } | undefined;
}

/** It has no observations until the first evidence came. */
type PaneDiagnosis = Examined | (Omit<Examined, 'observations'> & { readonly observations: undefined });

/** One frame asks many times, and recognizes findings by their identity. */
const diagnoses = new WeakMap<Judgements, PaneDiagnosis>();

export function selectDiagnosis(state: Judgements): PaneDiagnosis {
  const diagnosis = diagnoses.get(state) ?? buildDiagnosis(state);
  diagnoses.set(state, diagnosis);
  return diagnosis;
}

/** The rules about etcd and about Kubernetes have run already, each when its evidence came. */
function buildDiagnosis(state: Judgements): PaneDiagnosis {
  const { judge, evidence: etcd, findings, chain } = state;
  if (judge === undefined || etcd === undefined) {
    return { ...noDiagnosis, ofEtcd: noDiagnosis, ofKubernetes: undefined, observations: undefined };
  }
  const check = selectKubernetes(state);
  const judged = check.kind === 'judged' ? check : undefined;
  const kubernetes: Observations['kubernetes'] =
    check.kind === 'failed' && check.isFound
      ? buildProbeFailure('failed', check.message)
      : { known: true, value: judged && { ...judged.evidence, etcd } };
  const gaps = [...state.gaps, ...(judged?.gaps ?? [])];
  const changes = state.advice?.changes;
  return judge.concludeDiagnosis(
    { etcd, kubernetes, gaps, ...(changes && { changes }) },
    { findings, chain },
    judged,
  );
}

export const listFindings = (state: Judgements): readonly Finding[] => [
  ...state.salvage,
  ...selectDiagnosis(state).findings,
];

/** Leaves out the consequences of the headline, which are no further problems to count. */
export const listOwnFindings = (state: Judgements): readonly Finding[] =>
  listFindings(state).filter((each) => !selectDiagnosis(state).consequences.includes(each));

/** Something that the cursor can stand on: a finding, or the list of the checks that passed. */
export type TriageItem = Finding | 'passed';

/** The damage of a file comes first, because it says how far the findings about its objects can be trusted. */
export function listItems(state: Judgements): readonly TriageItem[] {
  const { findings, headline, consequences } = selectDiagnosis(state);
  const others = findings.filter(
    (each) => each !== headline && !consequences.includes(each) && !isPassed(each),
  );
  return [
    ...state.salvage.filter((each) => !isPassed(each)),
    ...(headline === undefined ? [] : [headline]),
    ...others.filter(({ severity }) => isProblem(severity)),
    ...consequences,
    ...joinUnknown(others.filter(({ severity }) => !isProblem(severity))),
    ...(listFindings(state).some(isPassed) ? (['passed'] as const) : []),
  ];
}

/**
 * Identifies an item from one check to the next, although its figures change. A rule may have several findings about
 * one subject, so they are numbered.
 */
export function itemKey(state: Judgements, item: TriageItem): string {
  if (item === 'passed') {
    return item;
  }
  const { rule, subject } = item;
  const alike = listFindings(state).filter((each) => each.rule === rule && each.subject === subject);
  return `${rule} ${subject} ${Math.max(0, alike.indexOf(item))}`;
}
