/** Makes the table of peers: the response of each peer port, the connections of etcd itself, and the calls that it rejects. */

import { readPeerTls } from '../../../etcd/client/peer-port.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import { noteFailure } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { PeerRow, PeerTable } from '../../evidence/peers/evidence.js';
import { isUnconnected, mustCall } from '../../evidence/peers/responses.js';
import { listWorkingVoters } from '../../evidence/start/member-list.js';
import { isEnabled, type Member, readMember } from '../configuration/member.js';
import { findBlockingRules } from '../network/blocking-rule.js';
import { askMember, askOwnMember, askUnlisted, type Survey } from './ask-members.js';
import type { PeerRequest } from './ask-peer.js';
import { type LiveConnections, readConnections, watchConnections } from './live-connections.js';
import { readMemberAccess } from './member-access.js';
import { probeOutboundPath } from './outbound-path.js';
import { listOwnPorts } from './own-port.js';
import { listSharedAddresses, locatePeer, resolveUrl } from './peer-address.js';
import { findDialError, findRejectedCalls, isProxyError, readLastRun } from './peer-log.js';
import { findPeerProxy } from './proxy-variables.js';

const timeoutMs = 1_500;

/**
 * Makes one request for each member while the paths work. Undefined without peers, and where this process may not see
 * the network as etcd does. Never rejects.
 */
export async function probePeers(
  host: HostFiles,
  etcd: HostEtcd,
  evidence: ClusterEvidence,
  earlier: PeerTable | undefined,
): Promise<PeerTable | undefined> {
  const own = findMemberOnHost(evidence);
  const others = evidence.members.filter((each) => each !== own && each.peerUrls.some(parseEndpointUrl));
  const setup =
    others.length === 0
      ? undefined
      : await readMember(host, etcd, evidence.probedAtMs).catch((error: unknown) =>
          noteFailure({ probe: 'the probe of the paths to the peers', hides: 'peers' }, error),
        );
  if (setup?.view.hasNetwork !== true || setup.launch?.hasHostNetwork === false) {
    return undefined;
  }
  const [ownUrl = ''] = (own ?? etcd).peerUrls;
  const ports = others.flatMap(({ peerUrls }) =>
    peerUrls.flatMap((url) => parseEndpointUrl(url)?.port ?? []),
  );
  const [request, peers, ownPlace, watch] = await Promise.all([
    prepareRequest(setup, evidence),
    Promise.all(others.map(locatePeer)),
    resolveUrl(ownUrl),
    watchConnections(ports, listOwnPorts(setup, ownUrl)),
  ]);
  const survey = { evidence, setup, request, peers };
  const [asked, ownRow, unlisted] = await Promise.all([
    Promise.all(peers.map((peer) => askMember(survey, peer, watch?.first, earlier))),
    own && askOwnMember(survey, own, ownPlace, watch?.first),
    askUnlisted(survey),
  ]);
  const addConnections = (live: LiveConnections | undefined, seen = live): readonly PeerRow[] =>
    asked.map(({ peer, row }) => ({
      ...row,
      ...(live && seen && readConnections(peers, peer, ownPlace, live, seen)),
    }));
  const isSound = ({ response, hasConnection, isCalling, sharedAddress }: PeerRow): boolean =>
    response.kind === 'member' &&
    hasConnection !== false &&
    isCalling !== false &&
    sharedAddress === undefined;
  const hasLeader = findValue(own?.status)?.leader !== undefined;
  // The young stream of a follower does not count at the first probe, and only its calls prove a shared address.
  const allPlaces = peers.flatMap(({ places }) => places);
  const mayShareAddress = peers.some(({ places }) => listSharedAddresses(places, allPlaces).length > 0);
  if (
    hasLeader &&
    !mayShareAddress &&
    addConnections(watch?.first).every(isSound) &&
    ownRow?.closure === undefined
  ) {
    return { own: ownRow, rows: addConnections(watch?.first) };
  }
  const lacksCall = (live: LiveConnections): boolean =>
    addConnections(live).some((row) => row.isCalling === false && mustCall(evidence, ownRow, row));
  const { lasting, seen } = (await watch?.confirm(lacksCall)) ?? {};
  const rows = await addBlockingRules(survey, await addLog(survey, addConnections(lasting, seen)));
  const voters = findDownMember(evidence) === undefined ? [] : listWorkingVoters(evidence);
  const ofVoters = rows.filter(({ member }) => voters.some(({ id }) => id === member?.id));
  const mayBeFiltered =
    ownRow?.closure !== undefined ||
    rows.some(({ response, sign, isCalling }) =>
      response.kind === 'member'
        ? isCalling === false && ownRow?.response?.kind !== 'refused'
        : response.kind === 'silent' || sign || isCalling,
    );
  const [calls, access] = await Promise.all([
    probeOutboundPath(ownUrl, setup.settings, ofVoters, request),
    mayBeFiltered ? readMemberAccess(host, evidence.members) : undefined,
  ]);
  return { own: ownRow, rows: [...rows, ...unlisted], calls, access };
}

