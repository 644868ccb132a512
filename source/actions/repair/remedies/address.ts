/**
 * Moves a kubeadm master, or an etcd that is a systemd unit, to the new address of its host. A Kubespray master is not
 * moved.
 */

import { formatList } from '../../../base/text/format-list.js';
import { formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import {
  controlPlane,
  restartKubeletCommand,
  restartPods,
  waitWithKubelet,
} from '../../../etcd/distributions/steps/pods.js';
import { readKubeconfig } from '../../../host/credentials/kubeconfig.js';
import { HostReader } from '../../../host/host-reader.js';
import { findValue } from '../../../host/probe-result.js';
import { isThisMachine } from '../../../host/programs.js';
import { hostCommand, onExamined, onOtherHost } from '../../../messages/typed-command.js';
import { hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findDownMember, isListComplete } from '../../../triage/evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  listOutdatedPeerUrls,
} from '../../../triage/evidence/host/own-member.js';
import { needsReplacementData } from '../../../triage/evidence/start/cause.js';
import { readMember } from '../../../triage/probe-host.js';
import { hasChoice } from '../choices.js';
import type { FindRemedy, Refusal, Remedy, RemedyContext, RemedyStep } from '../remedy.js';
import { restartWithControlPlane } from './data-steps.js';
import type { Replacement } from './kubeadm/replace-credentials.js';
import { planFileUpdates, planKubeconfigUpdates } from './moves/file-updates.js';
import { findOwnMoves, findPeerMoves, type Moves, moveUrls, refuseMove } from './moves/find-moves.js';
import { replaceData } from './moves/replace-data.js';
import { adviseWorkloads, editObjects, listReplacements } from './moves/sed-steps.js';

const untilReady = { kind: 'api-server-ready' } as const;

export const findAddressRemedy: FindRemedy = async (finding, context) => {
  const { etcd: evidence, choices, findings, host, kubernetes } = context;
  const etcd = findHostEtcd(evidence);
  const hasChosen = hasChoice(choices);
  const isOfEtcd = (hasChosen ? findings : [finding]).some((each) => each?.cause === 'address-missing');
  const isOfMaster =
    !hasChosen && finding?.code === 'api-server-address-unreachable' && kubernetes?.host?.node !== undefined;
  const isSupported = etcd === undefined || distributionOf(etcd.installation).canMove;
  if (!(isOfEtcd || isOfMaster) || !isSupported || mayBeFirstStart(context) || !(await isThisMachine(host))) {
    return undefined;
  }
  const member = etcd && {
    ...(await readMember(host, etcd, evidence.probedAtMs)),
    outdatedPeerUrls: listOutdatedPeerUrls(evidence),
  };
  const [own, ofPeers] = await Promise.all([findOwnMoves(member, context), findPeerMoves(context)]);
  if (own === undefined || 'reason' in own) {
    return own;
  }
  if (own.size === 0) {
    return planPeerMove(ofPeers, context);
  }
  const moves = new Map([...ofPeers, ...own]);
  const taken = evidence.members
    .filter((each) => each !== findMemberOnHost(evidence))
    .flatMap(({ peerUrls }) => peerUrls.map((url) => parseEndpointUrl(url)?.host));
  const reused = [...moves].find(
    ([old, address]) => moves.has(address) || (own.has(old) && taken.includes(address)),
  );
  if (reused !== undefined) {
    return refuseMove(
      `${reused[1]} is also the old address of another member`,
      'Give this host an address that no member has had. If hosts have swapped addresses, swap them back',
    );
  }
  const files = await planFileUpdates(member, moves, context);
  if ('reason' in files) {
    return files;
  }
  const edits = addAddressEffects(files.steps, own, context);
  const title = `Move ${safeText(etcd?.name ?? 'this master')} from ${formatList([...own.keys()])} to ${formatList([...own.values()])}`;
  const moved =
    etcd === undefined
      ? { title, steps: [...edits, ...restartPods(controlPlane)] }
      : hasChosen
        ? await replaceData(title, etcd, own, edits, context)
        : await keepData(title, etcd, own, edits, context);
  return moved === undefined || 'reason' in moved ? moved : finishMaster(moved, files, own, context);
};

/** A unit without data or cluster has nothing to move. Its finding says how to correct the settings. */
function mayBeFirstStart({ etcd: evidence, choices }: RemedyContext): boolean {
  const down = findDownMember(evidence);
  const isEmptyUnit = down?.data === 'empty' && supervisorOf(down.etcd).etcdUnit !== undefined;
  return isEmptyUnit && !hasChoice(choices) && !hasQuorum(evidence);
}

/** Every edit declares the address change, so that a resumed repair is checked again, whichever edits are left. */
function addAddressEffects(
  edits: readonly RemedyStep[],
  own: Moves,
  { etcd, kubernetes }: RemedyContext,
): readonly RemedyStep[] {
  const port =
    parseEndpointUrl(findHostEtcd(etcd)?.peerUrls[0] ?? '')?.port ??
    kubernetes?.host?.node?.apiEndpoint?.port;
  const effects = [...own].map(([from, to]) => ({ kind: 'changes-address', from, to, port }) as const);
  return edits.map((step) => ({ ...step, effects: [...(step.effects ?? []), ...effects] }));
}

