import type { Member } from '../../../../../node-core/server/member.js';
import { type Credentials, noCredentials } from '../../../../../node-core/storage/auth/types.js';
import { Permission, Permission_Type as PermissionType } from '../../../../../proto/generated/authpb.js';
import {
  AuthEnableRequest,
  AuthenticateRequest,
  AuthRoleAddRequest,
  AuthRoleGrantPermissionRequest,
  AuthUserAddRequest,
  AuthUserGrantRoleRequest,
} from '../../../../../proto/generated/etcdserverpb.js';

/**
 * Creates the users root and alice, whose passwords are their names. Alice may read and write the key `a`.
 */
export async function enableAuth({ auth }: Member): Promise<void> {
  for (const name of ['root', 'alice']) {
    await auth.addUser(AuthUserAddRequest.create({ name, password: name }), noCredentials);
    await auth.request('authRoleAdd', AuthRoleAddRequest.encode({ name }), noCredentials);
    const grant = AuthUserGrantRoleRequest.encode({ user: name, role: name });
    await auth.request('authUserGrantRole', grant, noCredentials);
  }
  const perm = Permission.create({ permType: PermissionType.READWRITE, key: Buffer.from('a') });
  const permit = AuthRoleGrantPermissionRequest.encode({ name: 'alice', perm });
  await auth.request('authRoleGrantPermission', permit, noCredentials);
  await auth.request('authEnable', AuthEnableRequest.encode({}), noCredentials);
}

export async function logIn({ auth }: Member, name: string): Promise<string> {
  const request = AuthenticateRequest.create({ name, password: name });
  return (await auth.authenticate(request)).token;
}

export function withToken(token: string): Credentials {
  return {
    metadata: (name) => (name === 'token' ? token : undefined),
    commonName: () => undefined,
  };
}
