/** Commands that several findings recommend. They have no placeholders, so the operator can run them unchanged. */

import { hexId, shortDuration } from '../../../base/text/quantities.js';
import { revokeUnusedCommand } from '../../../keyspace/leases/pile.js';
import { message, type Text } from '../../../messages/message.js';
import { listRecoverySave } from '../../../messages/recovery-snapshot.js';
import { type EtcdscopeCommand, onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import { nameSnapshot } from '../../evidence/cluster/default-arguments.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { mayRun } from '../../evidence/cluster/margin.js';
import { isLost, isOutOfReach, isRunning } from '../../evidence/cluster/member-state.js';
import { describeRefusal, findVoters, namesOf } from '../../evidence/cluster/responding-members.js';
import type { Advice } from '../../result/finding.js';
import { showLargestKeys, showUsage } from './view-commands.js';

export const saveSnapshotCommand = (evidence: ClusterEvidence): TypedCommand =>
  onExamined(...listRecoverySave(nameSnapshot(evidence)));

/** Shows what uses the space, and frees what can be freed without deleting keys. */
export const freeSpaceCommands = (evidence: ClusterEvidence): readonly TypedCommand[] => [
  showUsage,
  showLargestKeys,
  onExamined('reclaim', '--snapshot', nameSnapshot(evidence)),
];

/**
 * Returns the steps that bring back or reach missing voters, because `defrag` refuses to run without them. Empty when no voter
 * is missing.
 */
export function adviseMissingVoters(evidence: ClusterEvidence): readonly string[] {
  const missing = findVoters(evidence).filter(({ status }) => !status.known);
  const down = missing.filter((member) => isLost(member) && !mayRun(evidence, member));
  // A voter that serves only its own host is no obstacle.
  const hidden = missing.filter(
    (member) => !down.includes(member) && (isOutOfReach(member) || !isRunning(member)),
  );
  return [
    down.length === 0 ? [] : `bring back ${namesOf(down)}, or remove ${down.length === 1 ? 'it' : 'them'}`,
    hidden.length === 0
      ? []
      : (describeRefusal(hidden) ?? `continue on a host that can reach ${namesOf(hidden)}`),
  ].flat();
}

/**
 * Undefined unless the member reaches a majority in less than half of the leader's time.
 * @param leaderMs the round trip in which the leader reaches a majority
 */
export const adviseNearerLeader = (
  leaderMs: number,
  nearest: { readonly name: string; readonly roundTripMs: number } | undefined,
): Text | undefined =>
  nearest !== undefined && nearest.roundTripMs < leaderMs / 2
    ? message`let ${nearest.name} lead, because it reaches a majority in ${shortDuration(nearest.roundTripMs)}: ${onExamined('move-leader', nearest.name)}`
    : undefined;

export const promotionCommand = (id: bigint): TypedCommand => onExamined('member', 'promote', hexId(id));

export const removalCommand = (id: bigint): EtcdscopeCommand => onExamined('member', 'remove', hexId(id));

/**
 * Removes a lost member, adds a new member, shows how to start it, waits for it and promotes it. A member
 * whose name is unknown can only be removed.
 */
export const replacementCommand = ({ id = 0n, name, peerUrls }: MemberEvidence): EtcdscopeCommand =>
  name === '' || peerUrls.length === 0 ? removalCommand(id) : onExamined('member', 'replace', hexId(id));

export const describeReplacement = (host: string): string =>
  `replace the member while the others have a quorum. The member replace command shows what to do on ${host}`;

/** Advice that ends with `recover`, which shows the facts for a choice. */
export const suggestRecover = (next: Text): Advice => ({ next, commands: [onExamined('recover')] });

export const revokeUnusedAdvice = {
  next: 'stop the client that leaks leases, and revoke the leases without keys',
  commands: [revokeUnusedCommand],
};

/** A restore begins its log with a Raft snapshot, which each new member then receives. */
export const dataGapAdvice =
  'remove the learner, save a snapshot of the leader, and restore the cluster from that snapshot. New members then get all data';

export const explainDataGap = (name: string, dataGap: string): string =>
  `${name} lacks data, and must not vote: ${dataGap}. To correct this, ${dataGapAdvice}`;

export const reopenTunnel =
  'a tunnel or a port forward to the cluster may have ended: if you use one, open it again. A forward of kubectl ends with its pod, so choose a pod that is ready';

export const cancelOldDowngrade: Advice = {
  next: 'cancel the downgrade, unless you have done so. etcd 3.5 cancels it, although the request times out',
  commands: [onExamined('downgrade', 'cancel')],
};
