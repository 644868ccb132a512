/** Reads users and roles. Each request is an entry in the Raft log, so nothing is read twice, and lists are bounded. */

import { safeText } from '../../base/text/safe-text.js';
import type { AuthApi, Login } from '../../etcd/client/api.js';
import { EtcdError, type Grant } from '../../etcd/client/errors.js';
import { toGrant } from '../../etcd/client/granted-keys.js';
import { type Role, rootName, type User } from './rights.js';

export interface AuthState {
  readonly isEnabled: boolean;
  readonly login: Login | undefined;
}

/** The most users, and the most roles, that are read without a request for more. */
export const accountsMax = 200;

const inFlightMax = 8;

/** Its promises reject with an EtcdError. */
export class AccountReader {
  readonly #auth: AuthApi;
  readonly #options: { readonly signal: AbortSignal | undefined };
  readonly #users = new Map<string, Promise<User | undefined>>();
  readonly #roles = new Map<string, Promise<Role | undefined>>();

  constructor(auth: AuthApi, signal: AbortSignal | undefined) {
    this.#auth = auth;
    this.#options = { signal };
  }

  async readState(): Promise<AuthState> {
    const [isOff, login] = await Promise.all([this.#auth.isOff(this.#options), this.#auth.findLogin()]);
    return { isEnabled: !isOff, login };
  }

  async listUsers(): Promise<readonly string[]> {
    return (await this.#auth.userList(this.#options)).users;
  }

  async listRoles(): Promise<readonly string[]> {
    return (await this.#auth.roleList(this.#options)).roles;
  }

  findUser(name: string): Promise<User | undefined> {
    return readOnce(this.#users, name, async () => {
      const { roles } = await this.#auth.userGet(name, this.#options);
      return { name, roles };
    });
  }

  findRole(name: string): Promise<Role | undefined> {
    return readOnce(this.#roles, name, async () => {
      const { perm } = await this.#auth.roleGet(name, this.#options);
      // etcd 3.6 makes up a permission for the role root, which needs none.
      return { name, grants: name === rootName ? [] : perm.map(toGrant) };
    });
  }

  readUsers(names: readonly string[]): Promise<readonly User[]> {
    return readEach(names, (name) => this.findUser(name));
  }

  readRoles(names: readonly string[]): Promise<readonly Role[]> {
    return readEach(names, (name) => this.findRole(name));
  }

  async readGrants(roles: readonly string[]): Promise<readonly Grant[]> {
    return (await this.readRoles(roles)).flatMap(({ grants }) => grants);
  }

  /** Names the users of a role. `text` is a sentence. */
  async findHolders(role: string): Promise<{ readonly names: readonly string[]; readonly text: string }> {
    const all = await this.listUsers();
    const users = await this.readUsers(all.slice(0, accountsMax));
    const names = users.filter(({ roles }) => roles.includes(role)).map(({ name }) => name);
    const among = all.length > accountsMax ? `, among the first ${accountsMax} of ${all.length} users` : '';
    return { names, text: `Users with this role${among}: ${safeText(names.join(', ')) || 'none'}.` };
  }
}

function readOnce<Account>(
  known: Map<string, Promise<Account | undefined>>,
  name: string,
  read: () => Promise<Account>,
): Promise<Account | undefined> {
  const reading =
    known.get(name) ??
    read().catch((error: unknown) =>
      error instanceof EtcdError && error.detail.endsWith(' name not found')
        ? undefined
        : Promise.reject(error),
    );
  known.set(name, reading);
  return reading;
}

async function readEach<Account>(
  names: readonly string[],
  find: (name: string) => Promise<Account | undefined>,
): Promise<readonly Account[]> {
  const found: (Account | undefined)[] = [];
  for (let from = 0; from < names.length; from += inFlightMax) {
    found.push(...(await Promise.all(names.slice(from, from + inFlightMax).map(find))));
  }
  return found.filter((account) => account !== undefined);
}
