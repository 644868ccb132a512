/** Advice about this host's member if it has no data, and may never have had any. */

import { listStartCommands } from '../../../etcd/distributions/printed-steps.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { joinTexts, message, type Text } from '../../../messages/message.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import type { DownMember } from '../../evidence/host/down-member.js';
import { findLocal } from '../../evidence/host/own-member.js';
import { mayAdviseMove } from '../../evidence/start/manifest-doubt.js';
import { isSetToJoin } from '../../evidence/start/member-list.js';
import { findAddition } from '../../evidence/start/member-past.js';

/**
 * Returns the start commands in a sentence with their condition, which only the operator can check. Undefined unless the
 * settings or the log suggest a first start. The kubelet needs no command while it has the manifest.
 */
export function describeConditionalStart(
  evidence: ClusterEvidence,
  { past, etcd, isRunning, manifestProof }: DownMember,
): Text | undefined {
  const isParked = etcd.parkedManifest !== undefined;
  // The kubelet deletes the log of a pod whose manifest is parked.
  const hasFailed = isParked || findLocal(evidence)?.start?.lastRun?.fatal !== undefined;
  const isAttempted = isSetToJoin(etcd) || (hasFailed && findAddition(evidence) === undefined);
  const commands =
    isParked || supervisorOf(etcd).manifest === undefined ? listStartCommands(etcd, 'down') : [];
  const mayBeNew = past === 'never-started' || (past === 'unknown' && isAttempted);
  if (
    !mayBeNew ||
    isRunning ||
    etcd.forceNewClusterIn !== undefined ||
    commands.length === 0 ||
    !mayAdviseMove(manifestProof)
  ) {
    return undefined;
  }
  const condition = isSetToJoin(etcd)
    ? 'this member was added and has not run since'
    : 'this cluster is new and has never had data';
  return message`only if ${condition}, start the member: ${joinTexts(commands, '; ')}`;
}
