/**
 * Finds out whether a member runs although this host cannot reach it: it may be behind a tunnel or a load balancer, or
 * advertise only a loopback URL, as every controller of k0s does, or none. A member that responds serves as the
 * "witness": its metrics show whether it has a peer connection to the unreachable member.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus } from '../../evidence/cluster/evidence.js';
import { isDown, isInState, isUnstarted } from '../../evidence/cluster/member-state.js';
import { advertisesLoopback, isUnpublished } from '../../evidence/cluster/responding-members.js';
import { findLocalOf } from '../../evidence/host/own-member.js';
import type { EndpointResult, ProbeContext } from '../cluster/probe-context.js';
import { requestMetrics } from '../requests.js';

type Contact = NonNullable<MemberEvidence['contact']>;

/** A page of metrics has some hundred kilobytes, so it is not read for every refresh. */
const contactAgeMaxMs = 5_000;
/** A member dials the others ten times a second, and does so before it serves clients. */
const startingMs = 10_000;

/**
 * Adds `contact` to these members. A member without a connection counts as unreachable, even if it is cut off only from
 * the witness and still reaches the other members.
 * @param configured the responses at the endpoints that no member advertises
 */
export async function addPeerContact(
  context: ProbeContext,
  members: readonly MemberEvidence[],
  configured: readonly EndpointResult[],
): Promise<readonly MemberEvidence[]> {
  const witness = members.find(({ status }) => status.known);
  if (witness === undefined) {
    return members;
  }
  const isIndirect = isBehindTunnel(members, configured);
  let readings: Promise<ProbeResult<readonly MetricsReading[]>> | undefined;
  let silence: Promise<SilentPeers> | undefined;
  const findContact = async ({ id }: MemberEvidence): Promise<ProbeResult<Contact>> => {
    const before = context.previous?.members.find((each) => each.id === id)?.contact;
    if (before !== undefined && context.nowMs() - before.atMs < contactAgeMaxMs) {
      return { known: true, value: before };
    }
    readings ??= readPeerMetrics(context, witness, members);
    const read = await readings;
    if (!read.known) {
      return read;
    }
    const contact = judgeContact(read.value, id, members);
    if (!(isIndirect && contact.known && contact.value.isConnected && witness.status.known)) {
      return contact;
    }
    silence ??= findSilentPeers(context, witness.endpoint ?? '', witness.status.value, read.value);
    const { ids, areAllSilent } = await silence;
    const isHeard = !ids.some((each) => each === id);
    return isHeard || areAllSilent
      ? { known: true, value: { ...contact.value, isConnected: isHeard, atMs: context.nowMs() } }
      : buildProbeFailure('failed', `${witness.name} cannot show that it hears from every connected member`);
  };
  return Promise.all(
    members.map(async (member) => {
      if (member.route === 'none' && (isShutOut(member) || advertisesLoopback(member, members))) {
        return applyContact(member, await findContact(member));
      }
      if (isUnpublished(member) && !isUnstarted(member)) {
        return applyContact(member, await findContact(member));
      }
      if (!isIndirect || !isUnreached(member)) {
        return member;
      }
      const contact = await findContact(member);
      return applyContact({ ...member, status: describeOutOfReach(member, contact) }, contact);
    }),
  );
}

/**
 * True if even the members that respond cannot be reached at their advertised URLs. A missing response then says
 * nothing about a member. That does not hold if a configured endpoint is down too, because that endpoint may lead to
 * the member.
 */
const isBehindTunnel = (members: readonly MemberEvidence[], configured: readonly EndpointResult[]): boolean =>
  members.every(({ route }) => route !== 'advertised') && configured.every(({ status }) => status.known);

/** True if this client may not ask the member, or lacks the files for its handshake. */
const isShutOut = ({ isWithheld, isOutsideTls, status }: MemberEvidence): boolean =>
  isWithheld === true ||
  (!status.known && status.why.lacksTlsFile === true) ||
  (isOutsideTls === true && isInState({ status }, 'not-asked'));

