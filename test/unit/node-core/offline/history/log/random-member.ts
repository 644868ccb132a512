import { rmSync } from 'node:fs';
import { Entry, HardState } from '../../../../../../proto/generated/raftpb.js';
import { LogWriter } from '../../../../../support/node-core/log-writer.js';
import type { SeededRandom } from '../../../../../support/seeded-random.js';

export const identity = { clusterId: 7n, memberId: 0x8e9e_05c5_2164_694dn };

/** A follower whose leaders replace its entries and send it snapshots. It writes its log in etcd's order. */
export class RandomMember {
  readonly writer: LogWriter;
  commit = 0;
  readonly #random: SeededRandom;
  /** By index, with the number of the file. */
  readonly #entries = new Map<number, { readonly entry: Entry; readonly file: number }>();
  #lastIndex = 0;
  #term = 2;
  #purged = 0;
  #replacedIndex = 0;

  constructor(directory: string, random: SeededRandom, id = identity) {
    this.writer = new LogWriter(directory, id, 16_384);
    this.#random = random;
    this.writer.records.snapshot({ index: 0, term: 0, confState: undefined });
  }

  /** The oldest committed entry from which the files have all later ones. */
  get firstIndex(): number {
    let index = this.commit;
    while (index > this.#replacedIndex && (this.#entries.get(index)?.file ?? -1) >= this.#purged) {
      index -= 1;
    }
    return index + 1;
  }

  /** Counts the events after which a reader cannot continue. */
  get breaks(): number {
    return this.#purged + this.#replacedIndex;
  }

  /** Undefined if the entry is not committed, or if this member never got it. */
  findCommitted(index: number): Entry | undefined {
    return index <= this.commit ? this.#entries.get(index)?.entry : undefined;
  }

  /** @param whileWriting is called when a part of the records is in the file */
  step(whileWriting?: () => void): void {
    const random = this.#random;
    if (random.chance(4)) {
      this.#takeSnapshot();
    } else if (random.chance(20)) {
      this.#term += 1;
      this.#lastIndex = this.commit + random.below(this.#lastIndex - this.commit + 1);
      this.#append(1);
    }
    this.#append(random.below(5));
    if (random.chance(60)) {
      this.commit += random.below(this.#lastIndex - this.commit + 1);
    }
    this.writer.records.hardState(this.#hardState);
    const own = this.findCommitted(this.commit);
    if (own !== undefined && random.chance(10)) {
      this.writer.records.snapshot({ index: own.index, term: own.term, confState: undefined });
    }
    this.writer.flush(random.below(this.writer.records.bytes.length), whileWriting);
    if (random.chance(25)) {
      this.writer.cut(this.#lastIndex + 1, this.#hardState);
    }
    if (this.writer.paths.length - this.#purged > 3 && random.chance(20)) {
      rmSync(this.writer.paths[this.#purged] ?? '');
      this.#purged += 1;
    }
  }

  get #hardState(): HardState {
    return HardState.create({ term: this.#term, vote: identity.memberId, commit: this.commit });
  }

  #append(count: number): void {
    for (let left = count; left > 0; left -= 1) {
      this.#lastIndex += 1;
      const data = Buffer.alloc(this.#random.pick([0, 9, 40, 700]), `${this.#lastIndex} of ${this.#term};`);
      const entry = Entry.create({ index: this.#lastIndex, term: this.#term, data });
      this.#entries.set(entry.index, { entry, file: this.writer.paths.length - 1 });
      this.writer.records.entry(entry);
    }
  }

  /** The snapshot's index may be one at which this member has an entry that was never committed. */
  #takeSnapshot(): void {
    const index = this.commit + 1 + this.#random.below(this.#lastIndex - this.commit + 3);
    for (let lost = this.commit + 1; lost <= this.#lastIndex; lost += 1) {
      this.#entries.delete(lost);
    }
    this.#term += 1;
    this.writer.records.snapshot({ index, term: this.#term, confState: undefined });
    this.commit = index;
    this.#lastIndex = index;
    this.#replacedIndex = index;
  }
}
