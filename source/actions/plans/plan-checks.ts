/** Checks that must pass before a plan runs, and again before each of its steps. */

import { formatList } from '../../base/text/format-list.js';
import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { findFailure } from '../../host/probe-result.js';
import type { Text } from '../../messages/message.js';
import { hasDifferentData } from '../../triage/evidence/cluster/data-groups.js';
import { findDefects, findFixedVersion } from '../../triage/evidence/cluster/defects.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { measureMargin } from '../../triage/evidence/cluster/margin.js';
import { isOfOtherCluster, isOutOfReach } from '../../triage/evidence/cluster/member-state.js';
import {
  describeRefusal,
  findCutOffVoters,
  findLeader,
  findRespondingMembers,
  findVoters,
  memberLabel,
} from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm, reclaimableBytes } from '../../triage/evidence/cluster/storage.js';
import { judgeApplyLag, judgeRaftLag } from '../../triage/single-rules.js';
import type { PlanCheck } from './plan.js';

export const passCheck = (text: Text): PlanCheck => ({ result: 'passed', text });
export const cautionCheck = (text: Text): PlanCheck => ({ result: 'caution', text });
export const doubtCheck = (doubt: string, text: Text): PlanCheck => ({ result: 'caution', text, doubt });
/** A doubt because a read has failed or timed out. */
export const unreadCheck = (doubt: string, text: Text): PlanCheck => ({
  ...doubtCheck(doubt, text),
  isInconclusive: true,
});
export const failCheck = (text: Text): PlanCheck => ({ result: 'failed', text });

/**
 * Checks for a change that goes through the Raft log: it needs a leader and a quorum, but not every member.
 */
export function checkQuorum(evidence: ClusterEvidence): readonly PlanCheck[] {
  return [...checkCluster(evidence), checkLeader(evidence), checkQuorumRead(evidence)];
}

export function checkCompact(evidence: ClusterEvidence): readonly PlanCheck[] {
  return [...checkQuorum(evidence), checkCorruptAlarm(evidence)];
}

/** Checks for writing a key. A full database accepts only deletions. */
export function checkWrite(evidence: ClusterEvidence, isDeletion: boolean): readonly PlanCheck[] {
  const gates = checkCompact(evidence);
  return isDeletion ? gates : [...gates, checkSpace(evidence)];
}

/**
 * Checks for defragmentation. It takes a member out of service for a while, and the other voting members must
 * keep the quorum. Learners do not count.
 */
export function checkDefragment(evidence: ClusterEvidence): readonly PlanCheck[] {
  return [
    ...checkCluster(evidence),
    ...checkRunning(evidence),
    checkLeader(evidence),
    checkQuorumRead(evidence),
    ...(evidence.membership.known ? [checkQuorumMargin(evidence), ...checkLag(evidence)] : []),
    checkCorruptAlarm(evidence),
    ...checkDefects(evidence),
  ];
}

/**
 * The other voters must run. If a voter serves only its own host, its peer connection shows that it runs.
 * Behind a tunnel that is not enough, because a load balancer may send the request to any member.
 */
function checkRunning(evidence: ClusterEvidence): readonly PlanCheck[] {
  const connected = findVoters(evidence).filter(
    (each) => each.contact?.isConnected === true && !isOutOfReach(each),
  );
  const others = checkResponding({
    ...evidence,
    members: evidence.members.filter((each) => !connected.includes(each)),
  });
  if (connected.length === 0 || others.result === 'failed') {
    return [others];
  }
  const text = `${formatList(connected.map(memberLabel))}: connected, but only etcdscope on a member's own host can see its lag and defragment it`;
  return [cautionCheck(text)];
}

/** Fails while it is not clear which of several clusters is the real one. */
function checkCluster({ isUndecided }: ClusterEvidence): readonly PlanCheck[] {
  return isUndecided ? [failCheck('it is not clear which cluster is the real one: see triage')] : [];
}

function checkLeader(evidence: ClusterEvidence): PlanCheck {
  const leader = findLeader(findRespondingMembers(evidence).map(({ status }) => status));
  return leader === undefined ? failCheck('no leader') : passCheck('a leader');
}

function checkQuorumRead({ quorumRead }: ClusterEvidence): PlanCheck {
  return quorumRead.known
    ? passCheck('linearizable reads work')
    : failCheck(`no linearizable read: ${findFailure(quorumRead)}`);
}

export function checkCorruptAlarm(evidence: ClusterEvidence): PlanCheck {
  if (hasAlarm(evidence, 'CORRUPT')) {
    return failCheck('a CORRUPT alarm: members hold different data');
  }
  return hasDifferentData(evidence)
    ? failCheck('members hold different data')
    : passUnlessSilent(evidence, 'no corruption alarm');
}

function checkSpace(evidence: ClusterEvidence): PlanCheck {
  return hasAlarm(evidence, 'NOSPACE')
    ? failCheck('a NOSPACE alarm: the cluster accepts no writes')
    : passUnlessSilent(evidence, 'no NOSPACE alarm');
}

/** Alarms are replicated, so one status shows them all. Without a status, the check of the leader fails. */
const passUnlessSilent = (evidence: ClusterEvidence, text: string): PlanCheck =>
  findRespondingMembers(evidence).length === 0 ? cautionCheck('the alarms are not known') : passCheck(text);

