/** Endpoint choice, login, timeout and retries of one call. */

import { listCertificates } from '../../../node-core/shared/trust/parse-certificates.js';
import { AuthService } from '../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../proto/wire.js';
import { debugLog } from '../../base/debug/debug-log.js';
import { findCommonName } from '../../host/credentials/certificates.js';
import type { UserCredentials } from '../connect/options.js';
import { refusalCodes } from '../metrics/reading.js';
import type { CallOptions, Endpoint, Login, OwnRefusals } from './api.js';
import { type Attempt, attemptUnaryCall, callMetadata } from './attempt.js';
import {
  blameEmptyFile,
  type CallFailure,
  classifyCallFailure,
  describeUncertainty,
  internalError,
  isServiceError,
} from './call-failure.js';
import { type CallPolicy, quorumReadPolicy } from './call-policy.js';
import { type Capabilities, describeLackOfRaft } from './capabilities.js';
import { ClusterCheck } from './cluster-check.js';
import type { Continuity } from './continuity/continuity.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError, isQuorumRefusal, type Limits, UnknownOutcomeError } from './errors.js';
import { describeGrants } from './granted-keys.js';
import { grantsPolicy, isLimited, readGrants } from './grants.js';
import type { Identities } from './identities.js';
import { isLost, type ReadyEndpoint } from './link.js';
import type { LoginGate } from './login-gate.js';
import type { Pool } from './pool.js';
import { sanitizeText } from './sanitize-text.js';
import { LoginFailed, TokenSource } from './token-source.js';
import { unlessAborted } from './unless-aborted.js';

export interface CallerParts {
  readonly pool: Pool;
  readonly gate: LoginGate;
  readonly identities: Identities;
  readonly continuity: Continuity;
  /** Undefined if the server does not respond in time. */
  probeCapabilities(at: ReadyEndpoint): Promise<Capabilities | undefined>;
  readonly user: UserCredentials | undefined;
  /** The client certificate as PEM. Without a login, etcd takes its common name for the user. */
  readonly certificate?: Buffer | undefined;
  readonly commandTimeoutMs: number;
  readonly environment: ClientEnvironment;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
}

interface CallState {
  readonly policy: CallPolicy;
  readonly options: CallOptions;
  readonly timeoutMs: number;
  /** Wall time. */
  readonly deadlineMs: number;
  /** Aborted by the caller, when the client is closed, or at the deadline. */
  readonly signal: AbortSignal;
  readonly tried: Set<Endpoint>;
  /** Set for a change that may go to any member. */
  readonly guardChange: ((at: ReadyEndpoint) => Promise<EtcdError | undefined>) | undefined;
  renewed: boolean;
  /** Set while an attempt is made without a token, because the member can serve no login. */
  loginFailure?: CallFailure | undefined;
  /** Wall time since when every attempt reached a member without a leader, or a learner. */
  leaderlessSinceMs: number | undefined;
  /** Number of times that the connection broke during the call. */
  breaks: number;
  pauseMs: number;
}

type Send<Response> = (attempt: Attempt) => Promise<Response>;
interface FailedAttempt {
  readonly failure: CallFailure;
  readonly token: string | undefined;
}

const firstPauseMs = 50;
const longestPauseMs = 500;
/**
 * The server gets a later deadline than the client. If it gave up first, that would look like a cancellation.
 */
const serverSlackMs = 500;
/**
 * Limits for retrying a call whose connection broke. A stale connection breaks at once. A connection that
 * breaks later, or repeatedly, may mean that the request crashes members, so it is not sent to the next
 * member.
 */
const retryWithinMs = 1_000;
const retriesMax = 2;
/** Longest wait for a leader. An election takes a second or two. */
const electionMs = 2_500;
const loginPolicy = quorumReadPolicy('login');
const authOffText = 'etcdserver: authentication is not enabled';
/** How long the roles that explain a refusal are kept. Many refusals often come together. */
const grantsLastMs = 5_000;

/** Makes calls: picks an endpoint, logs in, and retries the call when that is safe. */
export class Caller {
  readonly tokens: TokenSource;
  readonly continuity: Continuity;
  /** Each refusal replaces the map. */
  refusals: OwnRefusals = new Map();
  readonly #parts: CallerParts;
  readonly #check: ClusterCheck;
  /** The grants of the user that were read last. */
  #grants: { readonly readAtMs: number; readonly reading: ReturnType<typeof readGrants> } | undefined;

