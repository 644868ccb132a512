/** Looks for a sign that the host of a member is up. Sends nothing. */

import { connectMemberPort } from '../../../etcd/client/peer-port.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import type { MemberEvidence } from '../../evidence/cluster/evidence.js';
import type { HostSign, PeerResponse } from '../../evidence/peers/evidence.js';

/** It is short, because most hosts with a silent peer port are off. */
const timeoutMs = 500;
export const sshPort = 22;

export async function findHostSign(
  member: MemberEvidence,
  { kind }: PeerResponse,
): Promise<HostSign | undefined> {
  const [client] = listPorts(member, []);
  // A stopped etcd refuses connections too, so then only an open client port is a sign.
  if (kind === 'refused' && client !== undefined) {
    return (await connectMemberPort(client, timeoutMs)) === 'open'
      ? { kind: 'port', port: client.port }
      : undefined;
  }
  const url = member.status.known && client === undefined ? (member.endpoint ?? '') : '';
  const served = member.route === 'advertised' ? parseEndpointUrl(url) : undefined;
  if (served !== undefined && (await connectMemberPort(served, timeoutMs)) === 'open') {
    return { kind: 'client-url', url };
  }
  const port = kind === 'silent' ? await findResponsivePort(member) : undefined;
  return port === undefined
    ? undefined
    : { kind: 'port', port, clientPort: port === sshPort ? client?.port : undefined };
}

/** Tries the client port, and then the SSH port, which firewalls usually leave open. A refusal is a response too. */
export async function findResponsivePort(member: KnownMember): Promise<number | undefined> {
  for (const address of listPorts(member, [sshPort])) {
    if (['open', 'ECONNREFUSED'].includes(await connectMemberPort(address, timeoutMs))) {
      return address.port;
    }
  }
  return undefined;
}

/** Lists the member's client port, if it is at the peer address, and the other ports of that address. */
function listPorts({ peerUrls: [url = ''], clientUrls }: KnownMember, others: readonly number[]) {
  const host = isLoopbackUrl(url) ? undefined : parseEndpointUrl(url)?.host;
  const client = clientUrls.map(parseEndpointUrl).find((each) => each?.host === host);
  return host === undefined ? [] : [client?.port ?? [], others].flat().map((port) => ({ host, port }));
}
