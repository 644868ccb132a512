/** Lets watches outlast a lost connection. */

import { isDeepStrictEqual } from 'node:util';
import { MaintenanceService } from '../../../proto/generated/etcdserverpb.js';
import type { KvApi, WatchMessage, WatchOptions, WatchSubscription } from './api.js';
import { classifyCallFailure, classifyRefusal, internalError, isServiceError } from './call-failure.js';
import { localReadPolicy } from './call-policy.js';
import type { Caller, CallerParts } from './caller.js';
import type { QuietRange } from './continuity/check.js';
import { createBrokenReplayError, type Discontinuity } from './continuity/discontinuity.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError, type EtcdErrorKind } from './errors.js';
import type { Identities } from './identities.js';
import type { ReadyEndpoint } from './link.js';
import type { Pool } from './pool.js';
import { findProbeKey } from './probe-key.js';
import type { ReadQueue } from './read-queue.js';
import { LoginFailed } from './token-source.js';
import { WatchCourse } from './watch-course.js';
import { keepsLastDeletions, sendsProgressInOrder } from './watch-fixes.js';
import { type Watch, WatchStream, type WatchStreamParts, watchPolicy } from './watch-stream.js';
import { WatchVerifier } from './watch-verifier.js';

export interface WatchHubParts {
  readonly pool: Pool;
  readonly caller: Caller;
  readonly kv: KvApi;
  readonly reads: ReadQueue;
  readonly probeCapabilities: CallerParts['probeCapabilities'];
  readonly identities: Identities;
  /** True for the server of a file, which any version of etcd may have compacted. */
  readonly isPrivate: boolean;
  readonly environment: ClientEnvironment;
  readonly haveUser: boolean;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
  /** True for the hub of the watches with `isReplay`. */
  readonly isReplay?: boolean;
}

type ServerFacts = Pick<WatchStreamParts, 'capabilities' | 'revision'>;

const progressEveryMs = 30_000;
/** etcd serves the watches that lag behind at this interval. */
const replayProgressEveryMs = 100;

const firstPauseMs = 100;
const longestPauseMs = 2_000;
/**
 * Pause before a refused watch is requested again. The request is cheap, because it adds nothing to the Raft
 * log.
 */
const retryIntervalMs = 5_000;

/** Errors that a retry does not fix. */
const permanentErrors: ReadonlySet<EtcdErrorKind> = new Set([
  'not-etcd',
  'unimplemented',
  'permission-denied',
  'unauthenticated',
  'invalid-argument',
  'other-cluster',
]);

/** Errors that a change of roles, users or authentication can fix. */
const rightsErrors: ReadonlySet<EtcdErrorKind> = new Set(['permission-denied', 'unauthenticated']);

/** Keeps all watches of a client on one stream, and moves them to a new one when it breaks. */
export class WatchHub {
  readonly #parts: WatchHubParts;
  readonly #watches = new Set<Watch>();
  /** Refused watches that are no longer on the stream, and are about to get the reason. */
  readonly #leaving = new Set<Watch>();
  /** Refused watches that know the reason: rights or a login are missing. They are requested again. */
  readonly #refused = new Set<Watch>();
  #stream: WatchStream | undefined;
  #opening = false;
  /** True once a batch was larger than a response may be. */
  #inFragments = false;
  #pauseMs = 0;
  #stopTimer: () => void = () => {};
  #stopRetrying: () => void = () => {};
  #verifier: WatchVerifier | undefined;

