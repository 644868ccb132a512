/** The calls that the client makes for its own decisions. */

import { ClusterService, MaintenanceService } from '../../../proto/generated/etcdserverpb.js';
import { type Attempt, attemptUnaryCall, callMetadata } from './attempt.js';
import { isLoginWanted } from './call-failure.js';
import { localReadPolicy } from './call-policy.js';
import type { ListedMember } from './cluster-vote.js';
import type { ClientEnvironment } from './environment.js';
import type { Identity } from './identities.js';
import type { ReadyEndpoint } from './link.js';
import type { TokenSource } from './token-source.js';

export interface MemberProbesParts {
  /** Returns undefined when no user is configured. */
  tokens(): TokenSource | undefined;
  readonly environment: ClientEnvironment;
  readonly timeoutMs: number;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
}

const policy = localReadPolicy('status');

/**
 * Asks a member about itself. This comes before the choice of the cluster, so it does not go through
 * `Caller`.
 */
export class MemberProbes {
  readonly #parts: MemberProbesParts;

  constructor(parts: MemberProbesParts) {
    this.#parts = parts;
  }

  /**
   * Reads the ids of the cluster and the member. undefined when the member refuses, or does not respond in
   * time.
   */
  async identify(at: ReadyEndpoint): Promise<Identity | undefined> {
    const response = await this.#request(at, (attempt) =>
      attemptUnaryCall(MaintenanceService.status, {}, attempt),
    );
    if (response?.header === undefined) {
      return undefined;
    }
    const { clusterId, memberId, revision } = response.header;
    const { version, leader, isLearner } = response;
    return {
      clusterId,
      memberId,
      version,
      revision,
      isServing: leader !== 0n && !isLearner,
    };
  }

  /** Reads the member list that this member has. Empty when it refuses, or does not respond in time. */
  async listMembers(at: ReadyEndpoint): Promise<readonly ListedMember[]> {
    const response = await this.#request(at, (attempt) =>
      attemptUnaryCall(ClusterService.memberList, {}, attempt),
    );
    return response?.members ?? [];
  }

  /**
   * Logs in if the member asks for it: etcd 3.6.16 serves neither request without a login while
   * authentication is on.
   */
  async #request<Response>(
    at: ReadyEndpoint,
    send: (attempt: Attempt) => Promise<Response>,
  ): Promise<Response | undefined> {
    const { environment, timeoutMs, closed } = this.#parts;
    const deadlineMs = environment.nowMs() + timeoutMs;
    const sendOnce = (token: string | undefined, signal: AbortSignal) =>
      send({ ...at, metadata: callMetadata(policy, token), deadlineMs, signal });
    const tokens = this.#parts.tokens();
    const sendWith = (token: string | undefined) =>
      tokens?.sendProbe(at, token, closed, sendOnce) ?? sendOnce(token, closed);
    const token = tokens?.findToken(at);
    try {
      return await sendWith(token);
    } catch (error) {
      if (!isLoginWanted(error, at.endpoint) || tokens === undefined) {
        return undefined;
      }
    }
    return tokens
      .renewToken(token, at)
      .then(sendWith)
      .catch(() => undefined);
  }
}
