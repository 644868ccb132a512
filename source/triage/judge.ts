/**
 * The entrance for the inspector, which gets the evidence about etcd and about Kubernetes at different times. It loads
 * no list of rules about Kubernetes, so that the verdict about etcd does not wait for them.
 */

import type { ClusterEvidence } from './evidence/cluster/evidence.js';
import type { KubernetesEvidence } from './evidence/kubernetes/evidence.js';
import type { Observations } from './evidence/observations.js';
import type { Examined, Judgement } from './result/diagnosis.js';
import { type Finding, ignoreWarnings } from './result/finding.js';
import { explainDiagnosis } from './rules/changes/explain.js';
import { joinJudgements } from './rules/join-judgements.js';
import { buildEtcdChain, judgeCluster } from './rules/judge-etcd.js';
import { explainUpgrade } from './rules/kubernetes/upgrade/explain.js';
import { judgeFilePast, judgePast } from './rules/recent/judge-past.js';
import { addProbe } from './rules/recent/probed-observations.js';
import { reportUnknown, toFinding } from './rules/rule.js';

export type { ProbedObservations } from './rules/recent/probed-observations.js';

/** Changes the findings of a judgement before they decide its links. */
export type AdjustFindings = (findings: readonly Finding[]) => readonly Finding[];

/** @param ignored the codes and rule ids whose warnings the operator has accepted */
export function buildEtcdJudgement(
  evidence: ClusterEvidence,
  ignored: readonly string[],
  adjust: AdjustFindings = (all) => all,
): Judgement {
  const findings = adjust(ignoreWarnings(judgeCluster(evidence), ignored));
  return { findings, chain: buildEtcdChain(evidence, findings) };
}

/**
 * Gives the verdict of the commands and of the inspector. It joins the two judgements, and explains their findings by
 * an upgrade and by the changes of this host.
 * @param kubernetes has the evidence that was judged, which shows an upgrade
 */
export function concludeDiagnosis(
  observations: Observations,
  etcd: Judgement,
  kubernetes: (Judgement & { readonly evidence?: KubernetesEvidence }) | undefined,
): Examined {
  const { ofEtcd, ofKubernetes } = explainUpgrade(
    { ofEtcd: etcd, ofKubernetes: kubernetes ?? judgeUnread(observations.kubernetes) },
    kubernetes?.evidence ?? observations.upgradingHost,
  );
  const joined = joinJudgements(ofEtcd, ofKubernetes, observations.gaps);
  const examined = explainDiagnosis({ ...joined, observations, ofEtcd, ofKubernetes });
  return { ...examined, explained: examined.findings.filter((each) => !joined.findings.includes(each)) };
}

function judgeUnread(observed: Observations['kubernetes']): Judgement | undefined {
  if (observed.known || observed.why.reason === 'not-asked') {
    return undefined;
  }
  const finding = toFinding({ id: 'reading' }, reportUnknown('Kubernetes', observed.why.message));
  return { findings: [finding], chain: [] };
}

/** The inspector's reducers get this with their first evidence, so that the first frame loads no rule. */
export const judge = { buildEtcdJudgement, concludeDiagnosis, judgePast, judgeFilePast, addProbe };

export type Judge = typeof judge;