  constructor(parts: WatchHubParts) {
    this.#parts = parts;
    parts.pool.onConnection((state) => {
      if (state.kind === 'ready') {
        this.#openAfter(0);
      }
    });
    parts.pool.onSilence((endpoint) => this.#leaveSilent(endpoint));
    parts.reads.onCostChange(() => this.#renewForCost());
  }

  watch(options: WatchOptions, listener: (message: WatchMessage) => void): WatchSubscription {
    const cancel = () => this.#drop(watch);
    const watch = openWatch(options, listener, cancel);
    if (watch.ended) {
      return { cancel };
    }
    this.#watches.add(watch);
    if (this.#stream === undefined) {
      this.#openAfter(0);
    } else {
      this.#stream.add(watch);
    }
    return { cancel, requestProgress: () => this.#stream?.requestProgressOnce() };
  }

  close(): void {
    for (const watch of [...this.#watches, ...this.#leaving, ...this.#refused]) {
      this.#drop(watch);
    }
  }

  listQuietRanges(): readonly QuietRange[] {
    return Array.from(this.#watches, ({ course }) => course.quietRange);
  }

  /** Tells the watches, and requests them again. A replay ends at a break, because its past is gone. */
  reset(found: Discontinuity): void {
    if (this.#parts.isReplay === true) {
      for (const watch of found.kind === 'broken' ? [...this.#watches] : []) {
        this.#refuse(watch, createBrokenReplayError(found));
      }
      return;
    }
    if (this.#stream !== undefined) {
      this.#abandon(this.#stream);
      this.#openAfter(0);
    }
    for (const watch of [...this.#watches, ...this.#leaving, ...this.#refused]) {
      watch.deliver(watch.course.reset(found));
    }
  }

  #renewForCost(): void {
    if (this.#stream !== undefined && [...this.#watches].some(({ course }) => course.dependsOnCost)) {
      this.#abandon(this.#stream);
      this.#openAfter(0);
    }
  }

  #drop(watch: Watch): void {
    watch.end();
    this.#leaving.delete(watch);
    this.#refused.delete(watch);
    if (this.#refused.size === 0) {
      this.#stopRetrying();
    }
    this.#leave(watch);
  }

  #leave(watch: Watch): void {
    this.#watches.delete(watch);
    this.#stream?.remove(watch);
    if (this.#watches.size === 0) {
      this.#stopTimer();
      this.#verifier?.close();
      this.#stream?.close();
      this.#stream = undefined;
    }
  }

  #openAfter(pauseMs: number): void {
    this.#stopTimer();
    this.#stopTimer = this.#parts.environment.after(pauseMs, () => void this.#open());
  }

  async #open(): Promise<void> {
    const { pool, caller, identities, closed } = this.#parts;
    if (this.#opening || this.#stream !== undefined || this.#watches.size === 0 || closed.aborted) {
      return;
    }
    this.#opening = true;
    try {
      // The connection may break while its member tells its version, so the stream picks again.
      await identities.requestIdentity(await pool.pick({ signal: closed }));
      const at = await pool.pick({ signal: closed });
      const token = await caller.tokens.getToken(at);
      const server = await this.#probeServer(at);
      const failure = server && (await this.#checkHistory(at));
      if (server === undefined || failure !== undefined) {
        pool.demote(at.endpoint);
        this.#handleInterruption(failure ?? createSilenceError(at.endpoint));
      } else {
        this.#start(at, token, server);
      }
    } catch (error) {
      this.#handleOpenFailure(error);
    } finally {
      this.#opening = false;
    }
  }

  /** Returns the reason if the member cannot show its history yet. A new replay continues nothing. */
  async #checkHistory(at: ReadyEndpoint): Promise<EtcdError | undefined> {
    if (this.#parts.isReplay === true && ![...this.#watches].some(({ course }) => course.hasBegun)) {
      return undefined;
    }
    return this.#parts.caller.continuity.check(at);
  }

  /** Returns undefined if the server does not respond. */
  async #probeServer(at: ReadyEndpoint): Promise<ServerFacts | undefined> {
    const capabilities = await this.#parts.probeCapabilities(at).catch(() => undefined);
    if (capabilities?.servesLocalReads !== false) {
      return capabilities && { capabilities, revision: 0 };
    }
    // A proxy creates watches also while its members do not respond.
    const probe = await findProbeKey(this.#parts, undefined).catch((error: unknown) =>
      error instanceof EtcdError && permanentErrors.has(error.kind) ? { revision: 0 } : undefined,
    );
    return probe && { capabilities, revision: probe.revision };
  }

  /** Only recent versions of etcd deny their status to a user. */
  #mayLackDeletions({ client }: ReadyEndpoint): boolean {
    const { identities, isPrivate } = this.#parts;
    const identity = identities.findKnownIdentity(client);
    return isPrivate || (identity !== undefined && !keepsLastDeletions(identity.version));
  }

