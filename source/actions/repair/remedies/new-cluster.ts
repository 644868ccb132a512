/** Makes this host's member a new cluster, from its own data or from a backup. */

import { formatList } from '../../../base/text/format-list.js';
import { compareNaturally } from '../../../base/text/natural-order.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize } from '../../../base/text/sentence.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { keyOf } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { toCommand } from '../../../etcd/distributions/steps/remedy-step.js';
import { hasNoKeys } from '../../../etcd/identity/choose-side.js';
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
import { isRunning } from '../../../triage/evidence/cluster/member-state.js';
import {
  findLoginRefusal,
  hasQuorum,
  isQuorumLost,
  listRequiredUnstartedVoters,
} from '../../../triage/evidence/cluster/quorum.js';
import { listQuorumDoubts } from '../../../triage/evidence/cluster/quorum-doubts.js';
import { memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import { describeLocalData, findNewestLocal } from '../../../triage/evidence/data-directories/local-data.js';
import {
  type DownMember,
  findDownMember,
  isAlone,
  isDamaged,
  isListComplete,
} from '../../../triage/evidence/host/down-member.js';
import {
  findLocal,
  findLocalOf,
  findMemberOnHost,
  findServingOnHost,
  hasSeveralLocal,
  listLocalViews,
} from '../../../triage/evidence/host/own-member.js';
import {
  isLoopbackSetting,
  listBrokenPaths,
  listBrokenVoterPaths,
} from '../../../triage/evidence/peers/broken-paths.js';
import { hasRivalQuorum } from '../../../triage/evidence/split-brain/rival-quorum.js';
import { needsReplacementData } from '../../../triage/evidence/start/cause.js';
import { awaitsFirstStart, describeDataElsewhere } from '../../../triage/evidence/start/start-doubt.js';
import { noChoices } from '../choices.js';
import { readJournal } from '../journal.js';
import {
  listLocalEtcds,
  listOtherViews,
  nameOwnData,
  nameOwnMember,
  nameUnit,
  selectOwnMember,
  toOtherMember,
  toSequel,
} from '../local-members.js';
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
import { listJoinSteps } from './member.js';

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
  return finding === undefined || fault !== undefined ? undefined : offerDataChoices(evidence);
};

/** Members that were not asked do not count: the first choice is to start them, and `rescue` asks their peer ports. */
const mayQuorumExist = (evidence: ClusterEvidence): boolean =>
  listQuorumDoubts(evidence).some(({ kind }) => kind !== 'unknown-members' && kind !== 'unprobed') ||
  listBrokenPaths(evidence).some(isLoopbackSetting);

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
  const refusal = findLoginRefusal(evidence);
  if (refusal !== undefined) {
    return refuse(
      `the state of the cluster is unknown, because ${refusal}`,
      'Here: log in as a user with the role root',
      [onThisHost('repair', '--user=root')],
    );
  }
  if (mayQuorumExist(evidence)) {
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
  const survivor = findSurvivor(evidence);
  const newCluster = offerNewCluster(survivor ?? evidence, isOnlyCopy);
  const backup = {
    text: 'Here: go back to a backup. All later writes are lost',
    commands: [onExamined('repair', '--from', 'BACKUP')],
  };
  const others = isOnlyCopy ? [] : offerOtherStarts(evidence);
  const cluster = isOnlyCopy ? 'it is the only voting member' : 'no quorum responds';
  if (down?.data === 'empty') {
    const options = [...others, ...(survivor === undefined ? [] : [newCluster]), backup];
    return describeEmptyChoices(evidence, down, { reason: cluster, options });
  }
  return {
    reason: isUnusable
      ? `${nameSubject(evidence)} cannot start on its data, and ${cluster}`
      : 'the quorum is lost, and this host alone cannot bring it back',
    options: [...others, newCluster, backup],
  };
}

