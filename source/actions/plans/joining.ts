/** Plans how a new member joins, and judges how far it has come. */

import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { addsMembersItself, describeNewHost } from '../../etcd/distributions/new-member.js';
import { findPod, isInSet, type Pod } from '../../etcd/distributions/pod-names.js';
import { nameRunner } from '../../etcd/distributions/runner-name.js';
import { findFailure } from '../../host/probe-result.js';
import { message } from '../../messages/message.js';
import { comment, type Script } from '../../messages/script.js';
import { onExamined } from '../../messages/typed-command.js';
import { explainDataGap } from '../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isRunning, isUnstarted } from '../../triage/evidence/cluster/member-state.js';
import {
  describeRefusal,
  findRespondingMembers,
  findVoters,
  memberLabel,
} from '../../triage/evidence/cluster/responding-members.js';
import {
  findHostEtcd,
  findLocalOf,
  findStatefulSet,
  hasSeveralLocal,
} from '../../triage/evidence/host/own-member.js';
import { learnerProgress, listUnreached } from '../../triage/evidence/membership/learner-progress.js';
import { findNewMember, findQuotaFlag, hostOf, sharePeerUrl } from './new-member.js';
import type { ClusterStep, NewMember } from './plan.js';
import { describeForwarding, describeStartedPod } from './pod-start.js';
import { describeTolerance } from './tolerance.js';

export const manualStartText =
  'Shows what to start on its host, and waits until it has all data. You can stop the wait, and continue later.';

const podStartText =
  'Shows the kubectl commands that start its pod, and waits until it has all data. You can stop the wait, and continue later.';

/** Undefined unless the new member is a pod of the StatefulSet that has the other members. */
export function findNewPod(evidence: ClusterEvidence, { peerUrls }: NewMember): Pod | undefined {
  const [set, pod] = [findStatefulSet(evidence), findPod(peerUrls)];
  return set !== undefined && isInSet(pod, set) ? pod : undefined;
}

/** The steps that are left until the new member votes, and what they do. */
export interface Joining {
  readonly steps: readonly ClusterStep[];
  readonly happens: readonly string[];
  readonly start: Script;
}

/**
 * Plans the steps that are left until the new member votes.
 * @param without the id of a member that is removed before
 */
export function planJoining(
  evidence: ClusterEvidence,
  member: NewMember,
  clientUrls: readonly string[],
  without?: bigint,
): Joining {
  const found = findNewMember(evidence, member);
  const isListed = found !== undefined && found.id !== without;
  const isAdded = isListed || !addsMembersItself(findHostEtcd(evidence)?.installation);
  const voters = findVoters(evidence).filter(({ id }) => id !== without && id !== found?.id);
  const name = safeText(member.name);
  return {
    steps: [
      ...(isAdded && !isListed ? [{ kind: 'add-member', member } as const] : []),
      { kind: 'await-member', member, isAdded },
      { kind: 'promote-member', member },
    ],
    happens: [
      ...(isListed ? [] : [describeAddition(member, isAdded)]),
      findNewPod(evidence, member) === undefined ? manualStartText : podStartText,
      `Promotes ${name}: the cluster then has ${describeTolerance(voters, 1)}.`,
    ],
    start: describeStart(evidence, member, clientUrls, without),
  };
}

function describeAddition({ name, peerUrls }: NewMember, isAdded: boolean): string {
  return isAdded
    ? `Adds ${safeText(name)} at ${safeText(peerUrls.join())} as a learner: it receives all data, and has no vote yet.`
    : `Waits for a new member at ${safeText(peerUrls.join())}: the tool that provisions its host adds it to etcd.`;
}

