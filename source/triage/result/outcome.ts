/** The verdict and the exit code of `triage`. */

import { isSilent } from '../evidence/cluster/responding-members.js';
import { findKubernetes } from '../evidence/observations.js';
import { triageExitCode } from '../rules/judge-etcd.js';
import { worstKubernetesSeverity } from '../rules/kubernetes/judge.js';
import type { Examined } from './diagnosis.js';
import { exitCodes, type Severity, type TriageExitCode, worseSeverity, worstSeverity } from './severity.js';

export interface Verdicts {
  readonly verdict: Severity;
  readonly etcdVerdict: Severity;
  /** Undefined if there is no Kubernetes, or it was left out. */
  readonly kubernetesVerdict: Severity | undefined;
}

/**
 * Returns the worse of the verdicts about etcd and Kubernetes.
 * @param isKubernetesRequired true if the check also fails when Kubernetes could not be read
 */
export function decideOutcome(
  examined: Examined,
  isKubernetesRequired: boolean,
): Verdicts & { readonly exitCode: TriageExitCode } {
  const { observations, ofEtcd, ofKubernetes } = examined;
  const etcdVerdict = worstSeverity(ofEtcd.findings);
  const kubernetesVerdict = ofKubernetes && worstKubernetesSeverity(ofKubernetes.findings);
  const isExcused = kubernetesVerdict === 'unknown' && !isKubernetesRequired && isUnread(examined);
  const counted = isExcused ? 'ok' : (kubernetesVerdict ?? 'ok');
  const verdicts = { verdict: worseSeverity(etcdVerdict, counted), etcdVerdict, kubernetesVerdict };
  if (triageExitCode(observations.etcd, ofEtcd.findings) !== exitCodes.unknown) {
    return { ...verdicts, exitCode: exitCodes[verdicts.verdict] };
  }
  // A silent etcd gets a critical finding, and so does the Kubernetes above it, but a broken network looks the same.
  const isUnproven = isSilent(observations.etcd) && !isKubernetesRequired;
  return { ...verdicts, exitCode: exitCodes[isUnproven ? 'unknown' : worseSeverity('unknown', counted)] };
}

/** True if the objects or this host's files that show a running API server were late or forbidden. */
function isUnread({ observations }: Examined): boolean {
  const evidence = findKubernetes(observations);
  if (evidence === undefined) {
    return true;
  }
  const { aliveApiServers, systemLeases, nodeLeases, host } = evidence;
  return (
    [aliveApiServers, systemLeases, nodeLeases].some(({ problem }) => problem !== undefined) ||
    (host !== undefined && host.forbidden.length > 0)
  );
}
