import type { Client as GrpcClient } from '@grpc/grpc-js';
import type { ReadyEndpoint } from './link.js';

/** The member behind a connection, as it identified itself. */
export interface Identity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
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
  readonly #asked = new WeakMap<GrpcClient, Promise<Identity | undefined>>();
  readonly #answers = new WeakMap<GrpcClient, Identity | undefined>();

  constructor(identify: Identify) {
    this.#identify = identify;
  }

  askIdentity(at: ReadyEndpoint): Promise<Identity | undefined> {
    const asked = this.#asked.get(at.client);
    if (asked !== undefined) {
      return asked;
    }
    const asking = this.#ask(at);
    this.#asked.set(at.client, asking);
    return asking;
  }

  /** Returns the identity without asking. undefined when it is not known. */
  findKnownIdentity(client: GrpcClient): Identity | undefined {
    return this.#answers.get(client);
  }

  /** Returns true once the member was asked, and has responded or failed to. */
  isSettled(client: GrpcClient): boolean {
    return this.#answers.has(client);
  }

  async #ask(at: ReadyEndpoint): Promise<Identity | undefined> {
    const identity = await this.#identify(at);
    this.#answers.set(at.client, identity);
    if (identity === undefined) {
      this.#asked.delete(at.client);
    }
    return identity;
  }
}
