import { findRestartCost } from '../../../../triage/evidence/cluster/restart-cost.js';
import type { PlanCheck } from '../../plan.js';
import { cautionCheck, doubtCheck, failCheck, passCheck } from '../../plan-checks.js';
import type { HostContext } from './context.js';

/** Checks what a restart of this host's member does to the quorum. */
export function checkRestart({ cluster, hasChoice, effects }: HostContext): readonly PlanCheck[] {
  // An operator who has chosen other data gives up the present cluster, so its quorum does not count.
  if (cluster === undefined || hasChoice) {
    return [];
  }
  const cost = findRestartCost(cluster);
  switch (cost.kind) {
    case 'spared':
      return cluster.membership.known
        ? [passCheck(`the quorum survives a restart of ${cost.name}`)]
        : [
            cautionCheck(
              `the member list was not read, but the known voters have a quorum without ${cost.name}`,
            ),
          ];
    case 'outage':
      return [failCheck(cost.reason)];
    case 'pause':
      // A member that has lost its address serves only this host, so Kubernetes is down already. A stray copy of
      // a manifest cannot be removed without the pause.
      return effects.some(({ kind }) => kind === 'changes-address' || kind === 'removes-manifest')
        ? [cautionCheck(cost.reason)]
        : [doubtCheck('pauses-cluster', cost.reason)];
    case 'none':
      return [];
  }
}
