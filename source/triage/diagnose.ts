import { findValue } from '../host/probe-result.js';
import type { Observations } from './evidence/observations.js';
import type { Examined, Judgement } from './result/diagnosis.js';
import { ignoreWarnings } from './result/finding.js';
import { judgeUnread } from './result/kubernetes-check.js';
import { explainDiagnosis } from './rules/changes/explain.js';
import { joinJudgements } from './rules/join-judgements.js';
import { buildEtcdChain, judgeCluster } from './rules/judge-etcd.js';
import { buildKubernetesChain, judgeKubernetes } from './rules/kubernetes/judge.js';
import { explainUpgrade } from './rules/kubernetes/upgrade/explain.js';

/** @param ignored the codes and rule ids whose warnings the operator has accepted */
export function diagnose(observations: Observations, ignored: readonly string[]): Examined {
  const { etcd, kubernetes, gaps } = observations;
  const findings = ignoreWarnings(judgeCluster(etcd), ignored);
  const { ofEtcd, ofKubernetes } = explainUpgrade(
    {
      ofEtcd: { findings, chain: buildEtcdChain(etcd, findings) },
      ofKubernetes: judgeKubernetesResult(kubernetes, ignored),
    },
    findValue(kubernetes) ?? observations.upgradingHost,
  );
  return explainDiagnosis({
    ...joinJudgements(ofEtcd, ofKubernetes, gaps),
    observations,
    ofEtcd,
    ofKubernetes,
  });
}

export function judgeKubernetesResult(
  observed: Observations['kubernetes'],
  ignored: readonly string[],
): Judgement | undefined {
  if (!observed.known) {
    return observed.why.reason === 'not-asked' ? undefined : judgeUnread(observed.why.message);
  }
  if (observed.value === undefined) {
    return undefined;
  }
  const findings = ignoreWarnings(judgeKubernetes(observed.value), ignored);
  return { findings, chain: buildKubernetesChain(observed.value, findings) };
}
