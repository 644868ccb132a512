import { arrayOf, oneOf, type Shape } from './shape.js';

const complete = ['complete', 'boolean', 'false if `--limit` left out entries'] as const;
const ifRead = 'not `lease keep-alive`';

export const accessShapes: readonly Shape[] = [
  {
    title: 'Lease',
    about:
      '`lease timetolive` prints one lease. `lease keep-alive` without `--once` prints a line for each renewal.',
    fields: [
      ['lease', 'id', 'lease id'],
      ['ttlSeconds', 'number', 'the TTL that a renewal restores'],
      ['remainingSeconds', 'number', 'the time left', ifRead],
      [
        'keyCount',
        'number',
        'number of keys attached to the lease',
        `${ifRead}, and the user may read all of them`,
      ],
      ['keys', 'object[]', 'the first attached key, or all attached keys with `--keys`', ifRead],
      ['keys[].key', 'bytes', 'the key'],
    ],
  },
  {
    title: 'lease list',
    about: 'The leases, in the order of their ids.',
    fields: [
      ['leases', arrayOf('Lease'), 'the leases'],
      ['total', 'number', 'number of all leases'],
      complete,
    ],
  },
  {
    title: 'User',
    about: "`user get` prints one user. The user's permissions apply while authentication is on.",
    fields: [
      ['name', 'string', 'user name'],
      ['roles', 'string[]', "the user's roles"],
      ['isAdmin', 'boolean', 'whether the user has the role `root`'],
      ['read', arrayOf('Key range'), "the keys that the user's roles allow reading"],
      ['write', arrayOf('Key range'), "the keys that the user's roles allow writing"],
    ],
  },
  {
    title: 'user list',
    about: 'The users, by name.',
    fields: [['users', arrayOf('User'), 'the users'], complete],
  },
  {
    title: 'Role',
    about: '`role get` prints one role.',
    fields: [
      ['name', 'string', 'role name'],
      ['permissions', 'object[]', "the role's permissions; empty for `root`, which needs none"],
      ['permissions[].type', oneOf('read', 'write', 'readwrite'), 'what is allowed'],
      ['permissions[].keys', { shape: 'Key range' }, 'the keys that the permission covers'],
    ],
  },
  {
    title: 'role list',
    about: 'The roles, by name.',
    fields: [['roles', arrayOf('Role'), 'the roles'], complete],
  },
  {
    title: 'Key range',
    about: 'The keys of a permission.',
    fields: [
      ['from', 'bytes', 'the first key; empty for the start of all keys'],
      [
        'to',
        'bytes',
        'the exclusive end; for a single key, that key and a zero byte',
        'the range has an end',
      ],
      ['isPrefix', 'boolean', 'whether these are exactly the keys that begin with `from`'],
    ],
  },
  {
    title: 'auth status',
    about: 'The state of authentication.',
    fields: [['enabled', 'boolean', 'whether etcd asks for a login']],
  },
];

/** The `action` of their plans, and of their lines in the audit log. */
export const accessActions: readonly string[] = [
  ...['grant-lease', 'renew-lease', 'revoke-lease', 'revoke-leases', 'enable-auth', 'disable-auth'],
  ...['add-user', 'delete-user', 'change-password', 'grant-role', 'revoke-role'],
  ...['add-role', 'delete-role', 'grant-permission', 'revoke-permission'],
];

/** True for a field, as `title: path`, that only `lease`, `user`, `role` and `auth` print. */
export const isAccessField = (field: string): boolean =>
  accessShapes.some(({ title }) => field.startsWith(`${title}: `)) ||
  /^(?:Result: steps\[\]\.lease|Audit log: (?:lease|ttl_seconds|etcd_user|role|permission))$/u.test(field);
