/** Explains pods that every node rejects with a cordon or a taint. A command is printed only if it opens a node to them. */

import { minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { changeWithKubectl } from '../../../messages/kubectl.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import type {
  BlockedGroup,
  KubernetesEvidence,
  NodeEvidence,
  Taint,
} from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { cordonTaint, isLeaving, isNodeReady } from '../../evidence/kubernetes/node-lifecycle.js';
import { buildTitle } from '../../evidence/title.js';
import { buildStep, joinAdvice } from '../advice.js';
import type { Verdict } from '../rule.js';

type Explanation = Pick<Verdict, 'subject' | 'title' | 'titleParts' | 'next' | 'commands'>;

const cordonReason = 'node(s) were unschedulable';
const isTaintReason = (reason: string): boolean => /^node\(s\) had (?:untolerated )?taint/u.test(reason);

const isOfMaster = ({ key }: Taint): boolean =>
  /^node-role\.kubernetes\.io\/(?:control-plane|master)$/u.test(key);

/** Controllers own taints such as `node.kubernetes.io/not-ready` and `node.cilium.io/agent-not-ready`. */
const isOfController = ({ key }: Taint): boolean => /^node\.[^/]+\/|not-ready$/u.test(key);

const listTaints = ({ taints = [] }: NodeEvidence): readonly Taint[] =>
  taints.filter(({ key }) => key !== cordonTaint);

const formatTaint = ({ key, value, effect }: Taint): string =>
  safeText(`${key}${value && `=${value}`}:${effect}`);

function nameTaints(taints: readonly Taint[]): string {
  const names = [...new Set(taints.map(formatTaint))];
  return `the ${names.length === 1 ? 'taint' : 'taints'} ${formatNames(names)}`;
}

const nameNodes = (nodes: readonly NodeEvidence[]): string =>
  formatNames(nodes.map(({ name }) => safeText(name)));

const showTaints = hostCommand(
  'kubectl',
  'get',
  'nodes',
  '-o',
  'custom-columns=NAME:.metadata.name,TAINTS:.spec.taints',
);

const noNode = 'pods have no node to run on';

/** @param isWidespread true if the group is a large share of all pods */
export function explainClosedNodes(
  group: BlockedGroup,
  evidence: KubernetesEvidence,
  isWidespread: boolean,
): Explanation | undefined {
  const nodes = evidence.nodes.items;
  // `0/2 nodes are available: 1 node(s) had untolerated taint {…}, 1 node(s) were unschedulable`
  const reasons = group.first.stage === 'pending' ? group.first.sharedCause.split(/[:,] \d+ /u).slice(1) : [];
  if (reasons.length === 0 || !reasons.every((each) => each === cordonReason || isTaintReason(each))) {
    return undefined;
  }
  // The removal of one worker among others does not explain a few pods that fit nowhere.
  const hasOpenWorker = nodes.some(({ isMaster, isCordoned }) => !isMaster && !isCordoned);
  const candidates = hasOpenWorker && !isWidespread ? nodes.filter((node) => !isLeaving(node)) : nodes;
  const cordon = reasons.includes(cordonReason) ? explainCordon(candidates) : undefined;
  const hasOnlyMasters = nodes.length > 0 && nodes.every(({ isMaster }) => isMaster);
  // Workers may be tainted on purpose, and then a single workload lacks a toleration.
  const isClosed = hasOnlyMasters || (isWidespread && nodes.every((node) => listTaints(node).length > 0));
  if (cordon !== undefined || !isClosed) {
    return cordon;
  }
  return (
    explainTaints(nodes) ??
    (hasOnlyMasters ? explainMasters(nodes, hasAutoscaler(group, evidence)) : undefined)
  );
}

/**
 * The scheduler names only the cordon of a node that also has taints. Each node without a cordon has rejected the pods
 * for its taints, so a cordoned node with the same taints would reject them too.
 */