  /** Waits for a cluster that is down. Retries a failed login only if it may succeed. */
  #handleOpenFailure(error: unknown): void {
    if (this.#parts.closed.aborted) {
      return;
    }
    if (error instanceof LoginFailed) {
      this.#handleInterruption(error.failure.error);
    } else if (error instanceof EtcdError && !permanentErrors.has(error.kind)) {
      this.#reportInterruption(error);
    } else if (error instanceof EtcdError) {
      this.#handleInterruption(error);
    } else {
      this.#handleInterruption(internalError(error, watchPolicy, 'the cluster'));
    }
  }

  #start(at: ReadyEndpoint, token: string | undefined, server: ServerFacts): void {
    if (this.#watches.size === 0 || this.#parts.closed.aborted) {
      return;
    }
    const stream = new WatchStream({
      at,
      token,
      mayLackDeletions: this.#mayLackDeletions(at),
      environment: this.#parts.environment,
      inFragments: this.#inFragments,
      areReadsCostly: () => this.#parts.reads.areReadsCostly,
      ...server,
      onUnsupported: (watch, error) => this.#refuse(watch, error),
      onRefused: (watch, reason) => this.#receiveRefusal(watch, reason, stream),
      onSeen: (response, write) => this.#parts.caller.continuity.noteWatchResponse(at, response, write),
      onEnd: (error) => this.#handleStreamEnd(error, stream),
    });
    this.#stream = stream;
    this.#verify(stream, server.capabilities);
    for (const watch of this.#watches) {
      stream.add(watch);
    }
    const wantsProgress = [...this.#watches].some(({ onResponse }) => onResponse === undefined);
    if (wantsProgress && server.capabilities.takesProgressRequests) {
      void this.#requestProgress(stream);
    }
  }

  /** A replay has its own limit for silence, and a file does not change. */
  #verify(stream: WatchStream, { servesLocalReads, hasRaft }: ServerFacts['capabilities']): void {
    const { kv, environment, isReplay, isPrivate } = this.#parts;
    const { endpoint } = stream.at;
    this.#verifier?.close();
    if (isReplay === true || isPrivate) {
      return;
    }
    this.#parts.caller.continuity.follow(stream.at, hasRaft && !servesLocalReads);
    this.#verifier = new WatchVerifier({
      environment,
      listCourses: () =>
        this.#stream === stream && !stream.isBehind
          ? [...this.#watches].flatMap(({ course }) => (course.isVerifiable ? [course] : []))
          : [],
      range: (request) => kv.range({ ...request, serializable: true }, { endpoint, unexplained: true }),
      requestProgress: () => stream.confirmProgress(),
      getLastFragmentMs: () => stream.lastFragmentMs,
      getLastWaitMs: () => Math.max(0, ...[...this.#watches].map(({ course }) => course.waitedMs)),
      onStalled: (courses, waitedMs) => this.#leaveStalled(stream, courses, waitedMs),
      onReadFailed: (error) => {
        // A member without a leader ends its streams. A proxy keeps them open.
        if (!servesLocalReads && this.#stream === stream && !permanentErrors.has(error.kind)) {
          this.#parts.caller.continuity.doubt(stream.at);
          this.#abandon(stream);
          this.#handleInterruption(error);
        }
      },
    });
  }

  #leaveStalled(stream: WatchStream, stalled: readonly WatchCourse[], waitedMs: number): void {
    if (this.#stream !== stream) {
      return;
    }
    const { endpoint } = stream.at;
    const message = `watch at ${endpoint} delivers nothing although its keys have changed: etcd may be busy, or a proxy may lose events.`;
    for (const course of stalled) {
      course.markStalled();
    }
    for (const { course } of this.#watches) {
      course.markRestarted(waitedMs);
    }
    this.#abandon(stream);
    this.#parts.pool.demote(endpoint);
    this.#handleInterruption(new EtcdError('timeout', message, 'stalled', endpoint));
  }

  async #requestProgress(stream: WatchStream): Promise<void> {
    const { identities, caller, closed, isReplay = false } = this.#parts;
    const options = { endpoint: stream.at.endpoint, signal: closed };
    const status =
      identities.findKnownIdentity(stream.at.client) ??
      (await caller
        .callUnary(MaintenanceService.status, {}, localReadPolicy('status'), options)
        .catch(() => undefined));
    // Only recent versions of etcd deny their status to a user.
    const isInOrder = status === undefined ? isReplay : sendsProgressInOrder(status.version);
    if (isInOrder && this.#stream === stream) {
      stream.requestProgress(isReplay ? replayProgressEveryMs : progressEveryMs);
    }
  }

  #handleStreamEnd(cause: unknown, stream: WatchStream): void {
    if (this.#stream !== stream) {
      return;
    }
    this.#stream = undefined;
    if (stream.productive) {
      this.#pauseMs = 0;
    }
    const { endpoint } = stream.at;
    const error = describeEnd(cause, endpoint);
    if (error.kind === 'too-large' && !this.#inFragments) {
      this.#inFragments = true;
      this.#abandon(stream);
      this.#openAfter(0);
      return;
    }
    if (error.kind !== 'no-leader') {
      this.#parts.caller.continuity.doubt(stream.at);
    }
    this.#parts.pool.demote(endpoint);
    this.#handleInterruption(error);
  }

  /**
   * Leaves a member that does not respond. The connection to a frozen member stays open until keepalives fail.
   */
  #leaveSilent(endpoint: string): void {
    const stream = this.#stream;
    if (stream?.at.endpoint !== endpoint) {
      return;
    }
    stream.close();
    this.#stream = undefined;
    this.#reportInterruption(createSilenceError(endpoint));
    this.#openAfter(0);
  }

  /**
   * Logs in again when that may help. etcd 3.4 says `permission denied` even when the login has only expired.
   */
  #receiveRefusal(watch: Watch, reason: string, stream: WatchStream): void {
    const { error, remedy } = classifyRefusal(reason, watchPolicy, stream.at.endpoint);
    const mayHaveExpired = error.kind === 'permission-denied' && watch.refusedFor === undefined;
    const loginMayHelp = remedy === 'renew-token' || mayHaveExpired;
    if (this.#parts.haveUser && loginMayHelp && !watch.loginRenewed) {
      watch.loginRenewed = true;
      void this.#moveToNewLogin(stream);
    } else if (permanentErrors.has(error.kind)) {
      this.#refuse(watch, error);
    } else {
      this.#abandon(stream);
      this.#handleInterruption(error);
    }
  }

  /** Logs in again and opens a new stream, because a stream keeps its first token. */
  async #moveToNewLogin(stream: WatchStream): Promise<void> {
    this.#abandon(stream);
    this.#opening = true;
    try {
      await this.#parts.caller.tokens.renewToken(stream.token, stream.at);
      this.#openAfter(0);
    } catch (error) {
      this.#handleOpenFailure(error);
    } finally {
      this.#opening = false;
    }
  }

  #abandon(stream: WatchStream): void {
    stream.close();
    this.#stream = undefined;
    for (const watch of this.#watches) {
      watch.course.dropFragments();
    }
  }

  #handleInterruption(error: EtcdError): void {
    if (permanentErrors.has(error.kind)) {
      for (const watch of [...this.#watches]) {
        this.#refuse(watch, error);
      }
      return;
    }
    this.#reportInterruption(error);
    const pauseMs = this.#pauseMs;
    this.#pauseMs = Math.min(Math.max(2 * pauseMs, firstPauseMs), longestPauseMs);
    this.#openAfter(pauseMs);
  }

  #reportInterruption(error: EtcdError): void {
    for (const watch of [...this.#watches]) {
      watch.deliver(watch.course.interrupt(error));
    }
  }

  /**
   * Reports a refusal once, after asking what the user may do instead. The watch leaves the list at once, so
   * that a stream that opens meanwhile does not request it.
   */
  #refuse(watch: Watch, error: EtcdError): void {
    this.#leaving.add(watch);
    this.#leave(watch);
    watch.course.markRefused();
    // A new refusal may come from a change of roles. A repeated one must add nothing to the Raft log.
    const maxAgeMs = watch.refusedFor?.detail === error.detail ? Number.POSITIVE_INFINITY : 0;
    void this.#parts.caller.explainRefusal(error, maxAgeMs).then((explained) => {
      if (
        watch.refusedFor?.message !== explained.message ||
        !isDeepStrictEqual(watch.refusedFor.grants, explained.grants)
      ) {
        watch.refusedFor = explained;
        watch.deliver([{ kind: 'refused', error: explained }]);
      }
      this.#leaving.delete(watch);
      if (watch.ended || !rightsErrors.has(error.kind)) {
        this.#drop(watch);
      } else {
        this.#keepRefused(watch);
      }
    });
  }

  #keepRefused(watch: Watch): void {
    if (this.#refused.size === 0) {
      this.#stopRetrying = this.#parts.environment.after(retryIntervalMs, () => this.#retryRefused());
    }
    this.#refused.add(watch);
  }

  #retryRefused(): void {
    const refused = [...this.#refused];
    this.#refused.clear();
    for (const watch of refused) {
      watch.loginRenewed = false;
      this.#watches.add(watch);
    }
    const stream = this.#stream;
    if (stream !== undefined && stream.token === this.#parts.caller.tokens.findToken(stream.at)) {
      for (const watch of refused) {
        stream.add(watch);
      }
      return;
    }
    if (stream !== undefined) {
      this.#abandon(stream);
    }
    this.#openAfter(0);
  }
}

