/**
 * Checks for a change of a peer URL. A member keeps working at a wrong URL through the connections that it opens itself,
 * so neither its status nor the quorum shows that an earlier change is unfinished.
 */

import { isTrue } from '../../../../node-core/shared/go-boolean.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { message, setting } from '../../../messages/message.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { isRunning } from '../../../triage/evidence/cluster/member-state.js';
import { findVoters, memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import { findHostEtcd, findMemberOnHost } from '../../../triage/evidence/host/own-member.js';
import type { PeerResponse } from '../../../triage/evidence/peers/evidence.js';
import type { ReadHost } from '../../../triage/probe.js';
import type { PlanCheck, PlanMember } from '../plan.js';
import { cautionCheck, failCheck, passCheck } from '../plan-checks.js';

/** The answers that prove a listener with the URL's scheme. */
const listening: readonly PeerResponse['kind'][] = ['member', 'untested', 'tls-fails', 'hangs-up', 'stalls'];

const isListening = (responses: readonly PeerResponse[]): boolean =>
  responses.some(({ kind }) => listening.includes(kind));

/**
 * Refuses to take a working URL from a member while another running voter does not listen at its peer URL. If the
 * member's present URL does not work, the change can only help. That URL also shows that this host can reach peer ports.
 */
export async function checkEarlierUpdates(
  evidence: ClusterEvidence,
  { id, name }: PlanMember,
  readHost: ReadHost | undefined,
): Promise<readonly PlanCheck[]> {
  const voters = findVoters(evidence);
  const member = voters.find((each) => each.id === id);
  const others = voters.filter((each) => each !== member);
  if (member === undefined || others.length === 0 || readHost === undefined) {
    return [];
  }
  const { askPeerUrls } = await readHost();
  const ask = ({ peerUrls }: MemberEvidence) => askPeerUrls(peerUrls, evidence);
  if (!isListening(await ask(member))) {
    const text = `${name} does not answer this host at its present peer URL, so it was not checked that the other members listen at theirs`;
    return isRunning(member) ? [cautionCheck(text)] : [];
  }
  const refusals = await Promise.all(others.map(async (other) => refuseUnfinished(other, await ask(other))));
  return refusals.flat().length > 0
    ? refusals.flat()
    : [passCheck('the other voters that run listen at their peer URLs')];
}

function refuseUnfinished(member: MemberEvidence, responses: readonly PeerResponse[]): readonly PlanCheck[] {
  if (isListening(responses)) {
    return [];
  }
  const [name, urls] = [memberLabel(member), safeText(member.peerUrls.join())];
  const refuse = (state: string) => [
    failCheck(`${state}: first restart ${name} with that URL, or change its URL back`),
  ];
  const otherScheme = responses.find((response) => response.kind === 'other-scheme');
  if (otherScheme !== undefined) {
    return refuse(`${name} has the peer URL ${urls}, but serves ${otherScheme.served} there`);
  }
  // The check of the quorum counts a member that is down.
  return isRunning(member)
    ? refuse(`${name} runs, but does not answer this host at its peer URL ${urls}`)
    : [];
}

const isSecure = (url: string): boolean => /^https:/iu.test(url);

/** A member that has no TLS itself rarely has a CA for its peers. Only this host's settings can be read. */
export function checkPeerTrust(
  evidence: ClusterEvidence,
  { id, name }: PlanMember,
  peerUrls: readonly string[],
): readonly PlanCheck[] {
  const [own, settings] = [findMemberOnHost(evidence), findHostEtcd(evidence)?.settings];
  const hasTrust = Boolean(settings?.get('peer-trusted-ca-file')) || isTrue(settings?.get('peer-auto-tls'));
  const plain = evidence.members.filter(
    (each) => each.id !== id && !each.peerUrls.some(isSecure) && !(each === own && hasTrust),
  );
  if (!peerUrls.some(isSecure) || plain.length === 0) {
    return [];
  }
  const lack =
    settings !== undefined && plain.some((each) => each === own) ? ' This host has no such CA.' : '';
  return [
    cautionCheck(
      message`${formatList(plain.map(memberLabel))} cannot reach ${name} over https without its CA.${lack} First restart each of them that lacks ${setting('peer-trusted-ca-file')}, ${setting('peer-cert-file')} and ${setting('peer-key-file')} with these settings, one at a time`,
    ),
  ];
}
