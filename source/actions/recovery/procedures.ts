/** The procedures of a recovery guide after a loss of quorum, and for a member that has to rejoin its cluster. */

import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { formatList } from '../../base/text/format-list.js';
import { safeText } from '../../base/text/safe-text.js';
import { capitalize } from '../../base/text/sentence.js';
import type { MemberAddress } from '../../etcd/distributions/etcd-settings.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import { createRescueCommand } from '../../etcd/distributions/printed-steps.js';
import {
  beginWith,
  type LostQuorum,
  type ProcedureStep,
} from '../../etcd/distributions/procedures/script.js';
import { unknownBackup } from '../../etcd/distributions/procedures/source.js';
import { distributionOf, findRecoveryProcedure } from '../../etcd/distributions/registry.js';
import { warnOfEarlierRevision } from '../../etcd/snapshots/revision-bump.js';
import { message } from '../../messages/message.js';
import { comment, type Script } from '../../messages/script.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import { aimAtMember, listSafeStartCommands, listWalMoveCommands } from '../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findVoters, memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import {
  findDownMember,
  isAlone,
  isDamaged,
  listRejoinFlags,
} from '../../triage/evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  hasSeveralLocal,
  listAbsentMembers,
} from '../../triage/evidence/host/own-member.js';
import { nameLocal } from '../../triage/evidence/host/shared-host.js';
import { findRivalOfData } from '../../triage/evidence/split-brain/sides.js';
import { hasCorrection } from '../../triage/evidence/start/cause.js';
import { listStartDoubts } from '../../triage/evidence/start/start-doubt.js';
import { joinSteps } from '../../triage/result/finding.js';
import { findQuotaFlag, guessClientUrls } from '../plans/new-member.js';
import { describeLocalJoin, findViewCalled } from './local-steps.js';
import type { RecoveryProcedure } from './outline.js';
import { chooseRestoreSource, findDamagedDirectory } from './restore-source.js';
import { describeRejoining, runWhileStopped } from './steps.js';

/** False when this host's member is known to have no data. */
function mayHaveData(evidence: ClusterEvidence): boolean {
  const stored = findLocal(evidence)?.stored;
  return stored?.known !== true || stored.value !== undefined;
}

/** @param best the member with the newest data among the responding members */
export function listLostQuorumProcedures(
  evidence: ClusterEvidence,
  best: MemberEvidence | undefined,
): readonly RecoveryProcedure[] {
  return listWalProcedures(evidence) ?? listRescueProcedures(evidence, best);
}

