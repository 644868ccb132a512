import type { Client as GrpcClient } from '@grpc/grpc-js';
import type { ReadyEndpoint } from './link.js';

/** The member behind a connection, as it identified itself. */
export interface Identity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly version: string;
  /** The revision when it was asked. */
  readonly revision: number;
  /** False when it was a learner or had no leader then. */
  readonly isServing: boolean;
}

/** Asks a member for its identity. undefined when it does not respond in time, or refuses. */
export type Identify = (at: ReadyEndpoint) => Promise<Identity | undefined>;

/**
 * Remembers the member behind each connection. Each connection is asked once, because a member has to restart
 * to change its cluster, which ends the connection. A member that did not respond is asked again when its
 * identity is needed.
 */
export class Identities {
  readonly #identify: Identify;
  readonly #requests = new WeakMap<GrpcClient, Promise<Identity | undefined>>();
  readonly #responses = new WeakMap<GrpcClient, Identity | undefined>();

  constructor(identify: Identify) {
    this.#identify = identify;
  }

  requestIdentity(at: ReadyEndpoint): Promise<Identity | undefined> {
    const pending = this.#requests.get(at.client);
    if (pending !== undefined) {
      return pending;
    }
    const request = this.#request(at);
    this.#requests.set(at.client, request);
    return request;
  }

  /** Returns the identity without asking. undefined when it is not known. */
  findKnownIdentity(client: GrpcClient): Identity | undefined {
    return this.#responses.get(client);
  }

  /** Returns true once the member was asked, and has responded or failed to. */
  isSettled(client: GrpcClient): boolean {
    return this.#responses.has(client);
  }

  async #request(at: ReadyEndpoint): Promise<Identity | undefined> {
    const identity = await this.#identify(at);
    this.#responses.set(at.client, identity);
    if (identity === undefined) {
      this.#requests.delete(at.client);
    }
    return identity;
  }
}