function offerNewCluster(source: ClusterEvidence, isOnlyCopy: boolean): Refusal['options'][number] {
  const salvage = isDamaged(findDownMember(source)) ? ', as far as it can be salvaged' : '';
  return {
    text: isOnlyCopy
      ? 'Here: continue with what can be salvaged. The plan shows what comes back, and the damaged files are kept'
      : `Here, only if the other members are lost permanently and none has newer data: continue ${hasSeveralLocal(source) ? '' : 'alone '}with ${nameOwnData(source)}${salvage}. The last writes may be missing`,
    commands: [
      onExamined('repair', '--new-cluster', ...(hasSeveralLocal(source) ? selectOwnMember(source) : [])),
    ],
  };
}

/** Returns the view of the local member with the keys to keep. The member that a finding is about may have lost them. */
function findSurvivor(evidence: ClusterEvidence): ClusterEvidence | undefined {
  const newest = findNewestLocal(evidence);
  const data = newest && describeLocalData(newest);
  return data === undefined || hasNoKeys(data) ? undefined : newest;
}

/** A name cannot begin a sentence, because it would get a capital letter. */
const nameSubject = (view: ClusterEvidence): string =>
  `${hasSeveralLocal(view) ? 'the member ' : ''}${nameOwnMember(view)}`;

function offerOtherStarts(evidence: ClusterEvidence): Refusal['options'] {
  const remote = listOthers(evidence).filter((each) => findLocalOf(evidence, each) === undefined);
  const silent = remote.filter((each) => !isRunning(each));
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
  const isAllLocal =
    hasSeveralLocal(evidence) && isListComplete(evidence) && remote.length + awaited.length === 0;
  return isAllLocal ? [] : [first];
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
    reason: `${nameSubject(evidence)} has no data, and ${reason}${doubt}`,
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
    return refuseWithQuorum(evidence);
  }
  const own = findServingOnHost(evidence);
  return own === undefined || own.isLearner
    ? refuse(
        'a quorum works without this host. Restore the backup on the host of a voting member that works, or bring this member back first',
        'Here: bring this member back',
      )
    : undefined;
}

/** Local members that began again are a quorum too, and only the operator may stop a cluster that takes writes. */
function refuseWithQuorum(evidence: ClusterEvidence): Refusal {
  const views = listLocalViews(evidence);
  const kept = hasSeveralLocal(evidence) ? [evidence, ...views].find(hasRivalQuorum) : undefined;
  if (kept === undefined) {
    return refuse('a quorum works, so no new cluster is needed', 'Here: repair what is left');
  }
  const stops = listOtherViews(kept).flatMap((view) =>
    supervisorOf(findLocal(view)?.etcd).stop().map(toCommand),
  );
  return refuse(
    `a quorum works without ${nameOwnData(kept)}, and there must never be two clusters`,
    `Here, only to give up the writes of that quorum: stop its members, and continue with ${nameOwnData(kept)}`,
    [...stops, onExamined('repair', '--new-cluster', ...selectOwnMember(kept))],
  );
}

/**
 * Lists the other local members that the plan stops and joins. A member that the cluster has retired stays as it is.
 * @param formerUrls the peer URLs of the members that are listed, or that an unfinished restore has removed
 */
const listFollowers = (evidence: ClusterEvidence, formerUrls: readonly string[]) =>
  listOtherViews(evidence)
    .flatMap((view) => {
      const etcd = findReplaceableEtcd(view);
      const isFormer =
        !isListComplete(evidence) ||
        sharesUrl(etcd?.peerUrls ?? [], formerUrls) ||
        hasOtherClusterId(view, evidence);
      return etcd !== undefined && isFormer ? { view, etcd, fault: refuseOtherFault(view, etcd) } : [];
    })
    .toSorted((one, other) => compareNaturally(keyOf(one.etcd), keyOf(other.etcd)));

const hasOtherClusterId = (one: ClusterEvidence, other: ClusterEvidence): boolean =>
  describeLocalData(one)?.clusterId !== describeLocalData(other)?.clusterId;