function listRescueProcedures(
  evidence: ClusterEvidence,
  best: MemberEvidence | undefined,
): readonly RecoveryProcedure[] {
  const etcd = findHostEtcd(evidence);
  const own = findMemberOnHost(evidence);
  const local = mayHaveData(evidence) ? own : undefined;
  const down = findDownMember(evidence);
  // This host's data is preferred to a learner's, which may be far behind. Damaged data is not: `rescue` refuses it
  // while another member runs on intact data.
  const prefersLocal = best?.isLearner === true && local !== undefined && !isDamaged(down);
  const survivor = best === undefined || prefersLocal ? local : best;
  const managed = etcd && describeDistributionProcedure(evidence, etcd, survivor ?? own);
  if (managed !== undefined) {
    return [managed];
  }
  // A rescue would build the new cluster at the lost address.
  if (down?.causes.some(({ id }) => id === 'address-missing') === true) {
    return listAddressProcedures(etcd);
  }
  // A learner does not count for a quorum, but it may have the only undamaged data.
  const checks = (isDamaged(down) ? evidence.members : findVoters(evidence))
    .filter((member) => member !== own && !member.status.known && member.peerUrls.length > 0)
    .map((member) => ({
      text: `On the host of ${memberLabel(member)}, if it still exists: see whether it can be started. If a quorum works then, stop here`,
      lines: [onOtherHost('triage')],
    }));
  const starting = down === undefined || down.isRunning ? [] : listSafeStartCommands(down);
  const start = [
    ...(starting.length === 0
      ? []
      : [
          {
            text: message`Here: ${joinSteps(listStartDoubts(evidence, down), 'start the member of this host on its data')}`,
            lines: starting,
          },
        ]),
    ...(down?.causes.some(hasCorrection) === true
      ? [
          {
            text: 'Here: correct the cause, and start the member. If a quorum works then, stop here',
            lines: [onExamined('triage')],
          },
        ]
      : []),
  ];
  const rescueHere = createRescueCommand(etcd);
  if (down !== undefined && isDamaged(down) && isAlone(evidence, down)) {
    const text = 'Here: save what is left of the damaged files. This shows what comes back, and asks first';
    const lines = runWhileStopped(etcd, { command: rescueHere, isGuarded: false });
    return [{ title: 'Rescue the data', steps: [{ text, lines }] }];
  }
  if (survivor === undefined || findVoters(evidence).every((voter) => voter === survivor)) {
    return [{ title: 'Start what is left', steps: [...start, ...checks, describeLastResort(evidence)] }];
  }
  const name = memberLabel(survivor);
  const others = evidence.members.filter((member) => member !== survivor && member.peerUrls.length > 0);
  const rescue =
    survivor === own
      ? {
          text: `Here: make ${name} a new cluster of one. The first command refuses while a quorum is possible`,
          lines: runWhileStopped(etcd, {
            command: rescueHere,
            isGuarded: true,
          }),
        }
      : {
          text: `On the host of ${name}: make it a new cluster of one. This says how to stop it first`,
          lines: [onOtherHost('rescue')],
        };
  // A rescue takes the peer URL from the flags, which differ from the member list after a move.
  const rescuedUrls = survivor === own && etcd?.peerUrls.length ? etcd.peerUrls : survivor.peerUrls;
  const rejoining = others.map((member) =>
    describeRejoining({ ...member, label: memberLabel(member) }, rescuedUrls),
  );
  return [
    {
      title: `Start what is left, or else continue with ${name} alone`,
      steps: [...start, ...checks, rescue, ...rejoining],
    },
  ];
}

function listAddressProcedures(etcd: HostEtcd | undefined): readonly RecoveryProcedure[] {
  const words = etcd?.isChosenByEndpoint ? ['triage'] : ['repair', '--dry-run'];
  const text =
    'Here: see whether the member can move to the present address of this host. This shows the choices if no quorum is left';
  const lines = [onExamined(...words)];
  return [{ title: 'Correct the address first', steps: [{ text, lines }] }];
}

/**
 * The commands are commented out, because the operator must first choose the backup, and check that no host has newer
 * data.
 */
function describeLastResort(evidence: ClusterEvidence): ProcedureStep {
  const suggest = (...words: readonly string[]) =>
    comment(createRescueCommand(findHostEtcd(evidence), ...words));
  return findHostEtcd(evidence) !== undefined && mayHaveData(evidence)
    ? {
        text: 'Here: only if etcd does not start on its data, build a new directory from that data, or from a backup',
        lines: [suggest(), suggest('BACKUP')],
      }
    : {
        text: 'On one host of the cluster: only if no host has data, continue from a backup',
        lines: [comment(onOtherHost('rescue', 'BACKUP'))],
      };
}

function describeDistributionProcedure(
  evidence: ClusterEvidence,
  etcd: HostEtcd,
  survivor: MemberEvidence | undefined,
  source?: string,
): RecoveryProcedure | undefined {
  const toAddress = ({
    name,
    peerUrls,
    clientUrls,
  }: Pick<MemberEvidence, 'name' | 'peerUrls' | 'clientUrls'>): MemberAddress => ({
    name,
    peerUrls,
    clientUrls: clientUrls.length > 0 ? clientUrls : guessClientUrls(evidence, peerUrls),
    quotaBytes: findQuotaFlag(evidence),
  });
  const isSurvivorHere = survivor === findMemberOnHost(evidence);
  const isUnusable =
    isSurvivorHere &&
    survivor?.status.known !== true &&
    (isDamaged(findDownMember(evidence)) || !mayHaveData(evidence));
  const { notes, ...data } =
    source === undefined && isUnusable ? chooseRestoreSource(evidence, etcd) : { source, notes: [] };
  const procedure = findRecoveryProcedure(etcd, {
    nowMs: evidence.probedAtMs,
    dataDirectory: etcd.dataDirectory,
    hasQuorum: evidence.quorumRead.known,
    survivor: toAddress(survivor ?? { ...etcd, name: etcd.name ?? '' }),
    isSurvivorHere,
    ...data,
    others: evidence.members.filter((each) => each !== survivor && each.peerUrls.length > 0).map(toAddress),
  });
  return (
    procedure && {
      title: `${procedure.title} (${safeText(procedure.manual)})`,
      steps: beginWith([...notes, ...warnOfRestore(evidence, etcd, data)], procedure.steps),
    }
  );
}

