import { AuthService } from '../../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../../proto/wire.js';
import type { Acknowledgement, AuthKind } from '../../../server/apply/results.js';
import type { Member } from '../../../server/member.js';
import { type ServiceEntry, unary } from '../transport/service-entry.js';
import { responseHeader } from './response-header.js';

/** etcd's auth service: logins, users, roles and permissions. */
export function authService(member: Member): ServiceEntry[] {
  /**
   * Turns the response of a log entry into a response with a header. The response's fields have the response's
   * names.
   */
  const addHeader = <T extends Acknowledgement>({ revision, ...fields }: T) => ({
    header: responseHeader(member, revision),
    ...fields,
  });
  /** A method whose request goes into the log unchanged. */
  const createLoggedCall = <Request, Response>(
    definition: MethodDefinition<Request, Response>,
    kind: AuthKind,
  ): ServiceEntry =>
    unary(definition, async (request, context) =>
      addHeader(await member.auth.request(kind, definition.request.encode(request), context)),
    );
  return [
    createLoggedCall(AuthService.authEnable, 'authEnable'),
    createLoggedCall(AuthService.authDisable, 'authDisable'),
    createLoggedCall(AuthService.authStatus, 'authStatus'),
    unary(AuthService.authenticate, async (request) => addHeader(await member.auth.authenticate(request))),
    unary(AuthService.userAdd, async (request, context) =>
      addHeader(await member.auth.addUser(request, context)),
    ),
    createLoggedCall(AuthService.userGet, 'authUserGet'),
    createLoggedCall(AuthService.userList, 'authUserList'),
    createLoggedCall(AuthService.userDelete, 'authUserDelete'),
    unary(AuthService.userChangePassword, async (request, context) =>
      addHeader(await member.auth.changePassword(request, context)),
    ),
    createLoggedCall(AuthService.userGrantRole, 'authUserGrantRole'),
    createLoggedCall(AuthService.userRevokeRole, 'authUserRevokeRole'),
    createLoggedCall(AuthService.roleAdd, 'authRoleAdd'),
    createLoggedCall(AuthService.roleGet, 'authRoleGet'),
    createLoggedCall(AuthService.roleList, 'authRoleList'),
    createLoggedCall(AuthService.roleDelete, 'authRoleDelete'),
    createLoggedCall(AuthService.roleGrantPermission, 'authRoleGrantPermission'),
    createLoggedCall(AuthService.roleRevokePermission, 'authRoleRevokePermission'),
  ];
}
