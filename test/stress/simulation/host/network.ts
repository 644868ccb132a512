import { type Message, MessageType } from '../../../../proto/generated/raftpb.js';
import type { Agenda } from './agenda.js';
import type { Random } from './random.js';

export interface NetworkFaults {
  readonly dropRate: number;
  readonly duplicateRate: number;
  /** Longest time that a message takes, in milliseconds. */
  readonly maxDelay: number;
}

export const calm: NetworkFaults = { dropRate: 0, duplicateRate: 0, maxDelay: 3 };

export interface Post {
  deliver(message: Message): void;
  /** Reports whether a message was delivered, as far as the transport of its sender knows. */
  report(message: Message, delivered: boolean): void;
}

/**
 * Carries messages: late, twice, out of order, or not at all. Proposals are never doubled, because a
 * transport sends each once, and Raft would append both.
 */
export class Network {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #post: Post;
  faults: NetworkFaults = calm;
  /** Pairs `from>to` whose messages are lost. */
  readonly #cut = new Set<string>();

  constructor(agenda: Agenda, random: Random, post: Post) {
    this.#agenda = agenda;
    this.#random = random;
    this.#post = post;
  }

  send(message: Message): void {
    const { dropRate, duplicateRate, maxDelay } = this.faults;
    const lost = this.#isCut(message.from, message.to) || this.#random.chance(dropRate);
    const isDoubled = message.type !== MessageType.MsgProp && this.#random.chance(duplicateRate);
    const copies = lost ? 0 : 1 + Number(isDoubled);
    const deliver = () => {
      // A cut also loses what is on its way.
      if (!this.#isCut(message.from, message.to)) {
        this.#post.deliver(message);
      }
    };
    for (let copy = 0; copy < copies; copy += 1) {
      this.#agenda.after(this.#random.between(1, maxDelay), deliver);
    }
    if (message.type === MessageType.MsgSnap || (lost && this.#random.chance(0.3))) {
      this.#agenda.after(this.#random.between(1, 2 * maxDelay), () => this.#post.report(message, !lost));
    }
  }

  /** Carries something that is never doubled. @returns false if it is lost */
  carry(from: bigint, to: bigint, arrive: () => void): boolean {
    if (this.#isCut(from, to) || this.#random.chance(this.faults.dropRate)) {
      return false;
    }
    this.#agenda.after(this.#random.between(1, this.faults.maxDelay), arrive);
    return true;
  }

  /** Cuts the links between two groups, in one direction or both. */
  partition(left: ReadonlySet<bigint>, all: readonly bigint[], isOneWay: boolean): void {
    for (const from of all) {
      for (const to of all) {
        if (left.has(from) !== left.has(to) && !(isOneWay && left.has(from))) {
          this.#cut.add(`${from}>${to}`);
        }
      }
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  #isCut(from: bigint, to: bigint): boolean {
    return this.#cut.has(`${from}>${to}`);
  }
}
