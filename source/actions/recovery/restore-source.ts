/** Chooses what a distribution restores if this host's member cannot start on its data. */

import { formatAge } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import { listStopCommands } from '../../etcd/distributions/printed-steps.js';
import type { LostQuorum } from '../../etcd/distributions/procedures/script.js';
import { unknownBackup } from '../../etcd/distributions/procedures/source.js';
import { message } from '../../messages/message.js';
import { comment, type Script } from '../../messages/script.js';
import { withoutCluster } from '../../messages/typed-command.js';
import { findLastBackup } from '../../triage/evidence/backups/backups.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findEarlierData } from '../../triage/evidence/data-directories/earlier-data.js';
import { findDownMember, isDamaged, listRejoinFlags } from '../../triage/evidence/host/down-member.js';
import { isManagedCluster } from '../../triage/evidence/host/own-member.js';

/** Undefined unless a distribution manages the damaged member. Elsewhere, `rescue` salvages the data. */
export function findDamagedDirectory(evidence: ClusterEvidence): string | undefined {
  const down = findDownMember(evidence);
  // A salvage cannot see that intact files differ from the other members.
  const isSalvageable = isDamaged(down) && listRejoinFlags(down).length === 0;
  return isSalvageable && isManagedCluster(evidence) && !evidence.quorumRead.known
    ? down?.etcd.dataDirectory
    : undefined;
}

interface RestoreSource extends Pick<LostQuorum, 'source' | 'salvage'> {
  /** Comments that give the reason, and the other choice. */
  readonly notes: Script;
}

/** Damaged files usually have later writes than a backup, so they are chosen unless a trial speaks against them. */
export function chooseRestoreSource(evidence: ClusterEvidence, etcd: HostEtcd): RestoreSource {
  const directory = findDamagedDirectory(evidence);
  const { path: backup, savedAtMs = 0 } = findLastBackup(evidence) ?? {};
  if (directory === undefined) {
    return { source: backup ?? unknownBackup, notes: [] };
  }
  const { outcome, summary, base, writtenAtMs = Infinity } = evidence.salvageTrial ?? {};
  const path = safeText(directory);
  // The other members may have continued long after this member had failed.
  if (evidence.members.length > 1 && savedAtMs > writtenAtMs) {
    return { source: backup, notes: [comment(`The backup is newer than the last write in ${path}.`)] };
  }
  const result = comment(
    `A trial salvage of ${path} ${outcome === 'failed' ? 'failed' : 'gave'}: ${summary}.`,
  );
  if (outcome === 'failed' || (outcome === 'partial' && backup !== undefined)) {
    const open = withoutCluster('open', directory, ...(backup === undefined ? [] : ['--backups', backup]));
    return {
      source: backup ?? unknownBackup,
      notes: [
        result,
        comment(
          message`These files may have later writes than a backup. Look at them first, while etcd is stopped: ${open}`,
        ),
        comment(
          message`If you prefer that data, give the same directory and flags to ${withoutCluster('snapshot', 'save', 'FILE', '--file', 'DIRECTORY')}, and restore FILE.`,
        ),
      ],
    };
  }
  const fallback = `If the salvage fails or lacks too much, put ${safeText(backup ?? 'a backup')} in place of that directory. Later writes are lost then.`;
  return {
    source: directory,
    salvage: { stop: listStopCommands(etcd), base },
    notes: [
      outcome === undefined
        ? comment(
            `The snapshot is salvaged from ${path}. Before you restore it, read whether the result is exact.`,
          )
        : result,
      ...(outcome === 'complete' ? [] : [comment(fallback)]),
    ],
  };
}

/** Returns sentences that name the data to which the cluster can go back. */
export function describeKnownData(evidence: ClusterEvidence): readonly string[] {
  const { seenBefore, probedAtMs, quorumRead } = evidence;
  if (seenBefore === undefined) {
    const backup = findLastBackup(evidence);
    return backup === undefined
      ? []
      : [
          `The newest known backup is ${safeText(backup.path)}, ${formatAge(probedAtMs - backup.savedAtMs)} old.`,
        ];
  }
  // The restore after a wipe begins by stopping the other members, which ends the quorum of the empty cluster.
  const { directory, backup } = findEarlierData(evidence, seenBefore);
  const earlier = quorumRead.known || !isManagedCluster(evidence) ? undefined : (directory ?? backup);
  return earlier === undefined
    ? []
    : [
        `This cluster has replaced a cluster whose data is in ${safeText(earlier.path)}. The steps below do not restore that data. To get the steps for it, start the members again, and repeat this command.`,
      ];
}
