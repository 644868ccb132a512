import type { Member } from '../../../../node-core/server/member.js';
import { AuthError, type AuthFailure } from '../../../../node-core/storage/auth/errors.js';
import type { Credentials } from '../../../../node-core/storage/auth/types.js';
import { AuthenticateRequest } from '../../../../proto/generated/etcdserverpb.js';
import { type AuthState, type AuthStates, decide } from '../history/auth-states.js';
import { textOf } from '../history/revisions.js';
import type { Agenda } from '../host/agenda.js';
import type { Random } from '../host/random.js';
import { require } from '../violation.js';
import { requireExpected } from './expected-errors.js';
import type { Passwords } from './passwords.js';
import type { Request } from './requests.js';

/** The facts about a token that decide whether a member must accept it. */
interface Token {
  /** The auth revision in a JSON Web Token. Other tokens have none. */
  readonly authRevision: number | undefined;
  /** The log entry of the login. */
  readonly index: number;
  /** The newest auth state before the login, and the one of the member that responded. */
  readonly before: number;
  readonly after: number;
  readonly hash: string | undefined;
}

/** A user as a client of the cluster. */
export interface Account {
  readonly user: string;
  readonly credentials: Credentials;
  /** Undefined for a user with a certificate. */
  readonly token?: Token;
}

export const withCertificate = (user: string): Account => ({
  user,
  credentials: { metadata: () => undefined, commonName: () => user },
});

/** The user that may always read and write all keys of the clients. */
export const application = withCertificate('application');
/** A user without any permission. */
const outsider = withCertificate('outsider');
/** Users with passwords, whose permissions change. */
export const people = ['alice', 'bob'] as const;

export interface AccountsOptions {
  readonly agenda: Agenda;
  readonly random: Random;
  readonly states: AuthStates;
  readonly passwords: Passwords;
  readonly findMember: () => Member | undefined;
}

/** The users of the clients. They log in at any member, use their tokens at all of them, and judge what they may do. */
export class Accounts {
  readonly #options: AccountsOptions;
  readonly #loggedIn = new Map<string, Account>();
  isActive = true;
  /** Number of successful logins. */
  logins = 0;

  constructor(options: AccountsOptions) {
    this.#options = options;
  }

  start(): void {
    for (const user of people) {
      this.#planLogin(user);
    }
  }

  /** Returns the user that makes the next request. */
  draw(): Account {
    const { random } = this.#options;
    const account = random.pick([application, application, ...this.#loggedIn.values()]);
    return random.chance(0.05) ? outsider : account;
  }

  /**
   * Call it right before a request is sent.
   * @returns a function that takes the response, or why the user got none
   */
  expectAnswer(
    name: string,
    member: Member,
    account: Account,
    request: Request,
  ): (failure: AuthFailure | undefined) => void {
    const { states } = this.#options;
    const { user } = account;
    const own = states.placeOf(member);
    const from = request.isSerializable ? own : states.last;
    const isHeld = isHeldBy(member, account, states);
    // A write is checked again when it is applied, for the user that the member has found now.
    const sender = states.between(own, own).flatMap((state) => this.#identify(account, state, isHeld));
    return (failure) => {
      const possible = states
        .between(from, states.placeOf(member))
        .flatMap((state) =>
          (request.isRead ? this.#identify(account, state, isHeld) : sender).map((identity) =>
            identity === 'invalid-token' ? identity : decide(state, user, identity, request.needs),
          ),
        );
      const isEarly = failure === 'invalid-token' && sender.includes(failure);
      require(isEarly || possible.includes(failure), 'permissions', () => {
        const expected = [...new Set(possible)].map((each) => each ?? 'an answer');
        return `${name} gave ${user} ${failure ?? 'an answer'} for "${request.text}", and not ${expected.join(' or ')}`;
      });
      if (failure !== undefined && failure !== 'permission-denied' && this.#options.random.chance(0.5)) {
        this.#loggedIn.delete(user);
      }
    };
  }

  /** Returns the auth revisions at which a member with this state may identify the user. 0 means not at all. */
  #identify({ user, token }: Account, state: AuthState, isHeld: boolean): (number | 'invalid-token')[] {
    if (!state.isEnabled) {
      return [0];
    }
    if (token === undefined || token.authRevision !== undefined) {
      return [token?.authRevision ?? state.revision];
    }
    // A new password ends the tokens of the user, and the end of authentication those of all users.
    const hasEnded = ({ isEnabled, users }: AuthState) =>
      !isEnabled || hashOf(users.get(user)) !== token.hash;
    const { states } = this.#options;
    const place = 2 * state.revision + 1;
    const mustHold = isHeld && !states.between(token.before, place).some(hasEnded);
    const mayHold = !states.between(token.after, place).some(hasEnded);
    return [...(mayHold ? [state.revision] : []), ...(mustHold ? [] : ['invalid-token' as const])];
  }

  #planLogin(user: string): void {
    const { agenda, random } = this.#options;
    agenda.after(random.between(100, 3_000), () => {
      if (this.isActive) {
        this.#planLogin(user);
        if (!this.#loggedIn.has(user) || random.chance(0.2)) {
          this.#logIn(user).catch((error: unknown) => agenda.fail(error));
        }
      }
    });
  }

  async #logIn(user: string): Promise<void> {
    const { random, states, passwords, findMember } = this.#options;
    const member = findMember();
    if (member === undefined) {
      return;
    }
    const before = states.last;
    const known = states
      .between(before, before)
      .map(({ users }) => passwords.find(users.get(user)?.password));
    const password = random.chance(0.1) ? 'wrong' : (known[0] ?? 'none');
    const judge = (failure: AuthFailure | undefined) => {
      const possible = states
        .between(before, states.placeOf(member))
        .map(({ isEnabled, users }): AuthFailure | undefined => {
          const isRight = passwords.find(users.get(user)?.password) === password;
          return isEnabled ? (isRight ? undefined : 'login-failed') : 'auth-not-enabled';
        });
      require(possible.includes(failure), 'permissions', () => {
        return `${user} got ${failure ?? 'a token'} for a login with the password ${password}, and not ${possible}`;
      });
    };
    try {
      const { token } = await member.auth.authenticate(AuthenticateRequest.create({ name: user, password }));
      judge(undefined);
      const after = states.placeOf(member);
      const [state] = states.between(after, after);
      this.#loggedIn.set(user, {
        user,
        credentials: {
          metadata: (name) => (name === 'token' ? token : undefined),
          commonName: () => undefined,
        },
        token: { ...readToken(token), before, after, hash: hashOf(state?.users.get(user)) },
      });
      this.logins += 1;
    } catch (error) {
      if (error instanceof AuthError) {
        judge(error.failure);
      }
      requireExpected(error);
    }
  }
}

/** Returns whether a member has applied the login since it began to serve. Others may have lost the token. */
function isHeldBy(member: Member, { token }: Account, states: AuthStates): boolean {
  const index = token?.index ?? 0;
  return index > states.servingSince(member) && index <= member.appliedIndex();
}

const hashOf = (user: { readonly password: Uint8Array } | undefined): string | undefined =>
  user && textOf(user.password);

/** Simple tokens end with the index before their log entry. The second part of a JSON Web Token has the auth revision. */
function readToken(token: string): Pick<Token, 'authRevision' | 'index'> {
  const [, second = '', signature] = token.split('.');
  return signature === undefined
    ? { authRevision: undefined, index: Number(second) + 1 }
    : { authRevision: JSON.parse(Buffer.from(second, 'base64url').toString()).revision, index: 0 };
}
