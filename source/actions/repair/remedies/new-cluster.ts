/** Makes this host's member a new cluster, from its own data or from a backup. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize } from '../../../base/text/sentence.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { editProse, message } from '../../../messages/message.js';
import { placeSettings } from '../../../messages/render.js';
import { onExamined, onOtherHost, onThisHost } from '../../../messages/typed-command.js';
import {
  describeConditionalStart,
  describeFirstStart,
  listWalMoveCommands,
  removalCommand,
} from '../../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { findNewerEntryCrash } from '../../../triage/evidence/cluster/newer-entry.js';
import {
  findLoginRefusal,
  hasQuorum,
  isQuorumLost,
  listRequiredUnstartedVoters,
} from '../../../triage/evidence/cluster/quorum.js';
import { isRunning, memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import {
  type DownMember,
  findDownMember,
  hasCompetingCluster,
  isAlone,
  isDamaged,
  isListComplete,
} from '../../../triage/evidence/host/down-member.js';
import { findLocal, findMemberOnHost, findServingOnHost } from '../../../triage/evidence/host/own-member.js';
import {
  isLoopbackSetting,
  listBrokenPaths,
  listBrokenVoterPaths,
} from '../../../triage/evidence/peers/broken-paths.js';
import { needsReplacementData } from '../../../triage/evidence/start/cause.js';
import { awaitsFirstStart, describeDataElsewhere } from '../../../triage/evidence/start/start-doubt.js';
import { readJournal } from '../journal.js';
import {
  type FindRemedy,
  type Refusal,
  type Remedy,
  type RemedyContext,
  type RemedyStep,
  refuse,
} from '../remedy.js';
import {
  buildJoinCommand,
  findReplaceableEtcd,
  mayConcernData,
  refuseOtherFault,
  restartWithControlPlane,
  swapData,
} from './data-steps.js';

export const findNewClusterRemedy: FindRemedy = (finding, context) => {
  const { etcd: evidence, choices } = context;
  const etcd = findReplaceableEtcd(evidence);
  if (etcd === undefined || choices.joinUrl !== undefined || !mayConcernData(finding)) {
    return undefined;
  }
  const fault = refuseOtherFault(evidence, etcd);
  if (choices.isNewCluster || choices.backup !== undefined) {
    return fault ?? refuseSecondCluster(context) ?? planNewCluster(context, etcd);
  }
  const isHidden =
    listBrokenVoterPaths(evidence).length > 0 ||
    listBrokenPaths(evidence).some(isLoopbackSetting) ||
    findNewerEntryCrash(evidence) !== undefined ||
    hasCompetingCluster(evidence);
  return finding === undefined || fault !== undefined || isHidden ? undefined : offerDataChoices(evidence);
};

const listOthers = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter((each) => each !== findMemberOnHost(evidence) && each.peerUrls.length > 0);

const describeHosts = (names: readonly string[]): string =>
  `the ${names.length === 1 ? 'host' : 'hosts'} of ${formatList(names)}`;

const nameHosts = (members: readonly MemberEvidence[]): string => describeHosts(members.map(memberLabel));

/** Offers `--new-cluster` and `--from`. Undefined if a quorum works, or a start of this host's member may bring it back. */
function offerDataChoices(evidence: ClusterEvidence): Refusal | undefined {
  const down = findDownMember(evidence);
  const isUnusable = down?.data === 'empty' || down?.causes.some(needsReplacementData) === true;
  const isOnlyCopy = down !== undefined && isAlone(evidence, down);
  const mayStart = down?.isRunning === false || isOnlyCopy;
  if (
    hasQuorum(evidence) ||
    awaitsFirstStart(down) ||
    !(isUnusable || (isQuorumLost(evidence) && !mayStart))
  ) {
    return undefined;
  }
  const walMove = listWalMoveCommands(down);
  if (walMove.length > 0) {
    return refuse(
      'this host’s member does not find its WAL',
      'Here: stop etcd, move the WAL, and start the member',
      [...walMove, onExamined('repair')],
    );
  }
  const refusal = findLoginRefusal(evidence);
  if (refusal !== undefined) {
    return refuse(
      `the state of the cluster is unknown, because ${refusal}`,
      'Here: log in as a user with the role root',
      [onThisHost('repair', '--user=root')],
    );
  }
  const silent = listOthers(evidence).filter((each) => !isRunning(each));
  const anyHost = `each other host of the cluster${silent.length === 0 ? ', if there is any' : ''}`;
  const start = {
    text: `On ${isListComplete(evidence) && silent.length > 0 ? nameHosts(silent) : anyHost}: start the member, if its data still exists. Nothing is lost then`,
    commands: [onOtherHost('repair')],
  };
  const awaited = listRequiredUnstartedVoters(evidence);
  const first =
    awaited.length === 0
      ? start
      : {
          text: editProse(
            placeSettings(describeFirstStart(awaited), findLocal(evidence)?.etcd?.settingPlace),
            0,
            capitalize,
          ),
          commands: [],
        };
  const salvage = isDamaged(down) ? ', as far as it can be salvaged' : '';
  const newCluster = {
    text: isOnlyCopy
      ? 'Here: continue with what can be salvaged. The plan shows what comes back, and the damaged files are kept'
      : `Here, only if the other members are lost permanently and none has newer data: continue alone with the data of this host${salvage}. The last writes may be missing`,
    commands: [onExamined('repair', '--new-cluster')],
  };
  const backup = {
    text: 'Here: go back to a backup. All later writes are lost',
    commands: [onExamined('repair', '--from', 'BACKUP')],
  };
  const others = isOnlyCopy ? [] : [first];
  const cluster = isOnlyCopy ? 'it is the only voting member' : 'no quorum responds';
  if (down?.data === 'empty') {
    return describeEmptyChoices(evidence, down, { reason: cluster, options: [...others, backup] });
  }
  return {
    reason: isUnusable
      ? `this host’s member cannot start on its data, and ${cluster}`
      : 'the quorum is lost, and this host alone cannot bring it back',
    options: [...others, newCluster, backup],
  };
}

