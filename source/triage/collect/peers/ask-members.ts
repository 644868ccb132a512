/** Asks the listed URLs of the members, and looks further where one accepts no connection. */

import type { PeerCertificate } from 'node:tls';
import { listCertificates } from '../../../../node-core/shared/trust/parse-certificates.js';
import { minuteMs } from '../../../base/text/quantities.js';
import { readPeerVersions } from '../../../etcd/client/peer-port.js';
import { toServedCertificate } from '../../../etcd/client/served-certificate.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { listConfigured } from '../../../etcd/connect/members/merge-members.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import type {
  OwnRow,
  PeerResponse,
  PeerRow,
  PeerSettings,
  PeerTable,
} from '../../evidence/peers/evidence.js';
import { isUnconnected } from '../../evidence/peers/responses.js';
import type { Member } from '../configuration/member.js';
import { askPeer, type PeerRequest } from './ask-peer.js';
import { findHostSign, sshPort } from './host-signs.js';
import { isConnectedTo, type LiveConnections } from './live-connections.js';
import { explainClosure } from './own-port.js';
import type { Peer, PeerAddress } from './peer-address.js';

/** etcd logs each rejected connection, and sshd each connection. So such a probe is not repeated for this long. */
const loggedAgeMaxMs = 5 * minuteMs;

export interface Survey {
  readonly evidence: ClusterEvidence;
  readonly setup: Member;
  readonly request: PeerRequest;
  readonly peers: readonly Peer[];
}

const toKnown = ({ id, name, isLearner, peerUrls, clientUrls }: KnownMember): KnownMember => ({
  id,
  name,
  isLearner,
  peerUrls,
  clientUrls,
});

export async function askMember(
  survey: Survey,
  peer: Peer,
  live: LiveConnections | undefined,
  earlier: PeerTable | undefined,
): Promise<{ readonly peer: Peer; readonly row: PeerRow }> {
  const { evidence, request } = survey;
  const { member, places } = peer;
  const before = earlier?.rows.find(
    ({ url, askedAtMs }) => member.peerUrls.includes(url) && evidence.probedAtMs - askedAtMs < loggedAgeMaxMs,
  );
  const common = { member: toKnown(member), askedAtMs: evidence.probedAtMs };
  const connected = places.find((place) => live !== undefined && isConnectedTo(place, live));
  if (connected?.url.startsWith('https:') === true && !request.canHandshake) {
    return { peer, row: { ...common, url: connected.url, response: { kind: 'untested' } } };
  }
  if (
    connected !== undefined &&
    before !== undefined &&
    /^(?:tls-fails|hangs-up)$/u.test(before.response.kind)
  ) {
    return {
      peer,
      row: { ...common, url: before.url, response: before.response, askedAtMs: before.askedAtMs },
    };
  }
  const asked = await askBestUrl(
    member,
    places.map(({ url }) => url),
    request,
  );
  if (!isUnconnected(asked.response)) {
    return { peer, row: { ...common, ...asked } };
  }
  const hasSshSign =
    asked.response.kind === 'silent' && before?.sign?.kind === 'port' && before.sign.port === sshPort;
  const [movedTo, sign] = await Promise.all([
    findMove(survey, member),
    hasSshSign ? before.sign : findHostSign(member, asked.response),
  ]);
  return {
    peer,
    row: { ...common, ...asked, movedTo, sign, ...(hasSshSign && { askedAtMs: before.askedAtMs }) },
  };
}

async function askBestUrl(
  { status }: MemberEvidence,
  urls: readonly string[],
  request: PeerRequest,
): Promise<AskedUrl> {
  const rank = (response: PeerResponse): number =>
    Number(response.kind !== 'member') + Number(isUnconnected(response));
  const all = await Promise.all(urls.map((url) => askUrl(url, request)));
  const best = all.reduce((one, other) => (rank(other.response) < rank(one.response) ? other : one));
  return best.response.kind === 'member' && !status.known
    ? { ...best, versions: await readPeerVersions(best.url, request) }
    : best;
}