function explainCordon(nodes: readonly NodeEvidence[]): Explanation | undefined {
  const identifyPool = (node: NodeEvidence): string =>
    listTaints(node)
      .filter((taint) => !isOfController(taint) || !node.isCordoned)
      .map(formatTaint)
      .toSorted()
      .join();
  const rejecting = new Set(
    nodes
      .filter(({ isCordoned }) => !isCordoned)
      .map(identifyPool)
      .filter(Boolean),
  );
  const cordoned = nodes.filter((node) => node.isCordoned && !rejecting.has(identifyPool(node)));
  if (cordoned.length === 0) {
    return undefined;
  }
  const usable = cordoned.find(
    (node) => isNodeReady(node) && !isLeaving(node) && listTaints(node).length === 0,
  );
  const subject = nameNodes(cordoned);
  return {
    subject,
    ...buildTitle(noNode, `${subject} ${cordoned.length === 1 ? 'is' : 'are'} cordoned`),
    ...(usable === undefined
      ? buildStep(
          'add a node, or end the maintenance. Lifting a cordon helps only if the node is ready, is not being removed, and has no taint that the pods do not tolerate',
          showTaints,
        )
      : buildStep(
          'if the maintenance of a node is over, uncordon it',
          changeWithKubectl('uncordon', usable.name),
        )),
  };
}

/** Names the taints apart from kubeadm's, because the scheduler's message does not always name them. */
function explainTaints(nodes: readonly NodeEvidence[]): Explanation | undefined {
  const tainted = nodes.filter((node) => !listTaints(node).every(isOfMaster));
  if (tainted.length === 0) {
    return undefined;
  }
  const taints = tainted.flatMap(listTaints).filter((taint) => !isOfMaster(taint));
  const usable = tainted.find(
    (node) =>
      isNodeReady(node) &&
      !node.isCordoned &&
      !isLeaving(node) &&
      !listTaints(node).some((taint) => isOfMaster(taint) || isOfController(taint)),
  );
  return {
    ...buildTitle(
      noNode,
      `${nameNodes(tainted)} ${tainted.length === 1 ? 'has' : 'have'} ${nameTaints(taints)}`,
    ),
    ...joinAdvice(
      buildStep(
        'find out why the nodes are tainted. If that is intended, the pods need a toleration or another node',
        showTaints,
      ),
      usable &&
        buildStep(
          'if a taint was only left behind, remove it',
          changeWithKubectl(
            'taint',
            'nodes',
            usable.name,
            ...listTaints(usable).map(({ key, effect }) => `${key}:${effect}-`),
          ),
        ),
    ),
  };
}

function explainMasters(masters: readonly NodeEvidence[], isAutoscaled: boolean): Explanation {
  const removals = new Set(masters.flatMap(listTaints).map(({ key }) => `${key}-`));
  return {
    ...buildTitle(noNode, 'each node is a tainted master'),
    ...(isAutoscaled
      ? { next: 'read the log of the autoscaler, to find out why no worker has joined' }
      : buildStep(
          'join a worker. If the masters are meant to run workloads, remove kubeadm’s taint instead',
          removals.size === 0 ? showTaints : changeWithKubectl('taint', 'nodes', '--all', ...removals),
        )),
  };
}

/** The cluster autoscaler and Karpenter both give up on a new node after this time. */
export const scaleUpMaxMs = 15 * minuteMs;

const autoscalerLeases = ['cluster-autoscaler', 'karpenter-leader-election'];

/** An autoscaler outside `kube-system` shows only in its events. */
export function hasAutoscaler({ oldestMs }: BlockedGroup, evidence: KubernetesEvidence): boolean {
  const leases = evidence.systemLeases.items.filter(({ name }) => autoscalerLeases.includes(name));
  return (evidence.scaledUpAtMs ?? 0) >= oldestMs || findOldLeases(leases, evidence).length < leases.length;
}
