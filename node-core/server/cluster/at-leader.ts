/** Passes requests from a follower to the leader. */

import {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  type LeaseTimeToLiveResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { LeaseInternalRequest, LeaseInternalResponse } from '../../../proto/generated/leasepb.js';
import type { PeerReply } from '../../peers/peer-client.js';
import type { PeerTransport } from '../../peers/types.js';
import type { Clock } from '../../ports/clock.js';
import { pause } from '../../ports/pause.js';
import { noNode } from '../../raft/types.js';
import { ExpectedError } from '../../shared/expected-error.js';
import { RequestError } from '../errors.js';

export interface AtLeaderParts {
  readonly transport: PeerTransport;
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** The leader that this member knows, or `noNode`. */
  readonly leader: () => bigint;
  /** Returns whether this member leads and has begun the duties of a leader. */
  readonly isLeading: () => boolean;
}

/** As in etcd. */
const retryEveryMs = 50;

/** Carries out requests that only the leader can serve: the time of leases and the state of learners. */
export class AtLeader {
  readonly #parts: AtLeaderParts;

  constructor(parts: AtLeaderParts) {
    this.#parts = parts;
  }

  /** @returns the whole TTL in seconds; 0 when the lease does not exist */
  async renewLease(id: bigint, here: () => Promise<number>): Promise<number> {
    return this.#run(here, async (leader) => {
      const body = LeaseKeepAliveRequest.encode({ id });
      const reply = await this.#parts.transport.sendRequest(leader, '/leases', { body });
      if (reply.status === 404) {
        return 0;
      }
      requireSuccess(reply);
      return LeaseKeepAliveResponse.decode(reply.body).ttl;
    });
  }

  /** @returns undefined when the lease does not exist */
  async findLease<T>(
    request: { readonly id: bigint; readonly keys: boolean },
    here: () => Promise<T>,
    convert: (found: LeaseTimeToLiveResponse) => T,
  ): Promise<T | undefined> {
    return this.#run(here, async (leader) => {
      const body = LeaseInternalRequest.encode({ leaseTimeToLiveRequest: request });
      const reply = await this.#parts.transport.sendRequest(leader, '/leases/internal', { body });
      if (reply.status === 404) {
        return undefined;
      }
      requireSuccess(reply);
      const found = LeaseInternalResponse.decode(reply.body).leaseTimeToLiveResponse;
      return found === undefined ? undefined : convert(found);
    });
  }

  /** Promotes a learner. @throws RequestError with the leader's reason to refuse */
  async promoteMember(id: bigint, here: () => Promise<void>): Promise<void> {
    await this.#run(here, async (leader) => {
      const reply = await this.#parts.transport.sendRequest(leader, `/members/promote/${id}`, {
        method: 'POST',
      });
      if (reply.status === 404) {
        throw new RequestError('member-not-found');
      }
      if (reply.status === 412) {
        const isBehind = reply.body.toString().includes('in sync with leader');
        throw new RequestError(isBehind ? 'learner-not-ready' : 'member-not-learner');
      }
      requireSuccess(reply);
    });
  }

  /** Tries until a leader responds. The leader may change meanwhile, and may be this member. */
  async #run<T>(here: () => Promise<T>, there: (leader: bigint) => Promise<T>): Promise<T> {
    const { clock, timeoutMs, leader, isLeading, transport } = this.#parts;
    const expiresAtMs = clock.monotonicMs() + timeoutMs;
    while (clock.monotonicMs() < expiresAtMs) {
      const id = leader();
      try {
        if (isLeading()) {
          return await here();
        }
        if (id !== noNode && id !== transport.identity.memberId) {
          return await there(id);
        }
      } catch (error) {
        // Without a RequestError, the connection has failed. The next leader may respond.
        if (error instanceof RequestError && error.failure !== 'not-leader') {
          throw error;
        }
      }
      await pause(clock, retryEveryMs);
    }
    throw new RequestError('timeout');
  }
}

function requireSuccess({ status }: Pick<PeerReply, 'status'>): void {
  if (status !== 200) {
    throw new ExpectedError(`the leader responded with ${status}`);
  }
}
