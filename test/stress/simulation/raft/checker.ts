import type { RaftStatus, RaftStorage, Ready } from '../../../../node-core/raft/types.js';
import {
  ConfState,
  type Entry,
  type HardState,
  type Message,
  MessageType,
} from '../../../../proto/generated/raftpb.js';
import { require } from '../violation.js';
import { describeConfState, digestEntry, type StateMachine } from './state-machine.js';

interface Point {
  readonly index: number;
  readonly term: number;
}

/** The state that is certainly on the disk of a member. */
export interface Durable {
  readonly hardState: HardState;
  readonly lastIndex: number;
}

const leaderMessages: ReadonlySet<MessageType> = new Set([
  MessageType.MsgApp,
  MessageType.MsgHeartbeat,
  MessageType.MsgSnap,
]);

/**
 * Sees all members at once, and compares them with the guarantees of Raft (thesis, figure 3.2) and with its
 * order of persisting and sending (§3.8).
 */
export class Checker {
  readonly #leaders = new Map<number, bigint>();
  readonly #votes = new Map<string, bigint>();
  /** Digest of each entry and of the term before it, by index and term. */
  readonly #log = new Map<string, number>();
  /** Digest of the state machine by index. */
  readonly #states: number[] = [];
  readonly #confStates = new Map<number, string>();
  /** The highest committed entry that a member knew of in each term. */
  readonly #committedInTerm = new Map<number, Point>();
  /** The highest index that any member knew to be committed. */
  maxCommit = 0;
  /** The newest configuration that a member has applied. */
  newestConfState: { readonly index: number; readonly confState: ConfState } = {
    index: 0,
    confState: ConfState.create(),
  };
  /** Counts of events, which show that the checks had something to check. */
  readonly seen = { elections: 0, snapshots: 0, jointStates: 0 };

  /** Called for each Ready, before the driver works on it. */
  checkReady({ entries, snapshot, mustSync }: Ready, termBefore: number): void {
    require(mustSync || (entries.length === 0 && snapshot === undefined), 'durable before promised', () => {
      return 'entries need no sync';
    });
    let previous = termBefore;
    for (const entry of entries) {
      this.#checkEntry(entry, previous);
      previous = entry.term;
    }
    this.seen.snapshots += snapshot === undefined ? 0 : 1;
  }

  /** Log matching: the index and term of an entry determine its content and the entry before it. */
  #checkEntry(entry: Entry, termBefore: number): void {
    const digest = digestEntry(termBefore, entry);
    const key = `${entry.index}/${entry.term}`;
    const known = this.#log.get(key);
    require(known === undefined || known === digest, 'log matching', () => `members differ in entry ${key}`);
    this.#log.set(key, digest);
  }

  /** Called when a member begins to lead. `storage` has its whole log. */
  checkElected({ id, term }: RaftStatus, storage: RaftStorage): void {
    this.seen.elections += 1;
    this.#checkLeader(id, term);
    for (const [committedIn, point] of this.#committedInTerm) {
      if (committedIn < term && point.index >= storage.firstIndex()) {
        const held = point.index <= storage.lastIndex() ? storage.term(point.index) : undefined;
        require(held === point.term, 'leader completeness', () => {
          return `leader ${id} of term ${term} lacks entry ${point.index} of term ${point.term}, which was committed in term ${committedIn}`;
        });
      }
    }
  }

  #checkLeader(id: bigint, term: number): void {
    const known = this.#leaders.get(term) ?? id;
    require(known === id, 'election safety', () => `${known} and ${id} lead in term ${term}`);
    this.#leaders.set(term, id);
  }

  /** Called when a member of `term` learns that entries are committed. */
  recordCommitted(entries: readonly Entry[], term: number): void {
    const last = entries.at(-1);
    if (last !== undefined && last.index > (this.#committedInTerm.get(term)?.index ?? 0)) {
      this.#committedInTerm.set(term, { index: last.index, term: last.term });
      this.maxCommit = Math.max(this.maxCommit, last.index);
    }
  }

  /**
   * State machine safety: all members have the same state at the same index.
   * @param isChange whether the configuration may have changed
   */
  checkApplied(id: bigint, { applied, digest, confState }: StateMachine, isChange: boolean): void {
    const known = this.#states[applied] ?? digest;
    require(known === digest, 'state machine safety', () => `${id} has another state at index ${applied}`);
    this.#states[applied] = digest;
    if (isChange) {
      this.#checkConfState(id, applied, confState);
    }
  }

  #checkConfState(id: bigint, index: number, confState: ConfState): void {
    const found = describeConfState(confState);
    const known = this.#confStates.get(index) ?? found;
    require(known === found, 'state machine safety', () => {
      return `${id} has the configuration ${found} at index ${index}, and another member has ${known}`;
    });
    this.#confStates.set(index, known);
    if (index > this.newestConfState.index) {
      this.newestConfState = { index, confState };
    }
    this.seen.jointStates += confState.votersOutgoing.length > 0 ? 1 : 0;
  }

  /** Called for each message as it leaves. A promise leaves only after what it promises is durable. */
  checkSent(message: Message, { hardState, lastIndex }: Durable): void {
    const { type, term, index, from, to, reject } = message;
    if (leaderMessages.has(type)) {
      this.#checkLeader(from, term);
      return;
    }
    const isDurable = (holds: boolean, what: string) =>
      require(holds, 'durable before promised', () => {
        return `${from} sends message ${type} of term ${term} to ${to}, but its ${what} is not durable`;
      });
    // A later durable term takes nothing back: the member sends nothing more in the older one.
    const isCurrent = term >= hardState.term;
    if (type === MessageType.MsgVoteResp && !reject) {
      isDurable(!isCurrent || (term === hardState.term && hardState.vote === to), 'vote');
      this.#checkVote(from, term, to);
    } else if (type === MessageType.MsgVote) {
      isDurable(!isCurrent || (term === hardState.term && hardState.vote === from), 'own vote');
    } else if (type === MessageType.MsgAppResp && !reject) {
      isDurable(term <= hardState.term && (!isCurrent || lastIndex >= index), 'log');
    }
  }

  #checkVote(voter: bigint, term: number, candidate: bigint): void {
    const key = `${voter}/${term}`;
    const known = this.#votes.get(key) ?? candidate;
    require(known === candidate, 'election safety', () => {
      return `${voter} votes for ${known} and ${candidate} in term ${term}`;
    });
    this.#votes.set(key, candidate);
  }
}
