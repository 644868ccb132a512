import type { Gaps } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { keyText } from '../../../base/text/safe-text.js';

const keptKeysMax = 100_000;
const jsonKeysMax = 1_000;

/** The keys that several responses name. Their ranges can overlap, so their counts cannot be added. */
class KeySet {
  readonly #keys = new Set<ByteString>();
  #largest = 0;
  #isCut = false;

  add(keys: readonly Uint8Array[], count: number): void {
    this.#largest = Math.max(this.#largest, count);
    this.#isCut ||= count > keys.length || this.#keys.size >= keptKeysMax;
    for (const key of this.#keys.size < keptKeysMax ? keys : []) {
      this.#keys.add(fromBytes(key));
    }
  }

  get count(): number {
    return Math.max(this.#keys.size, this.#largest);
  }

  mayHave(key: ByteString): boolean {
    return this.#isCut || this.#keys.has(key);
  }

  /** `3 keys`, or `at least 3,000 keys`. */
  get amount(): string {
    return `${this.#isCut ? 'at least ' : ''}${formatCount(this.count, 'key')}`;
  }

  list(namesMax: number): string {
    const names = this.#first(namesMax).map((key) => keyText(key));
    const rest = this.count - names.length;
    return `${names.join(', ')}${rest > 0 ? ` and ${formatNumber(rest)} more` : ''}`;
  }

  toJson(): Json {
    return { count: this.count, keys: this.#first(jsonKeysMax).map((key) => bytesField('key', key)) };
  }

  #first(count: number): readonly Uint8Array[] {
    return [...this.#keys].sort().slice(0, count).map(toBytes);
  }
}

export class GapTally {
  readonly #withoutValue = new KeySet();
  readonly #undecided = new KeySet();
  #unnamedDeletions = 0;

  add(gaps: Gaps): void {
    this.#withoutValue.add(gaps.withoutValue, gaps.withoutValueCount);
    this.#undecided.add(gaps.undecided, gaps.undecidedCount);
    this.#unnamedDeletions = Math.max(this.#unnamedDeletions, gaps.unnamedDeletions);
  }

  /** The number of keys that are left out, and can be named. */
  get keyCount(): number {
    return this.#withoutValue.count + this.#undecided.count;
  }

  /** True if this key was left out, or if keys with unknown names were left out. */
  mayLack(key: ByteString): boolean {
    return this.#withoutValue.mayHave(key) || this.#undecided.mayHave(key);
  }

  get isEmpty(): boolean {
    return this.keyCount + this.#unnamedDeletions === 0;
  }

  /** Returns a sentence for each kind of gap. */
  describe(namesMax: number): readonly string[] {
    const [withoutValue, undecided] = [this.#withoutValue, this.#undecided];
    const describeKeys = (keys: KeySet, why: string): readonly string[] =>
      keys.count === 0 ? [] : [`Left out: ${keys.amount} ${why}: ${keys.list(namesMax)}.`];
    return [
      ...describeKeys(withoutValue, 'that existed, with a value from before the WAL begins'),
      ...describeKeys(undecided, 'whose state the WAL does not prove'),
      ...(this.#unnamedDeletions === 0
        ? []
        : [
            `Keys may be missing: ${formatCount(this.#unnamedDeletions, 'revision')} may have deleted keys that the WAL never names, such as the keys of an expired lease.`,
          ]),
    ];
  }

  toJson(): { readonly [name: string]: Json } {
    return {
      withoutValue: this.#withoutValue.toJson(),
      undecided: this.#undecided.toJson(),
      unnamedDeletions: this.#unnamedDeletions,
    };
  }
}
