import type { EtcdClient } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { normalizeUrl } from '../../../etcd/client/cluster-vote.js';
import { ignoreDenied } from '../../../etcd/client/read-failure.js';
import { leavesTls } from '../../../etcd/connect/options.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { isRenewalDue } from '../../../host/credentials/validity.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import type {
  ClusterEvidence,
  DeadEndpoint,
  MemberEvidence,
  MemberStatus,
  QuorumRead,
  UnlistedMember,
} from '../../evidence/cluster/evidence.js';
import { extendHistory } from '../../evidence/cluster/history.js';
import {
  isDown,
  isInconclusive,
  isInState,
  isLost,
  isOutOfReach,
} from '../../evidence/cluster/member-state.js';
import { advertisesLoopback, isListedAsNew, twinReason } from '../../evidence/cluster/responding-members.js';
import { addPeerContact } from '../peers/peer-contact.js';
import { createTimeoutSignal, type ProbePorts, requestStatus } from '../requests.js';
import { findRevisionConflict } from './compare-data.js';
import { hasTwin } from './find-twin.js';
import { listMembers, proxiedList, recallMembers } from './member-list.js';
import { buildOtherClusterResult, dropForeignStatus, findOtherClusters } from './other-clusters.js';
import { callOptions, type EndpointResult, type ProbeContext, retryOnOthers } from './probe-context.js';

/**
 * Probes the whole cluster once. It reads the member list from any member, asks every member for its status
 * in parallel, and makes one linearizable read. It takes at most about three times `responseTimeoutMs()`, even
 * when members are down, and never rejects for what the cluster does. None of its requests writes, not even to the
 * Raft log.
 */
export async function collectEvidence(
  client: EtcdClient,
  previous: ClusterEvidence | undefined,
  nowMs: () => number,
  signal?: AbortSignal,
  rereadsCertificates = false,
  silentEndpoints?: readonly string[],
  startedRead?: Promise<ProbeResult<QuorumRead>>,
): Promise<ClusterEvidence> {
  const context: ProbeContext = { client, previous, nowMs, signal, rereadsCertificates, silentEndpoints };
  const probedAtMs = nowMs();
  const reading = startedRead ?? captureResult(readWithQuorum(context));
  const list = await listMembers(context);
  const sqlStore = list.known ? undefined : await nameSqlStore(context, list === proxiedList);
  if (sqlStore !== undefined) {
    return (await import('../sql-store/read-history.js')).collectSqlStore(
      context,
      sqlStore,
      probedAtMs,
      reading,
    );
  }
  const { members: listed, sources } = list.known
    ? { members: list.value.members, sources: ['cluster'] as const }
    : await recallMembers(context);
  const knownId = list.known ? list.value.clusterId : previous?.clusterId;
  if (client.areReadsCostly()) {
    // A status is as costly as a read, and writers would wait for both.
    await reading;
  }
  const { asked, results } = await probeAllMembers(context, listed, knownId);
  // Without a member list, the first member that responded decides.
  const clusterId = knownId ?? asked.flatMap(({ member }) => findValue(member.status) ?? [])[0]?.clusterId;
  const members = await addPeerContact(
    context,
    asked.map(({ member }) => dropForeignStatus(member, clusterId)),
    results,
  );
  const responding = members.filter(({ status }) => status.known);
  const firstRead = await reading;
  const allResults = [...results, ...asked.flatMap((each) => each.results)];
  return {
    probedAtMs,
    durationMs: nowMs() - probedAtMs,
    clusterId,
    otherClusters: await findOtherClusters(context, allResults, members, clusterId),
    isUndecided: list.known && list.value.isUndecided,
    membership: list.known ? { known: true, value: 'listed' } : list,
    members,
    isProxied: list === proxiedList,
    knownFrom: sources,
    strangers: list.known ? findUnlistedMembers(results, listed, clusterId) : [],
    deadEndpoints: list.known ? findDeadEndpoints(results, members) : [],
    silentEndpoints: results.flatMap(({ endpoint, status }) => (status.known ? [] : endpoint)),
    cutOff: list.known && list.value.isUndecided ? undefined : describeCutOff(context, responding),
    quorumRead: preferVoterFailure(
      await retryOnOthers(firstRead, listResponding(members), ({ endpoint }) =>
        readWithQuorum(context, { endpoint, anyCluster: true }),
      ),
      members,
    ),
    hasReadTimeout: !firstRead.known && firstRead.why.reason === 'timeout',
    revisionConflict: await findRevisionConflict(context, members),
    history: extendHistory(
      // If the previous probe had only endpoints and no member list, they must not be recorded as members that were
      // removed.
      previous?.knownFrom.length === 0 ? { history: previous.history, members: [] } : previous,
      { atMs: probedAtMs, members },
    ),
  };
}

