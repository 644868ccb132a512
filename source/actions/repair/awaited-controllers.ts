/** Judges whether the scheduler and the controller manager work again after a repair. */

import type { KubernetesEvidence } from '../../triage/evidence/kubernetes/evidence.js';

const findLease = (evidence: KubernetesEvidence | undefined, program: string) =>
  evidence?.systemLeases.items.find(({ name }) => name === program);

/**
 * Lists the controllers that ran on this host in `first`, and whose lease no instance has renewed since. A lease looks
 * fresh after a short outage, and its time may come from another host's clock, so only a new revision is proof.
 */
export const listAwaitedControllers = (
  first: KubernetesEvidence | undefined,
  latest: KubernetesEvidence | undefined,
): readonly string[] =>
  (first?.components ?? [])
    .filter(({ program, state }) => {
      const [before, now] = [findLease(first, program), findLease(latest, program)];
      const isRenewed = now !== undefined && now.holder !== '' && now.revision !== before?.revision;
      return state === 'healthy' && before !== undefined && !isRenewed;
    })
    .map(({ program }) => program);
