import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import type { HostEffect } from '../../../../etcd/distributions/steps/host-effect.js';
import type { HostFiles } from '../../../../host/host-files.js';
import type { ClusterEvidence } from '../../../../triage/evidence/cluster/evidence.js';
import type { KubernetesEvidence } from '../../../../triage/evidence/kubernetes/evidence.js';

/** The host that the steps of a plan work on, as it is before the first step. */
export interface PlanHost {
  readonly files: HostFiles;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Undefined if the files describe no member, or the plan is for another data directory. */
  readonly etcd: HostEtcd | undefined;
  /** True if the operator has chosen other data for the member, with a flag of `repair`, or by `rescue` or `rejoin`. */
  readonly hasChoice?: boolean;
  /** True for `rescue` and `rejoin` outside of a repair, which start nothing on the new data. */
  readonly leavesStopped?: boolean;
  /** Only a repair has run triage. */
  readonly cluster?: ClusterEvidence | undefined;
  readonly kubernetes?: KubernetesEvidence | undefined;
}

export interface HostContext extends PlanHost {
  /** The effects of all steps of the plan. */
  readonly effects: readonly HostEffect[];
  readonly signal: AbortSignal;
  /** Wall time in milliseconds. */
  readonly nowMs: number;
}

export type HostEffectOf<Kind> = Extract<HostEffect, { readonly kind: Kind }>;
