import type { Gap } from '../../host/probe-budget.js';
import type { Census, UnhealthyNode, UnhealthyPod, UnreadyWorkload } from '../evidence/kubernetes/census.js';
import type { KubernetesEvidence } from '../evidence/kubernetes/evidence.js';
import type { Judgement } from './diagnosis.js';

/** The known state of the Kubernetes whose API server keeps its objects in this etcd. */
export type KubernetesCheck =
  /** It is not known yet whether an API server keeps anything here. */
  | { readonly kind: 'searching' }
  /** `dropsVerdict` is true after a gap in the history, which makes the earlier verdict void. */
  | { readonly kind: 'reading'; readonly dropsVerdict?: true }
  /** No API server keeps anything here. */
  | { readonly kind: 'absent' }
  /** `isFound` is false if nothing shows that there is a Kubernetes at all. */
  | { readonly kind: 'failed'; readonly message: string; readonly isFound: boolean }
  | JudgedKubernetes;

/** False while the search runs, and after a failure that has shown no Kubernetes. */
export function isKubernetesFound(check: KubernetesCheck): boolean {
  switch (check.kind) {
    case 'searching':
    case 'absent':
      return false;
    case 'reading':
    case 'judged':
      return true;
    case 'failed':
      return check.isFound;
  }
}

export interface JudgedKubernetes extends Judgement {
  readonly kind: 'judged';
  /** The root of the registry, as a ByteString. Undefined if only this host was examined. */
  readonly root: string | undefined;
  readonly evidence: KubernetesEvidence;
  readonly gaps: readonly Gap[];
  /** The verdict does not wait for nodes and pods: each is undefined until it is counted. */
  readonly nodes: Census<UnhealthyNode> | undefined;
  readonly pods: Census<UnhealthyPod> | undefined;
  /** A workload counts as unhealthy if it has fewer ready pods than it wants. */
  readonly workloads?: Census<UnreadyWorkload> | undefined;
  /** True until the stored values are surveyed, which comes last and may add findings. */
  readonly isReading: boolean;
}