const isUnreached = (member: MemberEvidence): boolean =>
  member.id !== undefined &&
  member.clientUrls.length > 0 &&
  (isDown(member) || isInState(member, 'not-asked'));

function describeOutOfReach(
  { clientUrls }: MemberEvidence,
  contact: ProbeResult<Contact>,
): ProbeResult<never> {
  const unreached = `this host cannot reach ${clientUrls[0]}`;
  return buildProbeFailure(
    'out-of-reach',
    contact.known
      ? `connected to ${contact.value.witness}, but ${unreached}`
      : `${unreached}, and its peer connection is not known: ${contact.why.message}`,
  );
}

function applyContact(member: MemberEvidence, contact: ProbeResult<Contact>): MemberEvidence {
  if (!contact.known) {
    return member;
  }
  const state = isUnpublished(member)
    ? 'has never finished a start: it has published no client URL'
    : 'cannot be reached from this host';
  const message = `${contact.value.witness} has no working peer connection to it, and it ${state}`;
  return {
    ...member,
    contact: contact.value,
    status: contact.value.isConnected ? member.status : buildProbeFailure('unreachable', message),
  };
}

/**
 * Reads the metrics at the witness's endpoint. A load balancer may send the request to another member, whose page
 * counts only if it is connected to the witness: a member that is cut off would report all others as lost.
 */
async function readPeerMetrics(
  context: ProbeContext,
  { id, name, endpoint = '', route }: MemberEvidence,
  members: readonly MemberEvidence[],
): Promise<ProbeResult<readonly MetricsReading[]>> {
  const readings: MetricsReading[] = [];
  let failure = buildProbeFailure('failed', `${endpoint}/metrics does not serve the metrics of ${name}`);
  const isComplete = (): boolean =>
    members.every((member) => readings.some((reading) => showsRunning(reading, member.id))) ||
    readings.some(({ memberId }) => memberId === id);
  for (let left = route === 'configured' ? members.length : 1; left > 0 && !isComplete(); left--) {
    const page = await requestMetrics(context, endpoint);
    const reading = findValue(page);
    if (reading !== undefined && showsRunning(reading, id)) {
      readings.push(reading);
    }
    if (!page.known) {
      failure = page;
      if (page.why.reason !== 'unreachable') {
        break;
      }
    }
  }
  return readings.length > 0 ? { known: true, value: readings } : failure;
}

const showsRunning = ({ memberId, peers }: MetricsReading, id: bigint | undefined): boolean =>
  memberId === id || peers.some((peer) => peer.id === id && peer.isConnected === true);

function judgeContact(
  readings: readonly MetricsReading[],
  id: bigint | undefined,
  members: readonly MemberEvidence[],
): ProbeResult<Contact> {
  // etcd lists no peer that has never been connected.
  const showsLost = ({ atMs, startedAtMs = atMs, peers }: MetricsReading): boolean =>
    peers.some((peer) => peer.id === id && peer.isConnected === false) || atMs - startedAtMs >= startingMs;
  const running = readings.find((reading) => showsRunning(reading, id));
  const reading = running ?? readings.findLast(showsLost);
  if (reading === undefined) {
    return buildProbeFailure('failed', 'the member that responds has only just started');
  }
  // If the metrics are from the unreachable member itself, they were accepted because they show a connection to the
  // witness.
  const witness = members.find((member) =>
    reading.memberId === id ? member.status.known : member.id === reading.memberId,
  );
  return {
    known: true,
    value: { isConnected: running !== undefined, witness: witness?.name ?? 'a member', atMs: reading.atMs },
  };
}

/**
 * Gives this host's member the failure of the member list request as its status. The member was not probed because it
 * advertises a loopback URL, but on its own host that URL does lead to it.
 */
export function addOwnFailure(evidence: ClusterEvidence): ClusterEvidence {
  const { membership, members, host } = evidence;
  if (membership.known || host?.isSource !== true) {
    return evidence;
  }
  const isUnprobed = (member: MemberEvidence): boolean =>
    findLocalOf(evidence, member) !== undefined &&
    member.route === 'none' &&
    advertisesLoopback(member, members);
  return {
    ...evidence,
    members: members.map((each) => (isUnprobed(each) ? { ...each, status: membership } : each)),
  };
}