/** Without the list, `members` has only the endpoints, or the members of an earlier time. */
export function checkMemberList({ membership }: ClusterEvidence): readonly PlanCheck[] {
  return membership.known ? [] : [failCheck(`the members are not known: ${findFailure(membership)}`)];
}

/** Fails for members behind a tunnel: a peer connection does not show that a member keeps up. */
export function checkInReach(members: readonly MemberEvidence[]): readonly PlanCheck[] {
  const refusal = describeRefusal(members.filter(isOutOfReach));
  return refusal === undefined ? [] : [failCheck(refusal)];
}

export function checkResponding(evidence: ClusterEvidence): PlanCheck {
  const [unlisted] = checkMemberList(evidence);
  if (unlisted !== undefined) {
    return unlisted;
  }
  const stray = evidence.members.find(isOfOtherCluster);
  if (stray !== undefined) {
    return failCheck(`${memberLabel(stray)} runs as another cluster`);
  }
  const cutOff = findCutOffVoters(evidence);
  if (cutOff.length > 0) {
    return failCheck(
      `${formatList(cutOff.map(memberLabel))} ${cutOff.length === 1 ? 'has' : 'have'} no contact with the leader`,
    );
  }
  const silent = findVoters(evidence).filter(({ status }) => !status.known);
  if (silent.length === 0) {
    return passCheck('all voting members respond');
  }
  // A voter that may be down matters more than a voter behind a tunnel.
  const down = silent.filter((member) => !isOutOfReach(member));
  return failCheck(describeRefusal(down.length > 0 ? down : silent) ?? describeSilence(down));
}

/** Only a missing peer connection shows that a member is down: a firewall looks the same from here. */
function describeSilence(silent: readonly MemberEvidence[]): string {
  const names = formatList(silent.map(memberLabel));
  const urls = silent.flatMap(({ endpoint }) => endpoint ?? []).map((url) => safeText(url));
  const [verb, subject, advice] =
    silent.length === 1
      ? ['does', 'it is', 'start or replace it first']
      : ['do', 'they are', 'start them first'];
  if (urls.length === 0 || silent.every(({ contact }) => contact?.isConnected === false)) {
    return `${names} ${verb} not respond: ${advice}`;
  }
  return `${names} ${verb} not respond at ${formatList(urls)}: if ${subject} down, ${advice}`;
}

/**
 * With one or two voters, the others cannot keep the quorum. That is a caution, because there is no other way
 * to defragment such a cluster.
 */
function checkQuorumMargin(evidence: ClusterEvidence): PlanCheck {
  const margin = measureMargin(evidence);
  if (findVoters(evidence).length < 3) {
    return cautionCheck('the whole cluster stops during the defragmentation');
  }
  return margin.spare < 1
    ? failCheck('no member can be spared now')
    : passCheck('the other members keep the quorum');
}

function checkLag(evidence: ClusterEvidence): readonly PlanCheck[] {
  const voting = { ...evidence, members: findVoters(evidence) };
  const leader = findLeader(findRespondingMembers(voting).map(({ status }) => status));
  // `checkRunning` names each voter whose lag cannot be read from this host.
  const isLeaderUnprobed = voting.members.some(
    ({ id, contact }) => id === leader?.id && contact?.isConnected,
  );
  const verdicts = [...(isLeaderUnprobed ? [] : judgeRaftLag(voting)), ...judgeApplyLag(voting)];
  const bad = verdicts.find(({ severity }) => severity !== 'ok');
  if (bad !== undefined) {
    return [failCheck(bad.title)];
  }
  return voting.members.every(({ status }) => status.known) ? [passCheck('no lag')] : [];
}

/**
 * Returns cautions for bugs of this version. The other checks make sure that no member is far behind, so that
 * none receives a Raft snapshot while it is defragmented.
 */
function checkDefects(evidence: ClusterEvidence): readonly PlanCheck[] {
  const all = findRespondingMembers(evidence);
  const versions = new Set(all.map(({ status }) => status.version));
  return [...versions].flatMap((version) => {
    const known = findDefects(version, evidence.members).filter((each) => each.isOfDefragmentation);
    if (known.length === 0) {
      return [];
    }
    const faults = known.map(({ what }) => what).join(', and ');
    return [cautionCheck(`in ${safeText(version)} ${faults}; fixed in ${findFixedVersion(known)}`)];
  });
}

/**
 * Warns when defragmentation frees too little for the pause it costs. Only the plan makes this check, because
 * each step leaves less to free.
 */
export function checkReclaimableSpace(
  evidence: ClusterEvidence,
  ids: ReadonlySet<bigint>,
): readonly PlanCheck[] {
  const chosen = findRespondingMembers(evidence).filter(({ status }) => ids.has(status.memberId));
  const bytes = chosen.map(reclaimableBytes);
  if (!bytes.every((each) => each !== undefined)) {
    return [];
  }
  const total = bytes.reduce((sum, each) => sum + each, 0);
  return total < worthwhileBytes ? [cautionCheck(`only ${byteSize(total)} can be freed`)] : [];
}

const worthwhileBytes = 10 * 1000 ** 2;
