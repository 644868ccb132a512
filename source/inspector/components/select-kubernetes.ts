import type { KubernetesCheck } from '../../triage/result/kubernetes-check.js';
import type { FindingContext } from './finding-shortcuts.js';

/** The objects of a cluster that was replaced say nothing about the Kubernetes that runs now. */
export const selectKubernetes = ({
  evidence,
  kubernetes,
}: Pick<FindingContext, 'evidence' | 'kubernetes'>): KubernetesCheck =>
  evidence?.replacedBy === undefined ? kubernetes : { kind: 'absent' };
