/** The entrance for `repair`, `recover` and the plans, which print the same steps as a finding. */

export { saveCommand } from './rules/backups/backups.js';
export { offersRevert } from './rules/changes/finding-text.js';
export { saveGroupCommand } from './rules/cluster/data.js';
export { describeFirstStart } from './rules/cluster/silent-members.js';
export { listBalancerSteps } from './rules/kubernetes/endpoint.js';
export { listCopyMoves } from './rules/kubernetes/host/manifest-copies.js';
export { adviseOnType, saveBefore } from './rules/kubernetes/storage/versions.js';
export { adviseOnCause, describeCorrection } from './rules/start/correction.js';
export { describeLocalState, hasRivalData, listStartable } from './rules/start/local-starts.js';
export {
  adviseNearerLeader,
  explainDataGap,
  promotionCommand,
  removalCommand,
  reopenTunnel,
  revokeUnusedAdvice,
} from './rules/steps/advised-commands.js';
export { describeKeepingOwnData, describeWrongClusterRisk } from './rules/steps/keep-own-data.js';
export { renewAuthorities } from './rules/steps/kubeadm-commands.js';
export {
  commandsOf,
  describeConditionalStart,
  listSafeStartCommands,
  listWalMoveCommands,
} from './rules/steps/member-commands.js';
export { adviseUnmount, explainAbsentMounts } from './rules/steps/mounts.js';
export { adviseOnMove } from './rules/steps/move-obstacle.js';
export {
  isForHost,
  keepVolumes,
  listAbsentPodSteps,
  listStepsWithoutQuorum,
  notCovered,
  planPortForwards,
  replacePodCommand,
} from './rules/steps/pods.js';
export { explainWipe } from './rules/steps/prevent-wipe.js';
export { describeSmallerQuota } from './rules/steps/raise-quota.js';
export { nameSnapshot, saveSideCommand } from './rules/steps/save-side.js';
export { aimAtMember } from './rules/steps/select-member.js';
export { needsStop } from './rules/steps/stop-first.js';
export { adviseUpgradeOfCrashed } from './rules/steps/upgrade-crashed.js';
