/**
 * Identifies this host's member among the members of the cluster, and derives commands, quota and URLs from its
 * configuration.
 */

import { cacheLast } from '../../../base/cache-last.js';
import { plainUrl, sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd, StatefulSet } from '../../../etcd/distributions/installation.js';
import { keyOf } from '../../../etcd/distributions/installation.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { findCommonSet } from '../../../etcd/distributions/pod-names.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { findUrlHost, isLoopbackUrl, isWildcard } from '../../../host/network/address-syntax.js';
import { findValue } from '../../../host/probe-result.js';
import type {
  ClusterEvidence,
  LocalInstallation,
  MemberEvidence,
  QuotaEvidence,
} from '../cluster/evidence.js';

/**
 * The installation of "this host's member". A view from `listLocalViews` names it. Otherwise it is the first one, which
 * discovery has chosen, and on which `repair`, `rescue` and `recover` act.
 */
export const findLocal = (evidence: ClusterEvidence | undefined): LocalInstallation | undefined =>
  evidence?.installations?.[evidence.focus ?? 0];

/** The log of this host's running member. Undefined if it was not read. */
export const findOwnLog = (evidence: ClusterEvidence) => findValue(findLocal(evidence)?.log);

/** True if the start of any local member was examined, because it does not serve. */
export const hasFailedStart = (evidence: ClusterEvidence | undefined): boolean =>
  evidence?.installations?.some(({ start }) => start !== undefined) === true;

/** Replaces fields of the installation that `findLocal` returns. */
export const changeLocal = (
  evidence: ClusterEvidence,
  change: Partial<LocalInstallation>,
): ClusterEvidence => ({
  ...evidence,
  installations: evidence.installations?.map((each) =>
    each === findLocal(evidence) ? { ...each, ...change } : each,
  ),
});

/** Returns the evidence once for each installation, with the focus on it. Without an installation, it has one view too. */
export const listLocalViews = cacheLast((evidence: ClusterEvidence): readonly ClusterEvidence[] => {
  const { installations = [] } = evidence;
  return installations.length > 1 ? installations.map((_, focus) => ({ ...evidence, focus })) : [evidence];
});

export const hasSeveralLocal = ({ installations = [] }: ClusterEvidence): boolean => installations.length > 1;

/** Returns the view in which the member is "this host's member". Undefined for a member on another host. */
export const findViewOf = (evidence: ClusterEvidence, member: MemberEvidence): ClusterEvidence | undefined =>
  listLocalViews(evidence)[listLocalMembers(evidence).indexOf(member)];

/** @param key the result of `keyOf`. Undefined if that etcd is no local member of this cluster */
export const findViewByKey = (evidence: ClusterEvidence, key: string): ClusterEvidence | undefined =>
  listLocalViews(evidence).find((view) => {
    const etcd = findLocal(view)?.etcd;
    return etcd !== undefined && keyOf(etcd) === key;
  });

/** The member of each installation, in their order. */
const listLocalMembers = cacheLast((evidence: ClusterEvidence): readonly (MemberEvidence | undefined)[] =>
  (evidence.installations ?? []).map((local) => identifyMember(evidence, local)),
);

/** The member of `findLocal`. Undefined when it is not in this cluster, or when its files do not show which one it is. */
export const findMemberOnHost = (evidence: ClusterEvidence): MemberEvidence | undefined =>
  listLocalMembers(evidence)[evidence.focus ?? 0];

/** Undefined for a member on another host. */
export const findLocalOf = (
  evidence: ClusterEvidence,
  member: MemberEvidence,
): LocalInstallation | undefined => evidence.installations?.[listLocalMembers(evidence).indexOf(member)];

function identifyMember(evidence: ClusterEvidence, local: LocalInstallation): MemberEvidence | undefined {
  const { host, installations, members, deadEndpoints } = evidence;
  const { etcd } = local;
  if (etcd === undefined) {
    return undefined;
  }
  const stored = findValue(local.stored);
  // The only member of a cluster is on another host if it responds while this host's endpoint does not.
  const isOwnDead = deadEndpoints.some(({ endpoint }) => sharesUrl([endpoint], etcd.clientUrls));
  const mayBeOwn = ({ route, clientUrls }: MemberEvidence): boolean =>
    route === 'configured' ||
    sharesUrl(clientUrls, etcd.clientUrls) ||
    (etcd.peerUrls.length === 0 && !isOwnDead);
  const isOnlyPair = members.length === 1 && installations?.length === 1;
  // The ways to identify the member, the most reliable first. The first that matches exactly one member wins.
  const candidates = [
    members.filter(({ peerUrls }) => sharesUrl(peerUrls, etcd.peerUrls)),
    // A member that is left over from before a restore may have the same URL.
    members.filter(({ peerUrls, status }) => status.known && sharesUrl(peerUrls, etcd.peerUrls)),
    members.filter(({ id }) => id !== undefined && id === stored?.memberId && host?.isSource === true),
    members.filter(({ id }) => id !== undefined && id === local.provenMemberId),
    // Without a response there is no member list. The evidence then has only the endpoints that were asked.
    members.filter(({ id, clientUrls }) => id === undefined && sharesUrl(clientUrls, etcd.clientUrls)),
    members.filter(({ name }) => name !== '' && name === etcd.name),
    host?.isSource === true && etcd.peerUrls.length === 0
      ? members.filter(({ clientUrls }) => sharesUrl(clientUrls, etcd.clientUrls))
      : [],
    host?.isSource === true && isOnlyPair ? members.filter(mayBeOwn) : [],
  ];
  return candidates.find(({ length }) => length === 1)?.[0];
}

/** The member on this host, if it has returned its status. */
export function findServingOnHost(evidence: ClusterEvidence): MemberEvidence | undefined {
  const member = findMemberOnHost(evidence);
  return member?.status.known === true ? member : undefined;
}

