/** The entrance for a check or a remedy that runs one probe of this host's member: its start, its files or its data. */

export {
  examineConfiguration,
  examineDirectories,
  examineOpenFiles,
} from './collect/configuration/examine-configuration.js';
export { type Member, readMember } from './collect/configuration/member.js';
export {
  findMentions,
  listEtcdFiles,
  listLostAddresses,
} from './collect/configuration/network/lost-addresses.js';
export { surveyData } from './collect/data-directories/newer-data.js';
export { readDisks } from './collect/disk/data-disk.js';
export { recordAwaitedMembers } from './collect/membership/awaited-members.js';
export { findBlockingRules } from './collect/network/blocking-rule.js';
export { findMove, judgeMove } from './collect/network/judge-move.js';
export { findResponsivePort } from './collect/peers/host-signs.js';
export { examineStart } from './collect/start/examine-start.js';
export { chooseMovedManifest, type ProofTask, proveManifest } from './collect/start/prove-manifest.js';
export { examineServices } from './collect/start/supervisor/kubelet.js';
export { isOfCertificate } from './evidence/start/cause.js';
