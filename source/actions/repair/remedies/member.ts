/** Joins this host's member to a cluster that works without it. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import type { RemedyStep } from '../../../etcd/distributions/steps/remedy-step.js';
import { onExamined } from '../../../messages/typed-command.js';
import { describeWrongClusterRisk } from '../../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findRespondingMembers, namesOf } from '../../../triage/evidence/cluster/responding-members.js';
import { hasNoWrites } from '../../../triage/evidence/data-directories/own-data.js';
import {
  describeData,
  findDownMember,
  listRejoinFlags,
  mayBeRetired,
  needsClusterData,
} from '../../../triage/evidence/host/down-member.js';
import {
  findLocalOf,
  findMemberOnHost,
  findServingOnHost,
} from '../../../triage/evidence/host/own-member.js';
import { nameOwn } from '../../../triage/evidence/host/shared-host.js';
import { findWayBack } from '../../../triage/evidence/host/way-back.js';
import { findPeerTable, listReachedMembers } from '../../../triage/evidence/peers/responses.js';
import type { ClusterSide } from '../../../triage/evidence/split-brain/evidence.js';
import {
  describeRunning,
  describeSide,
  findRivalOfData,
  listNames,
  nameSide,
} from '../../../triage/evidence/split-brain/sides.js';
import {
  describeJoinObstacle,
  lacksOnlyAddition,
  listWorkingVoters,
} from '../../../triage/evidence/start/member-list.js';
import { listLocalEtcds, nameOwnData, nameOwnMember } from '../local-members.js';
import { type FindRemedy, type Refusal, type Remedy, type RemedyContext, refuse } from '../remedy.js';
import {
  buildJoinCommand,
  findReplaceableEtcd,
  mayConcernData,
  refuseForcedNeighbour,
  refuseOtherFault,
  restartWithControlPlane,
  swapData,
} from './data-steps.js';

export const findMemberRemedy: FindRemedy = (finding, context) => {
  const { etcd: evidence, choices } = context;
  const etcd = findReplaceableEtcd(evidence);
  if (
    etcd === undefined ||
    choices.isNewCluster ||
    choices.backup !== undefined ||
    !mayConcernData(finding)
  ) {
    return undefined;
  }
  const fault = refuseOtherFault(evidence, etcd);
  if (choices.joinUrl !== undefined) {
    return isMemberAt(evidence, etcd, choices.joinUrl)
      ? undefined
      : (fault ?? refuseEmptyCluster(evidence, etcd, choices.joinUrl) ?? planJoin(context, etcd));
  }
  const down = findDownMember(evidence);
  if (finding === undefined || fault !== undefined) {
    // The finding's own steps would join the member.
    return finding && needsClusterData(down) ? refuseForcedNeighbour(evidence) : undefined;
  }
  // A join would list the member at its advertised URL, which may be the wrong one of the two.
  if (down?.causes.some(({ details }) => details?.kind === 'other-peer-urls')) {
    return undefined;
  }
  const needsData = down !== undefined && findWayBack(evidence, down) === 'join' && !evidence.isUndecided;
  return offerSideChoices(evidence, etcd) ?? (needsData ? planJoin(context, etcd) : undefined);
};

const runsAt = ({ running }: ClusterSide, peerUrls: readonly string[]): boolean =>
  running.some(({ peerUrl }) => sharesUrl([peerUrl], peerUrls));

/** Lists the clusters of a split brain. Empty if there is only one cluster. `split.own` need not include this host. */
function listSides({ split }: ClusterEvidence): readonly ClusterSide[] {
  return split?.own === undefined || split.rivals.length === 0 ? [] : [split.own, ...split.rivals];
}

const isWithoutData = ({ split }: ClusterEvidence, side: ClusterSide): boolean =>
  split?.rivals.some((rival) => rival.wiped === (rival === side ? 'rival' : side === split.own && 'own')) ===
  true;

