/** Links the pods and nodes that wait for a network to the network add-on's pod on their node. */

import type { KubernetesEvidence, PodEvidence } from '../../evidence/kubernetes/evidence.js';
import type { Verdict } from '../rule.js';

/** The pods of the common add-ons' DaemonSets. */
const networkPod =
  /^(?:kube-flannel(?:-ds(?:-amd64|-arm64)?)?|(?:rke2-)?canal|calico-node|cilium|weave-net|kube-router|antrea-agent|kube-ovn-cni|aws-node|kindnet|kube-multus-ds)-[a-z0-9]{5}$/u;

/** The statuses of a pod that has not started yet. */
export const startingStatus =
  /^(?:Pending|ContainerCreating|PodInitializing|Init:\d+\/\d+|SchedulingGated)$/u;

/** A network pod that has not started may only wait for its kubelet. */
export const isFailingNetworkPod = ({ name, status }: PodEvidence): boolean =>
  networkPod.test(name) && !startingStatus.test(status) && status !== 'Terminating';

/** @param waiting pods or nodes, with the reason that Kubernetes gives for their waiting */
export function blameNetworkPods(
  waiting: readonly { readonly node: string; readonly message?: string | undefined }[],
  { pods }: KubernetesEvidence,
): Pick<Verdict, 'traits'> {
  const nodes = new Set(pods.items.filter(isFailingNetworkPod).map(({ node }) => node));
  return waiting.every(({ node, message }) => nodes.has(node) && (!message || /network|cni/iu.test(message)))
    ? { traits: ['follows-pod-network'] }
    : {};
}
