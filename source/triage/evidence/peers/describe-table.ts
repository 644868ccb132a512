/** The words of the table of peers, for a finding and for the Members pane. */

import { cellWidth } from '../../../base/text/cells.js';
import { formatCount, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { plainUrl, sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { isListedAsNew } from '../cluster/responding-members.js';
import { findMemberOnHost } from '../host/own-member.js';
import { listBrokenPaths } from './broken-paths.js';
import type { OwnRow, PeerResponse, PeerRow } from './evidence.js';
import { findPeerTable, isReached } from './responses.js';

export interface PathCell {
  readonly state: 'works' | 'fails' | 'unknown';
  readonly text: string;
}

/** All texts are safe. */
export interface PeerLine {
  readonly name: string;
  readonly address: string;
  /** The calls of this host to the member. */
  readonly outgoing: PathCell;
  /** The calls of the member to this host. Undefined if nothing is known about them. */
  readonly incoming: PathCell | undefined;
}

export const pathSigns = { works: '✔', fails: '✖', unknown: '○' } as const;

const works = (text: string): PathCell => ({ state: 'works', text });
const fails = (text: string): PathCell => ({ state: 'fails', text });

export function listPeerLines(evidence: ClusterEvidence): readonly PeerLine[] {
  const { own: ownRow, rows = [] } = findPeerTable(evidence) ?? {};
  const own = findMemberOnHost(evidence);
  const isStopped = ownRow?.response?.kind === 'refused' && ownRow.closure === undefined;
  const isLoopback = ({ peerUrls }: KnownMember): boolean =>
    listBrokenPaths(evidence).some(
      ({ member, fault }) => fault.step === 'loopback' && sharesUrl(member.peerUrls, peerUrls),
    );
  const toLine = (
    member: KnownMember | undefined,
    url: string,
    outgoing: PathCell,
    incoming?: PathCell,
  ): PeerLine => ({
    name: member === undefined ? '(not listed)' : safeText(member.name) || '(new)',
    address: safeText(plainUrl(url)),
    outgoing:
      member !== undefined && isLoopback(member) ? fails('leads each member to its own host') : outgoing,
    incoming,
  });
  return [
    ...(ownRow === undefined ? [] : [toLine(own, ownRow.url, describeOwn(ownRow))]),
    ...rows.map((row) =>
      toLine(row.member, row.url, describeOutgoing(row, own), isStopped ? undefined : describeIncoming(row)),
    ),
  ];
}

/** Returns one aligned line for each member. */
export function formatPeerTable(evidence: ClusterEvidence): readonly string[] {
  const lines = listPeerLines(evidence);
  const align = (text: string, column: 'name' | 'address'): string =>
    text + ' '.repeat(Math.max(...lines.map((line) => cellWidth(line[column]))) - cellWidth(text));
  return lines.map(({ name, address, outgoing, incoming }) => {
    const cells = [outgoing, incoming ?? []].flat().map(({ state, text }) => `${pathSigns[state]} ${text}`);
    return [align(name, 'name'), align(address, 'address'), ...cells].join('  ');
  });
}

const closures = {
  blocked: 'blocked, even from this host',
  'not-listening': 'etcd does not listen there',
  'other-address': 'not an address of this host',
} as const;

function describeOwn({ response, closure, movedTo }: OwnRow): PathCell {
  if (movedTo !== undefined) {
    return fails(`this host, which answers at ${safeText(movedTo)}`);
  }
  if (closure !== undefined) {
    return fails(closures[closure]);
  }
  if (response?.kind === 'refused' || (response?.kind === 'unknown-name' && !response.isFinal)) {
    // A lookup also times out while it waits behind those of the other names.
    return {
      state: 'unknown',
      text: response.kind === 'refused' ? 'this host, where etcd is down' : 'this host',
    };
  }
  // The probe of the own port stands for no path between two members, so its certificate errors say nothing.
  const isTelling =
    response !== undefined && !/^(?:member|other-cluster|tls-fails|hangs-up|untested)$/u.test(response.kind);
  return isTelling ? fails(`this host: ${describeResponse(response)}`) : works('this host');
}

function describeOutgoing(row: PeerRow, own: MemberEvidence | undefined): PathCell {
  const { response, sign, movedTo, sharedAddress, dialError } = row;
  if (movedTo !== undefined) {
    return fails(`it answers at ${safeText(movedTo)}`);
  }
  if (sharedAddress !== undefined) {
    return fails(`leads to ${sharedAddress}`);
  }
  if (row.hasConnection === true && response.kind !== 'no-peer-port' && !('members' in response)) {
    return works(
      `etcd is connected${isReached(row) ? '' : `; a new connection: ${describeResponse(response)}`}`,
    );
  }
  if (dialError !== undefined && (response.kind === 'member' || response.kind === 'untested')) {
    return fails('etcd logs that its calls fail');
  }
  if (response.kind === 'member') {
    return works(`this cluster${describeListing(response.members, own)}`);
  }
  const although = sign?.kind === 'port' ? `, although port ${sign.port} responds` : '';
  return {
    state: response.kind === 'untested' ? 'unknown' : 'fails',
    text: describeResponse(response) + although,
  };
}

/** Says how a peer lists this host's member, if that differs from this host's list. */
function describeListing(members: readonly KnownMember[], own: MemberEvidence | undefined): string {
  if (own === undefined) {
    return '';
  }
  const listed = members.find(({ id, peerUrls }) =>
    own.id === undefined ? sharesUrl(peerUrls, own.peerUrls) : id === own.id,
  );
  if (listed === undefined) {
    return ', without this member';
  }
  if (!sharesUrl(listed.peerUrls, own.peerUrls)) {
    return `, with this member at ${safeText(listed.peerUrls.join())}`;
  }
  return isListedAsNew(listed) && !isListedAsNew(own) ? ', with this member as unstarted' : '';
}

export function describeResponse(response: PeerResponse): string {
  switch (response.kind) {
    case 'unknown-name':
      return response.isFinal ? 'the name does not resolve' : 'the resolver does not answer';
    case 'no-route':
      return 'the network is unreachable';
    case 'refused':
    case 'silent':
      return response.kind;
    case 'stalls':
      return response.losesLargePackets ? 'only small packets arrive' : 'accepts, then silent';
    case 'other-scheme':
      return `serves ${response.served}, listed as ${response.served === 'http' ? 'https' : 'http'}`;
    case 'tls-fails':
      return response.refusal.by === 'peer' ? 'TLS: it refuses this host' : 'TLS: this host refuses it';
    case 'hangs-up':
      return 'hangs up after TLS';
    case 'no-peer-port':
      return `no peer port: ${response.detail}`;
    case 'other-cluster':
      return `another cluster: ${hexId(response.clusterId)}`;
    case 'member':
      return 'this cluster';
    case 'untested':
      return 'TLS was not tested';
  }
}

function describeIncoming({ rejected, isCalling, response }: PeerRow): PathCell | undefined {
  if (rejected !== undefined) {
    return fails(`${formatCount(rejected.count, 'call')} rejected`);
  }
  if (isCalling === true) {
    return works('calls this host');
  }
  return isCalling === false && response.kind === 'member' ? fails('no call arrives') : undefined;
}
