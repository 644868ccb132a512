/** Logins, users and roles, as the services use them. */

import {
  type AuthenticateRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  InternalAuthenticateRequest,
} from '../../proto/generated/etcdserverpb.js';
import type { AuthStore } from '../storage/auth/auth-store.js';
import { rootName } from '../storage/auth/directory.js';
import { AuthError } from '../storage/auth/errors.js';
import type { Passwords } from '../storage/auth/passwords.js';
import type { TokenScheme } from '../storage/auth/token-scheme.js';
import { anonymous, type Caller, type Credentials, type TokenProvider } from '../storage/auth/types.js';
import type { Acknowledgement, AuthKind, LoginResult, ProposalResults } from './apply/results.js';
import type { Proposals } from './proposals/proposals.js';

/** Settings for logins and passwords. */
export interface AuthSettings {
  readonly tokens: TokenScheme;
  /** Cost of bcrypt, from 4 to 31. */
  readonly bcryptCost: number;
  /** Identifies a caller without a token by the common name of its verified client certificate. */
  readonly trustCommonName: boolean;
}

export interface MemberAuthParts {
  readonly store: AuthStore;
  readonly tokens: TokenProvider;
  readonly passwords: Passwords;
  readonly trustCommonName: boolean;
  readonly proposals: Pick<Proposals, 'propose'>;
  readonly linearizableRead: () => Promise<void>;
}

/**
 * Metadata that etcd's JSON gateway sets. The certificate of such a call belongs to the gateway, not to the
 * user.
 */
const gatewayMetadata = 'grpcgateway-accept';
const bearer = 'Bearer ';

function readToken(credentials: Credentials): string | undefined {
  const token = credentials.metadata('token') ?? credentials.metadata('authorization');
  return token?.startsWith(bearer) === true ? token.slice(bearer.length) : token;
}

/** Identifies callers, and handles the requests of the auth service. */
export class MemberAuth {
  readonly #parts: MemberAuthParts;

  constructor(parts: MemberAuthParts) {
    this.#parts = parts;
  }

  /**
   * Identifies the caller of a request by its token, or else by the common name of its client certificate.
   * Without both the caller is anonymous.
   * @throws AuthError for a token that is unknown or no longer valid
   */
  callerOf(credentials: Credentials): Caller {
    const { store, tokens, trustCommonName } = this.#parts;
    if (!store.isEnabled) {
      return anonymous;
    }
    const token = readToken(credentials);
    if (token === undefined) {
      return trustCommonName ? this.#callerByCertificate(credentials) : anonymous;
    }
    const caller = tokens.find(token, store.revision);
    if (caller === undefined) {
      throw new AuthError('invalid-token');
    }
    return caller;
  }

  /** Returns the index of the log entry that must be applied before the caller's token is known; 0 for none. */
  loginIndexOf(credentials: Credentials): number {
    const { store, tokens } = this.#parts;
    const token = store.isEnabled ? readToken(credentials) : undefined;
    return token === undefined ? 0 : (tokens.loginIndexOf?.(token) ?? 0);
  }

  #callerByCertificate(credentials: Credentials): Caller {
    const username = credentials.commonName();
    if (username === undefined || credentials.metadata(gatewayMetadata) !== undefined) {
      return anonymous;
    }
    return { username, authRevision: this.#parts.store.revision };
  }

  /** Increases with every change of users, roles and permissions. */
  get revision(): number {
    return this.#parts.store.revision;
  }

  /** True while a certificate identifies a caller without a token. */
  get trustsCertificates(): boolean {
    return this.#parts.store.isEnabled && this.#parts.trustCommonName;
  }

  /** Returns the caller for the server's own requests, which have root's permissions. */
  root(): Caller {
    const { store } = this.#parts;
    return store.isEnabled ? { username: rootName, authRevision: store.revision } : anonymous;
  }

  /** @throws AuthError unless the caller has the role root */
  requireRoot(credentials: Credentials): void {
    this.#parts.store.requireRoot(this.callerOf(credentials));
  }

  /**
   * Identifies the caller of a request. The caller may be anonymous only while auth is disabled.
   * @throws AuthError
   */
  requireLogin(credentials: Credentials): Caller {
    const caller = this.callerOf(credentials);
    if (this.#parts.store.isEnabled && caller === anonymous) {
      throw new AuthError('user-empty');
    }
    return caller;
  }

  /**
   * Checks a read that does not go through the log. The read must follow in the same turn of the event loop.
   * @throws AuthError, also when users or permissions have changed since the login
   */
  checkRead(credentials: Credentials, check: (caller: Caller) => void): void {
    const caller = this.callerOf(credentials);
    check(caller);
    if (caller.authRevision !== 0 && caller.authRevision !== this.#parts.store.revision) {
      throw new AuthError('old-auth-revision');
    }
  }

  /** Proposes a request of the auth service whose log entry is the request itself. */
  request<K extends AuthKind>(
    kind: K,
    encoded: Uint8Array,
    credentials: Credentials,
  ): Promise<ProposalResults[K]> {
    return this.#parts.proposals.propose(kind, encoded, this.callerOf(credentials));
  }

  /**
   * Checks the password and logs the user in. The log entry does not hold the password, so the check comes
   * before it, and is retried when users have changed meanwhile.
   */
  async authenticate({ name, password }: AuthenticateRequest): Promise<LoginResult> {
    const { store, tokens, passwords, proposals, linearizableRead } = this.#parts;
    await linearizableRead();
    for (;;) {
      const { hash, authRevision } = store.passwordOf(name);
      if (!(await passwords.matches(password, hash))) {
        throw new AuthError('login-failed');
      }
      const login = InternalAuthenticateRequest.encode({ name, simpleToken: tokens.drawPrefix() });
      const result = await proposals.propose('authenticate', login);
      if (store.revision === authRevision) {
        return result;
      }
    }
  }

  /** Adds a user. The log receives the hash of the password. */
  async addUser(request: AuthUserAddRequest, credentials: Credentials): Promise<Acknowledgement> {
    const hashed = request.options?.noPassword
      ? { ...request, password: '', hashedPassword: '' }
      : await this.#withHash(request);
    return this.request('authUserAdd', AuthUserAddRequest.encode(hashed), credentials);
  }

  async changePassword(
    request: AuthUserChangePasswordRequest,
    credentials: Credentials,
  ): Promise<Acknowledgement> {
    const hashed = request.password === '' ? request : await this.#withHash(request);
    return this.request('authUserChangePassword', AuthUserChangePasswordRequest.encode(hashed), credentials);
  }

  async #withHash<T extends { readonly password: string }>(request: T): Promise<T> {
    const hashedPassword = await this.#parts.passwords.hash(request.password);
    return { ...request, password: '', hashedPassword };
  }
}
