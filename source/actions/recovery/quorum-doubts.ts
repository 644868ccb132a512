/** The guide's text for each reason why a quorum may exist. The guide then offers no new cluster. */

import { capitalize } from '../../base/text/sentence.js';
import { findFailure } from '../../host/probe-result.js';
import { editProse, message, type Text } from '../../messages/message.js';
import { listRecoverySave } from '../../messages/recovery-snapshot.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import { adviseUpgradeOfCrashed, commandsOf, describeKeepingOwnData } from '../../triage/advise.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { NewerEntryCrash } from '../../triage/evidence/cluster/newer-entry.js';
import { listQuorumDoubts, type QuorumDoubt } from '../../triage/evidence/cluster/quorum-doubts.js';
import { memberLabel, namesOf } from '../../triage/evidence/cluster/responding-members.js';
import { hasNoWrites } from '../../triage/evidence/data-directories/own-data.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import { findDownMember, isDamaged } from '../../triage/evidence/host/down-member.js';
import { findLocal, findMemberOnHost, isManagedCluster } from '../../triage/evidence/host/own-member.js';
import { nameHostOf, nameOwn } from '../../triage/evidence/host/shared-host.js';
import { listBrokenVoterPaths } from '../../triage/evidence/peers/broken-paths.js';
import { describeRunning, describeSide } from '../../triage/evidence/split-brain/sides.js';
import { describeDataElsewhere } from '../../triage/evidence/start/start-doubt.js';
import { joinSteps } from '../../triage/result/finding.js';
import { judgePeerPaths, type Verdict } from '../../triage/single-rules.js';
import type { RecoveryGuide } from './outline.js';
import { describeDistributionRestore } from './procedures.js';

type Explanation = Pick<RecoveryGuide, 'title' | 'first' | 'restore'>;

const wait = 'Do not recover anything yet.';

/** @param counts says how many voters respond, and how many are needed */
export const explainPossibleQuorum = (evidence: ClusterEvidence, counts: string): Explanation | undefined =>
  listQuorumDoubts(evidence).flatMap((doubt) => explainDoubt(doubt, evidence, counts) ?? [])[0];

function explainDoubt(
  doubt: QuorumDoubt,
  evidence: ClusterEvidence,
  counts: string,
): Explanation | undefined {
  const own = nameOwn(evidence, 'this host’s member');
  switch (doubt.kind) {
    case 'other-cluster':
      return {
        title: 'some members run another cluster than the others',
        first: [
          `${wait} After a rescue, the others join the new cluster. Otherwise compare their keys, and stop only the cluster that lacks your data.`,
        ],
      };
    case 'rival':
      return {
        title: `${describeRunning(doubt.rival)} in another cluster`,
        first: [
          message`Do not start ${own} while that cluster runs. To see its data, run ${onOtherHost('triage')} on a host of ${describeSide(doubt.rival)}.`,
          ...(hasNoWrites(evidence)
            ? []
            : [
                `To keep the data of ${nameOwn(evidence, 'this host')} instead, ${describeKeepingOwnData(evidence)}.`,
              ]),
        ],
      };
    case 'hung-disk':
      return {
        title: `the disk of ${own} does not respond`,
        first: [
          `${wait} Its data is probably intact. If the disk is lost permanently, run this on another host, or after you have replaced the disk.`,
        ],
      };
    case 'defragmenting':
      return {
        title: `${own} is being defragmented`,
        first: [
          `${wait} Do not restart the member, and run this again once the defragmentation has finished.`,
        ],
      };
    case 'start-pending':
      return {
        title: 'the kubelet is about to start this host’s member',
        first: [`${wait} Run this again once it runs.`],
      };
    case 'newer-entry':
      return describeCrash(evidence, doubt.crash);
    case 'has-leader':
      return {
        title: `${memberLabel(doubt.member)} has a leader, but no read was served (${counts})`,
        first: [
          message`${wait} Run this again in a few seconds. If that stays so, the cluster works: run ${onOtherHost('triage')} on another host.`,
        ],
      };
    case 'broken-path': {
      const [path] = judgePeerPaths(evidence);
      return path && describeBrokenPath(evidence, path);
    }
    case 'unprobed':
      return {
        title: `${namesOf(doubt.members)} could not be probed, and may have a quorum`,
        first: [
          message`${wait} Run ${onExamined('triage')} to see why. On their hosts, ${onOtherHost('triage')} shows their health.`,
        ],
      };
    case 'no-agreement':
      return {
        title: `enough members respond (${counts}), but they do not agree on a leader`,
        first: [
          message`${wait} Read the log on ${nameHostOf(evidence, evidence.members, 'their hosts')}: ${commandsOf(evidence, evidence.members).log}`,
          'Check that the members reach each other on the peer port, usually 2380.',
        ],
      };
    case 'unknown-members':
      return describeUnknownMembers(evidence);
  }
}

function describeBrokenPath(evidence: ClusterEvidence, path: Verdict): Explanation {
  // Names and routes can disappear together with the hosts, and an operator may have fenced them off.
  const mayBeLost = listBrokenVoterPaths(evidence).every(({ fault }) =>
    ['name', 'shared-address', 'route', 'firewall'].includes(fault.step),
  );
  return {
    title: path.title,
    first: [
      `${wait} The other members may run, and have all data: ${formatFacts(path.evidence)}.`,
      message`${editProse(joinSteps(path.next), 0, capitalize)}.`,
      ...(path.commands?.length ? [message`For the commands, run ${onExamined('triage')}`] : []),
      ...(mayBeLost ? [describeLastResort(evidence)] : []),
    ],
    restore: mayBeLost ? describeDistributionRestore(evidence) : undefined,
  };
}

const describeCrash = (evidence: ClusterEvidence, crash: NewerEntryCrash): Explanation => ({
  title: `members ${crash.isSeen ? 'crash' : 'may have crashed'} on a WAL entry of a newer etcd`,
  first: [
    message`${wait} ${editProse(adviseUpgradeOfCrashed(crash), 0, capitalize)}.`,
    describeLastResort(evidence),
  ],
  restore: describeDistributionRestore(evidence),
});

function describeLastResort(evidence: ClusterEvidence): Text {
  const condition = 'Only if you have seen that the other hosts are lost permanently';
  if (isManagedCluster(evidence)) {
    return message`${condition}: save this member’s data with ${onExamined(...listRecoverySave('FILE'))}, and restore it with the steps below`;
  }
  return findMemberOnHost(evidence) === undefined
    ? message`${condition}: on the host of a member that is left, ${onOtherHost('rescue', '--dry-run')}`
    : message`${condition}: ${onExamined('rescue', '--dry-run')}`;
}

function describeUnknownMembers(evidence: ClusterEvidence): Explanation {
  const unreadable = findFailure(findLocal(evidence)?.stored);
  const rescue = isDamaged(findDownMember(evidence))
    ? message`save what is left of the damaged files here: ${onExamined('rescue')}`
    : message`continue from a backup on one host: ${onOtherHost('rescue', 'BACKUP')}`;
  const backup = isManagedCluster(evidence) ? 'restore the cluster with the steps below' : rescue;
  return {
    title: 'no member responds, and this host has no data that names the members',
    restore: describeDistributionRestore(evidence),
    first: [
      ...(unreadable === undefined ? [] : [`On this host, ${unreadable}`]),
      ...describeDataElsewhere(evidence, findDownMember(evidence)).map((text) => `${capitalize(text)}.`),
      message`Other members may have a quorum. Run ${onOtherHost('triage')} as root on each other host of the cluster, or name them with --endpoints.`,
      message`Only if no host has data, ${backup}`,
    ],
  };
}
