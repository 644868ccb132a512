/** Finds out which keys the logged-in user may read and write. */

import { Permission_Type } from '../../../proto/generated/authpb.js';
import { AuthService } from '../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../proto/wire.js';
import { fromBytes, prefixEnd, rangeEnd as rangeEndOf } from '../../base/bytes/byte-string.js';
import type { CallOptions } from './api.js';
import { type CallPolicy, quorumReadPolicy } from './call-policy.js';
import { EtcdError, type Grant } from './errors.js';
import { sanitizeText } from './sanitize-text.js';

/** Sends one request to etcd. */
type CallUnary = <Request, Response>(
  definition: MethodDefinition<Request, Response>,
  request: Partial<Request>,
  policy: CallPolicy,
  options: CallOptions,
) => Promise<Response>;

/**
 * The policy of the requests that explain a refusal. When they are refused themselves, that is not explained.
 */
export const grantsPolicy = quorumReadPolicy('user get');

/** Longest wait for the explanation of a refusal. */
const grantsTimeoutMs = 2_000;

/**
 * Reads what a user's roles allow. Users may ask this about themselves (etcd: applierV3 UserGet, RoleGet).
 * undefined when the server does not respond. Each request is an entry in the Raft log, so ask only after a
 * refusal that is shown.
 */
export async function readGrants(call: CallUnary, user: string): Promise<readonly Grant[] | undefined> {
  const options = { timeoutMs: grantsTimeoutMs };
  try {
    const { roles } = await call(AuthService.userGet, { name: user }, grantsPolicy, options);
    const responses = await Promise.all(
      roles.map((role) => call(AuthService.roleGet, { role }, grantsPolicy, options)),
    );
    return responses
      .flatMap(({ perm }) => perm)
      .map(({ permType, key, rangeEnd }) => ({
        key,
        rangeEnd,
        prefix: prefixOf(key, rangeEnd),
        mayRead: permType !== Permission_Type.WRITE,
        mayWrite: permType !== Permission_Type.READ,
      }));
  } catch {
    return undefined;
  }
}

/** Returns true when roles limit the user. They do not while authentication is off, and never limit root. */
export async function isLimited(call: CallUnary): Promise<boolean> {
  try {
    await call(AuthService.userList, {}, grantsPolicy, { timeoutMs: grantsTimeoutMs });
    return false;
  } catch (error) {
    return error instanceof EtcdError && error.kind === 'permission-denied';
  }
}

/** Returns true when a grant covers the key for all that `needs` names. */
export function covers({ key, rangeEnd, ...may }: Grant, requested: Uint8Array, needs: Needs): boolean {
  if ((needs.read && !may.mayRead) || (needs.write && !may.mayWrite)) {
    return false;
  }
  if (rangeEnd.length === 0) {
    return Buffer.compare(key, requested) === 0;
  }
  if (Buffer.compare(key, requested) > 0) {
    return false;
  }
  return isZeroByte(rangeEnd) || Buffer.compare(requested, rangeEnd) < 0;
}

interface Needs {
  readonly read: boolean;
  readonly write: boolean;
}

function isZeroByte(bytes: Uint8Array): boolean {
  return bytes.length === 1 && bytes[0] === 0;
}

/**
 * The prefix that a range covers exactly. The range of all keys may begin at a zero byte, as etcd has no
 * empty key.
 */
function prefixOf(key: Uint8Array, rangeEnd: Uint8Array): Uint8Array | undefined {
  const prefix = isZeroByte(key) && isZeroByte(rangeEnd) ? new Uint8Array() : key;
  return Buffer.from(rangeEnd).equals(rangeEndOf(prefixEnd(fromBytes(prefix)))) ? prefix : undefined;
}

const namedMax = 3;

/** `ann may read /app/… and write nothing`, as one sentence. */
export function describeGrants(user: string, grants: readonly Grant[]): string {
  const read = describePlaces(grants.filter(({ mayRead }) => mayRead));
  const written = describePlaces(grants.filter(({ mayWrite }) => mayWrite));
  const may = read === written ? `read and write ${read}` : `read ${read}, and write ${written}`;
  return `${sanitizeText(user)} may ${may}.`;
}

function describePlaces(grants: readonly Grant[]): string {
  if (grants.length === 0) {
    return 'nothing';
  }
  const places = grants.slice(0, namedMax).map(describePlace);
  const more = grants.length - places.length;
  return [...places, ...(more > 0 ? [`${more} places more`] : [])].join(' and ');
}

function describePlace({ key, rangeEnd, prefix }: Grant): string {
  const formatKey = (bytes: Uint8Array) => sanitizeText(Buffer.from(bytes).toString());
  if (prefix !== undefined) {
    return prefix.length === 0 ? 'everything' : `${formatKey(prefix)}…`;
  }
  if (rangeEnd.length === 0) {
    return `the key ${formatKey(key)}`;
  }
  return isZeroByte(rangeEnd)
    ? `the keys from ${formatKey(key)} on`
    : `the keys from ${formatKey(key)} to ${formatKey(rangeEnd)}`;
}
