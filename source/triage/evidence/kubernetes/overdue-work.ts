import type { KubernetesEvidence, PendingWork } from './evidence.js';

/** Returns the work of one step that has waited for too long, the oldest first. */
export const listOverdueWork = (
  { work }: KubernetesEvidence,
  step: PendingWork['step'],
): readonly PendingWork[] => work?.items.filter((each) => each.step === step && each.isOverdue) ?? [];

export const listUnstartedPods = (evidence: KubernetesEvidence): readonly PendingWork[] => [
  ...listOverdueWork(evidence, 'sandbox'),
  ...listOverdueWork(evidence, 'start'),
];
