/** A replacement must reach every pod, and a port forward leads to only one. */

import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { findPod } from '../../../etcd/distributions/pod-names.js';
import { kubectlFor } from '../../../etcd/distributions/supervisors/stateful-set.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { renderPlain } from '../../../messages/render.js';
import { shellCommand, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';

export interface PortForwards {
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
