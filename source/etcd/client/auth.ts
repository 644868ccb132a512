import { AuthService } from '../../../proto/generated/etcdserverpb.js';
import type { AuthApi } from './api.js';
import { attemptUnaryCall } from './attempt.js';
import { type CallPolicy, quorumReadPolicy, writePolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import { protectOldMembers, type ReadMetrics } from './older-members.js';

const crash =
  "crash on it: finish the upgrade first. etcdscope's own auth status is safe in its default format";
/** etcd 3.5 proposes only the hash of a password, in a field that 3.4 ignores. */
const emptyPassword = 'store an empty password: finish the upgrade first, or send it to a member of 3.4';

export function authApi(caller: Caller, readMetrics: ReadMetrics): AuthApi {
  return {
    status: (options = {}) =>
      caller.call(quorumReadPolicy('auth status'), options, async (attempt) => {
        await protectOldMembers(attempt, readMetrics, 'auth status', crash);
        return attemptUnaryCall(AuthService.authStatus, {}, attempt);
      }),
    enable: (options) => caller.callUnary(AuthService.authEnable, {}, writePolicy('auth enable'), options),
    disable: (options) => caller.callUnary(AuthService.authDisable, {}, writePolicy('auth disable'), options),
    isOff: (options) => caller.isAuthOff(options),
    findLogin: async () => caller.findLogin(),
    limits: () => caller.readLimits(),
    ...userApi(caller, readMetrics),
    ...roleApi(caller),
  };
}

const withUser = (policy: CallPolicy): CallPolicy => ({ ...policy, namesUser: true });

function userApi(caller: Caller, readMetrics: ReadMetrics) {
  return {
    userAdd: (request, options = {}) =>
      caller.call(writePolicy('user add'), options, async (attempt) => {
        if (request.options?.noPassword !== true) {
          await protectOldMembers(attempt, readMetrics, 'user add', emptyPassword);
        }
        return attemptUnaryCall(AuthService.userAdd, request, attempt);
      }),
    userGet: (name, options) =>
      caller.callUnary(AuthService.userGet, { name }, withUser(quorumReadPolicy('user get')), options),
    userList: (options) => caller.callUnary(AuthService.userList, {}, quorumReadPolicy('user list'), options),
    userDelete: (name, options) =>
      caller.callUnary(AuthService.userDelete, { name }, withUser(writePolicy('user delete')), options),
    userChangePassword: (request, options = {}) =>
      caller.call(withUser(writePolicy('user passwd')), options, async (attempt) => {
        await protectOldMembers(attempt, readMetrics, 'user passwd', emptyPassword);
        return attemptUnaryCall(AuthService.userChangePassword, request, attempt);
      }),
    userGrantRole: (user, role, options) =>
      caller.callUnary(
        AuthService.userGrantRole,
        { user, role },
        withUser(writePolicy('user grant-role')),
        options,
      ),
    userRevokeRole: (name, role, options) =>
      caller.callUnary(
        AuthService.userRevokeRole,
        { name, role },
        withUser(writePolicy('user revoke-role')),
        options,
      ),
  } satisfies Partial<AuthApi>;
}

function roleApi(caller: Caller) {
  return {
    roleAdd: (name, options) =>
      caller.callUnary(AuthService.roleAdd, { name }, writePolicy('role add'), options),
    roleGet: (role, options) =>
      caller.callUnary(AuthService.roleGet, { role }, quorumReadPolicy('role get'), options),
    roleList: (options) => caller.callUnary(AuthService.roleList, {}, quorumReadPolicy('role list'), options),
    roleDelete: (role, options) =>
      caller.callUnary(AuthService.roleDelete, { role }, writePolicy('role delete'), options),
    roleGrantPermission: (name, perm, options) =>
      caller.callUnary(
        AuthService.roleGrantPermission,
        { name, perm },
        writePolicy('role grant-permission'),
        options,
      ),
    roleRevokePermission: (request, options) =>
      caller.callUnary(
        AuthService.roleRevokePermission,
        request,
        writePolicy('role revoke-permission'),
        options,
      ),
  } satisfies Partial<AuthApi>;
}
