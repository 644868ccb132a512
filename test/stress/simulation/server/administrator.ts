import type { Member } from '../../../../node-core/server/member.js';
import { AuthError } from '../../../../node-core/storage/auth/errors.js';
import type { Credentials } from '../../../../node-core/storage/auth/types.js';
import { Permission, Permission_Type, type Role } from '../../../../proto/generated/authpb.js';
import {
  AuthDisableRequest,
  AuthEnableRequest,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import type { AuthState } from '../history/auth-states.js';
import { type Keys, textOf } from '../history/revisions.js';
import type { Random } from '../host/random.js';
import { require } from '../violation.js';
import { type AccountsOptions, application, people, withCertificate } from './accounts.js';
import { requireExpected } from './expected-errors.js';

/** A change of users or roles. */
interface Change {
  readonly text: string;
  send(member: Member, credentials: Credentials): Promise<unknown>;
  /** Returns whether a state is as the change leaves it. */
  isDone(state: AuthState): boolean;
}

const roles = ['reader', 'writer'] as const;
const ranges: readonly [Keys, ...Keys[]] = [
  { start: 'k', end: 'l' },
  { start: 'k0', end: 'k3' },
  { start: 'k3', end: 'l' },
  { start: 'k1', end: 'k2' },
];
const { READ, WRITE, READWRITE } = Permission_Type;
const root = withCertificate('root');

/** Gives users and roles their permissions, and changes them while clients use them. */
export class Administrator {
  readonly #options: AccountsOptions;
  #passwords = 0;
  /** Number of changes that a member has confirmed. */
  changes = 0;

  constructor(options: AccountsOptions) {
    this.#options = options;
  }

  /** Creates the users, and enables authentication. */
  async enableAuth(member: Member): Promise<void> {
    const { credentials } = root;
    for (const name of ['root', 'application', 'outsider']) {
      const request = AuthUserAddRequest.create({ name, options: { noPassword: true } });
      await member.auth.addUser(request, credentials);
    }
    const changes = [
      grantRole('root', 'root'),
      addRole('application'),
      grantPermission('application', READWRITE, { start: 'a', end: 'z' }),
      grantRole('application', 'application'),
      ...people.map((name) => this.#addUser(name)),
      ...roles.map(addRole),
      grantPermission('reader', READ, { start: 'k', end: 'l' }),
      grantPermission('writer', WRITE, { start: 'k', end: 'l' }),
      ...people.flatMap((name) => roles.map((role) => grantRole(name, role))),
      enable,
    ];
    for (const change of changes) {
      await change.send(member, credentials);
    }
  }

  /** Changes something, sometimes as a user without the right to do so. */
  async changeUsers(): Promise<void> {
    const { random, states, findMember } = this.#options;
    const member = findMember();
    if (member === undefined) {
      return;
    }
    const { user, credentials } = random.chance(0.1) ? application : root;
    const { text, send, isDone } = this.#draw(random);
    const own = states.placeOf(member);
    const from = states.last;
    const seen = (start: number) => states.between(start, states.placeOf(member));
    try {
      await send(member, credentials);
      const isAllowed = user === 'root' || seen(from).some(({ isEnabled }) => !isEnabled);
      require(isAllowed, 'permissions', () => `${user} was allowed to "${text}"`);
      require(seen(from).some(isDone), 'no acknowledged write lost', () =>
        `"${text}" was confirmed, and not done`);
      this.changes += 1;
    } catch (error) {
      if (error instanceof AuthError && user === 'root') {
        const isRefused = ['permission-denied', 'old-auth-revision', 'invalid-token'].includes(error.failure);
        const isUnknown = error.failure === 'user-empty' && seen(own).every(({ isEnabled }) => isEnabled);
        require(!isRefused && !isUnknown, 'permissions', () => `root may not "${text}": ${error.failure}`);
      }
      requireExpected(error);
    }
  }

  #draw(random: Random): Change {
    const [name, role, keys] = [random.pick(people), random.pick(roles), random.pick(ranges)];
    const { last } = this.#options.states;
    if (this.#options.states.between(last, last).some(({ isEnabled }) => !isEnabled)) {
      return enable;
    }
    return random.pick([
      () => this.#addUser(name),
      () => this.#addUser(name),
      () => deleteUser(name),
      () => this.#changePassword(name),
      () => grantRole(name, role),
      () => grantRole(name, role),
      () => revokeRole(name, role),
      () => addRole(role),
      () => addRole(role),
      () => deleteRole(role),
      () => grantPermission(role, random.pick([READ, WRITE, READWRITE]), keys),
      () => grantPermission(role, random.pick([READ, WRITE, READWRITE]), keys),
      () => revokePermission(role, keys),
      () => (random.chance(0.3) ? disable : this.#changePassword(name)),
    ])();
  }

  #addUser(name: string): Change {
    const password = this.#newPassword();
    return {
      text: `add ${name}`,
      send: (member, credentials) =>
        member.auth.addUser(AuthUserAddRequest.create({ name, password }), credentials),
      isDone: (state) => this.#hasPassword(state, name, password),
    };
  }

  #changePassword(name: string): Change {
    const password = this.#newPassword();
    return {
      text: `change the password of ${name}`,
      send: (member, credentials) =>
        member.auth.changePassword(AuthUserChangePasswordRequest.create({ name, password }), credentials),
      isDone: (state) => this.#hasPassword(state, name, password),
    };
  }

  #newPassword(): string {
    this.#passwords += 1;
    return `password ${this.#passwords}`;
  }

  #hasPassword({ users }: AuthState, name: string, password: string): boolean {
    return this.#options.passwords.find(users.get(name)?.password) === password;
  }
}

