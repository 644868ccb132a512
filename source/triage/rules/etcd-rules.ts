import { backupsRule } from './backups/backups.js';
import { backupStoreRule } from './backups/stores/judge-stores.js';
import { alarmsRule } from './cluster/alarms.js';
import { certificatesRule } from './cluster/certificates.js';
import { dataRule } from './cluster/data.js';
import { differencesRule } from './cluster/differences.js';
import { applyLagRule, raftLagRule } from './cluster/lag.js';
import { leaderRule, leaderStabilityRule } from './cluster/leader.js';
import { memberReadsRule } from './cluster/member-reads.js';
import { endpointsRule, memberErrorsRule, memberResponsesRule } from './cluster/members.js';
import { metricsRule } from './cluster/metrics.js';
import { proposalsRule } from './cluster/proposals.js';
import { memberCountRule, quorumRule } from './cluster/quorum.js';
import { fragmentationRule, quotaRule } from './cluster/storage.js';
import { versionsRule } from './cluster/versions.js';
import { certificateFilesRule } from './configuration/certificate-files.js';
import { changedFilesRule } from './configuration/changed-files.js';
import { hostConfigurationRule } from './configuration/host-configuration.js';
import { memberSetupRule } from './configuration/member-setup.js';
import { sameClusterRule } from './data-directories/same-cluster.js';
import { diskSpaceRule } from './disk/disk-space.js';
import { diskSpeedRule } from './disk/disk-speed.js';
import { clockRule } from './host/clock.js';
import { repairRule } from './host/repair.js';
import { clientLoadRule } from './load/client-load.js';
import { hostResourcesRule } from './load/host-resources.js';
import { leaksRule } from './load/leaks.js';
import { memoryRule, openFilesRule } from './load/process-limits.js';
import { responseTimesRule } from './load/slow-members.js';
import { stallsRule } from './load/stalls.js';
import { crashLoopRule } from './logs/crash-loop.js';
import { slowRequestsRule } from './logs/slow-requests.js';
import { unitLimitRule } from './logs/unit-limit.js';
import { learnerRule } from './membership/learner.js';
import { leftOverMembersRule } from './membership/left-over-members.js';
import { membershipRule } from './membership/membership.js';
import { packetLossRule } from './peers/packet-loss.js';
import { peerConnectionsRule } from './peers/peer-connections.js';
import { peerPathsRule } from './peers/peer-paths.js';
import { peerSpeedRule } from './peers/peer-speed.js';
import { refusalsRule } from './refusals/refusals.js';
import { supervisorRule } from './services/supervisor.js';
import { splitBrainRule } from './split-brain/split-brain.js';
import { sqlStoreRules } from './sql-store/judge.js';
import { startFailureRule } from './start/start-failure.js';
import { hotKeysRule } from './writes/hot-keys.js';

/** Among the problems of one link, and among the risks, the earlier rule's problem is shown first. */
export const etcdRules = [
  clockRule,
  repairRule,
  supervisorRule,
  unitLimitRule,
  crashLoopRule,
  hostConfigurationRule,
  changedFilesRule,
  startFailureRule,
  memberSetupRule,
  peerPathsRule,
  peerConnectionsRule,
  splitBrainRule,
  sameClusterRule,
  membershipRule,
  quorumRule,
  leaderRule,
  alarmsRule,
  dataRule,
  memberReadsRule,
  memberResponsesRule,
  raftLagRule,
  applyLagRule,
  leftOverMembersRule,
  diskSpaceRule,
  hostResourcesRule,
  diskSpeedRule,
  endpointsRule,
  clientLoadRule,
  stallsRule,
  responseTimesRule,
  slowRequestsRule,
  openFilesRule,
  quotaRule,
  hotKeysRule,
  certificatesRule,
  certificateFilesRule,
  leaderStabilityRule,
  packetLossRule,
  peerSpeedRule,
  leaksRule,
  proposalsRule,
  refusalsRule,
  memoryRule,
  memberErrorsRule,
  learnerRule,
  versionsRule,
  differencesRule,
  backupsRule,
  backupStoreRule,
  fragmentationRule,
  memberCountRule,
  metricsRule,
  ...sqlStoreRules,
];

declare module '../result/finding.js' {
  interface RuleLists {
    readonly etcd: typeof etcdRules;
  }
}