type AskedUrl = Pick<PeerRow, 'url' | 'response' | keyof PeerSettings>;

async function askUrl(url: string, request: PeerRequest): Promise<AskedUrl> {
  let shown: PeerCertificate | undefined;
  const onCertificate = (certificate: PeerCertificate): void => {
    shown = certificate;
  };
  const response = await askPeer(url, { ...request, tls: { ...request.tls, onCertificate } });
  return { url, response, ...(shown?.raw !== undefined && { certificate: toServedCertificate(shown) }) };
}

/** etcd serves the present content of its certificate file, so the own port needs no handshake. */
function readOwnCertificate({ setup, request }: Survey, url: string): PeerSettings {
  const isServed = url.startsWith('https:') && !setup.settings.get('peer-client-cert-file');
  const [leaf] = isServed && request.tls.cert !== undefined ? listCertificates(request.tls.cert) : [];
  return leaf === undefined ? {} : { certificate: toServedCertificate(leaf.toLegacyObject()) };
}

/** The peers keep their connections after `member update`, also if the new URL has a scheme that etcd does not serve. */
async function findOtherScheme(
  { setup, request }: Survey,
  { peerUrls }: MemberEvidence,
): Promise<Pick<OwnRow, 'response'>> {
  const listeners = setup.settings.get('listen-peer-urls') ?? 'http:';
  const [url] = peerUrls;
  if (url === undefined || peerUrls.some((each) => listeners.includes(`${each.split(':')[0]}:`))) {
    return {};
  }
  // A proxy may stand in front of the port.
  const response = await askPeer(url, request);
  return response.kind === 'other-scheme' ? { response } : {};
}

export async function askOwnMember(
  survey: Survey,
  own: MemberEvidence,
  place: PeerAddress,
  live: LiveConnections | undefined,
): Promise<OwnRow> {
  if (live?.callers.length) {
    const settings = readOwnCertificate(survey, place.url);
    return { url: place.url, isCalled: true, ...settings, ...(await findOtherScheme(survey, own)) };
  }
  const { evidence, setup, request, peers } = survey;
  const urls = own.peerUrls.filter(parseEndpointUrl);
  if (urls.length === 0 || peers.every(({ member }) => member.name === '')) {
    return { url: place.url };
  }
  const asked = await askBestUrl(own, urls, request);
  if (!isUnconnected(asked.response)) {
    return asked;
  }
  const [movedTo, closure] = await Promise.all([
    findMove(survey, own),
    explainClosure(evidence, setup, place).catch(() => undefined),
  ]);
  return { ...asked, movedTo, closure };
}

/** Checks whether the cluster responds at another URL that this host's settings have for the member. */
async function findMove(
  { setup, request }: Survey,
  { name, peerUrls }: KnownMember,
): Promise<string | undefined> {
  const [url] = listConfigured(setup.etcd).find((each) => each.name === name)?.peerUrls ?? [];
  if (
    url === undefined ||
    request.clusterId === undefined ||
    isLoopbackUrl(url) ||
    sharesUrl([url], peerUrls)
  ) {
    return undefined;
  }
  return (await askPeer(url, request)).kind === 'member' ? url : undefined;
}

/** etcd ignores `--initial-cluster` after its first start, so its other addresses matter only while it does not serve. */
export function askUnlisted({ evidence, setup, request }: Survey): Promise<readonly PeerRow[]> {
  const listed = evidence.members.flatMap(({ peerUrls }) => peerUrls);
  const configured = findDownMember(evidence) === undefined ? [] : listConfigured(setup.etcd).slice(1);
  const urls = configured
    .flatMap(({ peerUrls }) => peerUrls)
    .filter((url) => !sharesUrl([url], [...listed, ...setup.etcd.peerUrls]));
  return Promise.all(
    urls.map(async (url) => ({
      member: undefined,
      url,
      response: await askPeer(url, request),
      askedAtMs: evidence.probedAtMs,
    })),
  );
}