/** Returns the commands that start the new member. Its cluster has all members except the removed member. */
export function describeStart(
  evidence: ClusterEvidence,
  member: NewMember,
  clientUrls: readonly string[],
  without?: bigint,
): Script {
  const found = findNewMember(evidence, member);
  const pod = findNewPod(evidence, member);
  const forwarding = pod === undefined ? [] : describeForwarding(evidence, member, clientUrls);
  if (pod !== undefined && found !== undefined && found.id !== without && !isUnstarted(found)) {
    return [...describeStartedPod(pod), ...(found.status.known ? [] : forwarding)];
  }
  if (found !== undefined && found.id !== without && hasDataOnHost(evidence, found)) {
    return [
      comment(
        message`${safeText(member.name)} has its data directory on this host. If it does not start, see why: ${onExamined('triage')}`,
      ),
    ];
  }
  const local = evidence.installations?.find(
    ({ etcd }) => etcd?.container && sharePeerUrl(etcd, member),
  )?.etcd;
  if (local !== undefined && hasSeveralLocal(evidence)) {
    return [
      comment(
        message`On this host, ${nameRunner(local) ?? ''} runs ${safeText(member.name)}. If it does not join, see its next steps: ${onExamined('triage')}`,
      ),
    ];
  }
  const others = evidence.members.filter((each) => each.id !== without && !sharePeerUrl(each, member));
  const [running] = findRespondingMembers({ ...evidence, members: others });
  const host = {
    member: {
      name: member.name,
      peerUrls: member.peerUrls,
      clientUrls,
      quotaBytes: findQuotaFlag(evidence),
    },
    cluster: [...others, member].flatMap((each) => each.peerUrls.map((url) => `${each.name}=${url}`)),
    otherHost: hostOf(running?.member.peerUrls[0] ?? ''),
    version: running?.status.version,
  };
  return pod === undefined
    ? describeNewHost(findHostEtcd(evidence), host)
    : [...describeNewHost(undefined, host, pod.set), ...forwarding];
}

/** True for a local member after a rejoin, which needs no flags. */
function hasDataOnHost(evidence: ClusterEvidence, member: MemberEvidence): boolean {
  const local = findLocalOf(evidence, member);
  const isStored = local?.stored?.known === true && local.stored.value?.memberId === member.id;
  return local !== undefined && (isStored || member.status.known);
}

/** The state of a new member on its way. */
export type JoiningState =
  | { readonly kind: 'ready'; readonly text: string }
  /** `ratio` is the part of the log that it has. Undefined before it responds. */
  | { readonly kind: 'waiting'; readonly text: string; readonly ratio: number | undefined }
  | { readonly kind: 'lacks-data' | 'out-of-reach'; readonly text: string }
  /** Somebody has removed it. */
  | { readonly kind: 'removed'; readonly text: string };

/** Judges a member that runs, but whose progress cannot be read from this host. k0s promotes its learners itself. */
function judgeHiddenMember(member: MemberEvidence, isAdded: boolean): JoiningState {
  const name = memberLabel(member);
  if (!member.isLearner) {
    return { kind: 'ready', text: `${name} is connected and votes` };
  }
  const state = 'a learner, and cannot be reached from this host';
  return isAdded
    ? {
        kind: 'out-of-reach',
        text: `${name} stays ${state}: name an endpoint that leads to it with --endpoints`,
      }
    : { kind: 'waiting', text: `${name} runs as ${state}: waiting for its promotion`, ratio: undefined };
}

export function judgeJoining(evidence: ClusterEvidence, member: NewMember, isAdded: boolean): JoiningState {
  const found = findNewMember(evidence, member);
  const name = safeText(member.name);
  const wait = (text: string, ratio?: number): JoiningState => ({ kind: 'waiting', text, ratio });
  if (!evidence.membership.known) {
    return wait(`the member list cannot be read: ${findFailure(evidence.membership)}`);
  }
  if (found === undefined) {
    return isAdded
      ? { kind: 'removed', text: `${name} is not in the member list any more` }
      : wait(`no member has joined at ${safeText(member.peerUrls.join())} yet`);
  }
  if (isUnstarted(found)) {
    return wait(`${name} has not started yet`);
  }
  const refusal = describeRefusal(listUnreached(evidence, found));
  if (isAdded && found.isLearner && refusal !== undefined) {
    // etcd would promote it, but does not check that it has all keys.
    return {
      kind: 'out-of-reach',
      text: `${memberLabel(found)} stays a learner, because ${refusal}`,
    };
  }
  if (!found.status.known && isRunning(found)) {
    return judgeHiddenMember(found, isAdded);
  }
  if (!found.status.known) {
    return wait(`${memberLabel(found)} has started, but does not respond: ${findFailure(found.status)}`);
  }
  if (!found.isLearner) {
    return { kind: 'ready', text: `${memberLabel(found)} runs` };
  }
  const progress = learnerProgress(evidence, found);
  if (progress === undefined) {
    return wait('the leader does not respond');
  }
  if (progress.dataGap !== undefined) {
    return { kind: 'lacks-data', text: explainDataGap(memberLabel(found), progress.dataGap) };
  }
  const text = `${memberLabel(found)} is ${formatCount(progress.entries, 'entry', 'entries')} behind the leader`;
  return progress.isReady
    ? { kind: 'ready', text: `${memberLabel(found)} has caught up` }
    : wait(text, progress.ratio);
}
