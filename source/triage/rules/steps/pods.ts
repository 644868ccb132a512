/** The advice for members that are pods of a StatefulSet. They have no host on which to type a command. */

import { hexId } from '../../../base/text/quantities.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { StatefulSet } from '../../../etcd/distributions/installation.js';
import { findPod } from '../../../etcd/distributions/pod-names.js';
import {
  kubectlFor,
  nameSetCluster,
  showPodLog,
} from '../../../etcd/distributions/supervisors/stateful-set.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { isCommand, listParts, type Part } from '../../../messages/message.js';
import { listRecoverySave } from '../../../messages/recovery-snapshot.js';
import { renderPlain } from '../../../messages/render.js';
import {
  type EtcdscopeCommand,
  onExamined,
  shellCommand,
  type TypedCommand,
  worksOnHost,
} from '../../../messages/typed-command.js';
import { listAbsentPods } from '../../evidence/cluster/absent-pods.js';
import { nameSnapshot } from '../../evidence/cluster/default-arguments.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isDown, isUnstarted } from '../../evidence/cluster/member-state.js';
import {
  findRespondingMembers,
  findVoters,
  hasNeverRun,
  isUnpublished,
  memberLabel,
} from '../../evidence/cluster/responding-members.js';
import { findStatefulSet } from '../../evidence/host/own-member.js';
import { type Finding, isAbout, joinSteps, type Step } from '../../result/finding.js';
import { hasTrait } from '../../result/traits.js';
import { removalCommand, replacementCommand } from './advised-commands.js';

export const notCovered =
  'etcdscope has no steps for a new cluster or a restore in a StatefulSet: follow the manual of your chart or operator';

/** On a node, the member of the host is another etcd. */
export const isForHost = (part: Part): boolean => isCommand(part) && worksOnHost(part);

const namePods = (members: readonly MemberEvidence[]): readonly string[] =>
  members.flatMap(({ peerUrls, clientUrls }) => findPod([...peerUrls, ...clientUrls])?.name ?? []);

function inspectPods(set: StatefulSet, members: readonly MemberEvidence[]): Step {
  const pods = namePods(members);
  // A start that hangs is killed and repeated, and only the previous log shows how far it came.
  const starting = namePods(members.filter(isUnpublished));
  const previous = starting.length === 0 ? '' : '. A previous log exists only after a restart';
  return {
    text: `read the state and the log of ${pods.length === 1 ? 'the pod' : 'the pods'}${previous}. ${nameSetCluster(set)}`,
    commands: [
      kubectlFor(set, 'get', 'pods', ...pods),
      ...pods.map((pod) => showPodLog(set, pod)),
      ...starting.map((pod) => showPodLog(set, pod, '--previous')),
    ],
  };
}

/** Lists the steps that bring back the pods of absent members. Only one member can be replaced, and only with a quorum. */
export function listAbsentPodSteps(
  evidence: ClusterEvidence,
  set: StatefulSet,
  absent: readonly MemberEvidence[],
): readonly Step[] {
  const [only, ...others] = listAbsentPods(evidence);
  const isReplaceable =
    evidence.quorumRead.known &&
    only !== undefined &&
    others.length === 0 &&
    absent.includes(only) &&
    (isUnstarted(only) || isDown(only));
  const unneeded = absent
    .filter((member) => hasNeverRun(evidence, member))
    .map((member) => ({
      text: `if ${namePods([member]).join()} is not needed, remove its member instead`,
      commands: [removalCommand(member.id ?? 0n)],
    }));
  return [
    inspectPods(set, absent),
    ...(isReplaceable ? listReplacementSteps(evidence, only) : []),
    ...(evidence.quorumRead.known ? unneeded : []),
  ];
}

function listReplacementSteps(evidence: ClusterEvidence, lost: MemberEvidence): readonly Step[] {
  if (findVoters(evidence).length % 2 === 0 && !isUnstarted(lost)) {
    const text = `if the StatefulSet was scaled down, or the data of ${memberLabel(lost)} is lost, remove the member: the others are enough`;
    return [{ text, commands: [removalCommand(lost.id ?? 0n)] }];
  }
  const forwards = planPortForwards(evidence, lost);
  const condition = isUnstarted(lost)
    ? `only if ${namePods([lost]).join()} fails, for example on the data of a removed member, `
    : `only if the data of ${memberLabel(lost)} is lost or damaged, `;
  const replace = 'replace the member. This prints the kubectl commands that give the pod a new volume';
  const command = { ...replacePodCommand(lost), ...(forwards && { endpoints: forwards.endpoints }) };
  return forwards === undefined || forwards.toOthers.length === 0
    ? [{ text: condition + replace, commands: [command] }]
    : [
        { text: `${condition}forward a port to each other pod`, commands: forwards.toOthers },
        { text: `when the ports are forwarded, ${replace}`, commands: [command] },
      ];
}

