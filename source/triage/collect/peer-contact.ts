/**
 * Finds out whether members run that cannot be reached from this host, because they advertise only a loopback URL.
 * Every controller of k0s does. The metrics of a member that responds say whether it is connected to them.
 */

import { type MetricsReading, readMetricsPage } from '../../etcd/metrics/reading.js';
import type { ClusterEvidence, MemberEvidence } from '../etcd/evidence.js';
import { findMemberOnHost } from '../etcd/host.js';
import { advertisesLoopback } from '../etcd/responding-members.js';
import { callOptions, type ProbeContext } from './asked-members.js';
import { buildProbeFailure, captureResult } from './status.js';

/** A page of metrics has some hundred kilobytes, so it is not read forevery refresh. */
const contactAgeMaxMs = 5_000;
/** A member connects to the others within seconds of its start. */
const startingMs = 30_000;

/** Adds `contact` to those members. One without a connection counts as unreachable. */
export async function addPeerContact(
  context: ProbeContext,
  members: readonly MemberEvidence[],
): Promise<readonly MemberEvidence[]> {
  const isUnprobed = (member: MemberEvidence): boolean =>
    member.route === 'none' && advertisesLoopback(member, members);
  const witness = members.find(({ status }) => status.known);
  if (witness === undefined || !members.some(isUnprobed)) {
    return members;
  }
  let reading: Promise<MetricsReading | undefined> | undefined;
  const findContact = async ({ id }: MemberEvidence): Promise<MemberEvidence['contact']> => {
    const before = context.previous?.members.find((each) => each.id === id)?.contact;
    if (before !== undefined && context.nowMs() - before.atMs < contactAgeMaxMs) {
      return before;
    }
    reading ??= readMetrics(context, witness);
    return judgeContact(await reading, id);
  };
  return Promise.all(
    members.map(async (member) => {
      const contact = isUnprobed(member) ? await findContact(member) : undefined;
      const message = `${witness.name} has no peer connection to it, and it cannot be reached from this host`;
      return contact === undefined
        ? member
        : {
            ...member,
            contact,
            status: contact.isConnected ? member.status : buildProbeFailure('unreachable', message),
          };
    }),
  );
}

async function readMetrics(
  context: ProbeContext,
  { id, endpoint = '' }: MemberEvidence,
): Promise<MetricsReading | undefined> {
  const page = await captureResult(context.client.metricsPage(endpoint, callOptions(context)));
  const reading = page.known ? readMetricsPage(page.value, context.nowMs()) : undefined;
  return reading?.memberId === id ? reading : undefined;
}

function judgeContact(
  reading: MetricsReading | undefined,
  id: bigint | undefined,
): MemberEvidence['contact'] {
  if (reading === undefined) {
    return undefined;
  }
  const { atMs, startedAtMs = atMs, peers } = reading;
  // etcd lists no peer that has never been connected.
  const isConnected = peers.find((peer) => peer.id === id)?.isConnected;
  return isConnected === undefined && atMs - startedAtMs < startingMs
    ? undefined
    : { isConnected: isConnected === true, atMs };
}

/** A loopback URL does lead to this host's member. So the failed request for the member list is its failure. */
export function addOwnFailure(evidence: ClusterEvidence): ClusterEvidence {
  const { membership, members, host } = evidence;
  const own = host?.isSource === true ? findMemberOnHost(evidence) : undefined;
  if (membership.known || own === undefined || own.route !== 'none' || !advertisesLoopback(own, members)) {
    return evidence;
  }
  return {
    ...evidence,
    members: members.map((each) => (each === own ? { ...own, status: membership } : each)),
  };
}