/**
 * Plans for a host that has kept its address while other members have moved. Without a load balancer, the kubeconfigs
 * of all masters name the first master.
 */
async function planPeerMove(moves: Moves, context: RemedyContext): Promise<Remedy | undefined> {
  const steps = await planKubeconfigUpdates(moves, context);
  return steps.length === 0
    ? undefined
    : {
        title: `Point the kubeconfigs of this host to ${formatList([...moves.values()])}`,
        steps: [
          ...steps,
          {
            text: 'Restart the kubelet',
            command: restartKubeletCommand,
            until: untilReady,
          },
        ],
      };
}

/**
 * Moves the member with its data. An update of the member list needs a quorum, so it comes before the restart if the
 * other members have a quorum, and after the restart of a single member.
 */
async function keepData(
  title: string,
  etcd: HostEtcd,
  own: Moves,
  edits: readonly RemedyStep[],
  context: RemedyContext,
): Promise<Remedy | Refusal> {
  const { etcd: evidence } = context;
  const [listed, down] = [findMemberOnHost(evidence), findDownMember(evidence)];
  const peerUrls = moveUrls(listed?.peerUrls ?? etcd.peerUrls, own);
  const isAlone = isListComplete(evidence) && evidence.members.length === 1;
  const isSound = down === undefined || (down.data === 'intact' && !down.causes.some(needsReplacementData));
  if (listed?.id === undefined || !isSound || etcd.forceNewClusterIn !== undefined) {
    return {
      reason: 'this host has a new address, and its member cannot start safely on its data',
      options: [
        {
          text: 'Here: see what else is wrong. Both --join and --from also move the host',
          commands: [onExamined('triage')],
        },
      ],
    };
  }
  if (!isAlone && !hasQuorum(evidence)) {
    return offerQuorumChoices(own, context);
  }
  const update = {
    text: 'Write the new peer URL into the member list',
    command: onExamined('member', 'update', hexId(listed.id), peerUrls.join()),
  };
  const updates = peerUrls.join() === listed.peerUrls.join() ? [] : [update];
  const { before, after } = await restartWithControlPlane(context, etcd, { kind: 'member-serves' });
  const move = [...before, ...supervisorOf(etcd).stop(), ...edits, ...after];
  return { title, steps: isAlone ? [...move, ...updates] : [...updates, ...move] };
}

function offerQuorumChoices(own: Moves, { etcd }: RemedyContext): Refusal {
  const revision = findValue(findLocal(etcd)?.stored)?.revision;
  return {
    reason: `this host has lost ${formatList([...own.keys()])}, and no quorum responds that could take its new address`,
    options: [
      {
        text: 'If most hosts have their old addresses or can get them back, bring their members back first. Nothing is lost then. Then run here',
        commands: [onExamined('repair')],
      },
      {
        text: `If most hosts have moved, start a new cluster on one host only: the host with the highest revision${revision === undefined ? '' : `; this host has ${formatNumber(revision)}`}. Writes that only the others have are lost. If it is this host, run here`,
        commands: [onExamined('repair', '--new-cluster')],
      },
      {
        text: 'If another host has started the new cluster already, do not start a second cluster. Join it here, at the new peer URL of that host',
        commands: [onExamined('repair', '--join', 'PEER_URL')],
      },
    ],
  };
}

/** Adds the steps that need the API server, and the work on other hosts. */
async function finishMaster(
  remedy: Remedy,
  files: Omit<Replacement, 'replaced'>,
  own: Moves,
  { host, kubernetes, choices }: RemedyContext,
): Promise<Remedy> {
  const isMaster = kubernetes?.host?.node !== undefined && kubernetes.host.isMaster;
  const { server = '' } = await readKubeconfig(new HostReader(host), '/etc/kubernetes/admin.conf');
  const isEndpoint = isMaster && own.has(parseEndpointUrl(server)?.host ?? '');
  const wait = waitWithKubelet('Wait for the API server', untilReady);
  const forMasters = {
    text: 'On each other master that has kept its address, if there is any',
    commands: [onOtherHost('repair')],
  };
  const forNodes = [
    ...(hasChoice(choices) ? [] : [forMasters]),
    {
      text: 'On each worker, point the kubelet to the new endpoint. Change it in your other kubeconfigs too',
      commands: [
        hostCommand('sed', '-i', ...listReplacements(own), '/etc/kubernetes/kubelet.conf'),
        restartKubeletCommand,
      ],
    },
  ];
  const forClients = {
    text: `Change ${formatList([...own.keys()])} in each load balancer, DNS record, firewall and client that names it`,
    commands: [],
  };
  return {
    ...remedy,
    steps: [
      ...remedy.steps,
      ...(isMaster ? [wait] : []),
      ...(isEndpoint ? editObjects(own) : []),
      ...files.lastSteps,
    ],
    cautions: [
      ...(remedy.cautions ?? []),
      ...files.cautions,
      'If the host gets its old address back, run repair again: the kept files do not undo the changes in the cluster.',
    ],
    afterwards: [
      ...files.afterwards,
      ...(isMaster ? [adviseWorkloads(own)] : []),
      ...(isEndpoint ? forNodes : [forClients]),
      ...(remedy.afterwards ?? []),
    ],
  };
}