/** A member that has never started has no name, and gets the name of its pod. */
export const replacePodCommand = (lost: MemberEvidence): EtcdscopeCommand =>
  lost.name === ''
    ? onExamined('member', 'replace', hexId(lost.id ?? 0n), ...namePods([lost]), lost.peerUrls.join())
    : replacementCommand(lost);

/** Lists what can be done without a quorum. */
export function listStepsWithoutQuorum(evidence: ClusterEvidence, set: StatefulSet): readonly Step[] {
  const silent = findVoters(evidence).filter(({ status }) => !status.known);
  const save = {
    text: 'save the data of a member that responds. A login with a password needs a quorum, so copy its volume in that case',
    commands: [onExamined(...listRecoverySave(nameSnapshot(evidence)))],
  };
  return [
    ...(findRespondingMembers(evidence).length === 0 ? [] : [save]),
    inspectPods(set, silent.length === 0 ? evidence.members : silent),
  ];
}

export const keepVolumes = `if most pods are ready, connect to one of them, because they may have a quorum. Otherwise bring the pods back on their volumes, and delete no volume or claim. ${notCovered}`;

/** Replaces the advice that is meant for hosts, if the members are pods. */
export function planForPods(
  steps: readonly Step[],
  finding: Finding,
  evidence: ClusterEvidence,
): readonly Step[] {
  const set = findStatefulSet(evidence);
  if (set === undefined) {
    return steps;
  }
  const named = evidence.members.filter((member) => isAbout(finding, memberLabel(member)));
  if (hasTrait(finding, 'about-absent-member')) {
    const absent = named.length === 0 ? evidence.members.filter(({ status }) => !status.known) : named;
    return listAbsentPodSteps(evidence, set, absent);
  }
  if (hasTrait(finding, 'about-lost-quorum')) {
    return [...listStepsWithoutQuorum(evidence, set), { text: keepVolumes, commands: [] }];
  }
  const inspect = inspectPods(set, named.length === 0 ? evidence.members : named);
  return steps.some(({ text, commands }) => [...listParts(text), ...commands].some(isForHost))
    ? [{ ...inspect, text: joinSteps(inspect.text, noFurtherSteps) }]
    : steps;
}

const noFurtherSteps = 'etcdscope has no further steps for this fault in a StatefulSet';

/** A replacement must reach every pod, and a port forward leads to only one. */
interface PortForwards {
  /** Background commands for the other pods that have no forward yet. */
  readonly toOthers: readonly TypedCommand[];
  /** The command for the new pod. It fails until etcd listens there. */
  readonly toNewPod: string;
  /** The endpoints of all pods. */
  readonly endpoints: readonly string[];
  /** True if the connection has all of these endpoints already. */
  readonly areNamed: boolean;
}

type Addressed = Pick<MemberEvidence, 'peerUrls' | 'clientUrls'>;

const firstPort = 23_790;

/** Undefined if the pods respond under their own names, as they do inside Kubernetes. */
export function planPortForwards(evidence: ClusterEvidence, newPod: Addressed): PortForwards | undefined {
  const { members, silentEndpoints = [] } = evidence;
  const others = members.filter(({ peerUrls }) => !sharesUrl(peerUrls, newPod.peerUrls));
  const reached = members.filter(({ status }) => status.known);
  if (reached.length === 0 || reached.some(({ route }) => route === 'advertised')) {
    return undefined;
  }
  const working = reached.flatMap(({ endpoint }) => endpoint ?? []);
  // An endpoint that does not respond was named for the new pod.
  const reserved = silentEndpoints.find(isLoopbackUrl);
  const taken = new Set([...working, reserved ?? ''].map((url) => parseEndpointUrl(url)?.port));
  // A pod that has published no client URL has the scheme and the port of the others.
  const [usual = ''] = reached.flatMap(({ clientUrls }) => clientUrls);
  const forward = ({ peerUrls, clientUrls: [url = usual] }: Addressed, wanted?: string) => {
    const pod = findPod(peerUrls);
    let port = parseEndpointUrl(wanted ?? '')?.port ?? firstPort + (pod?.ordinal ?? 0);
    while (wanted === undefined && taken.has(port)) {
      port += 1;
    }
    taken.add(port);
    const ports = `${port}:${parseEndpointUrl(url)?.port ?? 2379}`;
    return {
      endpoint: wanted ?? `${url.startsWith('https:') ? 'https' : 'http'}://127.0.0.1:${port}`,
      command: pod ? renderPlain(kubectlFor(pod.set, 'port-forward', `pod/${pod.name}`, ports)) : '',
    };
  };
  const missing = others.filter(({ status }) => !status.known).map((member) => forward(member));
  const own = forward(newPod, reserved);
  return {
    toOthers: missing.map(({ command }) => shellCommand(command, '&')),
    toNewPod: own.command,
    endpoints: [...working, ...[...missing, own].map(({ endpoint }) => endpoint)],
    areNamed: missing.length === 0 && reserved !== undefined,
  };
}
