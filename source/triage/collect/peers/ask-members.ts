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
import { isUnconnected } from '../../evidence/peers/answers.js';
import type { OwnRow, PeerAnswer, PeerRow, PeerSettings, PeerTable } from '../../evidence/peers/evidence.js';
import type { Member } from '../configuration/member.js';
import { askPeer, type PeerQuestion } from './ask-peer.js';
import { findHostSign, sshPort } from './host-signs.js';
import { isConnectedTo, type LiveConnections } from './live-connections.js';
import { explainClosure } from './own-port.js';
import type { Peer, PeerAddress } from './peer-address.js';

/** etcd logs each rejected connection, and sshd each connection. So such a probe is not repeated for this long. */
const loggedAgeMaxMs = 5 * minuteMs;

export interface Survey {
  readonly evidence: ClusterEvidence;
  readonly setup: Member;
  readonly question: PeerQuestion;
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
  const { evidence, question } = survey;
  const { member, places } = peer;
  const before = earlier?.rows.find(
    ({ url, askedAtMs }) => member.peerUrls.includes(url) && evidence.probedAtMs - askedAtMs < loggedAgeMaxMs,
  );
  const common = { member: toKnown(member), askedAtMs: evidence.probedAtMs };
  const connected = places.find((place) => live !== undefined && isConnectedTo(place, live));
  if (connected?.url.startsWith('https:') === true && !question.canHandshake) {
    return { peer, row: { ...common, url: connected.url, answer: { kind: 'untested' } } };
  }
  if (
    connected !== undefined &&
    before !== undefined &&
    /^(?:tls-fails|hangs-up)$/u.test(before.answer.kind)
  ) {
    return { peer, row: { ...common, url: before.url, answer: before.answer, askedAtMs: before.askedAtMs } };
  }
  const asked = await askBestUrl(
    member,
    places.map(({ url }) => url),
    question,
  );
  if (!isUnconnected(asked.answer)) {
    return { peer, row: { ...common, ...asked } };
  }
  const hasSshSign =
    asked.answer.kind === 'silent' && before?.sign?.kind === 'port' && before.sign.port === sshPort;
  const [movedTo, sign] = await Promise.all([
    findMove(survey, member),
    hasSshSign ? before.sign : findHostSign(member, asked.answer),
  ]);
  return {
    peer,
    row: { ...common, ...asked, movedTo, sign, ...(hasSshSign && { askedAtMs: before.askedAtMs }) },
  };
}

async function askBestUrl(
  { status }: MemberEvidence,
  urls: readonly string[],
  question: PeerQuestion,
): Promise<AskedUrl> {
  const rank = (answer: PeerAnswer): number =>
    Number(answer.kind !== 'member') + Number(isUnconnected(answer));
  const all = await Promise.all(urls.map((url) => askUrl(url, question)));
  const best = all.reduce((one, other) => (rank(other.answer) < rank(one.answer) ? other : one));
  return best.answer.kind === 'member' && !status.known
    ? { ...best, versions: await readPeerVersions(best.url, question) }
    : best;
}

type AskedUrl = Pick<PeerRow, 'url' | 'answer' | keyof PeerSettings>;

async function askUrl(url: string, question: PeerQuestion): Promise<AskedUrl> {
  let shown: PeerCertificate | undefined;
  const onCertificate = (certificate: PeerCertificate): void => {
    shown = certificate;
  };
  const answer = await askPeer(url, { ...question, tls: { ...question.tls, onCertificate } });
  return { url, answer, ...(shown?.raw !== undefined && { certificate: toServedCertificate(shown) }) };
}

/** etcd serves the present content of its certificate file, so the own port needs no handshake. */
function readOwnCertificate({ setup, question }: Survey, url: string): PeerSettings {
  const isServed = url.startsWith('https:') && !setup.settings.get('peer-client-cert-file');
  const [leaf] = isServed && question.tls.cert !== undefined ? listCertificates(question.tls.cert) : [];
  return leaf === undefined ? {} : { certificate: toServedCertificate(leaf.toLegacyObject()) };
}

/** The peers keep their connections after `member update`, also if the new URL has a scheme that etcd does not serve. */
async function findOtherScheme(
  { setup, question }: Survey,
  { peerUrls }: MemberEvidence,
): Promise<Pick<OwnRow, 'answer'>> {
  const listeners = setup.settings.get('listen-peer-urls') ?? 'http:';
  const [url] = peerUrls;
  if (url === undefined || peerUrls.some((each) => listeners.includes(`${each.split(':')[0]}:`))) {
    return {};
  }
  // A proxy may stand in front of the port.
  const answer = await askPeer(url, question);
  return answer.kind === 'other-scheme' ? { answer } : {};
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
  const { evidence, setup, question, peers } = survey;
  const urls = own.peerUrls.filter(parseEndpointUrl);
  if (urls.length === 0 || peers.every(({ member }) => member.name === '')) {
    return { url: place.url };
  }
  const asked = await askBestUrl(own, urls, question);
  if (!isUnconnected(asked.answer)) {
    return asked;
  }
  const [movedTo, closure] = await Promise.all([
    findMove(survey, own),
    explainClosure(evidence, setup, place).catch(() => undefined),
  ]);
  return { ...asked, movedTo, closure };
}

/** Checks whether the cluster answers at another URL that this host's settings have for the member. */
async function findMove(
  { setup, question }: Survey,
  { name, peerUrls }: KnownMember,
): Promise<string | undefined> {
  const [url] = listConfigured(setup.etcd).find((each) => each.name === name)?.peerUrls ?? [];
  if (
    url === undefined ||
    question.clusterId === undefined ||
    isLoopbackUrl(url) ||
    sharesUrl([url], peerUrls)
  ) {
    return undefined;
  }
  return (await askPeer(url, question)).kind === 'member' ? url : undefined;
}

/** etcd ignores `--initial-cluster` after its first start, so its other addresses matter only while it does not serve. */
export function askUnlisted({ evidence, setup, question }: Survey): Promise<readonly PeerRow[]> {
  const listed = evidence.members.flatMap(({ peerUrls }) => peerUrls);
  const configured = findDownMember(evidence) === undefined ? [] : listConfigured(setup.etcd).slice(1);
  const urls = configured
    .flatMap(({ peerUrls }) => peerUrls)
    .filter((url) => !sharesUrl([url], [...listed, ...setup.etcd.peerUrls]));
  return Promise.all(
    urls.map(async (url) => ({
      member: undefined,
      url,
      answer: await askPeer(url, question),
      askedAtMs: evidence.probedAtMs,
    })),
  );
}