const enable: Change = {
  text: 'enable authentication',
  send: ({ auth }, credentials) => auth.request('authEnable', AuthEnableRequest.encode({}), credentials),
  isDone: ({ isEnabled }) => isEnabled,
};

const disable: Change = {
  text: 'disable authentication',
  send: ({ auth }, credentials) => auth.request('authDisable', AuthDisableRequest.encode({}), credentials),
  isDone: ({ isEnabled }) => !isEnabled,
};

function deleteUser(name: string): Change {
  const request = AuthUserDeleteRequest.encode({ name });
  return {
    text: `delete ${name}`,
    send: ({ auth }, credentials) => auth.request('authUserDelete', request, credentials),
    isDone: ({ users }) => !users.has(name),
  };
}

function grantRole(user: string, role: string): Change {
  const request = AuthUserGrantRoleRequest.encode({ user, role });
  return {
    text: `grant ${role} to ${user}`,
    send: ({ auth }, credentials) => auth.request('authUserGrantRole', request, credentials),
    isDone: ({ users }) => users.get(user)?.roles.includes(role) === true,
  };
}

function revokeRole(name: string, role: string): Change {
  const request = AuthUserRevokeRoleRequest.encode({ name, role });
  return {
    text: `revoke ${role} from ${name}`,
    send: ({ auth }, credentials) => auth.request('authUserRevokeRole', request, credentials),
    isDone: ({ users }) => users.get(name)?.roles.includes(role) === false,
  };
}

function addRole(name: string): Change {
  const request = AuthRoleAddRequest.encode({ name });
  return {
    text: `add the role ${name}`,
    send: ({ auth }, credentials) => auth.request('authRoleAdd', request, credentials),
    isDone: ({ roles: present }) => present.has(name),
  };
}

function deleteRole(role: string): Change {
  const request = AuthRoleDeleteRequest.encode({ role });
  return {
    text: `delete the role ${role}`,
    send: ({ auth }, credentials) => auth.request('authRoleDelete', request, credentials),
    isDone: ({ roles: present, users }) =>
      !present.has(role) && [...users.values()].every((user) => !user.roles.includes(role)),
  };
}

function grantPermission(name: string, permType: Permission_Type, keys: Keys): Change {
  const perm = Permission.create({ permType, key: Buffer.from(keys.start), rangeEnd: Buffer.from(keys.end) });
  const request = AuthRoleGrantPermissionRequest.encode({ name, perm });
  return {
    text: `grant ${name} permission ${permType} to [${keys.start}, ${keys.end})`,
    send: ({ auth }, credentials) => auth.request('authRoleGrantPermission', request, credentials),
    isDone: ({ roles: present }) => findPermission(present.get(name), keys).includes(permType),
  };
}

function revokePermission(role: string, keys: Keys): Change {
  const request = AuthRoleRevokePermissionRequest.encode({
    role,
    key: Buffer.from(keys.start),
    rangeEnd: Buffer.from(keys.end),
  });
  return {
    text: `revoke the permission of ${role} to [${keys.start}, ${keys.end})`,
    send: ({ auth }, credentials) => auth.request('authRoleRevokePermission', request, credentials),
    isDone: ({ roles: present }) => findPermission(present.get(role), keys).length === 0,
  };
}

function findPermission(role: Role | undefined, { start, end }: Keys): readonly Permission_Type[] {
  return (role?.keyPermission ?? [])
    .filter(({ key, rangeEnd }) => textOf(key) === start && textOf(rangeEnd) === end)
    .map(({ permType }) => permType);
}
