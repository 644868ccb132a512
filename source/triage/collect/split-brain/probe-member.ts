import type { EtcdClient } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import {
  type PeerCluster,
  type PeerTls,
  probePort,
  requestPeerCluster,
} from '../../../etcd/client/peer-port.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { listReachableUrls } from '../../../etcd/connect/members/merge-members.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { noteGap } from '../../../host/probe-budget.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import type { MemberStatus } from '../../evidence/cluster/evidence.js';
import { toListedMember } from '../cluster/member-list.js';
import { requestStatus } from '../requests.js';

export interface ProbePorts {
  /** Undefined to leave the peer port alone, as on a host without a member. */
  readonly peerTls: PeerTls | undefined;
  readonly signal: AbortSignal;
  /** Opens a client of this endpoint alone, or says why the credentials must not go there. */
  connect(endpoint: string): Promise<ProbeResult<EtcdClient>>;
  nowMs(): number;
}

export interface MemberResponse extends PeerCluster {
  /** The member as this host knows it. */
  readonly asked: KnownMember;
  /** The member as its own cluster lists it. */
  readonly itself: KnownMember;
  readonly endpoint: string | undefined;
  /** Not known when only its peer port responds. */
  readonly served: ProbeResult<Served>;
}

/** The response of a member at its client port. */
interface Served extends PeerCluster {
  readonly client: EtcdClient;
  readonly status: MemberStatus;
}

/** Most former members are gone, so they get less time to accept a connection than to respond. */
const connectTimeoutMs = 1_000;
const timeoutMs = 3_000;

export const collectResponses = async (probes: readonly Promise<MemberResponse | undefined>[]) =>
  (await Promise.all(probes)).filter((response) => response !== undefined);

export async function probeFormerMember(
  member: KnownMember,
  ports: ProbePorts,
): Promise<MemberResponse | undefined> {
  const clientUrls = listReachableUrls(member);
  const [isPeerOpen, isClientOpen] = await Promise.all(
    [member.peerUrls, clientUrls].map(
      async ([url = '']) => (await probePort(url, connectTimeoutMs)) === 'open',
    ),
  );
  return probeMember(
    { ...member, clientUrls: isClientOpen ? clientUrls : [] },
    { ...ports, peerTls: isPeerOpen ? ports.peerTls : undefined },
  );
}

/** Returns undefined if no member responds. Either port is enough, because a firewall may close the other. */
export async function probeMember(
  asked: KnownMember,
  ports: ProbePorts,
): Promise<MemberResponse | undefined> {
  const { peerTls: tls, signal } = ports;
  const [[peerUrl = ''], [known]] = [asked.peerUrls, asked.clientUrls];
  const first = await requestCluster(known, ports);
  const atPeerPort = first.known
    ? undefined
    : tls && (await requestPeerCluster(peerUrl, { tls, timeoutMs, signal }));
  const [peer, failure] = atPeerPort && 'outcome' in atPeerPort ? [undefined, atPeerPort] : [atPeerPort];
  // A restore without a peer URL leaves a single member that is listed under localhost.
  const atPeerUrl = peer?.members.find(
    ({ peerUrls }) =>
      sharesUrl(peerUrls, asked.peerUrls) || (peer.members.length === 1 && peerUrls.every(isLoopbackUrl)),
  );
  const endpoint = known ?? (atPeerUrl && listReachableUrls({ ...atPeerUrl, peerUrls: [peerUrl] })[0]);
  const served = endpoint === known ? first : await requestCluster(endpoint, ports);
  const cluster = served.known ? served.value : peer;
  const itself = served.known
    ? served.value.members.find(({ id }) => id === served.value.status.memberId)
    : atPeerUrl;
  // Only members that have responded or have an open port are asked, so a host that is powered off leaves no gap.
  const isLate =
    (failure?.isConnected === true && failure.outcome === 'timeout') ||
    (!served.known && served.why.reason === 'timeout');
  if (itself === undefined && isLate) {
    noteGap({ probe: `the search for a second cluster at ${known ?? peerUrl}`, hides: 'member' });
  }
  return (
    cluster &&
    itself && { clusterId: cluster.clusterId, members: cluster.members, asked, itself, endpoint, served }
  );
}

async function requestCluster(
  endpoint: string | undefined,
  { connect, nowMs, signal }: ProbePorts,
): Promise<ProbeResult<Served>> {
  if (endpoint === undefined) {
    return buildProbeFailure('not-asked', 'no client URL of the other side can be reached from this host');
  }
  const connected = await connect(endpoint);
  if (!connected.known) {
    return connected;
  }
  const client = connected.value;
  const options = { endpoint, anyCluster: true, signal };
  const [status, list] = await Promise.all([
    requestStatus({ client, nowMs, signal }, endpoint),
    captureResult(client.cluster.memberList({ linearizable: false }, options)),
  ]);
  if (!status.known) {
    return status;
  }
  if (!list.known) {
    return list;
  }
  const members = list.value.members.map(toListedMember);
  return { known: true, value: { client, status: status.value, clusterId: status.value.clusterId, members } };
}
