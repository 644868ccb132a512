/** Changes users and roles once their requests are committed. */

import {
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGetRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGetRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
  InternalAuthenticateRequest,
} from '../../../proto/generated/etcdserverpb.js';
import type { AuthStore } from '../../storage/auth/auth-store.js';
import type { Caller } from '../../storage/auth/types.js';
import type { AuthKind, ProposalResults } from './results.js';

type Handlers = {
  readonly [K in AuthKind]: (body: Uint8Array, index: number) => Omit<ProposalResults[K], 'revision'>;
};

const nothingMore = {};

/** Requests that users may make about themselves and their own roles. All others need root. */
const openKinds: readonly AuthKind[] = ['authenticate', 'authUserGet', 'authRoleGet'];

/** Applies the requests of the auth service. */
export class AuthApplier {
  readonly #auth: AuthStore;
  readonly #handlers: Handlers;

  constructor(auth: AuthStore) {
    this.#auth = auth;
    this.#handlers = handlersOf(auth);
  }

  /**
   * @param index index of the log entry
   * @param revision the store's revision, which these requests do not change
   * @throws AuthError
   */
  apply(
    kind: AuthKind,
    body: Uint8Array,
    caller: Caller,
    { index, revision }: { readonly index: number; readonly revision: number },
  ): Partial<ProposalResults> {
    if (!openKinds.includes(kind)) {
      this.#auth.requireRoot(caller);
    } else if (kind === 'authUserGet') {
      this.#requireRootOr(caller, AuthUserGetRequest.decode(body).name === caller.username);
    } else if (kind === 'authRoleGet') {
      const { role } = AuthRoleGetRequest.decode(body);
      this.#requireRootOr(caller, this.#auth.userHasRole(caller.username, role));
    }
    return { [kind]: { ...this.#handlers[kind](body, index), revision } };
  }

  #requireRootOr(caller: Caller, isOwn: boolean): void {
    if (!isOwn) {
      this.#auth.requireRoot(caller);
    }
  }
}

function handlersOf(auth: AuthStore): Handlers {
  const acknowledge =
    <Request>(codec: { decode(body: Uint8Array): Request }, act: (request: Request) => void) =>
    (body: Uint8Array) => {
      act(codec.decode(body));
      return nothingMore;
    };
  return {
    authEnable: () => {
      auth.enable();
      return nothingMore;
    },
    authDisable: () => {
      auth.disable();
      return nothingMore;
    },
    authStatus: () => ({ enabled: auth.isEnabled, authRevision: auth.revision }),
    authenticate: (body, index) => {
      const { name, simpleToken } = InternalAuthenticateRequest.decode(body);
      return { token: auth.logIn(name, simpleToken, index) };
    },
    authUserAdd: acknowledge(AuthUserAddRequest, (request) => auth.addUser(request)),
    authUserDelete: acknowledge(AuthUserDeleteRequest, ({ name }) => auth.deleteUser(name)),
    authUserGet: (body) => ({ roles: auth.rolesOf(AuthUserGetRequest.decode(body).name) }),
    authUserChangePassword: acknowledge(AuthUserChangePasswordRequest, (request) =>
      auth.changePassword(request),
    ),
    authUserGrantRole: acknowledge(AuthUserGrantRoleRequest, ({ user, role }) => auth.grantRole(user, role)),
    authUserRevokeRole: acknowledge(AuthUserRevokeRoleRequest, ({ name, role }) =>
      auth.revokeRole(name, role),
    ),
    authUserList: () => ({ users: auth.userNames() }),
    authRoleList: () => ({ roles: auth.roleNames() }),
    authRoleAdd: acknowledge(AuthRoleAddRequest, ({ name }) => auth.addRole(name)),
    authRoleDelete: acknowledge(AuthRoleDeleteRequest, ({ role }) => auth.deleteRole(role)),
    authRoleGet: (body) => ({ perm: auth.permissionsOf(AuthRoleGetRequest.decode(body).role) }),
    authRoleGrantPermission: acknowledge(AuthRoleGrantPermissionRequest, (request) =>
      auth.grantPermission(request),
    ),
    authRoleRevokePermission: acknowledge(AuthRoleRevokePermissionRequest, (request) =>
      auth.revokePermission(request),
    ),
  };
}
