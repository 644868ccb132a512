/** The verdict and the exit code of `triage`. */

import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findRespondingMembers, isSilent } from '../evidence/cluster/responding-members.js';
import { hasFailedStart } from '../evidence/host/own-member.js';
import { findKubernetes } from '../evidence/observations.js';
import type { Examined } from './diagnosis.js';
import type { Finding } from './finding.js';
import {
  exitCodes,
  type Severity,
  type TriageExitCode,
  worseSeverity,
  worstKubernetesSeverity,
  worstSeverity,
} from './severity.js';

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

/**
 * The exit code is 3 (unknown) when no member returned its status, although that finding is critical: a broken network
 * looks the same. A cause on this host makes it 2.
 */
export function triageExitCode(evidence: ClusterEvidence, findings: readonly Finding[]): TriageExitCode {
  const isCause = ({ cause, code, rule, severity, link, explainsSlowness }: Finding): boolean =>
    cause !== undefined ||
    code === 'defragmenting' ||
    link === 'peers' ||
    rule === 'clock' ||
    (link === 'host' && explainsSlowness === true) ||
    (hasFailedStart(evidence) && rule === 'certificates' && severity === 'critical');
  const isKnown = findRespondingMembers(evidence).length > 0 || findings.some(isCause);
  return exitCodes[isKnown ? worstSeverity(findings) : 'unknown'];
}
