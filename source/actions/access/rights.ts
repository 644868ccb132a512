/** Users and roles, and what they allow. */

import type { Permission_Type } from '../../../proto/generated/authpb.js';
import type { Grant } from '../../etcd/client/errors.js';
import { describeSpan, joinGrants, permissionType, spanOf } from '../../etcd/client/granted-keys.js';

export interface User {
  readonly name: string;
  readonly roles: readonly string[];
}

export interface Role {
  readonly name: string;
  readonly grants: readonly Grant[];
}

/** The name of the user that authentication needs, and of the role that allows everything. */
export const rootName = 'root';

export const permissionTypes: ReadonlyMap<string, Permission_Type> = new Map([
  ['read', permissionType.READ],
  ['write', permissionType.WRITE],
  ['readwrite', permissionType.READWRITE],
]);

export function namePermission({ mayRead, mayWrite }: Grant): string {
  return `${mayRead ? 'read' : ''}${mayWrite ? 'write' : ''}`;
}

/** `readwrite /app/…`. */
export const describeGrant = (grant: Grant): string =>
  `${namePermission(grant)} ${describeSpan(spanOf(grant))}`;

/** Says what these roles allow together, one line for each right. */
export function describeRights(roles: readonly string[], grants: readonly Grant[]): readonly string[] {
  if (roles.includes(rootName)) {
    return ['may read and write every key', 'may manage users, roles and members, and save snapshots'];
  }
  const list = (right: 'mayRead' | 'mayWrite') =>
    joinGrants(grants, right).map(describeSpan).join(', ') || 'nothing';
  return [`may read ${list('mayRead')}`, `may write ${list('mayWrite')}`];
}

/** One text for each permission. */
export function describePermissions({ name, grants }: Role): readonly string[] {
  if (name === rootName) {
    return ['allows everything'];
  }
  return grants.length === 0 ? ['no permissions'] : grants.map(describeGrant);
}

/** @param roles has at least the roles of the user */
export function grantsOfUser(user: User, roles: readonly Role[]): readonly Grant[] {
  return roles.filter(({ name }) => user.roles.includes(name)).flatMap(({ grants }) => grants);
}

export type GrantRange = Pick<Grant, 'key' | 'rangeEnd'>;

export const isSameRange = (one: GrantRange, other: GrantRange): boolean =>
  Buffer.compare(one.key, other.key) === 0 && Buffer.compare(one.rangeEnd, other.rangeEnd) === 0;