/**
 * Returns the name of a store without Raft, such as kine, or undefined for etcd. Such a store returns the same kind of
 * member list as a gRPC proxy. While the store is down, the name from the previous probe is kept.
 */
async function nameSqlStore(context: ProbeContext, isListLikeProxy: boolean): Promise<string | undefined> {
  const read = isListLikeProxy
    ? await captureResult(context.client.readCapabilities(callOptions(context)))
    : undefined;
  if (read?.known !== true) {
    return context.previous?.sqlStore?.name;
  }
  return read.value.hasRaft ? undefined : read.value.name;
}

/** A member that refuses its status still says whether it has a leader: without one, it serves no login. */
const listResponding = (members: readonly MemberEvidence[]): readonly MemberEvidence[] => [
  ...members.filter(({ status }) => status.known),
  ...members.filter((each) => isInState(each, 'not-permitted')),
];

/**
 * A learner refuses a linearizable read even in a healthy cluster. If all voters are down, their failure is reported
 * instead.
 */
function preferVoterFailure(
  read: ProbeResult<QuorumRead>,
  members: readonly MemberEvidence[],
): ProbeResult<QuorumRead> {
  const statuses = members.filter(({ isLearner }) => !isLearner).map(({ status }) => status);
  const failures = statuses.filter((status) => isLost({ status }));
  const isRefusedByLearner = !read.known && read.why.reason === 'not-supported';
  return (isRefusedByLearner && failures.length === statuses.length ? failures[0] : undefined) ?? read;
}

function describeCutOff(
  { client: { connection } }: ProbeContext,
  responding: readonly MemberEvidence[],
): string | undefined {
  return connection.kind === 'down' && responding.length > 0 ? connection.error.message : undefined;
}

export const healthKey = new TextEncoder().encode('health');

/**
 * Makes the read that `etcdctl endpoint health` makes. If etcd refuses the key, the read still counts,
 * because etcd checks permissions after the quorum has confirmed the read.
 */
export async function readWithQuorum(context: ProbePorts, at = {}): Promise<QuorumRead> {
  const { client, nowMs } = context;
  const sentMs = nowMs();
  const options = { ...callOptions(context), unexplained: true, ...at };
  const response = await client.kv.range({ key: healthKey, countOnly: true }, options).catch(ignoreDenied);
  return {
    latencyMs: nowMs() - sentMs,
    revision: response?.header?.revision,
    term: response?.header?.raftTerm,
  };
}

/** A member, and the responses at the URLs that it advertises. */
interface ProbedMember {
  readonly member: MemberEvidence;
  readonly results: readonly EndpointResult[];
}

async function probeAllMembers(
  context: ProbeContext,
  listed: readonly KnownMember[],
  clusterId: bigint | undefined,
): Promise<{ readonly asked: readonly ProbedMember[]; readonly results: readonly EndpointResult[] }> {
  const advertised = new Set(listed.flatMap(({ clientUrls }) => clientUrls.map(normalizeUrl)));
  const others = needsEndpoints(context)
    ? context.client.endpoints.filter((endpoint) => !advertised.has(normalizeUrl(endpoint)))
    : [];
  const pending = others.map((endpoint) => probeEndpoint(context, endpoint));
  const members = listed.map((member) =>
    probeMember(context, member, pending, clusterId, advertisesLoopback(member, listed)),
  );
  const [asked, results] = [await Promise.all(members), await Promise.all(pending)];
  const responded = asked.map(({ member }) => member);
  if (!(await hasTwin(context, responded, results))) {
    return { asked, results };
  }
  // The URLs of the other members may lead to the twin too.
  const named = listed.map((member) =>
    probeAtEndpoints(context, member, pending, clusterId, listed.length === 1),
  );
  return { asked: await Promise.all(named), results };
}