async function planNewCluster(context: RemedyContext, etcd: HostEtcd): Promise<Remedy> {
  const { etcd: evidence, choices } = context;
  const { backup, identity, rescueArguments = [] } = choices;
  const name = safeText(etcd.name ?? 'this host’s member');
  const others = listOthers(evidence);
  // An interrupted restore may have removed members, which the cluster then does not list any more.
  const earlier = (await readJournal(context.environment, listLocalEtcds(evidence)))?.remedy;
  const removed = (earlier?.removedMembers ?? []).filter(
    ({ peerUrls }) => !others.some((each) => sharesUrl(each.peerUrls, peerUrls)),
  );
  const followers = listFollowers(
    evidence,
    [...removed, ...others].flatMap(({ peerUrls }) => peerUrls),
  );
  const joined = followers.filter(({ fault }) => fault === undefined);
  const isLeft = ({ peerUrls }: Pick<HostEtcd, 'peerUrls'>) =>
    !joined.some((each) => sharesUrl(each.etcd.peerUrls, peerUrls));
  const otherNames = [
    ...removed.filter(isLeft).map((each) => safeText(each.name)),
    ...others.filter(isLeft).map(memberLabel),
  ];
  const leaving = hasQuorum(evidence) ? others : [];
  const [peerUrl = 'PEER_URL'] = [...etcd.peerUrls, ...(findMemberOnHost(evidence)?.peerUrls ?? [])];
  const isOnlyMember = otherNames.length === 0 && isListComplete(evidence);
  const text = `Build a new cluster from ${backup === undefined ? nameOwnData(evidence) : 'the backup'}, and move the old data aside`;
  const rescue = [
    'rescue',
    ...(backup === undefined ? [] : [backup]),
    ...(identity === undefined ? [] : ['--identity', identity]),
    ...rescueArguments,
  ];
  const elsewhere = {
    text:
      otherNames.length === 0
        ? 'On each other host of the cluster, if there is any, one host at a time: join the new cluster'
        : `On ${describeHosts(otherNames)}, one host at a time: join the new cluster. Do not start etcd there on the old data`,
    commands: [buildJoinCommand(peerUrl)],
  };
  const { before, after, clients } = await restartWithControlPlane(context, etcd, { kind: 'member-serves' });
  const stops = followers.flatMap(({ view, etcd: other }) =>
    nameUnit(supervisorOf(other).stop(), view).map((step) => toOtherMember(step, keyOf(other))),
  );
  // The cluster at this URL is the cluster that the plan builds, whatever data the members had.
  const joining = { ...noChoices, joinUrl: peerUrl, allowsOtherCluster: true };
  const sequels = await Promise.all(
    joined.map(async ({ view, etcd: other }) =>
      toSequel(view, await listJoinSteps({ ...context, etcd: view, choices: joining }, other)),
    ),
  );
  const title =
    backup === undefined
      ? `Continue with ${name} as a new cluster`
      : `Restore ${safeText(backup)} on ${name}`;
  const joinedNames = formatList(joined.map(({ view }) => nameOwnMember(view)));
  const waiting = leaving.filter(isLeft);
  return {
    title: joined.length === 0 ? title : `${title}, and join ${joinedNames}`,
    steps: [
      ...removeMembers(leaving),
      ...stops,
      ...before,
      ...(await swapData(context, etcd, text, rescue)),
      ...after,
    ],
    ...(sequels.length > 0 && { sequels }),
    cautions: [
      ...(joined.length === 0 || backup !== undefined
        ? []
        : [`The new cluster lacks the writes that only the data of ${joinedNames} has.`]),
      ...followers.flatMap(({ view, fault }) =>
        fault ? `${nameOwnMember(view)} stays stopped, because ${fault.reason}.` : [],
      ),
      ...(backup === undefined ? [] : ['All writes after the backup are lost.']),
      ...describeDataElsewhere(evidence, findDownMember(evidence)).map((text) => `${capitalize(text)}.`),
      ...(waiting.length === 0
        ? []
        : [
            `etcd stops on ${nameHosts(waiting)} until you have run one command there, so that two clusters never take writes.`,
            'The old data of this host keeps every write. After an undo, the other members need --join, too.',
          ]),
      `Restart each client that caches data and does not reload it when its watch fails. Of the clients, repair restarts ${clients === undefined ? 'none' : `only ${clients} of this host`}.`,
    ],
    removedMembers: [
      ...removed,
      ...leaving.filter(isRunning).map((member) => ({ name: member.name, peerUrls: member.peerUrls })),
    ],
    afterwards: isOnlyMember ? [] : [elsewhere],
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
