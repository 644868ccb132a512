import type { Entry } from '../../../host/logs/entry.js';
import type { ClientFault, LoggedRefusal } from '../../evidence/logs/evidence.js';
import { listRefusedUsers } from './refused-users.js';

/**
 * The lines hold tokens, so only these fixed reasons are shown, with the user and the keys. etcd logs neither a denied read
 * nor a request that is too large.
 */
const reasons: readonly (readonly [fault: ClientFault, reason: string, line: RegExp])[] = [
  ['token', 'invalid auth token', /^invalid auth token/u],
  ['token', 'token is expired', /^failed to parse (?:a )?JWT token.*token is expired/iu],
  ['password', 'invalid authentication', /^invalid authentication /u],
  ['permission', 'permission denied', /^failed to apply request.*auth: permission denied$/u],
  ['lease', 'lease not found', /^failed to apply request.*lease not found$/u],
  ['argument', 'user name is empty', /^failed to apply request.*auth: user name is empty$/u],
  [
    'argument',
    'revision in header is old',
    /^(?:failed to apply request|request auth revision).*auth: revision in header is old$/u,
  ],
];

/** A reason repeats if it was logged in this many different seconds of this time. */
const repetition = { seconds: 3, withinMs: 15_000 };

/** Correct clients revoke leases that have expired. etcd 3.4 has the request in the message. */
const isRevocation = ({ message, fields }: Entry): boolean =>
  `${fields?.['request'] ?? message}`.includes('> lease_revoke:');

/** @param entries of the last minute */
export function listLoggedRefusals(entries: readonly Entry[], nowMs: number): readonly LoggedRefusal[] {
  const refused = entries.filter((entry) => !isRevocation(entry));
  return reasons.flatMap(([fault, reason, line]) => {
    const matching = refused.filter(({ message }) => line.test(message));
    const timesMs = matching.map(({ atMs = 0 }) => atMs);
    const seconds = new Set(
      timesMs.filter((atMs) => nowMs - atMs < repetition.withinMs).map((atMs) => Math.floor(atMs / 1000)),
    );
    const isRepeating = seconds.size >= repetition.seconds;
    const users = listRefusedUsers(matching);
    return timesMs.length === 0
      ? []
      : { fault, reason, count: timesMs.length, isRepeating, ...(users.length > 0 && { users }) };
  });
}