/** Asks a member only at the configured endpoints. Each of them stands for a member that is alone. */
async function probeAtEndpoints(
  context: ProbeContext,
  listed: KnownMember,
  pending: readonly Promise<EndpointResult>[],
  clusterId: bigint | undefined,
  isAlone: boolean,
): Promise<ProbedMember> {
  const { endpoints } = context.client;
  const clientUrls = listed.clientUrls.filter((url) => endpoints.includes(normalizeUrl(url)));
  const probed = await probeMember(context, { ...listed, clientUrls }, pending, clusterId, false);
  const member = { ...probed.member, clientUrls: listed.clientUrls, hasTwin: true } as const;
  if (member.endpoint !== undefined || listed.clientUrls.length === 0) {
    return { ...probed, member };
  }
  const failed = isAlone ? (await Promise.all(pending)).find(({ status }) => !status.known) : undefined;
  const status = buildProbeFailure('out-of-reach', `its advertised URL is not used, because ${twinReason}`);
  return { ...probed, member: { ...member, status, ...failed } };
}

/**
 * True when a probe must ask the configured endpoints that no member advertises. The first probe does. Later probes
 * do while such an endpoint is the only way to a member, belongs to another cluster or a removed member, or does
 * not respond.
 */
function needsEndpoints({ previous }: ProbeContext): boolean {
  return (
    previous === undefined ||
    previous.otherClusters.length + previous.strangers.length + previous.deadEndpoints.length > 0 ||
    previous.members.some(({ route }) => route !== 'advertised')
  );
}

async function probeEndpoint(context: ProbeContext, endpoint: string): Promise<EndpointResult> {
  return { endpoint, status: await requestStatus(context, endpoint) };
}

/** A local member also gets a URL that leads to it, because a container may advertise one such as 0.0.0.0. */
async function probeOwnUrls(
  context: ProbeContext,
  listed: KnownMember,
  urls: readonly string[],
  clusterId: bigint | undefined,
) {
  const findLocalUrl = () => context.client.localRoutes?.findClientUrl(listed.peerUrls);
  if (!urls.every((url) => context.client.endpoints.includes(url))) {
    // The search for a local member must not use up the timeout of its probe.
    await findLocalUrl();
  }
  const advertised = await Promise.all(urls.map((endpoint) => probeEndpoint(context, endpoint)));
  const direct = advertised.find((result) => isMember(result, listed, clusterId));
  const localUrl = direct || isListedAsNew(listed) ? undefined : await findLocalUrl();
  if (localUrl === undefined) {
    return { advertised, direct, local: [] };
  }
  const asked = advertised.find(({ endpoint }) => endpoint === localUrl);
  return { advertised, direct, local: [asked ?? (await probeEndpoint(context, localUrl))] };
}

async function probeMember(
  context: ProbeContext,
  listed: KnownMember,
  pending: readonly Promise<EndpointResult>[],
  clusterId: bigint | undefined,
  hasLoopbackOnly: boolean,
): Promise<ProbedMember> {
  const isPlain = (url: string): boolean => leavesTls(url, context.client.endpoints);
  const urls = listed.clientUrls.every(isPlain)
    ? listed.clientUrls
    : listed.clientUrls.filter((url) => !isPlain(url));
  const { advertised, direct, local } = await probeOwnUrls(context, listed, urls, clusterId);
  const indirect =
    direct ??
    [...local, ...(await Promise.all(pending))].find((result) => isMember(result, listed, clusterId));
  const withheld = advertised.find(isOutOfReach);
  const found = indirect ?? withheld ?? local[0] ?? advertised[0];
  const route: MemberEvidence['route'] =
    indirect === undefined ? 'none' : direct ? 'advertised' : 'configured';
  const hasNoUrl = found === undefined || (hasLoopbackOnly && route === 'none' && local.length === 0);
  const status = hasNoUrl
    ? buildNotProbedResult(listed, hasLoopbackOnly)
    : statusOf(found, route !== 'none', clusterId);
  const endpoint = found?.endpoint;
  const before = context.previous?.members.find(
    (member) => member.id !== undefined && member.id === listed.id,
  );
  const id = listed.id ?? (status.known ? status.value.memberId : undefined);
  const member = {
    ...listed,
    id,
    isLearner: listed.isLearner || (listed.id === undefined && status.known && status.value.isLearner),
    endpoint,
    route,
    ...(route === 'configured' && advertised.some(isDown) && { isAdvertisedSilent: true as const }),
    ...(route !== 'advertised' && withheld !== undefined && !hasNoUrl && { isWithheld: true as const }),
    ...(endpoint !== undefined && isPlain(endpoint) && { isOutsideTls: true as const }),
    status,
    ...(await readCertificate(context, endpoint, hadHandshake(status), before)),
    metrics: buildProbeFailure('not-asked', 'its metrics were not read'),
  };
  return { member, results: hasLoopbackOnly ? [] : advertised };
}

