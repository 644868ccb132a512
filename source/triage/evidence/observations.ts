import type { Gap } from '../../host/probe-budget.js';
import { findValue, type ProbeResult } from '../../host/probe-result.js';
import type { Changes } from './changes/evidence.js';
import type { ClusterEvidence } from './cluster/evidence.js';
import type { KubernetesEvidence } from './kubernetes/evidence.js';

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

export const findKubernetes = ({ kubernetes }: Observations): KubernetesEvidence | undefined =>
  findValue(kubernetes);
