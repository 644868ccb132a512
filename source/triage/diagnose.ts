/** The entrance for a command or a pane that has observations of Kubernetes, too. It does no I/O. */

import type { KubernetesEvidence } from './evidence/kubernetes/evidence.js';
import { findKubernetes, type Observations } from './evidence/observations.js';
import { type AdjustFindings, buildEtcdJudgement, concludeDiagnosis } from './judge.js';
import type { Diagnosis, Examined, Judgement } from './result/diagnosis.js';
import { ignoreWarnings } from './result/finding.js';
import { sortWorstFirst } from './result/severity.js';
import { joinJudgements } from './rules/join-judgements.js';
import { buildKubernetesChain, judgeKubernetes } from './rules/kubernetes/judge.js';
import { reportUnknown, toFinding } from './rules/rule.js';

export { kubernetesExitCode } from './rules/kubernetes/judge.js';

/** @param ignored the codes and rule ids whose warnings the operator has accepted */
export function diagnose(observations: Observations, ignored: readonly string[]): Examined {
  const kubernetes = findKubernetes(observations);
  return concludeDiagnosis(
    observations,
    buildEtcdJudgement(observations.etcd, ignored),
    kubernetes && buildKubernetesJudgement(kubernetes, ignored),
  );
}

export function buildKubernetesJudgement(
  evidence: KubernetesEvidence,
  ignored: readonly string[],
  adjust: AdjustFindings = (all) => all,
): Judgement & { readonly evidence: KubernetesEvidence } {
  const findings = adjust(ignoreWarnings(judgeKubernetes(evidence), ignored));
  return { findings, chain: buildKubernetesChain(evidence, findings), evidence };
}

/**
 * Diagnoses the objects of a file or of a past moment, without etcd.
 * @param missing describes the gaps of the WAL. The rules assume that an object which the WAL lacks did not exist
 */
export function diagnoseObjects(
  evidence: KubernetesEvidence,
  ignored: readonly string[],
  missing: string | undefined,
): { readonly diagnosis: Diagnosis; readonly ofKubernetes: Judgement } {
  const title = 'The WAL lacks objects of that time, so a finding about a missing object may be wrong';
  const doubts = missing === undefined ? [] : [toFinding({ id: 'reading' }, reportUnknown(title, missing))];
  const ofKubernetes = buildKubernetesJudgement(evidence, ignored, (all) =>
    sortWorstFirst([...all, ...doubts]),
  );
  return { diagnosis: joinJudgements(undefined, ofKubernetes), ofKubernetes };
}

/** Returns the diagnosis of `triage` without the minor risks and the passed checks of etcd. */
export function focusOnKubernetes({ ofEtcd, ofKubernetes, observations }: Examined): Diagnosis {
  const { etcd, gaps } = observations;
  const findings = ofEtcd.findings.filter(
    ({ link, severity }) => link !== undefined || severity === 'critical',
  );
  const chain = ofEtcd.chain.filter(({ state }) => etcd.host?.isSource === true || state !== 'unchecked');
  return joinJudgements({ findings, chain }, ofKubernetes, gaps);
}
