import { decodeLease, type LeaseRecord } from '../../../formats/schema/lease-record.js';
import type { StoredState } from '../database/stored-state.js';
import type { LogOutline } from '../log/outline.js';
import { no, probably, type Verdict, yes } from './rules.js';

interface Logged {
  /** Undefined after a revocation. */
  readonly record: LeaseRecord | undefined;
  readonly isCertain: boolean;
}

export class Leases {
  /** True if every existing lease is known. */
  areAllKnown: boolean;
  /** True if the stored leases that the WAL does not grant are certain to exist. */
  trustsStored = false;
  readonly #stored: ReadonlyMap<bigint, LeaseRecord>;
  readonly #isStoredWhole: boolean;
  readonly #outline: LogOutline;
  readonly #logged = new Map<bigint, Logged>();
  /** The position after the last entry that the database has. */
  readonly #storedEnd: number;
  #isPastStored = false;

  constructor({ buckets }: StoredState, outline: LogOutline, storedEnd: number) {
    const { entries = [], isWhole = false } = buckets.get('lease') ?? {};
    this.#stored = new Map(
      entries.map(({ value }) => decodeLease(value)).map((record) => [record.id, record]),
    );
    this.#isStoredWhole = isWhole;
    this.#outline = outline;
    this.#storedEnd = storedEnd;
    this.areAllKnown = true;
  }

  /** The leases that probably exist. */
  list(): LeaseRecord[] {
    const ids = new Set([...this.#stored.keys(), ...this.#logged.keys()]);
    return [...ids].flatMap((id) => (this.#logged.get(id) ?? { record: this.#stored.get(id) }).record ?? []);
  }

  /** Returns true if the database should have a lease that a key has, and the WAL does not show it either. */
  isLacking(id: bigint): boolean {
    return this.#isStoredWhole && !this.#stored.has(id) && this.#logged.get(id)?.record === undefined;
  }

  isRevoked(id: bigint): boolean {
    const logged = this.#logged.get(id);
    return logged !== undefined && logged.record === undefined;
  }

  has(id: bigint): Verdict {
    const logged = this.#logged.get(id);
    if (logged !== undefined) {
      return { holds: logged.record !== undefined, isCertain: logged.isCertain };
    }
    const isGrantedLater = this.#outline.grantedLeases.has(id);
    if (this.#stored.has(id) && (this.#isPastStored || (this.trustsStored && !isGrantedLater))) {
      return this.trustsStored ? yes : probably;
    }
    return this.areAllKnown ? no : probably;
  }

  grant(id: bigint, ttlSeconds: number, allowed: Verdict): void {
    const before = this.has(id);
    if (allowed.holds && id !== 0n && !(before.holds && before.isCertain)) {
      const record = { id, ttlSeconds: Math.max(ttlSeconds, shortestTtlSeconds), remainingTtlSeconds: 0 };
      this.#logged.set(id, { record, isCertain: allowed.isCertain && ttlSeconds <= longestTtlSeconds });
    }
  }

  revoke(id: bigint, allowed: Verdict): void {
    if (allowed.holds) {
      this.#logged.set(id, { record: undefined, isCertain: allowed.isCertain });
    }
  }

  skipEntries(): void {
    this.areAllKnown = false;
    this.trustsStored = false;
    for (const [id, { record }] of this.#logged) {
      this.#logged.set(id, { record, isCertain: false });
    }
  }

  /**
   * Compares with the database, after the last entry that it has.
   * @param isDoubted true if its leases are known to be outdated
   * @returns false if they contradict the WAL
   */
  settle(isDoubted: boolean): boolean {
    // etcd 3.4 may store a later change of a lease without counting its entry.
    const isContradicted = [...this.#logged].some(
      ([id, { record, isCertain }]) =>
        isCertain &&
        (record !== undefined) !== this.#stored.has(id) &&
        (this.#outline.lastLeaseChanges.get(id) ?? 0) < this.#storedEnd,
    );
    const isSound = this.#isStoredWhole && !isContradicted && !isDoubted;
    if (isSound) {
      for (const [id, { record }] of this.#logged) {
        if (record !== undefined || this.#stored.has(id)) {
          this.#logged.delete(id);
        } else {
          this.#logged.set(id, { record, isCertain: true });
        }
      }
    }
    this.#isPastStored = true;
    this.areAllKnown ||= isSound;
    this.trustsStored = isSound;
    return !isContradicted || !this.#isStoredWhole;
  }
}

/** etcd's limits, with its default election timeout. */
const shortestTtlSeconds = 2;
const longestTtlSeconds = 9_000_000_000;
