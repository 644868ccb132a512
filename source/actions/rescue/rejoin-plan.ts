/** The plan of a rejoin: this host's member begins again, empty, in the cluster that the others run. */

import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { formatList } from '../../base/text/format-list.js';
import { formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { isAhead } from '../../etcd/identity/choose-side.js';
import { message, setting } from '../../messages/message.js';
import { placeSettings } from '../../messages/render.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isUnstarted } from '../../triage/evidence/cluster/member-state.js';
import { findVoters, memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { checkMembership, findSilentVoter } from '../plans/membership-checks.js';
import { type DataStep, failedChecks, type PlanCheck, type PlanDraft, type PlanStep } from '../plans/plan.js';
import { cautionCheck, checkQuorum, failCheck, passCheck } from '../plans/plan-checks.js';
import { formatSteps, runWhileStopped, startLines } from '../recovery/steps.js';
import { checkStopped, forcesNewCluster } from './host-checks.js';
import type { LocalMember } from './local-member.js';
import type { PlanFacts } from './plan-facts.js';
import { isRunning } from './probe-members.js';
import type { RejoinRelation } from './rejoin-relation.js';
import { namesOf } from './rescue-checks.js';
import { describeKept, describeSettings } from './rescue-plan.js';
import { describeData } from './source-data.js';

interface Amount {
  readonly revision: number;
  /** Undefined when only the revision is known. */
  readonly keys?: number | undefined;
  readonly salvage?: Salvage | undefined;
}

export interface RejoinFacts extends PlanFacts {
  /** The cluster to join. */
  readonly evidence: ClusterEvidence;
  readonly clusterData: Amount;
  /** Undefined when the member has no data, or none that can be read now. */
  readonly ownData: Amount | undefined;
  /** The reason why the member's data cannot be used. */
  readonly damage: string | undefined;
  readonly relation: RejoinRelation;
  readonly allowsIntactData: boolean;
  readonly allowsOtherCluster: boolean;
  readonly acceptsLoss: boolean;
}

/** Finds this host's member in the member list. The entry may belong to its old data, or to an earlier run. */
export const findListed = (
  { members }: ClusterEvidence,
  { peerUrls }: LocalMember,
): MemberEvidence | undefined => members.find((each) => sharesUrl(each.peerUrls, peerUrls));

export function planRejoin(facts: RejoinFacts, step: DataStep): PlanDraft {
  const { situation, evidence, keptName } = facts;
  const { member, own } = situation;
  const listed = findListed(evidence, member);
  const isMember = isListedWithItsData(facts);
  const changes = isMember ? [] : listChanges(listed, member);
  const checks = isMember
    ? [failCheck(explainNeedless(facts, listed))]
    : [
        checkStopped(situation, facts.isDryRun),
        ...checkCluster(facts, changes),
        ...checkData(facts),
        ...checkOtherSide(facts),
        ...facts.diskChecks,
      ];
  const voters = formatList(
    findVoters(evidence)
      .filter((each) => each !== listed)
      .map(memberLabel),
  );
  return {
    action: 'rejoin',
    title: `Join ${own.label} to the cluster of ${voters}`,
    found: [
      `Cluster ${hexId(evidence.clusterId ?? 0n)} has ${describeAmount(facts.clusterData)}.`,
      `${safeText(member.directories.data)} ${describeOwnData(facts)}.`,
    ],
    happens: [
      ...changes.map(({ kind }) =>
        kind === 'remove-member'
          ? `Removes ${own.label} (${hexId(listed?.id ?? 0n)}), which cannot continue without its data.`
          : `Adds ${own.label} as a learner, which has no vote yet.`,
      ),
      message`Writes an empty data directory ${describeSettings(member)}. etcd joins with it, whatever its ${placeSettings(message`${setting('initial-cluster')}`, member.etcd?.settingPlace)} says.`,
      ...(hasData(facts)
        ? [
            `The old data stays in ${describeKept(member, keptName)}. Writes that only it has are not in the cluster.`,
          ]
        : []),
    ],
    sameAs: [],
    checks,
    undo: message`Stop etcd here, and remove the learner with ${onExamined('member', 'remove', member.peerUrls[0] ?? 'MEMBER')}`,
    confirmation: own.label,
    clusterId: evidence.clusterId ?? 0n,
    evidence,
    steps: [...changes, step],
    next: formatSteps(describeNext(facts, isMember, failedChecks(checks).length)),
  };
}

const hasData = ({ situation, damage }: RejoinFacts): boolean =>
  situation.member.stored !== undefined || damage !== undefined;

const describeAmount = ({ revision, keys }: Amount): string =>
  keys === undefined ? `revision ${formatNumber(revision)}` : describeData({ revision, keys });

function describeOwnData(facts: RejoinFacts): string {
  const { ownData, damage, situation } = facts;
  if (damage !== undefined || !hasData(facts)) {
    return damage === undefined
      ? 'has no data'
      : `${ownData?.salvage === undefined ? 'cannot be read' : 'is damaged'}: ${dropPeriod(damage)}`;
  }
  const cluster = hexId(situation.member.stored?.clusterId ?? 0n);
  return `has ${ownData === undefined ? 'data' : describeAmount(ownData)} of cluster ${cluster}`;
}

/** The operator may know better than the ids that a stopped member's data has diverged, or lacks confirmed entries. */
function isListedWithItsData(facts: RejoinFacts): boolean {
  const { situation, evidence, damage, acceptsLoss, allowsIntactData, ownData, clusterData } = facts;
  const { stored } = situation.member;
  const { otherCluster, divergence } = facts.relation;
  const listed = evidence.members.find(({ id }) => id === stored?.memberId);
  // An etcd that restarts on a wiped disk writes its old ids into an empty WAL, and then panics.
  const isSame =
    (otherCluster ?? divergence) === undefined &&
    stored?.clusterId === evidence.clusterId &&
    listed !== undefined &&
    (isUnstarted(listed) || stored?.members.length !== 0);
  const hasLaterWrites = !situation.isInUse && isAhead(ownData?.revision, clusterData.revision);
  // The data of a member in a restart loop cannot be read until the member is stopped, so it may be damaged.
  const isRestarting = situation.isInUse && !isRunning(situation.own);
  const isIntact = damage === undefined && !isRestarting;
  return (
    (otherCluster === undefined && findListed(evidence, situation.member)?.status.known === true) ||
    (isSame && isIntact && !hasLaterWrites && !acceptsLoss && !allowsIntactData)
  );
}

const explainNeedless = ({ situation }: RejoinFacts, listed: MemberEvidence | undefined): string =>
  situation.isInUse && listed?.status.known !== true
    ? `${situation.own.label} is a member of this cluster and runs, so its data was not checked: if it keeps crashing, stop it first`
    : `${situation.own.label} is a member of this cluster with the data that it has, so it needs no rejoin`;

type Change = Extract<PlanStep, { readonly kind: 'remove-member' | 'add-member' }>;

/**
 * The leader remembers the log position of a member that has started. Only a member that never started can
 * begin empty.
 */
function listChanges(
  listed: MemberEvidence | undefined,
  { name, peerUrls, stored }: LocalMember,
): readonly Change[] {
  const addition = { kind: 'add-member', member: { name, peerUrls } } as const;
  if (listed === undefined) {
    return [addition];
  }
  const member = { id: listed.id ?? 0n, name: safeText(name), endpoint: '' };
  return isUnstarted(listed) && stored?.memberId !== listed.id
    ? []
    : [{ kind: 'remove-member', member }, addition];
}

function checkCluster(
  { evidence, situation }: RejoinFacts,
  changes: readonly Change[],
): readonly PlanCheck[] {
  const listed = findListed(evidence, situation.member);
  const without = { ...evidence, members: evidence.members.filter((each) => each !== listed) };
  const silent = changes.length === 0 ? undefined : findSilentVoter(without);
  const all = [
    ...checkQuorum(evidence),
    ...changes.flatMap((change) =>
      checkMembership(change.kind === 'add-member' ? without : evidence, change).slice(
        checkQuorum(evidence).length,
      ),
    ),
  ];
  return silent === undefined
    ? all
    : [
        ...all,
        failCheck(
          `etcd adds no member while ${memberLabel(silent)} is down: start or remove that member first`,
        ),
      ];
}

/**
 * A cluster that was bootstrapped by accident is healthy, too, and with the same flags it even has the same id. It must not take
 * the place of the only real data.
 */
function checkData(facts: RejoinFacts): readonly PlanCheck[] {
  const { ownData, acceptsLoss, situation } = facts;
  const forced = forcesNewCluster(situation.member)
    ? [
        failCheck(
          'force-new-cluster is set for this member, so it would bootstrap a cluster of its own: remove that setting',
        ),
      ]
    : [];
  if (facts.relation.otherCluster !== undefined) {
    return [...forced, checkOtherCluster(facts)];
  }
  if (!hasData(facts)) {
    return [
      ...forced,
      cautionCheck('the data directory is empty: if only its disk is not mounted, mount that instead'),
    ];
  }
  if (ownData === undefined) {
    return forced;
  }
  const loss = describeLoss(facts, ownData);
  if (loss === undefined) {
    return [
      ...forced,
      passCheck('no writes were found that only this member has; not all keys were compared'),
    ];
  }
  const advice =
    'To keep this data, stop that cluster, then start or rescue this member. To give it up, add --accept-loss to the rejoin command';
  // A rescue prefers a sound member to a partial salvage, so that choice has been made.
  const isChosen =
    ownData.salvage?.isComplete === false && findRescuedRevision(facts.evidence.clusterId) !== undefined;
  return [...forced, acceptsLoss || isChosen ? cautionCheck(loss) : failCheck(`${loss}. ${advice}`)];
}

function checkOtherCluster({ relation, situation, allowsOtherCluster, acceptsLoss }: RejoinFacts): PlanCheck {
  const { otherCluster, hasKnownMember } = relation;
  const text = `${situation.own.label} ${otherCluster}`;
  const advice = hasKnownMember
    ? 'One of the two may have been bootstrapped by accident. To give up the data of this member'
    : 'Check PEER_URL, --endpoints, ETCDCTL_ENDPOINTS and the context. To join anyway';
  // A cluster on this host's own peers is not a mistaken address, so only the loss is left to accept.
  return allowsOtherCluster || (acceptsLoss && hasKnownMember)
    ? cautionCheck(text)
    : failCheck(`${text}. ${advice}, add --allow-other-cluster`);
}

function checkOtherSide({ situation, evidence }: RejoinFacts): readonly PlanCheck[] {
  const left = situation.others.filter(
    ({ member, clusterId, hasLeader }) =>
      hasLeader && member.isHint !== true && clusterId !== evidence.clusterId,
  );
  return left.length === 0
    ? []
    : [
        cautionCheck(
          `a second cluster may still take writes on ${namesOf(left)}: stop etcd there, and rejoin there, too`,
        ),
      ];
}

function describeLoss(
  { clusterData, evidence, relation, situation }: RejoinFacts,
  data: Amount,
): string | undefined {
  // A partial salvage has a revision above all that it may have had, and its first keys may be long out of date.
  const isPartial = data.salvage?.isComplete === false;
  const revision = isPartial ? (situation.member.stored?.revision ?? 0) : data.revision;
  const own = { ...data, revision: relation.unbumpedRevision ?? revision };
  const isOther = situation.member.stored?.clusterId !== evidence.clusterId;
  const rescued = isOther ? findRescuedRevision(evidence.clusterId) : undefined;
  if (rescued !== undefined && own.revision > rescued) {
    return `the cluster was rescued from data up to revision ${formatNumber(rescued)}, and this member has later writes, up to ${formatNumber(own.revision)}`;
  }
  if (relation.divergence !== undefined) {
    return `this member has writes that the cluster lacks (${relation.divergence})`;
  }
  if (rescued !== undefined) {
    return undefined;
  }
  const accident = 'so that cluster may have been bootstrapped by accident';
  if (
    isAhead(own.revision, clusterData.revision) ||
    (own.keys ?? 0) > 2 * (clusterData.keys ?? Number.POSITIVE_INFINITY)
  ) {
    return `this member has ${describeAmount(own)}, more than the cluster, ${accident}`;
  }
  return relation.isUnproven && !isPartial
    ? `the cluster has none of this member's sampled writes, ${accident}`
    : undefined;
}

function describeNext(facts: RejoinFacts, isMember: boolean, failures: number): readonly ProcedureStep[] {
  const { situation, again, isDryRun } = facts;
  const { etcd, peerUrls } = situation.member;
  const promotion = onExamined('member', 'promote', peerUrls[0] ?? '', '--wait');
  if (isMember) {
    return [{ text: 'Here: see what it needs', lines: [onExamined('triage')] }];
  }
  if (failures === 0) {
    return [
      { text: 'Here: start etcd, and promote it once it has caught up', lines: startLines(etcd, promotion) },
    ];
  }
  const run = { command: onExamined(...again), isGuarded: true, afterStart: promotion };
  return situation.isInUse && !isDryRun && failures === 1
    ? [{ text: 'Here: stop etcd, rejoin, start it, and promote it', lines: runWhileStopped(etcd, run) }]
    : [];
}
