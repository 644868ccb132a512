/** Has all advice that gives this host an address back, so that none of it ignores the holder of that address. */

import { safeText } from '../../../base/text/safe-text.js';
import { message, type Text } from '../../../messages/message.js';
import type { AddressHolder, MoveObstacle, MoveVerdict } from '../../evidence/network/move.js';

/** Returns an instruction without a capital or a period. */
export function adviseOnMove({ kind, lost, candidate = '', holder }: MoveObstacle): string {
  const orElse = (step: string): string => `${describeReturn(lost, holder)} ${step}`;
  const needsAddress = orElse('give the host a new address of its own');
  const unassign = 'remove the address from that file';
  const steps = {
    'lost-floats':
      holder === undefined
        ? `find out why no master holds ${lost}, and start the service that assigns it`
        : `put an address of this host in place of ${lost} in its own settings, because another host holds ${lost} now`,
    'lost-is-back': `remove ${lost} only if the host is meant to move`,
    'lost-is-configured':
      holder === undefined
        ? `bring ${lost} up again, if no other host has it. If the host has moved permanently, ${unassign}`
        : orElse(unassign),
    'lost-is-endpoint': `bring back the load balancer or the floating address at ${lost}. If that is the address of another master, put ${candidate} into --advertise-address`,
    'lost-is-member': `put an address of this host in place of ${lost} in its own settings`,
    'lost-is-served': `if this host is a clone, do not start etcd on it. Find out what runs at ${lost}, and do not take that address while it does. If a setting has it by mistake, put an address of this host there`,
    ambiguous: orElse(
      'leave the host with one new address in that subnet or on that interface until the repair is done',
    ),
    'not-own': needsAddress,
    undeclared: `${needsAddress}. If ${candidate} is its own new address, list it under the host's name in /etc/hosts`,
    absent: `${describeReturn(candidate, holder)} plan the move again`,
  };
  return safeText(steps[kind]);
}

/** @param move the instruction that moves the host to its new address */
export function adviseOnLostAddress(lost: string, verdict: MoveVerdict, move: Text): Text {
  if (!('reason' in verdict)) {
    return message`${describeReturn(lost, verdict.holder, verdict.doubt)} ${move}`;
  }
  const step = adviseOnMove(verdict);
  switch (verdict.kind) {
    case 'lost-is-member':
      return message`${describeReturn(lost, verdict.holder)} ${move}`;
    case 'lost-is-served':
      return `${verdict.reason}: ${step}`;
    default:
      return message`${step}. No move is possible yet, because ${verdict.reason}. Once it is possible, ${move}`;
  }
}

/** Ends with the word that introduces the alternative. */
const describeReturn = (address: string, holder: AddressHolder | undefined, doubt?: string): string =>
  holder === undefined
    ? `give the host ${address} again, if no other host has it${doubt === undefined ? '' : `: ${doubt}`}. Or`
    : `do not take ${address} back, because ${holder.reason}. Instead,`;