  constructor(parts: CallerParts) {
    this.#parts = parts;
    this.continuity = parts.continuity;
    this.#check = new ClusterCheck(parts.pool, parts.identities);
    this.tokens = new TokenSource((at) => this.#logIn(at), parts.environment, isLost);
  }

  /** Aborted when the client is closed. */
  get closed(): AbortSignal {
    return this.#parts.closed;
  }

  callUnary<Request, Response>(
    definition: MethodDefinition<Request, Response>,
    request: Partial<Request>,
    policy: CallPolicy,
    options: CallOptions = {},
  ): Promise<Response> {
    return this.call(policy, options, (attempt) => attemptUnaryCall(definition, request, attempt));
  }

  /** Waits until the server has said what it is, or rejects when `signal` aborts. */
  async readCapabilities(at: ReadyEndpoint & { readonly signal: AbortSignal }): Promise<Capabilities> {
    for (;;) {
      const found = await unlessAborted(this.#parts.probeCapabilities(at), at.signal);
      if (found !== undefined) {
        return found;
      }
    }
  }

  /** Sends a call until it succeeds, fails permanently, or times out. */
  async call<Response>(policy: CallPolicy, options: CallOptions, send: Send<Response>): Promise<Response> {
    try {
      if (options.endpoint !== undefined && this.#parts.gate.guards(options.endpoint)) {
        await this.#passGate(options.endpoint, options.signal ?? this.closed);
      }
      return await this.#callInTime(policy, options, send);
    } catch (error) {
      if (error instanceof EtcdError) {
        debugLog?.event('call-failed', { call: policy.verb, endpoint: error.endpoint, kind: error.kind });
      }
      const isPlain = policy === grantsPolicy || options.unexplained === true;
      throw isPlain || !(error instanceof EtcdError) ? error : await this.explainRefusal(error);
    }
  }

  /**
   * Adds to a `permission-denied` error who the user is, and what it may do. Returns every other error unchanged.
   * @param maxAgeMs - roles of this age are read again
   */
  async explainRefusal(error: EtcdError, maxAgeMs?: number): Promise<EtcdError> {
    if (error.kind !== 'permission-denied') {
      return error;
    }
    const limits = await this.#readRoles(maxAgeMs);
    const login = this.findLogin();
    const origin =
      login?.by === 'certificate' &&
      `The user was ${sanitizeText(login.name)}, the common name of the client certificate.`;
    const isLoggedIn = login?.by === 'password' || limits !== undefined;
    const advice =
      !isLoggedIn && error.detail.endsWith('permission denied') && 'To log in, give --user NAME.';
    const message = [error.message, advice, origin, limits?.inWords].filter(Boolean).join(' ');
    return new EtcdError(error.kind, message, error.detail, error.endpoint, limits?.grants);
  }

  /**
   * Reads what the user's roles allow now, because plans refuse by it. undefined when nothing limits the user, or the
   * server does not say.
   */
  async readLimits(): Promise<Limits | undefined> {
    if (this.#parts.user === undefined) {
      return undefined;
    }
    return (await isLimited((...parameters) => this.callUnary(...parameters)))
      ? this.#readRoles(0)
      : undefined;
  }

  /** Tries a login. etcd refuses it before it looks at the name if authentication is off. */
  isAuthOff(options?: CallOptions): Promise<boolean> {
    return this.callUnary(AuthService.authenticate, this.#parts.user ?? {}, loginPolicy, options).then(
      () => false,
      (error: unknown) =>
        error instanceof EtcdError && error.kind !== 'unimplemented'
          ? error.detail === authOffText
          : Promise.reject(error),
    );
  }

  findLogin(): Login | undefined {
    const { user, certificate } = this.#parts;
    if (user !== undefined) {
      return { name: user.name, by: 'password' };
    }
    const name = certificate && findCommonName(listCertificates(certificate)[0]);
    return name === undefined ? undefined : { name, by: 'certificate' };
  }

  async #readRoles(maxAgeMs = grantsLastMs): Promise<Limits | undefined> {
    const { environment } = this.#parts;
    const user = this.findLogin();
    if (user === undefined) {
      return undefined;
    }
    const nowMs = environment.nowMs();
    if (this.#grants === undefined || nowMs - this.#grants.readAtMs >= maxAgeMs) {
      const reading = readGrants((...parameters) => this.callUnary(...parameters), user.name);
      this.#grants = { readAtMs: nowMs, reading };
    }
    const grants = await this.#grants.reading;
    return grants && { grants, inWords: describeGrants(user.name, grants) };
  }

  /** The link asks the gate too. Asking before the call's timeout begins keeps a slow decision from looking like a silent member. */
  async #passGate(endpoint: Endpoint, signal: AbortSignal): Promise<void> {
    const refusal = await unlessAborted(this.#parts.gate.findRefusal(endpoint), signal).catch(
      () => undefined,
    );
    if (refusal !== undefined) {
      throw refusal;
    }
  }

