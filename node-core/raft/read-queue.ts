import type { Configuration } from './configuration.js';
import { voteResult } from './quorum.js';
import type { NodeId } from './types.js';

/** A read that waits until a quorum confirms the leader. */
export interface ReadRequest {
  /** The member that asked and receives the response. */
  readonly from: NodeId;
  readonly context: Uint8Array;
}

export interface ConfirmedRead extends ReadRequest {
  /** The commit index when the leader received the request. */
  readonly index: number;
}

interface PendingRead extends ConfirmedRead {
  readonly acks: Map<NodeId, boolean>;
}

/** Reads in the order of arrival. A confirmed read also confirms all before it (Raft thesis §6.4). */
export class ReadQueue {
  /** Keyed by context. The Map keeps the order of arrival. */
  readonly #pending = new Map<string, PendingRead>();
  /** The read that arrived last. */
  #newest: PendingRead | undefined;

  /** Adds a read, unless a read with the same context is waiting. */
  add(request: ReadRequest, index: number): void {
    const key = contextKey(request.context);
    if (!this.#pending.has(key)) {
      this.#newest = { ...request, index, acks: new Map() };
      this.#pending.set(key, this.#newest);
    }
  }

  /**
   * Records that a member has acknowledged the heartbeat with this context. @returns the reads that this confirms
   */
  acknowledge(from: NodeId, context: Uint8Array, configuration: Configuration): ConfirmedRead[] {
    const read = this.#pending.get(contextKey(context));
    if (read === undefined) {
      return [];
    }
    read.acks.set(from, true);
    return voteResult(configuration, read.acks) === 'won' ? this.#takeThrough(read) : [];
  }

  /** Context for the next heartbeat, so that a lost heartbeat only delays reads. */
  get newestContext(): Uint8Array | undefined {
    return this.#newest?.context;
  }

  #takeThrough(last: PendingRead): ConfirmedRead[] {
    const taken: PendingRead[] = [];
    for (const [key, read] of this.#pending) {
      this.#pending.delete(key);
      taken.push(read);
      if (read === last) {
        break;
      }
    }
    this.#newest = this.#pending.size === 0 ? undefined : this.#newest;
    return taken;
  }
}

/** Latin-1 has one character for each byte, so different bytes make different keys. */
function contextKey(context: Uint8Array): string {
  return Buffer.from(context.buffer, context.byteOffset, context.length).toString('latin1');
}
