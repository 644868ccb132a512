import { grantsOfUser, namePermission, type Role, rootName, type User } from '../../actions/access/rights.js';
import { endOfKeys, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { joinGrants, type KeySpan, spanOf } from '../../etcd/client/granted-keys.js';

function spanJson({ from, to }: KeySpan) {
  return {
    ...bytesField('from', toBytes(from)),
    ...(to === endOfKeys ? {} : bytesField('to', toBytes(to))),
    isPrefix: to === prefixEnd(from),
  };
}

export function roleJson({ name, grants }: Role): Json {
  return {
    name,
    permissions: grants.map((grant) => ({ type: namePermission(grant), keys: spanJson(spanOf(grant)) })),
  };
}

/** @param roles has at least the roles of the user */
export function userJson(user: User, roles: readonly Role[]): Json {
  const grants = grantsOfUser(user, roles);
  const isAdmin = user.roles.includes(rootName);
  const list = (right: 'mayRead' | 'mayWrite') =>
    (isAdmin ? [{ from: '', to: endOfKeys }] : joinGrants(grants, right)).map(spanJson);
  return { name: user.name, roles: user.roles, isAdmin, read: list('mayRead'), write: list('mayWrite') };
}
