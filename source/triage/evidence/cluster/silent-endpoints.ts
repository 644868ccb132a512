/** Judges given endpoints at which nothing responds. On a node, the advice for hosts would act on another etcd. */

import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { findValue } from '../../../host/probe-result.js';
import { findHostEtcd, findLocal, findStatefulSet, listListenedUrls } from '../host/own-member.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { isDown } from './member-state.js';
import { namesOf } from './responding-members.js';

export interface SilentEndpoints {
  /** `nothing responds at URL`. */
  readonly title: string;
  /** True if this host has a member, and its files name none of the endpoints. False if no member is known here. */
  readonly isForeign: boolean;
  /** True if all endpoints are loopback addresses with another port than the default, as most tunnels have. */
  readonly isLikelyTunnel: boolean;
}

/** Undefined if the endpoints' cluster is known, or if they may lead to this host's known member or a remote host. */
export function findSilentEndpoints(evidence: ClusterEvidence): SilentEndpoints | undefined {
  const { host, members, quorumRead } = evidence;
  const local = findLocal(evidence);
  if (
    members.length === 0 ||
    !members.every(isSilentEndpoint) ||
    quorumRead.known ||
    host?.isSource === true ||
    findValue(host?.missedListener) !== undefined ||
    findHostEtcd(evidence) !== undefined ||
    findStatefulSet(evidence) !== undefined
  ) {
    return undefined;
  }
  const urls = members.flatMap(({ clientUrls }) => clientUrls);
  const [isForeign, isLocal] = [local?.etcd !== undefined, urls.every(isLoopbackUrl)];
  const mayBeOwn = urls.some((url) => mayBeOwnUrl(url, local?.etcd));
  const title = `nothing responds at ${namesOf(members)}`;
  return (isForeign ? mayBeOwn : !isLocal)
    ? undefined
    : { title, isForeign, isLikelyTunnel: isLocal && !mayBeOwn };
}

const isSilentEndpoint = (member: MemberEvidence): boolean =>
  member.id === undefined && member.peerUrls.length === 0 && isDown(member);

const defaultClientUrl = 'http://127.0.0.1:2379';
const portOf = (url: string) => parseEndpointUrl(url)?.port;

/** A loopback address has several spellings, so only its port is compared. */
function mayBeOwnUrl(url: string, etcd: HostEtcd | undefined): boolean {
  const known = [...(etcd?.clientUrls ?? []), ...listListenedUrls(etcd)];
  const own = known.length === 0 ? [defaultClientUrl] : known;
  return isLoopbackUrl(url) ? own.map(portOf).includes(portOf(url)) : sharesUrl([url], own);
}