/** Each peer sends a link heartbeat on each of its two streams at this interval (etcd: rafthttp/stream.go). */
const linkHeartbeatMs = 5_000 / 3;
const streamsPerPeer = 2;
/** The size of a link heartbeat, as measured. It has 2 bytes from 3.7 on. */
const heartbeatBytesByRelease: Readonly<Record<string, number>> = { '3.4': 30, '3.5': 30, '3.6': 20 };
/**
 * The times of the further readings. A leader hears from all peers before the first. The later times are each just
 * before a multiple of `linkHeartbeatMs`.
 */
const readingTimesMs = [300, 1_500, 3_150, 4_800, 6_500];

interface SilentPeers {
  readonly ids: readonly bigint[];
  /**
   * False if it is only known that some of `ids` are silent, because a follower counts the link heartbeats of all peers
   * together.
   */
  readonly areAllSilent: boolean;
}

const listConnected = ({ peers }: MetricsReading): readonly bigint[] =>
  peers.flatMap(({ id, isConnected }) => (isConnected === true ? [id] : []));

/**
 * Finds members that hang, or whose host is off. From 3.5 on, etcd reports a peer as connected until TCP gives up, which
 * can take many minutes. Only bytes that arrive show that the peer runs.
 * Reads the metrics again until each connected peer was heard from, or for 6.5 seconds.
 * @param first readings at the endpoint. Behind a load balancer they are of several members
 */
async function findSilentPeers(
  context: ProbeContext,
  endpoint: string,
  { memberId, leader, version }: MemberStatus,
  first: readonly MetricsReading[],
): Promise<SilentPeers> {
  const baselines = new Map(first.map((reading) => [reading.memberId, reading]));
  const unheard = new Set(
    first.flatMap((each) => (each.linkHeartbeatBytes === undefined ? [] : listConnected(each))),
  );
  const hear = (ids: readonly (bigint | undefined)[]): void => {
    for (const id of ids) {
      unheard.delete(id ?? 0n);
    }
  };
  hear([memberId, leader, ...baselines.keys()]);
  const heartbeatBytes = heartbeatBytesByRelease[version.split('.', 2).join('.')] ?? 2;
  const startMs = Math.max(...first.map(({ atMs }) => atMs));
  let areAllSilent = false;
  for (const timeMs of readingTimesMs) {
    if (unheard.size === 0) {
      break;
    }
    const waitMs = Math.max(0, startMs + timeMs - context.nowMs());
    // The request reports an abort.
    await sleep(waitMs, undefined, { signal: context.signal }).catch(() => undefined);
    const reading = findValue(await requestMetrics(context, endpoint));
    if (reading === undefined) {
      return { ids: [...unheard], areAllSilent: false };
    }
    const before = baselines.get(reading.memberId) ?? reading;
    baselines.set(reading.memberId, before);
    const heartbeats =
      ((reading.linkHeartbeatBytes ?? 0) - (before.linkHeartbeatBytes ?? 0)) / heartbeatBytes;
    hear([reading.memberId, ...listHeard(before, reading, heartbeats)]);
    const isLong = reading.atMs - before.atMs > 2 * linkHeartbeatMs;
    areAllSilent ||= isLong && (unheard.size === 1 || heartbeats === 0 || reading.memberId === leader);
  }
  return { ids: [...unheard], areAllSilent };
}

function listHeard(before: MetricsReading, after: MetricsReading, heartbeats: number): readonly bigint[] {
  const connected = listConnected(before);
  const intervals = Math.ceil((after.atMs - before.atMs) / linkHeartbeatMs);
  if (heartbeats > (connected.length - 1) * streamsPerPeer * intervals) {
    // This many heartbeats are possible only if every connected peer has sent some.
    return connected;
  }
  const bytesOf = ({ peers }: MetricsReading, id: bigint) =>
    peers.find((peer) => peer.id === id)?.receivedBytes ?? 0;
  return connected.filter((id) => bytesOf(after, id) > bytesOf(before, id));
}
