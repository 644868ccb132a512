import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import {
  checkBackupOrigin,
  compareWithHost,
  describeMembers,
  readBackupIdentity,
} from '../../actions/rescue/backup-origin.js';
import { isRunning } from '../../actions/rescue/probe-members.js';
import { namesOf } from '../../actions/rescue/rescue-checks.js';
import {
  addSnapshotMembers,
  listKnownMembers,
  locateMember,
  probeSituation,
} from '../../actions/rescue/situation.js';
import { safeText } from '../../base/text/safe-text.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import type { RestoreTarget } from '../../etcd/snapshots/restore-snapshot.js';
import type { SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { findAbsentMounts } from '../../host/absent-mounts.js';
import { openHost } from '../../host/host-files.js';
import { renderForCaller } from '../../messages/caller.js';
import { onThisHost } from '../../messages/typed-command.js';
import { explainAbsentMounts } from '../../triage/advise.js';
import { createRescuePorts, withMemberClient } from '../change/stopped-member.js';
import type { Invocation } from '../shared/command.js';
import { otherClusterFlag } from '../shared/other-cluster-flag.js';
import { withProgress } from '../shared/progress.js';

/**
 * Checks a restore into another directory on a member's host. It refuses nothing, because the restore may be a trial.
 * But Kubernetes' guide, for example, then swaps that directory for the member's.
 */
export async function checkRestoreBesideMember(
  file: SnapshotFile,
  { io }: Invocation,
): Promise<readonly string[]> {
  const ports = { environment: io.env, signal: io.signal };
  try {
    const backup = await readBackupIdentity(file);
    const { other } = await compareWithHost(backup, { member: await locateMember(ports, {}) }, ports);
    return other === undefined
      ? []
      : [
          `warning: the backup ${other}. It was saved from ${describeMembers(backup)}. Do not start this host's etcd on the restored directory unless you mean to replace its cluster's data`,
        ];
  } catch (error) {
    return [`warning: the backup was not compared with this host's etcd: ${safeText(errorMessage(error))}`];
  }
}

/**
 * Checks a restore into the data directory of this host's member.
 * @throws ExpectedError if a volume is not mounted, the snapshot is of another cluster, or the restore would begin a second cluster
 */
export function checkRestoreOnHost(
  file: SnapshotFile,
  target: RestoreTarget,
  invocation: Invocation,
): Promise<readonly string[]> {
  const allowsOtherCluster = invocation.flags.has(otherClusterFlag.name);
  const restoredUrls = [...target.member.peerUrls.values()].flat();
  return withMemberClient(invocation, (client, connection) =>
    withProgress(invocation.io, async (task) => {
      const ports = createRescuePorts(client, connection, invocation, task);
      const member = await locateMember(ports, {});
      const absent = await findAbsentMounts(openHost(ports.environment), member.etcd ?? {});
      if (absent.length > 0) {
        throw new ExpectedError(`nothing was restored: ${renderForCaller(explainAbsentMounts(absent))}`);
      }
      const { check, members } = await checkBackupOrigin(
        await readBackupIdentity(file),
        { member, allowsOtherCluster },
        ports,
      );
      if (check.result === 'failed') {
        throw new ExpectedError(`nothing was restored: ${renderForCaller(check.text)}`);
      }
      const known = addSnapshotMembers(await listKnownMembers(member, ports), members, member);
      const { others } = await probeSituation(member, known, ports);
      // A member that runs and does not say whether it has a leader may have a leader.
      const working = others.filter(
        (each) => each.hasLeader || (isRunning(each) && each.endpoint === undefined),
      );
      const runs = `etcd runs at ${namesOf(working)}`;
      // Members of the new cluster may have been restored and started already.
      if (working.some((each) => !sharesUrl(each.member.peerUrls, restoredUrls))) {
        throw new ExpectedError(
          `${runs}, and this would begin a second cluster: have this member join with ${renderForCaller(onThisHost('rejoin'))}, or stop the others first`,
        );
      }
      return [
        ...(check.result === 'passed' ? [] : [`warning: ${renderForCaller(check.text)}`]),
        ...(working.length === 0
          ? []
          : [`warning: ${runs}. Do not start this member until the same snapshot is restored there`]),
      ];
    }),
  );
}
