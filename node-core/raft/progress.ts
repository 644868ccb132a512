import type { Entry } from '../../proto/generated/raftpb.js';
import { payloadBytes } from './entry-size.js';
import { type InflightLimits, Inflights } from './inflights.js';
import { invariant } from './invariant.js';
import type { PeerProgress } from './types.js';

/**
 * The leader's view of one member's log, which decides how it sends to that member.
 * - `probe`: the leader guesses where the logs match. It sends one append at a time, and waits for its response
 *   or a heartbeat's response.
 * - `replicate`: the logs match. Appends are sent ahead of the responses, up to the window.
 * - `snapshot`: the member needs compacted entries. Nothing is sent until the snapshot has arrived.
 * Invariant: match < next. Entries between them are on the way.
 */
export class Progress {
  /** The member's log equals the leader's up to this index, and is durable there. */
  match = 0;
  next: number;
  state: PeerProgress['state'] = 'probe';
  /** The member has responded since the last quorum check. */
  recentlyActive = false;
  /** No append is sent until the member responds to a heartbeat. */
  paused = false;
  readonly inflights: Inflights;
  /** Highest commit index sent to the member. */
  #sentCommit = 0;

  constructor(next: number, limits: InflightLimits) {
    this.next = next;
    this.inflights = new Inflights(limits);
  }

  get isPaused(): boolean {
    return this.paused || this.state === 'snapshot';
  }

  /**
   * Starts to probe after the last matching entry.
   * @param received last entry of a snapshot that the member has taken
   */
  becomeProbe(received = 0): void {
    this.#enter('probe', Math.max(this.match, received) + 1);
    this.#lowerSentCommit();
  }

  becomeReplicate(): void {
    this.#enter('replicate', this.match + 1);
  }

  becomeSnapshot(index: number): void {
    this.#enter('snapshot', index + 1);
    this.#sentCommit = index;
  }

  /** Records that an append with the entries from `next` on was sent. */
  recordSentEntries(entries: readonly Entry[]): void {
    invariant(this.state !== 'snapshot', 'no append is sent while a snapshot is in flight', {
      next: this.next,
    });
    if (this.state === 'probe') {
      this.paused ||= entries.length > 0;
      return;
    }
    if (entries.length > 0) {
      this.next += entries.length;
      this.inflights.add(this.next - 1, payloadBytes(entries));
    }
    this.paused = this.inflights.isFull;
  }

  /** Returns whether a message with `commit` can raise the member's commit index. */
  canRaiseCommit(commit: number): boolean {
    return commit > this.#sentCommit && this.#sentCommit < this.next - 1;
  }

  recordSentCommit(commit: number): void {
    this.#sentCommit = commit;
  }

  /** Records that the member has everything up to `index`. @returns false when that was known */
  acknowledge(index: number): boolean {
    if (index <= this.match) {
      return false;
    }
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.paused = false;
    return true;
  }

  /**
   * Records that the member has refused an append after `rejected`. It suggests `hint` as the last matching
   * index.
   * @returns false when the rejection refers to an outdated message
   */
  reject(rejected: number, hint: number): boolean {
    const stale = this.state === 'replicate' ? rejected <= this.match : rejected !== this.next - 1;
    if (stale) {
      return false;
    }
    const guess = this.state === 'replicate' ? this.match : Math.min(rejected - 1, hint);
    this.next = Math.max(guess, this.match) + 1;
    this.paused = this.state === 'replicate' && this.paused;
    this.#lowerSentCommit();
    return true;
  }

  #enter(state: PeerProgress['state'], next: number): void {
    this.state = state;
    this.next = next;
    this.paused = false;
    this.inflights.clear();
  }

  #lowerSentCommit(): void {
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
  }
}