/**
 * True if the member got as far as a TLS handshake, so that its certificate can be read. This includes a member that
 * refused this user, and a certificate that was rejected.
 */
function hadHandshake(status: ProbeResult<MemberStatus>): boolean {
  return isInState({ status }, 'responding', 'not-permitted', 'tls');
}

/**
 * True when the response is from this member. Ids are compared because a loopback URL that a member on another
 * host advertises leads to our own host.
 */
function isMember({ status }: EndpointResult, { id }: KnownMember, clusterId: bigint | undefined): boolean {
  if (!status.known || (clusterId !== undefined && status.value.clusterId !== clusterId)) {
    return false;
  }
  return id === undefined || status.value.memberId === id;
}

function buildNotProbedResult(
  { id, name, clientUrls: [url] }: KnownMember,
  hasLoopbackOnly: boolean,
): ProbeResult<never> {
  const skip = (reason: string) => buildProbeFailure('not-asked', reason);
  if (hasLoopbackOnly) {
    return skip(`it only advertises ${url}, which does not lead to its host`);
  }
  if (id === undefined) {
    return skip('its client URL is not known on this host: name it with --endpoints');
  }
  return isListedAsNew({ name })
    ? buildProbeFailure('not-started', 'it has no name and no client URL')
    : skip('it has published no client URL, so it may never have started');
}

function statusOf(
  { endpoint, status }: EndpointResult,
  isTheMember: boolean,
  clusterId: bigint | undefined,
): ProbeResult<MemberStatus> {
  if (!status.known || isTheMember) {
    return status;
  }
  return clusterId !== undefined && status.value.clusterId !== clusterId
    ? buildOtherClusterResult(endpoint, status.value.clusterId)
    : buildProbeFailure('unreachable', `${endpoint} leads to another member from here`);
}

/**
 * The ages at which a certificate is read again. Certificates are valid for months, but a certificate that
 * expires soon is about to be renewed.
 */
const certificateAgeMaxMs = 10 * 60_000;
const expiringAgeMaxMs = 30_000;

function isOutdated(context: ProbeContext, { certificate, certificateAtMs }: MemberEvidence): boolean {
  const nowMs = context.nowMs();
  const ageMs = nowMs - (certificateAtMs ?? Number.NEGATIVE_INFINITY);
  const served = findValue(certificate);
  const isExpiring = served !== undefined && isRenewalDue(served, nowMs);
  return context.rereadsCertificates || ageMs >= (isExpiring ? expiringAgeMaxMs : certificateAgeMaxMs);
}

async function readCertificate(
  context: ProbeContext,
  endpoint: string | undefined,
  canHandshake: boolean,
  before: MemberEvidence | undefined,
): Promise<Pick<MemberEvidence, 'certificate' | 'certificateAtMs'>> {
  const known = before === undefined || !before.certificate.known ? undefined : before;
  const isCurrent =
    known !== undefined && known.endpoint === endpoint && known.status.known && !isOutdated(context, known);
  if (known !== undefined && (!canHandshake || isCurrent)) {
    return { certificate: known.certificate, certificateAtMs: known.certificateAtMs };
  }
  if (!canHandshake || endpoint === undefined) {
    return {
      certificate: buildProbeFailure('not-asked', 'the member does not respond'),
      certificateAtMs: undefined,
    };
  }
  const certificate = await captureResult(
    context.client.servedCertificate(endpoint, createTimeoutSignal(context)),
  );
  return { certificate, certificateAtMs: context.nowMs() };
}

function findUnlistedMembers(
  results: readonly EndpointResult[],
  listed: readonly KnownMember[],
  clusterId: bigint | undefined,
): readonly UnlistedMember[] {
  const ids = new Set(listed.map(({ id }) => id));
  return results.flatMap(({ endpoint, status }) =>
    status.known && status.value.clusterId === clusterId && !ids.has(status.value.memberId)
      ? [{ endpoint, memberId: status.value.memberId }]
      : [],
  );
}

/**
 * Finds configured endpoints that are dead. While a member is silent there are none, because such an endpoint
 * may be another name for that member.
 */
function findDeadEndpoints(
  results: readonly EndpointResult[],
  members: readonly MemberEvidence[],
): readonly DeadEndpoint[] {
  if (!members.every(({ status }) => status.known)) {
    return [];
  }
  return results.flatMap(({ endpoint, status }) =>
    status.known || isInconclusive(status.why) ? [] : [{ endpoint, message: status.why.message }],
  );
}
