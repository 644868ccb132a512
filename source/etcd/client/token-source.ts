import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { type CallFailure, isLoginWanted } from './call-failure.js';
import type { ClientEnvironment } from './environment.js';
import { isQuorumRefusal } from './errors.js';
import type { ReadyEndpoint } from './link.js';
import { unlessAborted } from './unless-aborted.js';

type LogIn = (at: ReadyEndpoint) => Promise<string | undefined>;

/**
 * First and longest pause after a refused login. Each login costs the server a bcrypt hash, which is slow on
 * purpose.
 */
const refusalLastsMs = 5_000;
const refusalLastsMsMax = 30_000;
/** How long a member may be silent about the token of another member, before it is also asked without that token. */
const hedgeAfterMs = 500;

/**
 * The login failed, so the call itself was never sent. It may go to another member even if it is not
 * idempotent.
 */
export class LoginFailed extends ExpectedError {
  readonly failure: CallFailure;

  constructor(failure: CallFailure) {
    super(failure.error.message);
    this.failure =
      failure.remedy === 'elsewhere-if-idempotent' ? { ...failure, remedy: 'elsewhere' } : failure;
  }
}

/** The login that all calls share. It is made at the first call, and again when etcd refuses the token. */
export class TokenSource {
  readonly #logIn: LogIn;
  readonly #environment: ClientEnvironment;
  /** The logins of connections that did not accept the shared token, and so may lead to another cluster. */
  readonly #separate = new WeakMap<ReadyEndpoint['client'], TokenSource>();
  /** Whether a connection is younger than the loss of the shared login's connection. */
  readonly #isLater = new WeakMap<ReadyEndpoint['client'], boolean>();
  readonly #isLost: (at: ReadyEndpoint) => boolean;
  #login: { readonly token: string | undefined; readonly at: ReadyEndpoint } | undefined;
  #pending: Promise<string | undefined> | undefined;
  #refusal: { readonly error: unknown; readonly untilMs: number; readonly lastsMs: number } | undefined;

  /** @param logIn - returns undefined when the cluster requires no login; throws LoginFailed */
  constructor(
    logIn: LogIn,
    environment: ClientEnvironment,
    isLost: (at: ReadyEndpoint) => boolean = () => false,
  ) {
    this.#isLost = isLost;
    this.#logIn = logIn;
    this.#environment = environment;
  }

  /** The current token. undefined before the first login, and when none is required. */
  findToken(at: ReadyEndpoint): string | undefined {
    if (!this.#isLater.has(at.client)) {
      this.#isLater.set(at.client, this.#login?.token !== undefined && this.#isLost(this.#login.at));
    }
    return this.#separate.get(at.client)?.findToken(at) ?? this.#login?.token;
  }

  /**
   * Returns the token to send. The first caller logs in, at the endpoint of its call. A later connection may lead to a
   * restored member, which never responds to the old token, so it tries a login of its own.
   */
  getToken(at: ReadyEndpoint): Promise<string | undefined> {
    const token = this.findToken(at);
    if (this.#login === undefined) {
      return this.#startLogin(at);
    }
    if (
      this.#isLater.get(at.client) !== true ||
      (at.client === this.#login.at.client && !this.#separate.has(at.client))
    ) {
      return Promise.resolve(token);
    }
    // Without a quorum, only the old token can work.
    return this.#separateFor(at)
      .getToken(at)
      .catch((error: unknown) =>
        error instanceof LoginFailed && error.failure.error.kind !== 'unauthenticated'
          ? token
          : Promise.reject(error),
      );
  }

  #separateFor({ client }: ReadyEndpoint): TokenSource {
    const separate = this.#separate.get(client) ?? new TokenSource(this.#logIn, this.#environment);
    this.#separate.set(client, separate);
    return separate;
  }

  /**
   * Returns a token other than the refused one. Callers that are refused at the same time share one login.
   */
  renewToken(refused: string | undefined, at: ReadyEndpoint): Promise<string | undefined> {
    const separate = this.#separate.get(at.client);
    if (separate !== undefined && (separate.#login !== undefined || this.#isLater.get(at.client) === true)) {
      return separate.renewToken(refused, at);
    }
    const haveAnother = this.#login !== undefined && this.#login.token !== refused;
    return haveAnother ? this.getToken(at) : this.#startLogin(at);
  }

  /**
   * Sends a read to a member that may run in another cluster. etcd checks a simple token only after it has applied the
   * Raft index in that token, so such a member either refuses the shared token or stays silent. If it asks for a
   * login, it gets a separate one, because its token would stall the other members in turn.
   * @throws the error of the request with `token`
   */
  async sendProbe<Response>(
    at: ReadyEndpoint,
    token: string | undefined,
    signal: AbortSignal,
    send: (token: string | undefined, signal: AbortSignal) => Promise<Response>,
  ): Promise<Response> {
    if (token === undefined || token !== this.#login?.token || at.client === this.#login.at.client) {
      return send(token, signal);
    }
    const ending = new AbortController();
    const ended = AbortSignal.any([signal, ending.signal]);
    const retryWithLogin = async (error: unknown): Promise<Response> => {
      if (!isLoginWanted(error, at.endpoint)) {
        throw error;
      }
      return send(
        await unlessAborted(this.#separateFor(at).getToken(at), ended).catch(() => Promise.reject(error)),
        ended,
      );
    };
    const { promise, resolve, reject } = Promise.withResolvers<Response>();
    send(token, ended).catch(retryWithLogin).then(resolve, reject);
    const stopTimer = this.#environment.after(hedgeAfterMs, () => {
      send(undefined, ended)
        .catch(retryWithLogin)
        .then(resolve, () => undefined);
    });
    try {
      return await promise;
    } finally {
      stopTimer();
      ending.abort();
    }
  }

  #startLogin(at: ReadyEndpoint): Promise<string | undefined> {
    if (this.#refusal !== undefined && this.#environment.nowMs() < this.#refusal.untilMs) {
      return Promise.reject(this.#refusal.error);
    }
    this.#pending ??= this.#logInOnce(at);
    // The shared login may have gone to a learner, whose refusal says nothing about this member.
    return this.#pending.catch((error: unknown) =>
      error instanceof LoginFailed &&
      isQuorumRefusal(error.failure.error) &&
      error.failure.error.endpoint !== at.endpoint
        ? this.#startLogin(at)
        : Promise.reject(error),
    );
  }

  async #logInOnce(at: ReadyEndpoint): Promise<string | undefined> {
    try {
      const token = await this.#logIn(at);
      this.#login = { token, at };
      this.#refusal = undefined;
      return token;
    } catch (error) {
      if (error instanceof LoginFailed && error.failure.remedy === 'none') {
        const lastsMs = Math.min(2 * (this.#refusal?.lastsMs ?? refusalLastsMs / 2), refusalLastsMsMax);
        this.#refusal = { error, untilMs: this.#environment.nowMs() + lastsMs, lastsMs };
      }
      throw error;
    } finally {
      this.#pending = undefined;
    }
  }
}
