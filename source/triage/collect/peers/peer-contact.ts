/**
 * Finds out whether a member runs although this host cannot reach it: it may be behind a tunnel or a load balancer, or
 * advertise only a loopback URL, as every controller of k0s does, or none. A member that responds serves as the
 * "witness": its metrics show whether it has a peer connection to the unreachable member.
 */

import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { advertisesLoopback, isUnpublished, isUnstarted } from '../../evidence/cluster/responding-members.js';
import { findLocalOf } from '../../evidence/host/own-member.js';
import type { EndpointResult, ProbeContext } from '../cluster/probe-context.js';
import { requestMetrics } from '../requests.js';
import { findSilentPeers, type SilentPeers } from './silent-peers.js';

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
      if (member.route === 'none' && (member.isWithheld === true || advertisesLoopback(member, members))) {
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

const isUnreached = ({ id, status, clientUrls }: MemberEvidence): boolean =>
  id !== undefined &&
  clientUrls.length > 0 &&
  !status.known &&
  ['unreachable', 'timeout', 'not-asked'].includes(status.why.reason);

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
