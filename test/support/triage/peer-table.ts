import type { KnownMember } from '../../../source/etcd/distributions/known-members.js';
import type { PeerResponse, PeerRow } from '../../../source/triage/evidence/peers/evidence.js';
import { memberOf, probedAtMs } from './cluster-evidence.js';

export const memberResponse: PeerResponse = {
  kind: 'member',
  members: [1, 2, 3].map((ordinal) => memberOf(ordinal)),
};

/** @param member a member, or the ordinal of a usual member */
export function rowOf(
  member: number | KnownMember,
  response = memberResponse,
  more: Partial<PeerRow> = {},
): PeerRow {
  const known = typeof member === 'number' ? memberOf(member) : member;
  return { member: known, url: known.peerUrls[0] ?? '', response, askedAtMs: probedAtMs, ...more };
}

/** The row of a member whose client port responds, and whose peer port is silent. */
export const blockedRow = (member: number | KnownMember): PeerRow =>
  rowOf(member, { kind: 'silent' }, { sign: { kind: 'port', port: 2379 } });