/** A complete salvage has every write of this host, so it does not go back. */
function warnOfRestore(
  { salvageTrial }: ClusterEvidence,
  { installation }: HostEtcd,
  { source, salvage }: Pick<LostQuorum, 'source' | 'salvage'>,
): Script {
  const isComplete = salvage !== undefined && salvageTrial?.outcome === 'complete';
  const revisions = { source: undefined, seen: 0, mayLackWrites: source !== undefined && !isComplete };
  const warning = distributionOf(installation).bumpsRevision
    ? undefined
    : warnOfEarlierRevision(revisions, 0);
  return warning === undefined ? [] : [comment(`${capitalize(warning)}.`)];
}

/** Returns how this host's distribution goes back to a backup or a data directory. Undefined if it does not manage etcd. */
export function describeDistributionRestore(
  evidence: ClusterEvidence,
  source = findDamagedDirectory(evidence) === undefined ? unknownBackup : undefined,
): RecoveryProcedure | undefined {
  const etcd = findHostEtcd(evidence);
  return etcd && describeDistributionProcedure(evidence, etcd, findMemberOnHost(evidence), source);
}

/** Returns the procedure that joins this host's member to a cluster that runs without it. */
export const describeRejoinProcedure = (
  memberNames: readonly string[],
  evidence: ClusterEvidence,
): RecoveryProcedure => {
  const etcd = hasSeveralLocal(evidence) ? findLocal(evidence)?.etcd : undefined;
  const rejoin = onExamined('rejoin', ...listRejoinArguments(evidence));
  const text = `Here${etcd === undefined ? '' : `, for ${nameLocal(evidence)}`}: this compares the data of both sides, and says how to stop etcd first`;
  return {
    title: `Join the cluster of ${formatList(memberNames.map(safeText))}`,
    steps: [{ text, lines: [etcd === undefined ? rejoin : aimAtMember(rejoin, etcd)] }],
  };
};

/** A cluster that was seen only at its peer ports gets the password only if the operator names it. */
const listRejoinArguments = (evidence: ClusterEvidence): readonly string[] => [
  ...(findRivalOfData(evidence)
    ?.running.slice(0, 1)
    .map(({ peerUrl }) => peerUrl) ?? []),
  ...listRejoinFlags(findDownMember(evidence)),
];

/** Returns the steps that are left after a rescue on this host. */
export function listProceduresAfterRescue(evidence: ClusterEvidence): readonly RecoveryProcedure[] {
  const rescuedUrls = findMemberOnHost(evidence)?.peerUrls ?? [];
  // The rescue went back to an earlier revision, so the operator has already accepted the loss of the later writes.
  const wentBack =
    (findLocal(evidence)?.revisionBeforeRescue ?? 0) > (findRescuedRevision(evidence.clusterId) ?? 0);
  const flags = wentBack ? ['--accept-loss'] : [];
  const steps = listAbsentMembers(evidence).map((member) => {
    const label = safeText(member.name || member.peerUrls.join());
    const view = findViewCalled(evidence, label);
    return view === undefined
      ? describeRejoining({ ...member, label }, rescuedUrls, flags)
      : describeLocalJoin(view, rescuedUrls[0] ?? 'PEER_URL', flags);
  });
  return steps.length === 0 ? [] : [{ title: 'Bring back the members from before the rescue', steps }];
}

/** Undefined unless the WAL of this host's member is only in the wrong directory, so that nothing needs a rescue. */
function listWalProcedures(evidence: ClusterEvidence): readonly RecoveryProcedure[] | undefined {
  const commands = listWalMoveCommands(findDownMember(evidence));
  const text = 'Here: stop etcd, move the WAL, and see how to start the member';
  const lines = [...commands, onExamined('triage')];
  return commands.length === 0 ? undefined : [{ title: 'Move the WAL first', steps: [{ text, lines }] }];
}