/** True if this host's member already works in the cluster of the member at this URL. */
function isMemberAt(evidence: ClusterEvidence, etcd: HostEtcd, peerUrl: string): boolean {
  return (
    hasQuorum(evidence) &&
    findServingOnHost(evidence) !== undefined &&
    findRespondingMembers(evidence).some(({ member }) => sharesUrl(member.peerUrls, [peerUrl])) &&
    listSides(evidence).every((side) => runsAt(side, [peerUrl]) === runsAt(side, etcd.peerUrls))
  );
}

function refuseEmptyCluster(evidence: ClusterEvidence, etcd: HostEtcd, peerUrl: string): Refusal | undefined {
  const named = listSides(evidence).find((side) => runsAt(side, [peerUrl]));
  return named !== undefined && isWithoutData(evidence, named)
    ? refuse(
        `${nameSide(named)} started without the data of the cluster, so ${nameOwnMember(evidence)} does not join it`,
        `On the host of ${nameSide(named)}: join this cluster instead`,
        [buildJoinCommand(etcd.peerUrls[0] ?? 'PEER_URL')],
      )
    : undefined;
}

/** This host's data may have writes that the other cluster lacks, so only the operator can give it up. */
function offerSideChoices(evidence: ClusterEvidence, etcd: HostEtcd): Refusal | undefined {
  const compare = {
    text: `Here: compare the data of both sides, and see how to keep ${nameOwnData(evidence)}`,
    commands: [onExamined('recover')],
  };
  const offer = (name: string, peerUrl = 'PEER_URL') => ({
    text: `Here: give up ${nameOwnData(evidence)}, and join ${name}`,
    commands: [onExamined('repair', '--join', peerUrl)],
  });
  const down = findDownMember(evidence);
  const isEmpty = down !== undefined && (down.data === 'empty' || hasNoWrites(evidence));
  if (hasQuorum(evidence) && !isEmpty && (down?.data === 'other-cluster' || down?.data === 'ahead')) {
    const [first] = findRespondingMembers(evidence).filter(({ member }) => !member.isLearner);
    const doubt = describeWrongClusterRisk(evidence);
    return {
      reason: `${describeData(evidence, down)}. ${nameOwn(evidence, 'This host')} may have writes that the cluster lacks${doubt === undefined ? '' : `. ${doubt}`}`,
      options: [compare, offer('the cluster that responds', first?.member.peerUrls[0])],
      isDecided: down.data === 'other-cluster' && doubt === undefined && listSides(evidence).length === 0,
    };
  }
  const rival = findRivalOfData(evidence);
  if (rival !== undefined && !hasQuorum(evidence)) {
    return {
      reason: `only you can choose which cluster continues, because ${describeRunning(rival)} in another cluster`,
      options: [compare, offer(nameSide(rival), rival.running[0]?.peerUrl)],
    };
  }
  const others = listSides(evidence).filter(
    (side) => side.hasQuorum && !runsAt(side, etcd.peerUrls) && !isWithoutData(evidence, side),
  );
  // A member without data has nothing to lose, so it needs a choice only between several other clusters.
  return others.length > (isEmpty ? 1 : 0) && listSides(evidence).length > 1
    ? {
        reason: `the members run as several clusters, and only you can choose which continues: ${listSides(evidence).map(describeSide).join('; ')}`,
        options: [compare, ...others.map((side) => offer(nameSide(side), side.running[0]?.peerUrl))],
      }
    : undefined;
}

/** Says which network paths between this host and the voters were tested. */
function describePaths(evidence: ClusterEvidence, voters: readonly MemberEvidence[]): string {
  const calls = findPeerTable(evidence)?.calls;
  const reached = listReachedMembers(evidence).filter((member) => voters.includes(member));
  if (reached.length === 0) {
    return 'Not tested: the paths between the peer ports of this host and the cluster.';
  }
  const outbound = `This host reaches the peer port of ${namesOf(reached)}`;
  if (calls === undefined) {
    return `${outbound}. Not tested: the way back.`;
  }
  return calls.isReached
    ? `${outbound}, and ${calls.advertised} gets responses. Not tested: whether a firewall closes its own peer port.`
    : `${outbound}, but ${calls.advertised} gets no response. If the others cannot reach that address, the member gets no snapshot.`;
}

