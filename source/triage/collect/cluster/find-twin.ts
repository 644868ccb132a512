/**
 * A cloned machine keeps the ids and the advertised URLs of the original, and so can a cluster behind a tunnel. The
 * ids in a response therefore do not prove that an advertised URL leads to the cluster at the endpoints.
 */

import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { findUrlHost, isLoopback } from '../../../host/network/address-syntax.js';
import { leadsHere } from '../../../host/network/local-address.js';
import { findValue } from '../../../host/probe-result.js';
import type { MemberEvidence, MemberStatus } from '../../evidence/cluster/evidence.js';
import { requestMetrics, requestStatus } from '../requests.js';
import type { EndpointResult, ProbeContext } from './probe-context.js';

interface Responder {
  readonly endpoint: string;
  readonly status: MemberStatus;
}

/**
 * True if the process at a member's advertised URL is not the process at a configured endpoint.
 * @param configured the responses at the endpoints that no member advertises
 */
export async function hasTwin(
  context: ProbeContext,
  members: readonly MemberEvidence[],
  configured: readonly EndpointResult[],
): Promise<boolean> {
  const before = context.previous?.members ?? [];
  const comparisons = members.map(async ({ id, route, endpoint = '', status }) => {
    const earlier = before.find((each) => each.id === id && each.clientUrls.includes(endpoint));
    if (earlier?.hasTwin === true || route !== 'advertised' || !status.known) {
      return earlier?.hasTwin === true;
    }
    const other = configured.find((each) => isOfMember(findValue(each.status), status.value));
    if (other?.status.known !== true) {
      return members.length === 1 && isSilentClone(context, endpoint, configured);
    }
    return (
      earlier?.route !== 'advertised' &&
      !(await isOneSocket(context, endpoint, other.endpoint)) &&
      areTwoProcesses(
        context,
        { endpoint, status: status.value },
        { endpoint: other.endpoint, status: other.status.value },
      )
    );
  });
  return (await Promise.all(comparisons)).includes(true);
}

const isOfMember = (status: MemberStatus | undefined, { clusterId, memberId }: MemberStatus): boolean =>
  status?.clusterId === clusterId && status.memberId === memberId;

/** True if this host has the data of a member that responds only from another host. */
async function isSilentClone(
  { client }: ProbeContext,
  advertised: string,
  configured: readonly EndpointResult[],
): Promise<boolean> {
  const isDown = configured.length > 0 && configured.every(({ status }) => !status.known);
  const known =
    isDown && !client.endpoints.includes(advertised) ? await client.readKnownMembers?.() : undefined;
  return (
    known?.ownClientUrls.includes(advertised) === true &&
    !(await leadsHere(findUrlHost(advertised))) &&
    known.hasOwnData === true
  );
}

/** Spares the usual case any request: a member's own host, with a loopback endpoint or a route to its container. */
async function isOneSocket({ client }: ProbeContext, advertised: string, configured: string) {
  const [one, other] = [parseEndpointUrl(advertised), parseEndpointUrl(configured)];
  if (one === undefined || other === undefined) {
    return false;
  }
  if ((await client.localRoutes?.find(one)) !== undefined) {
    return true;
  }
  return one.port === other.port && isLoopback(other.host) && leadsHere(one.host);
}

/** A load balancer may pass a request to another member, whose response then proves nothing. */
async function areTwoProcesses(context: ProbeContext, ...both: [Responder, Responder]): Promise<boolean> {
  const [one, other] = await Promise.all(
    both.map(async ({ endpoint, status }) => {
      const reading = findValue(await requestMetrics(context, endpoint));
      return reading?.memberId === status.memberId ? reading.startedAtMs : undefined;
    }),
  );
  if (one !== undefined && other !== undefined && one !== other) {
    return true;
  }
  // Metrics may be missing, and a clone of a running machine keeps the start time. The Raft index of one process never decreases.
  const [behind, ahead] = both[0].status.raftIndex < both[1].status.raftIndex ? both : [both[1], both[0]];
  if (behind.status.raftIndex === ahead.status.raftIndex) {
    return false;
  }
  const later = findValue(await requestStatus(context, behind.endpoint));
  return later !== undefined && isOfMember(later, ahead.status) && later.raftIndex < ahead.status.raftIndex;
}