  async #callInTime<Response>(
    policy: CallPolicy,
    options: CallOptions,
    send: Send<Response>,
  ): Promise<Response> {
    const { environment, commandTimeoutMs, closed } = this.#parts;
    const timeoutMs = options.timeoutMs ?? commandTimeoutMs;
    const ending = new AbortController();
    const end = () => ending.abort();
    const stopTimer = environment.after(timeoutMs, end);
    const sources = [closed, ...(options.signal === undefined ? [] : [options.signal])];
    for (const source of sources) {
      source.addEventListener('abort', end);
    }
    if (sources.some((source) => source.aborted)) {
      end();
    }
    try {
      return await this.#sendWithRetries(send, {
        policy,
        options,
        timeoutMs,
        deadlineMs: environment.nowMs() + timeoutMs,
        signal: ending.signal,
        tried: new Set(),
        guardChange:
          policy.isIdempotent || options.endpoint !== undefined
            ? undefined
            : this.continuity.createChangeGuard(policy.verb, options),
        renewed: false,
        leaderlessSinceMs: undefined,
        breaks: 0,
        pauseMs: firstPauseMs,
      });
    } finally {
      stopTimer();
      for (const source of sources) {
        source.removeEventListener('abort', end);
      }
    }
  }

  async #sendWithRetries<Response>(send: Send<Response>, state: CallState): Promise<Response> {
    let lastError: EtcdError | undefined;
    for (let attempt = 1; ; attempt += 1) {
      const at = await this.#pick(state, lastError);
      const sentMs = this.#parts.environment.nowMs();
      const outcome = await this.#attempt(at, send, state);
      if ('response' in outcome) {
        return outcome.response;
      }
      lastError = outcome.failure.error;
      if (!(await this.#mayRetry(at, sentMs, outcome, state))) {
        throw lastError;
      }
      debugLog?.event('retry', {
        call: state.policy.verb,
        attempt,
        endpoint: at.endpoint,
        kind: lastError.kind,
      });
    }
  }

  /**
   * A silent member costs one timeout, and not one for each probe. Its link keeps connecting, so the member is used as
   * soon as it responds.
   */
  async #pick(state: CallState, lastError: EtcdError | undefined): Promise<ReadyEndpoint> {
    const [{ pool }, { endpoint }] = [this.#parts, state.options];
    if (endpoint !== undefined && pool.isOverdue(endpoint, state.timeoutMs)) {
      throw this.#abortError(state, undefined, lastError);
    }
    try {
      return await pool.pick({ endpoint, avoid: state.tried, signal: state.signal });
    } catch (error) {
      if (!state.signal.aborted) {
        throw error;
      }
      const failure = this.#abortError(state, undefined, lastError);
      if (endpoint !== undefined && lastError === undefined && failure.kind !== 'cancelled') {
        pool.noteVainWait(endpoint, state.timeoutMs);
      }
      throw failure;
    }
  }

  async #attempt<Response>(
    at: ReadyEndpoint,
    send: Send<Response>,
    state: CallState,
  ): Promise<FailedAttempt | { readonly response: Response }> {
    let token: string | undefined;
    let policy = loginPolicy;
    try {
      if (state.loginFailure === undefined) {
        token = await this.#obtainToken(at, state, (member) => this.tokens.getToken(member));
      }
      // A write that times out here was not sent.
      policy = { ...state.policy, isIdempotent: true };
      if (policy.needsNoRaft !== true) {
        await this.#requireRaft(at, state);
      }
      const doubt = state.guardChange && (await unlessAborted(state.guardChange(at), state.signal));
      if (doubt !== undefined) {
        return { failure: { error: doubt, remedy: 'elsewhere' }, token };
      }
      policy = state.policy;
      await this.#check.checkBeforeCall(at, state);
      const deadlineMs = state.deadlineMs + serverSlackMs;
      const sendWith = (sent: string | undefined, signal: AbortSignal) =>
        send({ ...at, metadata: callMetadata(state.policy, sent), deadlineMs, signal });
      const response = await (policy.mayWorkWithoutLogin === true
        ? this.tokens.sendProbe(at, token, state.signal, sendWith)
        : sendWith(token, state.signal));
      this.#check.checkResponse(at, response, state.options);
      return { response };
    } catch (error) {
      this.#countRefusal(error, at);
      const failure = this.#readFailure(error, at.endpoint, policy, state);
      const cause = failure.remedy === 'renew-token' ? state.loginFailure : undefined;
      state.loginFailure = undefined;
      return { failure: cause ?? failure, token };
    }
  }

  /** Other codes, such as `Unavailable`, may come from the transport, so that the member has not counted them. */
  #countRefusal(error: unknown, at: ReadyEndpoint): void {
    const code = isServiceError(error) ? refusalCodes.get(error.code) : undefined;
    const id = this.#parts.identities.findKnownIdentity(at.client)?.memberId;
    if (code !== undefined && id !== undefined) {
      const counts = this.refusals.get(id);
      this.refusals = new Map(this.refusals).set(id, { ...counts, [code]: (counts?.[code] ?? 0) + 1 });
    }
  }

  /**
   * A learner serves no login, but accepts the token of a voter. Without a quorum no member serves a login, so a call that
   * may work without a token gets none.
   */
  async #obtainToken(
    at: ReadyEndpoint,
    state: CallState,
    logIn: (member: ReadyEndpoint) => Promise<string | undefined>,
    refusing: ReadonlySet<Endpoint> = new Set(),
  ): Promise<string | undefined> {
    const [{ pool }, { signal }] = [this.#parts, state];
    try {
      return await unlessAborted(logIn(at), signal);
    } catch (error) {
      if (!(error instanceof LoginFailed && isQuorumRefusal(error.failure.error))) {
        throw error;
      }
      // This also connects to the other members that this host knows.
      pool.demote(at.endpoint);
      const avoid = new Set([...refusing, at.endpoint]);
      if (error.failure.error.kind === 'learner' && !refusing.has(at.endpoint) && pool.hasOtherReady(avoid)) {
        return this.#obtainToken(await pool.pick({ avoid, signal }), state, logIn, avoid);
      }
      if (state.policy.mayWorkWithoutLogin !== true) {
        throw error;
      }
      state.loginFailure = error.failure;
      return undefined;
    }
  }

  async #requireRaft(at: ReadyEndpoint, { policy, signal }: CallState): Promise<void> {
    const capabilities = await this.readCapabilities({ ...at, signal });
    if (!capabilities.hasRaft) {
      const message = `${policy.verb} at ${at.endpoint} ${describeLackOfRaft(capabilities)}.`;
      throw new EtcdError('unimplemented', message, 'no Raft', at.endpoint);
    }
  }

  /** @param policy the login's policy if the login failed, else the call's policy */
  #readFailure(error: unknown, endpoint: Endpoint, policy: CallPolicy, state: CallState): CallFailure {
    if (error instanceof LoginFailed) {
      return error.failure;
    }
    if (error instanceof EtcdError) {
      // A member of the chosen cluster may have the response.
      return { error, remedy: error.kind === 'other-cluster' ? 'elsewhere-if-idempotent' : 'none' };
    }
    if (state.signal.aborted) {
      return { error: this.#abortError({ ...state, policy }, endpoint, undefined), remedy: 'none' };
    }
    return isServiceError(error)
      ? classifyCallFailure(error, policy, endpoint)
      : { error: internalError(error, policy, endpoint), remedy: 'none' };
  }

  /** Prepares another attempt. Returns false when there may be none. */
  async #mayRetry(
    at: ReadyEndpoint,
    sentMs: number,
    failed: FailedAttempt,
    state: CallState,
  ): Promise<boolean> {
    switch (failed.failure.remedy) {
      case 'none':
        this.#leaveIfSilent(at, failed.failure, state.deadlineMs - sentMs >= state.timeoutMs / 2);
        return false;
      case 'renew-token':
        return this.#renewToken(at, failed.token, state);
      case 'elsewhere':
        return this.#mayWaitForVoter(failed.failure, state) && this.#goElsewhere(at, state);
      case 'elsewhere-if-idempotent':
        return this.#mayResend(failed.failure, sentMs, state) && this.#goElsewhere(at, state);
    }
  }

  /**
   * Limits the wait for a leader or a voting member, so that the real reason is reported long before the
   * timeout. With a single endpoint, a learner is reported at once.
   */
  #mayWaitForVoter({ error }: CallFailure, state: CallState): boolean {
    if (error.kind === 'learner' && this.#parts.pool.isOne) {
      return false;
    }
    if (error.kind !== 'no-leader' && error.kind !== 'learner') {
      state.leaderlessSinceMs = undefined;
      return true;
    }
    const nowMs = this.#parts.environment.nowMs();
    state.leaderlessSinceMs ??= nowMs;
    return nowMs - state.leaderlessSinceMs < electionMs;
  }

  #mayResend(failure: CallFailure, sentMs: number, state: CallState): boolean {
    if (failure.error.kind !== 'unreachable') {
      return state.policy.isIdempotent;
    }
    state.breaks += 1;
    const tookMs = this.#parts.environment.nowMs() - sentMs;
    return state.policy.isIdempotent && tookMs < retryWithinMs && state.breaks <= retriesMax;
  }

  /**
   * Sends the next calls to another member when this one did not respond.
   * @param hadTime false when the call spent most of its time waiting for a connection
   */
  #leaveIfSilent(at: ReadyEndpoint, failure: CallFailure, hadTime: boolean): void {
    if (failure.error.kind === 'timeout' && hadTime) {
      this.#parts.pool.leaveSilent(at.endpoint);
    }
  }

  async #renewToken(at: ReadyEndpoint, refused: string | undefined, state: CallState): Promise<boolean> {
    if (this.#parts.user === undefined || state.renewed) {
      return false;
    }
    state.renewed = true;
    try {
      await this.#obtainToken(at, state, (member) => this.tokens.renewToken(refused, member));
      return true;
    } catch (error) {
      throw this.#readFailure(error, at.endpoint, loginPolicy, state).error;
    }
  }

  async #goElsewhere(at: ReadyEndpoint, state: CallState): Promise<boolean> {
    if (state.options.endpoint !== undefined) {
      return false;
    }
    const { pool, environment } = this.#parts;
    pool.demote(at.endpoint);
    state.tried.add(at.endpoint);
    if (pool.hasOtherReady(state.tried)) {
      return true;
    }
    state.tried.clear();
    if (environment.nowMs() + state.pauseMs >= state.deadlineMs) {
      return false;
    }
    await this.#pause(state);
    return true;
  }

  #pause(state: CallState): Promise<void> {
    const pauseMs = state.pauseMs;
    state.pauseMs = Math.min(2 * pauseMs, longestPauseMs);
    return new Promise((resolve) => {
      const end = () => {
        stopTimer();
        state.signal.removeEventListener('abort', end);
        resolve();
      };
      const stopTimer = this.#parts.environment.after(pauseMs, end);
      state.signal.addEventListener('abort', end);
    });
  }

  #abortError(state: CallState, endpoint: Endpoint | undefined, lastError: EtcdError | undefined): EtcdError {
    const { policy, options, timeoutMs } = state;
    if (this.#parts.closed.aborted || options.signal?.aborted === true) {
      return new EtcdError('cancelled', `${policy.verb} was cancelled.`, 'aborted', endpoint);
    }
    if (lastError !== undefined) {
      return lastError;
    }
    const bound = `${timeoutMs / 1000} s`;
    if (endpoint === undefined) {
      const message =
        options.endpoint === undefined
          ? `${policy.verb} found no connection to the cluster within ${bound}: check the endpoints.`
          : `${policy.verb} at ${options.endpoint} found no connection within ${bound}: the server there does not respond.`;
      return new EtcdError('unreachable', message, 'no connection', options.endpoint);
    }
    const advice = `raise --command-timeout, or check the load of the member${describeUncertainty(policy)}`;
    const message = `${policy.verb} at ${endpoint} got no response within ${bound}: ${advice}.`;
    return new (policy.isIdempotent ? EtcdError : UnknownOutcomeError)(
      'timeout',
      message,
      'deadline exceeded',
      endpoint,
    );
  }

  /** @throws LoginFailed */
  async #logIn(at: ReadyEndpoint): Promise<string | undefined> {
    const { user, commandTimeoutMs, environment, closed } = this.#parts;
    if (user === undefined) {
      return undefined;
    }
    try {
      const response = await attemptUnaryCall(AuthService.authenticate, user, {
        ...at,
        metadata: callMetadata(loginPolicy, undefined),
        deadlineMs: environment.nowMs() + commandTimeoutMs,
        signal: closed,
      });
      return response.token;
    } catch (error) {
      if (!isServiceError(error)) {
        throw error;
      }
      if (error.details === authOffText) {
        return undefined;
      }
      throw new LoginFailed(
        blameEmptyFile(classifyCallFailure(error, loginPolicy, at.endpoint), user.emptyFile),
      );
    }
  }
}
