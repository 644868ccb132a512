/** The advice for members that are pods of a StatefulSet. They have no host on which to type a command. */

import type { StatefulSet } from '../../../etcd/distributions/installation.js';
import { findPod } from '../../../etcd/distributions/pod-names.js';
import {
  kubectlFor,
  nameSetCluster,
  showPodLog,
} from '../../../etcd/distributions/supervisors/stateful-set.js';
import { isCommand, listParts, type Part, type Text } from '../../../messages/message.js';
import { onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import { type Finding, isAbout, joinAdvice, joinSteps, listSteps } from '../../finding.js';
import type { ClusterEvidence, MemberEvidence } from '../evidence.js';
import { findStatefulSet } from '../host.js';
import { mayRun } from '../margin.js';
import { findRespondingMembers, findVoters, memberLabel } from '../responding-members.js';
import { nameSnapshot, removalCommand, replacementCommand } from '../rules/advised-commands.js';
import { planPortForwards } from './port-forwards.js';

export interface PodStep {
  readonly next: Text;
  readonly commands: readonly TypedCommand[];
}

export const notCovered =
  'etcdscope has no steps for a new cluster or a restore in a StatefulSet: follow the manual of your chart or operator';

const hostCommands = ['rescue', 'rejoin', 'repair'];

/** True for a command that works on the member of the host where it is typed. On a node, that is another etcd. */
export const isForHost = (part: Part): boolean =>
  isCommand(part) &&
  part.program === 'etcdscope' &&
  (part.target === 'this-host' || part.target === 'other-host' || hostCommands.includes(part.words[0] ?? ''));

export function inspectPods(set: StatefulSet, members: readonly MemberEvidence[]): PodStep {
  const pods = members.flatMap(
    ({ peerUrls, clientUrls }) => findPod([...peerUrls, ...clientUrls])?.name ?? [],
  );
  return {
    next: `read the state and the log of ${pods.length === 1 ? 'the pod' : 'the pods'}. ${nameSetCluster(set)}`,
    commands: [kubectlFor(set, 'get', 'pods', ...pods), ...pods.map((pod) => showPodLog(set, pod))],
  };
}

/** Lists the steps that replace a pod's member while the others have a quorum. */
export function listReplacementSteps(evidence: ClusterEvidence, lost: MemberEvidence): readonly PodStep[] {
  if (findVoters(evidence).length % 2 === 0) {
    const next = `if the StatefulSet was scaled down, or the data of ${memberLabel(lost)} is lost, remove the member: the others are enough`;
    return [{ next, commands: [removalCommand(lost.id ?? 0n)] }];
  }
  const forwards = planPortForwards(evidence, lost);
  const condition = `only if the data of ${memberLabel(lost)} is lost or damaged, `;
  const replace = 'replace the member. This prints the kubectl commands that give the pod a new volume';
  const command = { ...replacementCommand(lost), ...(forwards && { endpoints: forwards.endpoints }) };
  return forwards === undefined || forwards.toOthers.length === 0
    ? [{ next: condition + replace, commands: [command] }]
    : [
        { next: `${condition}forward a port to each other pod`, commands: forwards.toOthers },
        { next: `when the ports are forwarded, ${replace}`, commands: [command] },
      ];
}

/** Lists what can be done without a quorum. */
export function listStepsWithoutQuorum(evidence: ClusterEvidence, set: StatefulSet): readonly PodStep[] {
  const silent = findVoters(evidence).filter(({ status }) => !status.known);
  const save = {
    next: 'save the data of a member that responds. A login with a password needs a quorum, so copy its volume in that case',
    commands: [onExamined('snapshot', 'save', nameSnapshot(evidence))],
  };
  return [
    ...(findRespondingMembers(evidence).length === 0 ? [] : [save]),
    inspectPods(set, silent.length === 0 ? evidence.members : silent),
  ];
}

export const keepVolumes = `if most pods are ready, connect to one of them, because they may have a quorum. Otherwise bring the pods back on their volumes, and delete no volume or claim. ${notCovered}`;

/** Returns the voter that is down, if it is the only one and the others work. etcd adds no member otherwise. */
export function findReplaceable(evidence: ClusterEvidence): MemberEvidence | undefined {
  const down = findVoters(evidence).filter(
    (member) =>
      !member.status.known &&
      ['unreachable', 'timeout'].includes(member.status.why.reason) &&
      !mayRun(evidence, member),
  );
  return evidence.quorumRead.known && down.length === 1 ? down[0] : undefined;
}

/** Replaces the advice that is meant for hosts, if the members are pods. */
export function adviseForPods<T extends Finding>(finding: T, evidence: ClusterEvidence): T {
  const set = findStatefulSet(evidence);
  if (set === undefined) {
    return finding;
  }
  const named = evidence.members.filter((member) => isAbout(finding, memberLabel(member)));
  const inspect = inspectPods(set, named.length === 0 ? evidence.members : named);
  if (finding.code === 'member-down') {
    const lost = findReplaceable(evidence);
    return { ...finding, ...joinAdvice(inspect, ...(lost ? listReplacementSteps(evidence, lost) : [])) };
  }
  if (finding.code === 'quorum-lost') {
    return { ...finding, ...joinAdvice(...listStepsWithoutQuorum(evidence, set), keepVolumes) };
  }
  const parts = [...listSteps(finding.next).flatMap(listParts), ...(finding.commands ?? [])];
  return parts.some(isForHost)
    ? { ...finding, ...joinAdvice({ ...inspect, next: joinSteps(inspect.next, noFurtherSteps) }) }
    : finding;
}

const noFurtherSteps = 'etcdscope has no further steps for this fault in a StatefulSet';