const createSilenceError = (endpoint: string): EtcdError =>
  new EtcdError('timeout', `watch left ${endpoint}: the member does not respond.`, 'silent', endpoint);

/** Explains why a stream ended. `cause` is undefined if the server ended it without an error. */
function describeEnd(cause: unknown, endpoint: string): EtcdError {
  if (isServiceError(cause)) {
    return classifyCallFailure(cause, watchPolicy, endpoint).error;
  }
  if (cause !== undefined) {
    return internalError(cause, watchPolicy, endpoint);
  }
  const message = `watch at ${endpoint} was interrupted: the server ended the stream.`;
  return new EtcdError('unreachable', message, 'end', endpoint);
}

function openWatch(
  options: WatchOptions,
  listener: (message: WatchMessage) => void,
  cancel: () => void,
): Watch {
  let ended = options.signal?.aborted === true;
  options.signal?.addEventListener('abort', cancel);
  return {
    course: new WatchCourse(options),
    onResponse: options.onResponse,
    pace: options.pace,
    loginRenewed: false,
    refusedFor: undefined,
    get ended() {
      return ended;
    },
    deliver: (messages) => {
      for (const message of messages) {
        if (!ended) {
          listener(message);
        }
      }
    },
    end: () => {
      ended = true;
      options.signal?.removeEventListener('abort', cancel);
    },
  };
}
