/** Advice about this host's member if it has no data, and may never have had any. */

import { listStartCommands } from '../../../etcd/distributions/printed-steps.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { joinTexts, message, type Text } from '../../../messages/message.js';
import type { DownMember } from '../../evidence/host/down-member.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { mayAdviseMove } from '../../evidence/start/manifest-doubt.js';
import { isSetToJoin } from './member-list.js';
import { findAddition } from '../../evidence/start/member-past.js';

/** True if the finding about this host's member has all the advice, so that no recovery is offered. */
export const awaitsFirstStart = (down: DownMember | undefined): boolean =>
  (down?.past === 'never-started' || down?.past === 'added') && down.causes.length > 0;

/** With other settings, a start could bootstrap a second cluster. */
export const canJoinByStart = ({ past, etcd, isRunning, manifestProof }: DownMember): boolean =>
  past === 'added' &&
  !isRunning &&
  isSetToJoin(etcd) &&
  etcd.forceNewClusterIn === undefined &&
  mayAdviseMove(manifestProof);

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
  const hasFailed = isParked || evidence.start?.lastRun?.fatal !== undefined;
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
