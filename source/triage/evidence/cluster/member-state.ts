/** The status request gives each member one state. One table says which states show a fault. */

import type { ProbeFailure, ProbeFailureReason } from '../../../host/probe-result.js';
import type { MemberEvidence } from './evidence.js';

export type MemberState = 'responding' | ProbeFailureReason;

/**
 * `down`: nothing responds. `faulty`: the member is known not to serve this cluster. `untrusted`: only a certificate
 * prevents the request, and the member runs and votes. `unknown`: the state says nothing about the member's health.
 */
type Health = 'healthy' | 'down' | 'faulty' | 'untrusted' | 'unknown';

const healthByState: Readonly<Record<MemberState, Health>> = {
  responding: 'healthy',
  unreachable: 'down',
  timeout: 'down',
  'not-started': 'faulty',
  'other-cluster': 'faulty',
  'no-leader': 'faulty',
  'not-supported': 'faulty',
  failed: 'faulty',
  tls: 'untrusted',
  'not-permitted': 'unknown',
  'not-asked': 'unknown',
  'out-of-reach': 'unknown',
};

type Asked = Pick<MemberEvidence, 'status'>;

export const stateOf = ({ status }: Asked): MemberState => (status.known ? 'responding' : status.why.reason);

/** False without a member. */
export const isInState = (member: Asked | undefined, ...states: readonly MemberState[]): boolean =>
  member !== undefined && states.includes(stateOf(member));

const hasHealth = (member: Asked, ...healths: readonly Health[]): boolean =>
  healths.includes(healthByState[stateOf(member)]);

export const isDown = (member: Asked): boolean => hasHealth(member, 'down');

/** True if the member is down or faulty, as far as this host can see. */
export const isLost = (member: Asked): boolean => hasHealth(member, 'down', 'faulty');

/** True if the member was asked, and the request shows a fault: of the member, of the network or of a certificate. */
export const hasFailedProbe = (member: Asked): boolean => hasHealth(member, 'down', 'faulty', 'untrusted');

/** True if the member refused this user, was never asked, or cannot be reached from here. */
export const isUnprobed = (member: Asked): boolean => hasHealth(member, 'unknown');

/** True for a member without a status that is not known to be lost. */
export const mayBeHealthy = (member: Asked): boolean => hasHealth(member, 'unknown', 'untrusted');

/** True if a failed request of any kind says nothing about the health of the cluster. */
export const isInconclusive = ({ reason }: ProbeFailure): boolean => healthByState[reason] === 'unknown';

export const isOutOfReach = (member: Asked): boolean => isInState(member, 'out-of-reach');

export const isOfOtherCluster = (member: Asked): boolean => isInState(member, 'other-cluster');

/**
 * True for a silent member that was added and has not finished a start. One rule reports it, and the others skip it.
 * Only `hasNeverRun` permits the advice to remove it.
 */
export const isUnstarted = (member: Asked): boolean => isInState(member, 'not-started');

/** True when the member responds, or cannot be asked but is connected to a member that responds. */
export const isRunning = (member: MemberEvidence): boolean =>
  isInState(member, 'responding') || member.contact?.isConnected === true;

/** True for a member that may be healthy, if not even its peer connection is known. */
export const mayVoteUnseen = (member: MemberEvidence): boolean =>
  mayBeHealthy(member) && member.contact === undefined;