async function planJoin(context: RemedyContext, etcd: HostEtcd): Promise<Remedy | Refusal> {
  const { etcd: evidence, choices } = context;
  const { joinUrl } = choices;
  const working = listWorkingVoters(evidence);
  // The paths were tested only to the cluster that responds.
  const isTested = joinUrl === undefined || working.some(({ peerUrls }) => sharesUrl(peerUrls, [joinUrl]));
  const obstacle = isTested ? describeJoinObstacle(evidence) : undefined;
  if (obstacle !== undefined) {
    return refuse(
      `${nameOwnMember(evidence)} cannot join, because ${obstacle}`,
      'Here: see where the path is broken, and correct that first',
      [onExamined('triage', '--all')],
    );
  }
  const name = safeText(etcd.name ?? 'this host’s member');
  const ownSide = listSides(evidence).find((side) => runsAt(side, etcd.peerUrls));
  // Without --data-dir, the same plan joins the other local members.
  const joined = choices.dataDirectory === undefined ? listLocalEtcds(evidence) : [];
  const joinedUrls = [etcd, ...joined].flatMap(({ peerUrls }) => peerUrls);
  const left = listNames({
    running: ownSide?.running.filter((each) => !sharesUrl([each.peerUrl], joinedUrls)) ?? [],
  });
  const again = findDownMember(evidence)?.data === 'empty' && lacksOnlyAddition(evidence) ? '' : ' again';
  return {
    title: `Join ${name} to the cluster${joinUrl === undefined ? again : ` at ${safeText(joinUrl)}`}`,
    steps: await listJoinSteps(context, etcd),
    cautions:
      working.length > 0 && working.every((each) => findLocalOf(evidence, each))
        ? []
        : [describePaths(evidence, isTested ? working : [])],
    afterwards:
      joinUrl === undefined || left.length === 0
        ? []
        : [
            {
              text: `On the ${left.length === 1 ? 'host' : 'hosts'} of ${formatList(left)}, one host at a time: join the same cluster`,
              commands: [buildJoinCommand(joinUrl)],
            },
          ],
  };
}

export async function listJoinSteps(context: RemedyContext, etcd: HostEtcd): Promise<readonly RemedyStep[]> {
  const {
    etcd: evidence,
    choices: { joinUrl },
  } = context;
  const name = safeText(etcd.name ?? 'this host’s member');
  const [peerUrl = name] = [...etcd.peerUrls, ...(findMemberOnHost(evidence)?.peerUrls ?? [])];
  const rejoin = [
    'rejoin',
    ...(joinUrl === undefined ? listRejoinFlags(findDownMember(evidence)) : [joinUrl, '--accept-loss']),
  ];
  const isDoubtful = joinUrl === undefined && mayBeRetired(findDownMember(evidence));
  const effects = isDoubtful ? ([{ kind: 'readmits-member' }] as const) : undefined;
  const until = { kind: 'member-responds' } as const;
  const { before, after } =
    joinUrl === undefined
      ? { before: [], after: supervisorOf(etcd).start(until) }
      : await restartWithControlPlane(context, etcd, until);
  return [
    ...before,
    ...(await swapData(
      context,
      etcd,
      `Add ${name} as a learner, and move its old data aside`,
      rejoin,
      effects,
    )),
    ...after,
    {
      text: `Promote ${name} once it has caught up`,
      command: onExamined('member', 'promote', peerUrl, '--wait'),
      until: { kind: 'member-serves' },
    },
  ];
}
