import { AuthService } from '../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../proto/wire.js';
import type { CallOptions } from './api.js';
import { type CallPolicy, quorumReadPolicy } from './call-policy.js';
import { EtcdError, type Grant } from './errors.js';
import { toGrant } from './granted-keys.js';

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
 * Reads what a user's roles allow. Users may read their own roles (etcd: applierV3 UserGet, RoleGet).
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
    return responses.flatMap(({ perm }) => perm).map(toGrant);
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
