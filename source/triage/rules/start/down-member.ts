/**
 * Findings and advice about this host's member while it does not serve. `start-failure.ts` reports the causes of a
 * failed start.
 */

import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { describeRetirement } from '../../../etcd/distributions/retirement.js';
import { explainDataInLayer, nameRunner } from '../../../etcd/distributions/runner-name.js';
import { isFarBelow } from '../../../etcd/identity/choose-side.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import { markRestart, message, type Text } from '../../../messages/message.js';
import { onExamined, onThisHost } from '../../../messages/typed-command.js';
import { waitForDefragmentation } from '../../evidence/cluster/defragmentation.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { listQuorumDoubts, type QuorumDoubt } from '../../evidence/cluster/quorum-doubts.js';
import {
  findRespondingMembers,
  findVoters,
  isListedAsNew,
  memberLabel,
  namesOf,
  newestRevision,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { chooseDataSide, listDataSides } from '../../evidence/data-directories/local-data.js';
import { weighOwnData } from '../../evidence/data-directories/own-data.js';
import {
  type DownMember,
  describeData,
  findDownMember,
  hasCompetingCluster,
  isListComplete,
  listRejoinFlags,
  mayBeRetired,
  nameOf,
} from '../../evidence/host/down-member.js';
import {
  describeRepeatedError,
  findHostEtcd,
  findLocal,
  hasSeveralLocal,
  isManagedCluster,
  listOwnPeerUrls,
} from '../../evidence/host/own-member.js';
import { nameLocal, nameLocals, nameOwn } from '../../evidence/host/shared-host.js';
import { listBrokenVoterPaths } from '../../evidence/peers/broken-paths.js';
import { isResponding } from '../../evidence/peers/responses.js';
import { describeEnding } from '../../evidence/start/last-lines.js';
import { lacksOnlyAddition } from '../../evidence/start/member-list.js';
import { hasTriedToStart } from '../../evidence/start/member-past.js';
import {
  awaitsFirstStart,
  describeDataElsewhere,
  describeManifestDoubt,
  listStartDoubts,
} from '../../evidence/start/start-doubt.js';
import { buildTitle } from '../../evidence/title.js';
import { type Advice, joinSteps, listSteps } from '../../result/finding.js';
import { addNote } from '../advice.js';
import type { Verdict } from '../rule.js';
import { describeReplacement, replacementCommand, suggestRecover } from '../steps/advised-commands.js';
import { describeWrongClusterRisk } from '../steps/keep-own-data.js';
import {
  describeConditionalStart,
  describeFirstChecks,
  listSafeStartCommands,
} from '../steps/member-commands.js';
import { adviseUpgradeOfCrashed } from '../steps/upgrade-crashed.js';
import { describeLocalMembers, suggestLocalStarts } from './local-starts.js';

const directoryOf = ({ etcd }: DownMember): string => safeText(etcd.dataDirectory ?? '');

/**
 * Reports this host's member while the other members respond.
 * @param margin `hasQuorum` is false when that is not known; `isLast` when one more failure stops the cluster
 */
export function judgeDownMember(
  evidence: ClusterEvidence,
  down: DownMember,
  { hasQuorum, isLast }: { readonly hasQuorum: boolean; readonly isLast: boolean },
): Verdict<HostMemberCode> {
  const [code, state, link] = states[down.data];
  const isVoter = down.member?.isLearner === false;
  const isWaiting =
    code === 'member-down' && down.member !== undefined && isResponding(evidence, down.member);
  const needsRejoin = hasQuorum && down.data !== 'intact' && down.data !== 'unreadable';
  return {
    severity: 'warning',
    code,
    link,
    subject: nameOf(down),
    ...buildTitle(
      `${nameOf(down)} ${isWaiting ? 'runs, but serves no client' : state}`,
      isLast && isVoter ? 'the next failure stops the cluster' : undefined,
    ),
    why: describeImpact(evidence, down, hasQuorum),
    evidence: [
      down.member && findFailure(down.member.status)?.replace(/\.$/u, ''),
      describeData(evidence, down),
      ...describeEnding(findLocal(evidence)?.start?.lastRun),
      ...describeRepeatedError(evidence),
    ].filter((part) => part !== undefined),
    ...(needsRejoin ? suggestRejoin(evidence, down) : suggestStart(evidence, down)),
    ...(down.data === 'ahead' && hasSeveralLocal(evidence) && describeLostCluster(evidence)),
  };
}

/** Undefined unless the local members that serve are known to have begun again without the data of this member. */
function describeLostCluster(evidence: ClusterEvidence): Partial<Verdict<HostMemberCode>> | undefined {
  const sides = listDataSides(evidence);
  const own = sides.find(({ views }) => views.some(({ focus }) => focus === evidence.focus));
  const others = sides.filter((side) => side !== own).flatMap(({ views }) => views);
  if (others.length === 0) {
    return undefined;
  }
  const [name, names] = [nameLocal(evidence), nameLocals(others)];
  return {
    severity: 'critical',
    traits: ['about-other-data'],
    ...(chooseDataSide(sides) === own
      ? buildTitle(`${name} has the data`, `${names} began again as an empty cluster`)
      : buildTitle(`${name} has other data than ${names}`)),
    why: `clients read and write a cluster that lacks the data of ${name}. A start of ${name} next to it can destroy that data`,
    evidence: describeLocalMembers(evidence),
  };
}

export function describeImpact(
  evidence: ClusterEvidence,
  { member, data }: DownMember,
  hasQuorum: boolean,
): string {
  const others = findRespondingMembers(evidence).map(({ member }) => memberLabel(member));
  return [
    ...(hasQuorum
      ? [
          `${formatList(others)} ${others.length === 1 ? 'has' : 'have'} a quorum, ${data === 'ahead' ? 'but may have lost data' : 'so the cluster needs no recovery'}`,
        ]
      : []),
    member?.isLearner === false
      ? 'until this member is back, do not restart, defragment or upgrade another member'
      : `clients that use only ${nameOwn(evidence, 'this host')} cannot reach the cluster`,
  ].join('; ');
}

const states = {
  intact: ['member-down', 'does not respond', 'consensus'],
  unreadable: ['member-down', 'does not respond', 'consensus'],
  empty: ['member-without-data', 'has no data', 'member'],
  'other-cluster': ['data-of-other-cluster', 'has the data of another cluster', 'membership'],
  unlisted: ['data-of-removed-member', 'has the data of a removed member', 'membership'],
  ahead: ['data-ahead-of-cluster', 'has later revisions than the cluster', 'member'],
} as const;

type HostMemberCode = (typeof states)[keyof typeof states][0] | 'members-unknown';

export function suggestRejoin(evidence: ClusterEvidence, down: DownMember): Advice {
  const stored = findValue(findLocal(evidence)?.stored);
  const [own, theirs] = [stored?.revision ?? 0, newestRevision(evidence)];
  const here = nameOwn(evidence, 'this host');
  const revisions = `${here} has revision ${formatNumber(own)} and the cluster only ${formatNumber(theirs)}`;
  if (down.data === 'ahead') {
    return suggestRecover(
      `${own > theirs ? revisions : `${here} has writes that the cluster lacks`}. Leave ${nameOf(down)} stopped, and choose which data to keep: the recover command shows the steps for each choice`,
    );
  }
  const doubt = describeWrongClusterRisk(evidence);
  const restored = findRescuedRevision(evidence.clusterId);
  if (weighOwnData(evidence)?.keep === 'other' && restored !== undefined && own > restored) {
    return suggestJoin(
      evidence,
      down,
      `the cluster was rescued or restored from revision ${formatNumber(restored)}, and ${here} has later writes, up to ${formatNumber(own)}. To give them up, `,
      ['--accept-loss'],
    );
  }
  const choice = doubt === undefined ? '' : `decide which data you want to keep. ${doubt} Otherwise `;
  // A rescue may have raised the revision without a write.
  const isRescued = doubt !== undefined && findRescuedRevision(stored?.clusterId) !== undefined;
  const caution =
    !isRescued && isFarBelow(theirs, own)
      ? message`${revisions}, so first make sure that the cluster has the data that you want. ${describeKeeping(evidence)}. Otherwise `
      : choice;
  if (isNewcomer(evidence, down)) {
    return suggestJoin(evidence, down, '', []);
  }
  const lead = down.data === 'empty' ? `${describeEmpty(down)}. If the data is lost, ` : caution;
  if (mayBeRetired(down) && down.data !== 'other-cluster') {
    const retire = message`if ${nameOf(down)} was retired, disable ${nameOwn(evidence, 'etcd')} on this host: ${describeRetirement(down.etcd)}. Otherwise ${lead}`;
    return suggestJoin(evidence, down, retire, listRejoinFlags(down));
  }
  return suggestJoin(evidence, down, lead, listRejoinFlags(down));
}

const isNewcomer = (evidence: ClusterEvidence, { data, past }: DownMember): boolean =>
  past === 'added' || (data === 'empty' && lacksOnlyAddition(evidence));

const describeKeeping = (evidence: ClusterEvidence): Text =>
  hasSeveralLocal(evidence)
    ? message`To keep the data of ${nameLocal(evidence)}, stop all members and run ${onThisHost('rescue')}`
    : message`To keep this host’s data, stop etcd on all hosts and run ${isManagedCluster(evidence) ? onExamined('recover') : onThisHost('rescue')} here`;

/** `rejoin` refuses where a distribution manages etcd. The member commands print that distribution's steps. */
function suggestJoin(
  evidence: ClusterEvidence,
  down: DownMember,
  lead: Text,
  flags: readonly string[],
): Advice {
  const { etcd, member, data } = down;
  const join = message`${lead}join the member to the cluster${isNewcomer(evidence, down) ? '' : ' again'}`;
  const inLayer = explainDataInLayer(etcd);
  if (inLayer !== undefined && data === 'empty') {
    return {
      next: message`${nameRunner(etcd) ?? ''} has no volume, so it loses its data whenever it is created again. Stop it, and create it again with a volume for its data directory. Then join the member to the cluster`,
      commands: [onExamined('repair')],
    };
  }
  if (inLayer !== undefined) {
    return { next: message`${join}. But ${inLayer}. Then run triage again` };
  }
  if (!distributionOf(etcd.installation).isManaged) {
    return {
      next: data === 'empty' ? join : message`${join}. Its current data is moved aside and kept`,
      commands: [onExamined('rejoin', ...flags)],
    };
  }
  // With given endpoints, the client does not fall back to the other members.
  const other = etcd.isChosenByEndpoint ? findRespondingMembers(evidence)[0]?.member.endpoint : undefined;
  const route = other === undefined ? {} : { endpoints: [other] };
  if (member?.id !== undefined) {
    return {
      next: message`${lead}${describeReplacement('this host')}`,
      commands: [{ ...replacementCommand(member), ...route }],
    };
  }
  const [peerUrl] = listOwnPeerUrls(etcd);
  return etcd.name === undefined || peerUrl === undefined
    ? {
        next: message`${join}. To see what to do on this host, run ${onExamined('member', 'add', 'NAME', 'PEER_URL', '--wait')}`,
      }
    : {
        next: message`${join}. The member add command shows what to do on this host`,
        commands: [{ ...onExamined('member', 'add', etcd.name, peerUrl, '--wait'), ...route }],
      };
}

const describeEmpty = (down: DownMember): string =>
  `do not start ${nameOf(down)} without its data: it could bootstrap an empty cluster. Check that the disk of ${directoryOf(down)} is mounted`;

function suggestStart(evidence: ClusterEvidence, down: DownMember): Advice {
  if (down.isRunning && listBrokenVoterPaths(evidence).length > 0) {
    return { next: repairPathFirst };
  }
  const commands = listSafeStartCommands(down);
  const { member } = down;
  // A new member votes only once it is promoted.
  const isNew = commands.length > 0 && member?.isLearner === true && isListedAsNew(member);
  return {
    next: addNote(
      [...listStartDoubts(evidence, down), describeStart(evidence, down)],
      isNew ? 'the member promote command then waits for the member and promotes it' : '',
    ),
    commands: [
      ...commands,
      ...(isNew ? [onExamined('member', 'promote', hexId(member.id ?? 0n), '--wait')] : []),
    ],
  };
}

export function describeStart(evidence: ClusterEvidence, down: DownMember): Text {
  const { data, etcd, isRunning } = down;
  const name = nameOf(down);
  const check = describeFirstChecks(evidence);
  if (data === 'empty') {
    const doubt = down.past === 'unknown' ? `. It is unknown whether ${name} has run before` : '';
    const start = describeConditionalStart(evidence, down);
    return message`${describeEmpty(down)}${doubt}${start === undefined ? '' : message`, so ${start}`}`;
  }
  if (data === 'unreadable') {
    return message`on this host, ${check}. Start ${name} only if ${directoryOf(down)} has its data`;
  }
  if (data !== 'intact') {
    return `leave ${name} on this host as it is until the others have a quorum: they do not accept its data`;
  }
  if (etcd.forceNewClusterIn !== undefined) {
    return (
      distributionOf(etcd.installation).forcedClusterAdvice ??
      `do not start ${name} on this host before force-new-cluster is removed from its configuration`
    );
  }
  if (etcd.parkedManifest !== undefined) {
    const doubt =
      down.manifestProof && describeManifestDoubt(etcd.parkedManifest, 'etcd', down.manifestProof);
    return doubt === undefined
      ? `start ${name} on this host: its manifest was moved to ${safeText(etcd.parkedManifest)}`
      : `make sure that you have the right manifest before you start ${name} on ${directoryOf(down)}, because ${doubt}`;
  }
  if (etcd.container?.state === 'restarting') {
    return message`the container of ${name} keeps restarting; ${check}. Then start ${name} again`;
  }
  if (isRunning) {
    return message`the member ${name} runs on this host, but does not serve; ${check}. Unless it is starting or defragmenting, restart it${markRestart([name])}. If that does not help, stop it and run triage again, which then examines its files`;
  }
  const how =
    supervisorOf(etcd).manifest !== undefined
      ? ': end the API server, which delays the kubelet, and restart the kubelet'
      : '';
  // The cluster works, so the log can come first. The start commands follow the end of the step.
  if (evidence.quorumRead.known) {
    return message`${check}. Then start ${name} on this host${how}`;
  }
  const revision = findValue(findLocal(evidence)?.stored)?.revision;
  const has = revision === undefined ? '' : `, whose database has revision ${formatNumber(revision)}`;
  return message`start ${name} on this host${has}${how}. If it stays down, ${check}`;
}

export const repairPathFirst = 'first repair the path to the other members, then run triage again';

/**
 * Says what to do when no quorum responds: start this host's member if that is safe and can help, then `recover`.
 * @param forOthers the advice about the members on other hosts
 */
export function suggestWithoutQuorum(evidence: ClusterEvidence, forOthers: Text): Advice {
  if (hasCompetingCluster(evidence)) {
    return suggestRecover(
      'another cluster responds in place of a member: do not start any member before you know which cluster continues. The recover command shows both clusters',
    );
  }
  const [next] = listQuorumDoubts(evidence).flatMap((doubt) => {
    const step = adviseOnDoubt(doubt, evidence, forOthers);
    return step === undefined ? [] : [step];
  });
  if (next !== undefined) {
    return { next };
  }
  if (hasSeveralLocal(evidence)) {
    return suggestLocalStarts(evidence, forOthers);
  }
  const found = findDownMember(evidence);
  if (found !== undefined && awaitsFirstStart(found)) {
    return { next: `follow the steps for ${nameOf(found)}, then run triage again` };
  }
  // If a cause is known, its own finding has the advice for this host.
  const down = found?.causes.length === 0 ? found : undefined;
  const voters = findVoters(evidence);
  const canComplete = voters.filter(({ status }) => status.known).length + 1 >= quorumSize(voters.length);
  // An etcd that was started without a quorum serves nobody until it has one. A restart does not change that.
  const isWaiting = down?.data === 'intact' && down.isRunning && !canComplete;
  // The commands are printed below the last step, so that step must be the start.
  const steps = isWaiting
    ? joinSteps(`${nameOf(down)} runs on this host, and may be waiting for a quorum`, forOthers)
    : listSteps(listStartDoubts(evidence, down), joinSteps(down && describeStart(evidence, down), forOthers));
  return {
    next: addNote(
      steps,
      'if the quorum cannot come back, the recover command shows how to recover the cluster',
    ),
    commands: [
      ...(down === undefined || isWaiting ? [] : listSafeStartCommands(down)),
      onExamined('recover'),
    ],
  };
}

/** Undefined if another finding has the steps, or if a start of the members may still help. */
function adviseOnDoubt(doubt: QuorumDoubt, evidence: ClusterEvidence, forOthers: Text): Text | undefined {
  switch (doubt.kind) {
    case 'defragmenting':
      return joinSteps(waitForDefragmentation, forOthers);
    case 'start-pending':
      return hasSeveralLocal(evidence)
        ? undefined
        : `wait until the kubelet has started ${nameOf(doubt.down)}, then run triage again`;
    case 'newer-entry':
      return adviseUpgradeOfCrashed(doubt.crash);
    case 'broken-path':
      return repairPathFirst;
    default:
      return undefined;
  }
}

/** Reports that no source on this host is sure to name all members, so that the others may run unseen. */
export function judgeUnknownMembers(evidence: ClusterEvidence): readonly Verdict<HostMemberCode>[] {
  const { members, host } = evidence;
  if (host?.isSource !== true || findHostEtcd(evidence) === undefined || isListComplete(evidence)) {
    return [];
  }
  const down = findDownMember(evidence);
  // The peer ports have returned the member list.
  if (down?.past === 'added') {
    return [];
  }
  // A member has no list before its first start. The advice about that start asks whether the cluster is new.
  const mayBeNew = down?.past === 'never-started' || down?.past === 'unknown';
  if (mayBeNew && (down.causes.length > 0 || hasTriedToStart(evidence))) {
    return [];
  }
  const why = findFailure(findLocal(evidence)?.stored) ?? 'the data directory lists no members';
  return [
    {
      severity: 'critical',
      code: 'members-unknown',
      link: 'membership',
      title: 'the members of the cluster are not known',
      why: 'members that this host does not know may be healthy, and have a quorum',
      evidence: [why, `the other files of this host name ${namesOf(members)}, but there may be more members`],
      next: listSteps(
        describeDataElsewhere(evidence, down),
        `${members.length > 1 ? '' : 'if the cluster has other members, '}run triage on another host of the cluster, or name another member with --endpoints`,
      ),
    },
  ];
}
