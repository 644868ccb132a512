/** Finds the new addresses of this host and of the other members. */

import { isIP } from 'node:net';
import { safeText } from '../../../../base/text/safe-text.js';
import { capitalize } from '../../../../base/text/sentence.js';
import { readPeerCluster, readPeerTls } from '../../../../etcd/client/peer-port.js';
import { parseEndpointUrl } from '../../../../etcd/connect/endpoint.js';
import { listConfigured } from '../../../../etcd/connect/members/merge-members.js';
import type { KnownMember } from '../../../../etcd/distributions/known-members.js';
import { canonicalHost } from '../../../../host/network/address-syntax.js';
import { formatUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { findValue } from '../../../../host/probe-result.js';
import { hostCommand, onExamined } from '../../../../messages/typed-command.js';
import { adviseOnMove } from '../../../../triage/advise.js';
import { findHostEtcd, findLocal } from '../../../../triage/evidence/host/own-member.js';
import { mayBeServed } from '../../../../triage/evidence/network/move.js';
import { findMove, listLostAddresses, type Member } from '../../../../triage/probe-host.js';
import { hasChoice } from '../../choices.js';
import { type Refusal, type RemedyContext, refuse } from '../../remedy.js';

/** The new address by old address. */
export type Moves = ReadonlyMap<string, string>;

const timeoutMs = 2_000;

export const moveUrls = (urls: readonly string[], moves: Moves): readonly string[] =>
  urls.map((url) => {
    const [parsed] = parseUrls('', url);
    const host = moves.get(parsed?.host ?? '');
    return parsed === undefined || host === undefined ? url : formatUrl({ ...parsed, host });
  });

const listAddresses = (urls: readonly string[]): readonly string[] =>
  urls.map((url) => canonicalHost(parseEndpointUrl(url)?.host ?? '')).filter((host) => isIP(host) !== 0);

export const refuseMove = (reason: string, text: string): Refusal =>
  refuse(safeText(reason), safeText(text), [hostCommand('ip', '-brief', 'address'), onExamined('repair')]);

/**
 * Undefined if an address is in use on another host, so that `repair` has no remedy.
 * @param member undefined on a master with an external etcd
 */
export async function findOwnMoves(
  member: Member | undefined,
  { host, kubernetes, choices }: RemedyContext,
): Promise<Moves | Refusal | undefined> {
  // On a host with a member, etcd's flags decide, because the API server may advertise the address of a load balancer.
  const lost = member
    ? await listLostAddresses(member)
    : [kubernetes?.hostApiServer?.lostAddress ?? []].flat().map(canonicalHost);
  const moves = new Map<string, string>();
  for (const old of lost) {
    const move = member
      ? await findMove(host, member.etcd, old)
      : (kubernetes?.hostApiServer?.move ?? (await findMove(host, undefined, old)));
    if ('reason' in move) {
      // A refusal would replace the steps of the finding, which has the correction.
      return mayBeServed(move.holder) && !hasChoice(choices)
        ? undefined
        : refuseMove(`this host lacks ${old}, but ${move.reason}`, capitalize(adviseOnMove(move)));
    }
    moves.set(old, move.address);
  }
  return moves;
}

/**
 * Finds the other members whose address has changed. It compares this host's data and flags with the member list of the
 * working cluster, and matches members by name.
 */
export async function findPeerMoves(context: RemedyContext): Promise<Moves> {
  const etcd = findHostEtcd(context.etcd);
  const present = await readPresentMembers(context);
  const inUse = present.flatMap(({ peerUrls }) => listAddresses(peerUrls));
  const stored = findValue(findLocal(context.etcd)?.stored)?.members ?? [];
  const earlier = [...(etcd ? listConfigured(etcd) : []), ...stored];
  return new Map(
    earlier.flatMap(({ name, peerUrls }) => {
      const [old] = listAddresses(peerUrls);
      const [address] = listAddresses(present.find((each) => each.name === name)?.peerUrls ?? []);
      const hasMoved = name !== '' && name !== etcd?.name && old !== undefined && !inUse.includes(old);
      return hasMoved && address !== undefined ? [[old, address] as const] : [];
    }),
  );
}

async function readPresentMembers({ etcd, host, choices }: RemedyContext): Promise<readonly KnownMember[]> {
  if (choices.joinUrl === undefined) {
    return etcd.membership.known ? etcd.members : [];
  }
  const tls = await readPeerTls(host, findHostEtcd(etcd));
  return (await readPeerCluster(choices.joinUrl, { tls, timeoutMs }))?.members ?? [];
}
