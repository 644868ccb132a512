import { safeText } from '../../../base/text/safe-text.js';
import type { MoveObstacle } from '../../evidence/network/move.js';

/** Returns an instruction without a capital or a period. */
export function adviseOnMove({ kind, lost, candidate }: MoveObstacle): string {
  const needsAddress = `give the host ${lost} again, or a new address of its own`;
  const steps = {
    'lost-floats': `find out why no master holds ${lost}, and start the service that assigns it`,
    'lost-is-back': `remove ${lost} only if the host is meant to move`,
    'lost-is-configured': `bring ${lost} up again. If the host has moved permanently, remove the address from that file`,
    'lost-is-endpoint': `bring back the load balancer or the floating address at ${lost}`,
    ambiguous: `give the host ${lost} again, or leave it with one new address in that subnet or on that interface until the repair is done`,
    'not-own': needsAddress,
    undeclared: `${needsAddress}. If ${candidate} is its own new address, list it under the host's name in /etc/hosts`,
    absent: `give the host ${candidate} again`,
  };
  return safeText(steps[kind]);
}