function describeEmptyChoices(
  evidence: ClusterEvidence,
  down: DownMember,
  { reason, options }: Refusal,
): Refusal {
  const start = describeConditionalStart(evidence, down);
  const doubt = down.past === 'unknown' ? '. It is unknown whether the member has run before' : '';
  const elsewhere = describeDataElsewhere(evidence, down).map((text) => ({
    text: `Here, ${text}`,
    commands: [],
  }));
  const firstStart = start === undefined ? [] : [{ text: message`Here, ${start}`, commands: [] }];
  return {
    reason: `this host’s member has no data, and ${reason}${doubt}`,
    options: [...elsewhere, ...options, ...firstStart],
  };
}

/**
 * Refuses where the evidence shows that another cluster works or may work. The dry run of `rescue` probes the members
 * for all other cases.
 */
function refuseSecondCluster({ etcd: evidence, choices }: RemedyContext): Refusal | undefined {
  if (evidence.split?.rivals.some((rival) => rival.hasQuorum) === true) {
    return refuse(
      'a second cluster takes writes, and must be stopped or joined first',
      'Here: compare both clusters',
      [onExamined('recover')],
    );
  }
  if (!hasQuorum(evidence)) {
    return listBrokenVoterPaths(evidence).length === 0
      ? undefined
      : refuse(
          'the path to the other members is broken, so they may still run, and you would have two clusters',
          'Here: see where the path is broken, and correct that first',
          [onExamined('triage')],
        );
  }
  if (choices.backup === undefined) {
    return refuse('a quorum works, so no new cluster is needed', 'Here: repair what is left');
  }
  const own = findServingOnHost(evidence);
  return own === undefined || own.isLearner
    ? refuse(
        'a quorum works without this host. Restore the backup on the host of a voting member that works, or bring this member back first',
        'Here: bring this member back',
      )
    : undefined;
}

async function planNewCluster(context: RemedyContext, etcd: HostEtcd): Promise<Remedy> {
  const { etcd: evidence, choices } = context;
  const { backup, identity, rescueArguments = [] } = choices;
  const name = safeText(etcd.name ?? 'this host’s member');
  const others = listOthers(evidence);
  // An interrupted restore may have removed members, which the cluster then does not list any more.
  const earlier = (await readJournal(context.environment))?.remedy;
  const removed = (earlier?.removedMembers ?? []).filter(
    ({ peerUrls }) => !others.some((each) => sharesUrl(each.peerUrls, peerUrls)),
  );
  const otherNames = [...removed.map((each) => safeText(each.name)), ...others.map(memberLabel)];
  const leaving = hasQuorum(evidence) ? others : [];
  const [peerUrl = 'PEER_URL'] = [...etcd.peerUrls, ...(findMemberOnHost(evidence)?.peerUrls ?? [])];
  const isOnlyMember = otherNames.length === 0 && isListComplete(evidence);
  const text = `Build a new cluster from ${backup === undefined ? 'the data of this host' : 'the backup'}, and move the old data aside`;
  const rescue = [
    'rescue',
    ...(backup === undefined ? [] : [backup]),
    ...(identity === undefined ? [] : ['--identity', identity]),
    ...rescueArguments,
  ];
  const joining = {
    text:
      otherNames.length === 0
        ? 'On each other host of the cluster, if there is any, one host at a time: join the new cluster'
        : `On ${describeHosts(otherNames)}, one host at a time: join the new cluster. Do not start etcd there on the old data`,
    commands: [buildJoinCommand(peerUrl)],
  };
  const { before, after, clients } = await restartWithControlPlane(context, etcd, { kind: 'member-serves' });
  return {
    title:
      backup === undefined
        ? `Continue with ${name} as a new cluster`
        : `Restore ${safeText(backup)} on ${name}`,
    steps: [...removeMembers(leaving), ...before, ...(await swapData(context, etcd, text, rescue)), ...after],
    cautions: [
      ...(backup === undefined ? [] : ['All writes after the backup are lost.']),
      ...describeDataElsewhere(evidence, findDownMember(evidence)).map((text) => `${capitalize(text)}.`),
      ...(leaving.length === 0
        ? []
        : [
            `etcd stops on ${nameHosts(leaving)} until you have run one command there, so that two clusters never take writes.`,
            'The old data of this host keeps every write. After an undo, the other members need --join, too.',
          ]),
      `Restart each client that caches data and does not reload it when its watch fails. Of the clients, repair restarts ${clients === undefined ? 'none' : `only ${clients} of this host`}.`,
    ],
    removedMembers: [
      ...removed,
      ...leaving.filter(isRunning).map((member) => ({ name: member.name, peerUrls: member.peerUrls })),
    ],
    afterwards: isOnlyMember ? [] : [joining],
  };
}

/**
 * A removed member stops and keeps its data. Raft lets the removed members form no quorum, even if some have missed
 * their removal. Members that are down leave first, because each removal needs a quorum.
 */
function removeMembers(members: readonly MemberEvidence[]): readonly RemedyStep[] {
  return members
    .toSorted((one, other) => Number(isRunning(one)) - Number(isRunning(other)))
    .map((member) => ({
      text: `Remove ${memberLabel(member)}, which stops and keeps its data`,
      command: removalCommand(member.id ?? 0n),
    }));
}
