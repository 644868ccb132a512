import type { ConfChange } from '../../../proto/generated/raftpb.js';
import type { Clock } from '../../ports/clock.js';
import type { ProposalOutcome } from '../../raft/types.js';
import { anonymous, type Caller } from '../../storage/auth/types.js';
import type { ProposalKind, ProposalResults } from '../apply/results.js';
import { RequestError, type RequestFailure } from '../errors.js';
import { encodeProposal } from './proposal-codec.js';
import type { RequestIds } from './request-ids.js';

/** The result of an applied entry: the response under its kind, or the error for its client. */
export type Outcome =
  | { readonly results: Partial<ProposalResults>; readonly error?: undefined }
  | { readonly results?: undefined; readonly error: unknown };

interface Waiting {
  readonly settle: (outcome: Outcome) => void;
  readonly expiresAtMs: number;
}

export interface ProposalOptions {
  readonly ids: RequestIds;
  readonly clock: Clock;
  /** Size limit for an encoded request in the log, in bytes. */
  readonly maxRequestBytes: number;
  readonly timeoutMs: number;
  /** Passes an encoded request to Raft. */
  readonly submit: (data: Uint8Array) => ProposalOutcome | 'disk-full';
  /** Like `submit`, but only while this member leads. */
  readonly submitAsLeader: (data: Uint8Array) => ProposalOutcome | 'disk-full';
  /** Passes a change of the members to Raft. */
  readonly submitChange: (change: ConfChange) => ProposalOutcome | 'disk-full';
}

const refusals: Readonly<Record<Exclude<ProposalOutcome | 'disk-full', 'accepted'>, RequestFailure>> = {
  'disk-full': 'no-space',
  'no-leader': 'no-leader',
  transferring: 'no-leader',
  'too-much-uncommitted': 'too-many-requests',
  'conf-change-refused': 'too-many-requests',
};

/** Requests that wait for Raft to commit their entry, and for its outcome. */
export class Proposals {
  readonly #options: ProposalOptions;
  /** In the order of submission, which is also the order of expiry. */
  readonly #waiting = new Map<bigint, Waiting>();
  #failedCount = 0;

  constructor(options: ProposalOptions) {
    this.#options = options;
  }

  get pendingCount(): number {
    return this.#waiting.size;
  }

  /** Number of proposals that Raft refused or that timed out, since the start. */
  get failedCount(): number {
    return this.#failedCount;
  }

  /**
   * Proposes a request, and resolves with its response when it is committed and applied.
   * @param body the encoded request of that kind
   * @param caller the user who makes the request; the entry stores it
   * @throws RequestError, and the error of applying the request
   */
  propose<K extends ProposalKind>(
    kind: K,
    body: Uint8Array,
    caller: Caller = anonymous,
  ): Promise<ProposalResults[K]> {
    return this.#propose(kind, body, caller, this.#options.submit);
  }

  /**
   * Proposes what only a leader may decide, such as the end of a lease. Another leader would have to decide
   * again, so the request never reaches one.
   */
  proposeAsLeader<K extends ProposalKind>(
    kind: K,
    body: Uint8Array,
    caller: Caller = anonymous,
  ): Promise<ProposalResults[K]> {
    return this.#propose(kind, body, caller, this.#options.submitAsLeader);
  }

  #propose<K extends ProposalKind>(
    kind: K,
    body: Uint8Array,
    caller: Caller,
    submit: ProposalOptions['submit'],
  ): Promise<ProposalResults[K]> {
    return new Promise((resolve, reject) => {
      const id = this.#options.ids.next();
      const data = encodeProposal({ id, caller, kind, body });
      if (data.length > this.#options.maxRequestBytes) {
        throw new RequestError('request-too-large');
      }
      this.#requireAccepted(submit(data));
      this.#wait(id, ({ results, error }) => {
        const result = results?.[kind];
        if (result === undefined) {
          reject(error ?? new Error(`entry ${id} was applied as something else than ${kind}`));
        } else {
          resolve(result);
        }
      });
    });
  }

  /** Proposes a change of the members, and resolves when it is applied. */
  proposeChange(change: Omit<ConfChange, 'id'>): Promise<void> {
    return new Promise((resolve, reject) => {
      const id = this.#options.ids.next();
      this.#requireAccepted(this.#options.submitChange({ ...change, id }));
      this.#wait(id, ({ error }) => (error === undefined ? resolve() : reject(error)));
    });
  }

  #requireAccepted(outcome: ProposalOutcome | 'disk-full'): void {
    if (outcome !== 'accepted') {
      this.#failedCount += 1;
      throw new RequestError(refusals[outcome]);
    }
  }

  #wait(id: bigint, settle: Waiting['settle']): void {
    const expiresAtMs = this.#options.clock.monotonicMs() + this.#options.timeoutMs;
    this.#waiting.set(id, { expiresAtMs, settle });
  }

  /** Returns whether a client of this member waits for this request. */
  has(id: bigint): boolean {
    return this.#waiting.has(id);
  }

  /**
   * Settles the request of an applied entry. Entries of other members or of earlier runs have no waiting
   * client.
   */
  settle(id: bigint, outcome: Outcome): void {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) {
      this.#waiting.delete(id);
      waiting.settle(outcome);
    }
  }

  /**
   * Fails requests that have waited too long. As in etcd, they may still be applied, so their outcome is
   * unknown.
   */
  expire(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [id, waiting] of this.#waiting) {
      if (waiting.expiresAtMs > nowMs) {
        return;
      }
      this.#failedCount += 1;
      this.settle(id, { error: new RequestError('timeout') });
    }
  }

  failAll(failure: RequestFailure): void {
    for (const id of [...this.#waiting.keys()]) {
      this.settle(id, { error: new RequestError(failure) });
    }
  }
}
