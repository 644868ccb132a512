import { dayMs } from '../../../base/text/quantities.js';
import { findClusterTime, findOldLeases } from './cluster-time.js';
import type { KubernetesEvidence, LeaseEvidence } from './evidence.js';
import { findComponent, findRecentStart } from './host-state.js';

/** The programs that elect a leader, by the name of their lease. */
export const electingPrograms: readonly string[] = [
  'kube-controller-manager',
  'kube-scheduler',
  'cloud-controller-manager',
];

/** Nothing deletes a lease, so it outlives an uninstalled controller, and an election that was turned off. */
export const listUsedLeases = (evidence: KubernetesEvidence): readonly LeaseEvidence[] =>
  evidence.systemLeases.items
    .filter(({ name }) => electingPrograms.includes(name))
    .filter((lease) => !isRetired(lease, evidence) && !worksWithoutLease(lease.name, evidence));

function worksWithoutLease(program: string, evidence: KubernetesEvidence): boolean {
  const component = findComponent(evidence, program);
  return component?.skipsLease === true && component.state === 'healthy';
}

const cloudControllerName = /cloud-(?:controller|provider)|\b(?:ccm|cpi)\b/u;

/**
 * Only the cloud controller manager is optional. It may run where triage sees no pod, so its lease counts for a day
 * without another sign of it.
 */
export function isRetired({ name, renewedAtMs }: LeaseEvidence, evidence: KubernetesEvidence): boolean {
  const { pods, workloads, nodes } = evidence;
  return (
    name === 'cloud-controller-manager' &&
    findClusterTime(evidence).judgedAtMs - renewedAtMs > dayMs &&
    pods.problem === undefined &&
    ![...pods.items, ...(workloads?.items ?? [])].some((each) => cloudControllerName.test(each.name)) &&
    !nodes.items.some(({ taints }) =>
      taints?.some(({ key }) => key === 'node.cloudprovider.kubernetes.io/uninitialized'),
    )
  );
}

export const isControllerSilent = (program: string, evidence: KubernetesEvidence): boolean =>
  findRecentStart(evidence, program) === undefined &&
  findOldLeases(
    listUsedLeases(evidence).filter(({ name }) => name === program),
    evidence,
  ).length > 0;
