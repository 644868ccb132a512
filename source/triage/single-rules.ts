/** The entrance for a plan or a command that needs a single rule's verdict, and no diagnosis. */

export { judgeData } from './rules/cluster/data.js';
export { judgeApplyLag, judgeRaftLag } from './rules/cluster/lag.js';
export { judgeEndpoints } from './rules/cluster/members.js';
export { judgeSameCluster } from './rules/data-directories/same-cluster.js';
export { findMountFault } from './rules/disk/mount-fault.js';
export { etcdRules } from './rules/etcd-rules.js';
export { reportClock } from './rules/host/clock.js';
export { bypassRule } from './rules/kubernetes/bypass.js';
export { findWrongEtcdServers } from './rules/kubernetes/host/etcd-servers.js';
export { kubernetesRules } from './rules/kubernetes/kubernetes-rules.js';
export { judgePeerPaths } from './rules/peers/peer-paths.js';
export { listCodes, runRule, type Verdict } from './rules/rule.js';
export { judgeSplitBrain } from './rules/split-brain/split-brain.js';
export { upgradeRules } from './rules/upgrade/judge.js';
