import type { CallOptions } from './api.js';
import type { CallPolicy } from './call-policy.js';
import { strayError } from './cluster-choice.js';
import type { Identities } from './identities.js';
import type { ReadyEndpoint } from './link.js';
import type { Pool } from './pool.js';

interface CheckedCall {
  readonly policy: CallPolicy;
  readonly options: CallOptions;
  readonly signal: AbortSignal;
}

/** Refuses calls to members of other clusters, and responses from them. */
export class ClusterCheck {
  readonly #pool: Pool;
  readonly #identities: Identities;

  constructor(pool: Pool, identities: Identities) {
    this.#pool = pool;
    this.#identities = identities;
  }

  /**
   * Refuses a member of another cluster before it is asked. Reads whose response names its cluster are only checked
   * afterwards, which costs nothing.
   * @throws EtcdError `other-cluster`, or the reason why no cluster could be chosen
   */
  async checkBeforeCall(at: ReadyEndpoint, { policy, options, signal }: CheckedCall): Promise<void> {
    if (options.anyCluster === true) {
      return;
    }
    if (options.endpoint !== undefined) {
      await this.#pool.waitUntilSettled(signal);
    }
    const { clusterId: chosen, problem } = this.#pool.cluster;
    if (problem !== undefined) {
      throw problem;
    }
    if (policy.isIdempotent && policy.isAnonymous !== true) {
      return;
    }
    const identity = await this.#identities.requestIdentity(at);
    if (identity !== undefined && chosen !== undefined && identity.clusterId !== chosen) {
      throw strayError(at.endpoint, identity.clusterId, chosen, this.#pool.commandFlags);
    }
  }

  /**
   * @throws EtcdError `other-cluster`, for example behind a proxy that sends each request to another member
   */
  checkResponse(at: ReadyEndpoint, response: unknown, { anyCluster }: CallOptions): void {
    const clusterId = clusterIdOf(response);
    const chosen = this.#pool.cluster.clusterId;
    if (clusterId === undefined || chosen === undefined) {
      return;
    }
    this.#pool.cluster.noteResponse(at, clusterId);
    if (clusterId !== chosen && anyCluster !== true) {
      throw strayError(at.endpoint, clusterId, chosen, this.#pool.commandFlags);
    }
  }
}

/** The cluster id in the header of a response. undefined for the few responses without one. */
function clusterIdOf(response: unknown): bigint | undefined {
  if (typeof response !== 'object' || response === null || !('header' in response)) {
    return undefined;
  }
  const { header } = response;
  if (typeof header !== 'object' || header === null || !('clusterId' in header)) {
    return undefined;
  }
  const { clusterId } = header;
  return typeof clusterId === 'bigint' && clusterId !== 0n ? clusterId : undefined;
}