/**
 * The etcd on this host, if it belongs to this cluster. The other members are assumed to be installed and set
 * up in the same way.
 */
export function findHostEtcd(evidence: ClusterEvidence): HostEtcd | undefined {
  const { host } = evidence;
  const local = findLocal(evidence);
  const isOfCluster =
    host?.isSource === true || local?.etcd?.isChosenByEndpoint || findMemberOnHost(evidence) !== undefined;
  return isOfCluster ? local?.etcd : undefined;
}

/** Returns the StatefulSet whose pods the members are, unless this host's files show that its member is run otherwise. */
export const findStatefulSet = cacheLast((evidence: ClusterEvidence): StatefulSet | undefined => {
  const set = findCommonSet(evidence.members.map(({ peerUrls, clientUrls }) => [...peerUrls, ...clientUrls]));
  return set && !isManagedCluster(evidence) && supervisorOf(findHostEtcd(evidence)).stop().length === 0
    ? set
    : undefined;
});

/** The URLs at which other hosts reach this member. Once it has joined, its files may name only its listeners. */
export const listOwnPeerUrls = ({ peerUrls, settings }: HostEtcd): readonly string[] =>
  [...new Set([...peerUrls, ...(settings?.get('listen-peer-urls')?.split(',') ?? [])])].filter(
    (url) => url !== '' && !isLoopbackUrl(url) && !isWildcard(findUrlHost(url)),
  );

/** True if a distribution manages this cluster's members. `rescue`, `rejoin` and `repair` then refuse. */
export const isManagedCluster = (evidence: ClusterEvidence): boolean =>
  distributionOf(findHostEtcd(evidence)?.installation).isManaged;

/**
 * Adds the quota in this host's files to members that do not report their own. It is known for the members on
 * this host and assumed for the others. If the files do not show which member is on this host, it is assumed
 * for all.
 */
export function addHostQuota(evidence: ClusterEvidence): ClusterEvidence {
  const assumed = findHostEtcd(evidence)?.quotaBytes;
  const members = evidence.members.map((member) => {
    const { status } = member;
    const own = findLocalOf(evidence, member)?.etcd;
    const bytes = own === undefined ? assumed : own.quotaBytes;
    if (bytes === undefined || !status.known || status.value.quota.kind !== 'not-reported') {
      return member;
    }
    const quota: QuotaEvidence =
      bytes === 'none' ? { kind: 'none' } : { kind: 'configured', bytes, isOwn: own !== undefined };
    return { ...member, status: { known: true, value: { ...status.value, quota } } as const };
  });
  return { ...evidence, members };
}

/** Lists the members from before a rescue that have not joined again. Empty once others have taken their places. */
export function listAbsentMembers(evidence: ClusterEvidence): readonly KnownMember[] {
  const { members } = evidence;
  const local = findLocal(evidence);
  const own = findMemberOnHost(evidence);
  const before =
    own === undefined ? [] : [...(local?.membersBeforeRescue ?? [own]), ...(local?.awaitedMembers ?? [])];
  const listed = members.flatMap(({ peerUrls }) => peerUrls);
  return members.length >= before.length ? [] : before.filter(({ peerUrls }) => !sharesUrl(peerUrls, listed));
}

/**
 * The old peer URLs that the member list still has after the manifest of a single master was edited. Empty if there are
 * other members, because the probes of the peer paths then show whether the listed URLs work.
 */
export function listOutdatedPeerUrls(evidence: ClusterEvidence): readonly string[] {
  const [etcd, member] = [findHostEtcd(evidence), findServingOnHost(evidence)];
  return etcd !== undefined &&
    distributionOf(etcd.installation).canIssueCertificates &&
    evidence.members.length === 1
    ? (member?.peerUrls.filter((url) => !etcd.peerUrls.includes(url)) ?? [])
    : [];
}

/**
 * True if the member did not respond at an advertised URL, although it is configured to listen there. Only a probe of
 * the port shows why.
 */
export function isSilentAtAdvertisedUrl(member: MemberEvidence, etcd: HostEtcd | undefined): boolean {
  // A container may advertise a URL that works only in its own network.
  const listened =
    etcd !== undefined && distributionOf(etcd.installation).isContainer
      ? etcd.clientUrls
      : listListenedUrls(etcd);
  return member.isAdvertisedSilent === true && member.clientUrls.some((url) => mayLeadTo(url, listened));
}

export const listListenedUrls = (etcd: HostEtcd | undefined): readonly string[] =>
  etcd?.settings?.get('listen-client-urls')?.split(',') ?? [];

/** True if the URL is among `served`, or one of them is the wildcard address with its port. */
export function mayLeadTo(url: string, served: readonly string[]): boolean {
  const port = plainUrl(url).split(':').at(-1);
  return served.some((each) => [plainUrl(url), `0.0.0.0:${port}`, `[::]:${port}`].includes(plainUrl(each)));
}

/** Quotes the most repeated recent error of this host's member, as a part of a finding's evidence. */
export function describeRepeatedError(evidence: ClusterEvidence): readonly string[] {
  const error = findOwnLog(evidence)?.repeatedError;
  return error === undefined ? [] : [`its log has ${error.count} × "${error.line}"`];
}

export const isHostOfCluster = (evidence: ClusterEvidence): boolean =>
  evidence.host?.isSource === true || findHostEtcd(evidence) !== undefined;

/** Endpoints can choose among the clusters of a host for `repair`, but not among the clusters of a distribution. */
export const canRepairHost = (evidence: ClusterEvidence): boolean =>
  isHostOfCluster(evidence) && !(findLocal(evidence)?.etcd?.isChosenByEndpoint && isManagedCluster(evidence));
