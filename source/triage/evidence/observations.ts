import type { Gap } from '../../host/probe-budget.js';
import { type Diagnosis, type Judgement, joinJudgements } from '../result/diagnosis.js';
import type { Changes } from './changes/evidence.js';
import { explainDiagnosis } from '../rules/changes/explain.js';
import type { ClusterEvidence, ProbeResult } from './cluster/evidence.js';
import { buildEtcdChain, judgeCluster } from '../rules/judge-etcd.js';
import { findValue } from './probe-result.js';
import { ignoreWarnings } from '../result/finding.js';
import { judgeUnread } from '../result/kubernetes-check.js';
import type { KubernetesEvidence } from './kubernetes/evidence.js';
import { buildKubernetesChain, judgeKubernetes } from '../rules/kubernetes/judge.js';
import { explainUpgrade } from '../rules/kubernetes/upgrade/explain.js';

/** Everything that one diagnosis has read. It is plain data, so an outage can be recorded and judged again. */
export interface Observations {
  readonly etcd: ClusterEvidence;
  /** The value is undefined if neither etcd nor this host has a Kubernetes. */
  readonly kubernetes: ProbeResult<KubernetesEvidence | undefined>;
  /**
   * Set instead of `kubernetes` if the command checks only etcd, etcd has a problem, and this host is being upgraded.
   */
  readonly upgradingHost?: KubernetesEvidence | undefined;
  /** Missing unless a problem on this host may come from a change. */
  readonly changes?: ProbeResult<Changes | undefined>;
  /** The probes that did not finish. */
  readonly gaps: readonly Gap[];
}

/** A diagnosis, with the observations and the two judgements from which it was made. */
export interface Examined extends Diagnosis {
  readonly observations: Observations;
  readonly ofEtcd: Judgement;
  /** Undefined if there is no Kubernetes, or nobody has asked for it. */
  readonly ofKubernetes: Judgement | undefined;
}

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

export const findKubernetes = ({ kubernetes }: Observations): KubernetesEvidence | undefined =>
  findValue(kubernetes);