async function prepareRequest(setup: Member, evidence: ClusterEvidence): Promise<PeerRequest> {
  const files = await readPeerTls(setup.host, setup.etcd);
  const list = (flag: string): readonly string[] =>
    setup.settings.get(flag)?.split(',').filter(Boolean) ?? [];
  // With certificates of its own making, etcd verifies no peer.
  const isAutomatic = isEnabled(setup, 'peer-auto-tls') && !setup.settings.get('peer-cert-file');
  return {
    tls: { ...files, ...(isAutomatic && { rejectUnauthorized: false }) },
    canHandshake: isAutomatic || Object.values(files).every((file) => file !== undefined),
    clusterId: findValue(findLocal(evidence)?.stored)?.clusterId ?? evidence.clusterId,
    allowedNames: { commonNames: list('peer-cert-allowed-cn'), hosts: list('peer-cert-allowed-hostname') },
    timeoutMs,
  };
}

/** A live connection shows that the lines about its direction are outdated. */
async function addLog(
  { evidence, setup, peers }: Survey,
  rows: readonly PeerRow[],
): Promise<readonly PeerRow[]> {
  const entries = await readLastRun(setup.host, setup.etcd);
  const { probedAtMs } = evidence;
  const listedHosts = peers.flatMap(({ hosts }) => hosts);
  return Promise.all(
    rows.map(async (row, index) => {
      const { member, hosts = [] } = peers[index] ?? {};
      const isJoining = member?.clientUrls.length === 0 && row.response.kind !== 'member';
      // Before 3.6, the line does not say which port was called. On the host of a stopped member, the caller is a client.
      const mayCall = row.isCalling !== true && (isJoining || !isUnconnected(row.response));
      const rejected = mayCall
        ? findRejectedCalls(entries, { hosts, isJoining }, listedHosts, probedAtMs)
        : undefined;
      const error = row.hasConnection === true ? undefined : findDialError(entries, member?.id, probedAtMs);
      const proxy = error && isProxyError(error.line) ? await findPeerProxy(setup, row.url) : undefined;
      return { ...row, rejected, dialError: error && { ...error, proxy } };
    }),
  );
}

async function addBlockingRules(
  { setup, peers }: Survey,
  rows: readonly PeerRow[],
): Promise<readonly PeerRow[]> {
  const targets = rows.flatMap((row, index) => {
    const { addresses: [address] = [], port = 0 } =
      peers[index]?.places.find(({ url }) => url === row.url) ?? {};
    return address !== undefined && isUnconnected(row.response) ? [{ row, address, port }] : [];
  });
  const rules = targets.length === 0 ? [] : await findBlockingRules(setup.host, targets);
  return rows.map((row) => ({ ...row, blockingRule: rules[targets.findIndex((each) => each.row === row)] }));
}
